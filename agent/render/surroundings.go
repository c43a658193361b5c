package render

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/policy"
)

// What the owner of a cluster can allow jobs to say of their surroundings.
const (
	AllowEnv         = policy.AllowEnv
	AllowSecrets     = policy.AllowSecrets
	AllowConfigMaps  = policy.AllowConfigMaps
	AllowJavaOptions = policy.AllowJavaOptions
	AllowLogLevels   = policy.AllowLogLevels
	AllowPodTemplate = policy.AllowPodTemplate
	AllowSealed      = policy.AllowSealed
)

// Allowable lists all of them.
func Allowable() []string { return policy.Allowable() }

// CheckJob refuses a spec whose surroundings Run would refuse. An error names the field.
func (p Place) CheckJob(s flink.Spec) error {
	r := rendering{launch: flink.Launch{Spec: s}, place: p}
	return cmp.Or(p.checkSurroundings(s), r.addTemplate())
}

// checkSurroundings refuses what the owner of the cluster does not allow. An error names the field.
func (p Place) checkSurroundings(s flink.Spec) error {
	pods := policy.Pods{ServiceAccounts: slices.Sorted(maps.Keys(p.JobAccounts)), MaxDisk: p.Disk.Max}
	return cmp.Or(policy.Allowed(p.Allow).CheckSpec(s), pods.CheckSpec(s))
}

func (p Place) allows(what string) bool { return policy.Allowed(p.Allow).Has(what) }

// variables are those of the spec, for each of Flink's containers.
func variables(s flink.Spec, n names) []corev1.EnvVar {
	var out []corev1.EnvVar
	for _, v := range s.Env {
		e := corev1.EnvVar{Name: v.Name}
		switch {
		case v.Sealed != "":
			e = secretEnv(v.Name, n.rest(), variableKey(v.Name))
		case v.Secret != flink.KeyOf{}:
			e = secretEnv(v.Name, v.Secret.Name, v.Secret.Key)
		case v.ConfigMap != flink.KeyOf{}:
			e.ValueFrom = &corev1.EnvVarSource{ConfigMapKeyRef: &corev1.ConfigMapKeySelector{
				Name: v.ConfigMap.Name, Key: v.ConfigMap.Key,
			}}
		default:
			e.Value = strings.ReplaceAll(v.Value, "$(", "$$(") // it is text, here as on a host
		}
		out = append(out, e)
	}
	return out
}
