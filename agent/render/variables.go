package render

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/flink"
)

// javaVariables are read by Java as options.
var javaVariables = []string{"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"}

// checkName refuses a variable of Flink's processes that would get around Place.Allow.
func (p Place) checkName(field, name string) error {
	switch {
	case slices.Contains(javaVariables, name) && !p.allows(AllowJavaOptions):
		return forbidden(fmt.Sprintf("%s: %q", field, name), AllowJavaOptions)
	case flink.IsOwnVariable(name) && slices.ContainsFunc(Allowable(), func(what string) bool { return !p.allows(what) }):
		return fmt.Errorf("%s: %q: is set by Waterwheel: choose another name", field, name)
	}
	return nil
}

// checkVariables holds the variables of a container in a job's template to the rules of spec.env.
func (p Place) checkVariables(field string, c corev1.Container) error {
	ofFlink := slices.Contains([]string{FlinkContainer, JobManager, TaskManager}, c.Name)
	for _, e := range c.Env {
		if f := e.ValueFrom; (f == nil || f.SecretKeyRef == nil && f.ConfigMapKeyRef == nil) && !p.allows(AllowEnv) {
			return forbidden(field+".env["+e.Name+"]", AllowEnv)
		}
		if err := p.checkName(field+".env", e.Name); err != nil && ofFlink {
			return err
		}
	}
	for _, e := range c.EnvFrom { // the agent cannot read which names it brings
		mayBeJava := slices.ContainsFunc(javaVariables, func(name string) bool { return strings.HasPrefix(name, e.Prefix) })
		if ofFlink && mayBeJava && !p.allows(AllowJavaOptions) {
			return forbidden(field+".envFrom without a prefix", AllowJavaOptions)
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
			return forbidden(field, AllowSecrets)
		case configMap && !p.allows(AllowConfigMaps):
			return forbidden(field, AllowConfigMaps)
		}
	}
	return nil
}
