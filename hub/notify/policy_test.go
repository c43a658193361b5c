package notify

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"testing"
)

func resolvesTo(addresses string) lookup {
	return func(context.Context, string) (all []netip.Addr, _ error) {
		for a := range strings.FieldsSeq(addresses) {
			all = append(all, netip.MustParseAddr(a))
		}
		if all == nil {
			return nil, errors.New("no such host")
		}

		return all, nil
	}
}

// verdict is why a URL is refused; empty: it is allowed.
func verdict(t *testing.T, cfg Config, url, addresses string) string {
	t.Helper()
	p, err := cfg.policy()
	if err != nil {
		t.Fatal(err)
	}
	o, err := parseURL(url)
	if err == nil {
		_, err = p.addresses(t.Context(), o, resolvesTo(addresses))
	}
	if err == nil {
		return ""
	}
	if strings.Contains(err.Error(), "SECRET") {
		t.Errorf("%s: the refusal has the path: %v", url, err)
	}

	return err.Error()
}

func TestOnlyAllowedOriginsPass(t *testing.T) {
	cfg := Config{Allow: []string{"https://hooks.example.com", "https://*.example.org:8443", "http://10.2.0.7:8080/", "http://[fd00::7]"}}
	for url, want := range map[string]string{
		"https://hooks.example.com/SECRET":                      "",
		"HTTPS://Hooks.Example.com:443/SECRET?SECRET":           "",
		"https://a.b.example.org:8443/SECRET":                   "",
		"http://10.2.0.7:8080/SECRET":                           "",
		"http://[fd00::7]:80/SECRET":                            "",
		"http://hooks.example.com/SECRET":                       "add http://hooks.example.com to webhooks.allow",
		"https://hooks.example.com:444/SECRET":                  "add https://hooks.example.com:444 to",
		"https://hooks.example.com.example.net/SECRET":          "webhooks.allow",
		"https://badexample.org:8443/SECRET":                    "webhooks.allow",
		"https://example.org:8443/SECRET":                       "webhooks.allow",
		"http://10.2.0.8:8080/SECRET":                           "webhooks.allow",
		"https://hooks.example.com:SECRET@example.net/":         "must not have a user",
		"https://*.example.org:8443/SECRET":                     "must be a URL",
		"https://hooks.example.com/SECRET%zz":                   "must be a URL",
		"https://hooks.example.com/SECRET\nHost: a":             "must be a URL",
		"hooks.example.com/SECRET":                              "must be a URL",
		"file:///SECRET":                                        "must be a URL",
		"http://2130706433/SECRET":                              "must be a URL",
		"http://[fd00::7%25eth0]/SECRET":                        "must be a URL",
		"https://hooks.example.com/" + strings.Repeat("a", 2e3): "at most 2000 bytes",
	} {
		if got := verdict(t, cfg, url, "203.0.113.5"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%.60q: %q, want %q", url, got, want)
		}
	}
	if got := verdict(t, Config{}, "https://hooks.example.com/SECRET", "203.0.113.5"); !strings.Contains(got, "an admin of the hub must add") {
		t.Errorf("by default: %q", got)
	}
}

func TestNoAddressBesideThePublicOnesPassesUnlessItIsAllowed(t *testing.T) {
	cfg := Config{Allow: []string{"https://*", "https://hooks.example.com"}, PrivateNetworks: []string{"10.2.0.0/16"}}
	for ip := range strings.FieldsSeq(`127.0.0.1 ::1 0.0.0.0 :: 0.1.2.3 169.254.1.1 fe80::1 10.3.0.1 172.16.0.1 192.168.0.1 100.64.0.1 fd00::1
		224.0.0.1 255.255.255.255 ::ffff:127.0.0.1 ::127.0.0.1 64:ff9b::a03:1 64:ff9b:1::1 2002:7f00:1:: fec0::1`) {
		literal := "https://" + netip.AddrPortFrom(netip.MustParseAddr(ip), 443).String()
		for _, url := range []string{"https://hooks.example.com", "https://example.net", literal} {
			if got := verdict(t, cfg, url, "203.0.113.5 "+ip); !strings.Contains(got, "webhooks.privateNetworks") || strings.Contains(got, ip) {
				t.Errorf("%s as %s: %q", url, ip, got)
			}
		}
	}
	if got := verdict(t, cfg, "https://example.net", "203.0.113.5 2001:db8::5 64:ff9b::cb00:7105 10.2.0.7 ::ffff:10.2.0.7"); got != "" {
		t.Error(got)
	}
}

func TestOnlyANamedHostIsLeftToTheProxyToResolve(t *testing.T) {
	cfg := Config{Allow: []string{"https://*", "https://hooks.example.com"}, Proxy: "http://proxy.test:3128"}
	if got := verdict(t, cfg, "https://hooks.example.com", ""); got != "" {
		t.Error(got)
	}
	if verdict(t, cfg, "https://example.net", "") == "" || verdict(t, cfg, "https://hooks.example.com", "10.0.0.1") == "" {
		t.Error("a proxy turns the check off")
	}
}

func TestAWrongConfigurationNamesItsFieldsAndNoSecret(t *testing.T) {
	err := Config{
		Allow:           []string{"https://hooks.example.com/SECRET", "hooks.example.com", "https://a*.example.com", "ftp://example.com"},
		PrivateNetworks: []string{"10.0.0.1"}, Proxy: "ann:SECRET@proxy",
	}.Validate()
	for _, want := range []string{"allow[0]", "allow[1]", "allow[2]", "allow[3]", "privateNetworks[0]", "webhooks.proxy"} {
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "SECRET") {
			t.Errorf("want %s, got %v", want, err)
		}
	}
}
