package render

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/waterwheel-io/waterwheel/flink"
)

// What the owner of a cluster can allow jobs to say of their surroundings.
const (
	AllowEnv         = "env"
	AllowSecrets     = "secrets"
	AllowConfigMaps  = "configMaps"
	AllowJavaOptions = "javaOptions"
	AllowLogLevels   = "logLevels"
	AllowPodTemplate = "podTemplate"
)

// Allowable lists all of them.
func Allowable() []string {
	return []string{AllowEnv, AllowSecrets, AllowConfigMaps, AllowJavaOptions, AllowLogLevels, AllowPodTemplate}
}

// ownSecret matches the names of Secrets that Waterwheel itself needs: with them a job could reach others.
var ownSecret = regexp.MustCompile(`^(j.*-t[0-9]+-r[0-9]+-rest|waterwheel-agent-.*)$`)

// CheckJob refuses a spec whose surroundings Run would refuse. An error names the field.
func (p Place) CheckJob(s flink.Spec) error {
	r := rendering{launch: flink.Launch{Spec: s}, place: p}
	return cmp.Or(p.checkSurroundings(s), r.addTemplate())
}

// checkSurroundings refuses what the owner of the cluster does not allow. An error names the field.
func (p Place) checkSurroundings(s flink.Spec) error {
	for i, v := range s.Env {
		if err := p.checkValue(fmt.Sprintf("spec.env[%d]", i), AllowEnv, v.Secret, v.ConfigMap); err != nil {
			return err
		}
		if err := p.checkName(fmt.Sprintf("spec.env[%d]", i), v.Name); err != nil {
			return err
		}
	}
	for i, f := range s.Files {
		if err := p.checkValue(fmt.Sprintf("spec.files[%d]", i), "", f.Secret, f.ConfigMap); err != nil {
			return err
		}
	}
	switch {
	case len(s.JavaOptions) > 0 && !p.allows(AllowJavaOptions):
		return forbidden("spec.javaOptions", AllowJavaOptions)
	case len(s.LogLevels) > 0 && !p.allows(AllowLogLevels):
		return forbidden("spec.logLevels", AllowLogLevels)
	case s.PodTemplate != "" && !p.allows(AllowPodTemplate):
		return forbidden("spec.podTemplate", AllowPodTemplate)
	}
	return nil
}

// checkValue refuses a value by where it comes from. plain is what allows one that stands in the spec; empty: nothing has to.
func (p Place) checkValue(field, plain string, secret, configMap flink.KeyOf) error {
	what := plain
	switch {
	case ownSecret.MatchString(secret.Name):
		return fmt.Errorf("%s.secret.name: %q belongs to Waterwheel: name a Secret of your own", field, secret.Name)
	case secret != flink.KeyOf{}:
		field, what = field+".secret", AllowSecrets
	case configMap != flink.KeyOf{}:
		field, what = field+".configMap", AllowConfigMaps
	}
	if what != "" && !p.allows(what) {
		return forbidden(field, what)
	}
	return nil
}

func (p Place) allows(what string) bool { return p.Allow == nil || slices.Contains(p.Allow, what) }

func forbidden(field, what string) error {
	return fmt.Errorf("%s: the owner of this cluster does not allow it: jobs.allow of the agent's chart lacks %s", field, what)
}

// variables are those of the spec, for each of Flink's containers.
func variables(s flink.Spec) []corev1.EnvVar {
	var out []corev1.EnvVar
	for _, v := range s.Env {
		e := corev1.EnvVar{Name: v.Name}
		switch {
		case v.Secret != flink.KeyOf{}:
			e = secretEnv(v.Name, v.Secret.Name, v.Secret.Key)
		case v.ConfigMap != flink.KeyOf{}:
			e.ValueFrom = &corev1.EnvVarSource{ConfigMapKeyRef: &corev1.ConfigMapKeySelector{
				LocalObjectReference: corev1.LocalObjectReference{Name: v.ConfigMap.Name}, Key: v.ConfigMap.Key,
			}}
		default:
			e.Value = strings.ReplaceAll(v.Value, "$(", "$$(") // it is text, here as on a host
		}
		out = append(out, e)
	}
	return out
}
