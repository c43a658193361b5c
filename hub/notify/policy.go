package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const maxURL = 2000 // bytes

var defaultPorts = map[string]string{"https": "443", "http": "80"}

// hostName ends with a label that begins with a letter, because some resolvers read 2130706433 or 0x7f.1 as an address.
var hostName = regexp.MustCompile(`^([a-z0-9_-]{1,63}\.){0,10}[a-z][a-z0-9-]{0,62}$`)

// origin is the part of a URL that is no secret.
type origin struct{ scheme, host, port string }

// originOf reads an origin. pattern: its host may be * or begin with it.
func originOf(u *url.URL, pattern bool) (origin, bool) {
	o := origin{u.Scheme, strings.ToLower(u.Hostname()), cmp.Or(u.Port(), defaultPorts[u.Scheme])}
	ok := hostName.MatchString(o.host) || pattern && (o.host == "*" || hostName.MatchString(strings.TrimPrefix(o.host, "*.")))
	if ip, err := netip.ParseAddr(o.host); err == nil {
		o.host, ok = ip.Unmap().String(), ip.Zone() == ""
	}
	port, err := strconv.ParseUint(o.port, 10, 16)
	o.port = strconv.FormatUint(port, 10)

	return o, ok && err == nil && port > 0 && defaultPorts[o.scheme] != ""
}

func (o origin) String() string {
	return o.scheme + "://" + strings.TrimSuffix(net.JoinHostPort(o.host, o.port), ":"+defaultPorts[o.scheme])
}

func (o origin) matches(other origin) bool {
	suffix, pattern := strings.CutPrefix(o.host, "*")

	return o == other || pattern && o.scheme == other.scheme && o.port == other.port && strings.HasSuffix(other.host, suffix)
}

// parseURL reads the URL of a webhook. Its errors do not repeat the text.
func parseURL(text string) (origin, error) {
	u, err := url.Parse(text)
	switch {
	case len(text) > maxURL:
		return origin{}, fmt.Errorf("must be at most %d bytes", maxURL)
	case err == nil && u.User != nil:
		return origin{}, errors.New("must not have a user or password: verify the signature, or put a token into the path")
	case err == nil:
		if o, ok := originOf(u, false); ok {
			return o, nil
		}
	}

	return origin{}, errors.New("must be a URL such as https://hooks.example.org/waterwheel")
}

// policy is where the hub's admin lets webhooks go.
type policy struct {
	allow   []origin
	private []netip.Prefix
	proxy   *url.URL // nil: none
}

// lookup resolves a name.
type lookup func(ctx context.Context, host string) ([]netip.Addr, error)

// addresses are those that the hub may connect to for an origin. With a proxy there may be none. Errors are for the tenant, so they
// name no address that a name resolves to.
func (p policy) addresses(ctx context.Context, o origin, resolve lookup) ([]netip.Addr, error) {
	if !slices.ContainsFunc(p.allow, func(a origin) bool { return a.matches(o) }) {
		return nil, fmt.Errorf("not allowed: an admin of the hub must add %s to webhooks.allow in hub.yaml or in the chart's values", o)
	}
	named := slices.Contains(p.allow, o)
	ip, err := netip.ParseAddr(o.host)
	all := []netip.Addr{ip}
	switch {
	case err == nil && named:
		return all, nil
	case err != nil:
		all, err = resolve(ctx, o.host)
	}
	switch {
	case err != nil && named && p.proxy != nil: // often only the proxy can resolve public names
		return nil, nil
	case err != nil || len(all) == 0:
		return nil, errors.New("the hub cannot resolve its name")
	case slices.ContainsFunc(all, p.forbids):
		return nil, errors.New("not allowed: its address is not public. An admin of the hub must add its network to webhooks.privateNetworks in hub.yaml or in the chart's values")
	}

	return all, nil
}

func (p policy) forbids(ip netip.Addr) bool {
	ip = ip.Unmap().WithZone("")

	return !public(ip) && !within(p.private, ip)
}

// special are networks that are not public, beside those that netip knows.
var special = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"),
	netip.MustParsePrefix("100.64.0.0/10"),    // shared; clouds use it for pods and metadata
	netip.MustParsePrefix("168.63.129.16/32"), // Azure's services for a machine
	netip.MustParsePrefix("192.0.0.0/24"),
	netip.MustParsePrefix("198.18.0.0/15"),
	netip.MustParsePrefix("240.0.0.0/4"),
	netip.MustParsePrefix("2001::/32"), // Teredo and 6to4 carry any IPv4 address
	netip.MustParsePrefix("2002::/16"),
}

var (
	globalIPv6 = netip.MustParsePrefix("2000::/3")
	nat64      = netip.MustParsePrefix("64:ff9b::/96")
)

func public(ip netip.Addr) bool {
	if nat64.Contains(ip) {
		ip = netip.AddrFrom4([4]byte(ip.AsSlice()[12:]))
	}

	return ip.IsGlobalUnicast() && !ip.IsPrivate() && (ip.Is4() || globalIPv6.Contains(ip)) && !within(special, ip)
}

func within(networks []netip.Prefix, ip netip.Addr) bool {
	return slices.ContainsFunc(networks, func(n netip.Prefix) bool { return n.Contains(ip) })
}
