package notify

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
)

// Config is the part "webhooks" of the hub's configuration. The zero Config allows no address.
type Config struct {
	// Allow lists origins, such as https://hooks.slack.com. A host can be *.example.org for the names below one, or * for all.
	Allow []string `yaml:"allow,omitempty"`
	// PrivateNetworks are the networks beside the public internet that allowed names may resolve to, such as 10.2.0.0/16.
	PrivateNetworks []string `yaml:"privateNetworks,omitempty"`
	CAFile          string   `yaml:"caFile,omitempty"` // roots beside the system's
	Proxy           string   `yaml:"proxy,omitempty"`  // URL of an HTTP proxy for all deliveries
}

// Validate names everything that is wrong at once.
func (c Config) Validate() error {
	_, err := c.policy()

	return err
}

func (c Config) policy() (p policy, _ error) {
	var errs []error
	for i, text := range c.Allow {
		u, err := url.Parse(text)
		if err != nil || u.User != nil || !slices.Contains([]string{"", "/"}, u.Path) || u.RawQuery+u.Fragment != "" {
			errs = append(errs, fmt.Errorf("webhooks.allow[%d]: must have only scheme, host and port, such as https://hooks.slack.com", i)) // a path can be a secret

			continue
		}
		o, ok := originOf(u, true)
		if !ok {
			errs = append(errs, fmt.Errorf("webhooks.allow[%d]: %q: must be an origin such as https://hooks.slack.com, https://*.example.org or http://10.2.0.7:8080", i, text))
		}
		p.allow = append(p.allow, o)
	}
	for i, text := range c.PrivateNetworks {
		network, err := netip.ParsePrefix(text)
		if err != nil {
			errs = append(errs, fmt.Errorf("webhooks.privateNetworks[%d]: %q: must be a network such as 10.2.0.0/16", i, text))
		}
		p.private = append(p.private, network)
	}
	if c.Proxy != "" {
		var err error
		if p.proxy, err = url.Parse(c.Proxy); err != nil || p.proxy.Hostname() == "" || defaultPorts[p.proxy.Scheme] == "" {
			errs = append(errs, errors.New("webhooks.proxy: must be a URL such as http://proxy.example.org:3128")) // it can have a password
		}
	}

	return p, errors.Join(errs...)
}
