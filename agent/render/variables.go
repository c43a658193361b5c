package render

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/internal/policy"
)

// checkVariables holds the variables of a container in a job's template to the rules of spec.env.
func (p Place) checkVariables(field string, c corev1.Container) error {
	ofFlink := slices.Contains([]string{FlinkContainer, JobManager, TaskManager}, c.Name)
	for _, e := range c.Env {
		if f := e.ValueFrom; (f == nil || f.SecretKeyRef == nil && f.ConfigMapKeyRef == nil) && !p.allows(AllowEnv) {
			return policy.Forbidden(field+".env["+e.Name+"]", AllowEnv)
		}
		if err := policy.Allowed(p.Allow).CheckVariable(field+".env", e.Name); err != nil && ofFlink {
			return err
		}
	}
	for _, e := range c.EnvFrom { // the agent cannot read which names it brings
		mayBeJava := slices.ContainsFunc(policy.JavaVariables(), func(name string) bool { return strings.HasPrefix(name, e.Prefix) })
		if ofFlink && mayBeJava && !p.allows(AllowJavaOptions) {
			return policy.Forbidden(field+".envFrom without a prefix", AllowJavaOptions)
		}
	}
	return nil
}

// checkMounts refuses a volume of the owner's templates whose kind jobs may not use.
func (p Place) checkMounts(field string, c corev1.Container) error {
	for _, v := range slices.Concat(p.JobManager.Spec.Volumes, p.TaskManager.Spec.Volumes) {
		if !slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return m.Name == v.Name }) {
			continue
		}
		secret, configMap := v.Secret != nil || v.CSI != nil, v.ConfigMap != nil // drivers bring the secrets of vaults
		if v.Projected != nil {
			for _, s := range v.Projected.Sources {
				secret = secret || s.Secret != nil || s.ServiceAccountToken != nil || s.PodCertificate != nil
				configMap = configMap || s.ConfigMap != nil
			}
		}
		switch field := field + ".volumeMounts[" + v.Name + "]"; {
		case secret && !p.allows(AllowSecrets):
			return policy.Forbidden(field, AllowSecrets)
		case configMap && !p.allows(AllowConfigMaps):
			return policy.Forbidden(field, AllowConfigMaps)
		}
	}
	return nil
}
