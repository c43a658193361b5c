package agent

import (
	"errors"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
)

// served are the tenants whose jobs the agent takes: in Kubernetes those with a namespace, on a host those of Tenants, or all.
func (c Config) served() flink.Served {
	if c.Runtime.Kind != kindKubernetes {
		return flink.Served{Only: c.Tenants != nil, Names: c.Tenants}
	}
	s := flink.Served{Only: true}
	for _, t := range c.Runtime.Kubernetes.Tenants {
		s.Names = append(s.Names, t.Name)
	}
	return s
}

func (c Config) validateTenants() (errs []error) {
	if c.Tenants != nil && c.Runtime.Kind == kindKubernetes {
		return []error{errors.New("tenants: is for a host: in Kubernetes use runtime.kubernetes.tenants")}
	}
	for i, name := range c.Tenants {
		for _, f := range flink.ValidateTenant(fmt.Sprintf("tenants[%d]", i), name) {
			errs = append(errs, errors.New(f.String()))
		}
	}
	return errs
}
