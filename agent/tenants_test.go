package agent

import (
	"strings"
	"testing"
)

func TestAnAgentServesTheTenantsOfItsConfiguration(t *testing.T) {
	cluster := func(tenants ...TenantConfig) Config {
		return Config{Runtime: RuntimeConfig{Kind: kindKubernetes, Kubernetes: KubernetesConfig{Tenants: tenants}}}
	}
	for name, c := range map[string]struct {
		cfg         Config
		acme, acme2 bool
	}{
		"a host":                 {Config{}, true, true},
		"a host with a list":     {Config{Tenants: []string{"acme"}}, true, false},
		"a host with none in it": {Config{Tenants: []string{}}, false, false},
		"a cluster":              {cluster(TenantConfig{Name: "acme"}), true, false},
		"a cluster without any":  {cluster(), false, false},
	} {
		if s := c.cfg.served(); s.Has("acme") != c.acme || s.Has("acme2") != c.acme2 {
			t.Errorf("%s serves %+v", name, s)
		}
	}
	misplaced := cluster()
	misplaced.Tenants = []string{"acme"}
	for words, cfg := range map[string]Config{"use runtime.kubernetes.tenants": misplaced, `tenants[0]: "Acme"`: {Tenants: []string{"Acme"}}} {
		if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), words) {
			t.Errorf("want %q in: %v", words, err)
		}
	}
}
