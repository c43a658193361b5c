package policy

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// The entries of Allowed.
const (
	AllowEnv         = "env"
	AllowSecrets     = "secrets"
	AllowConfigMaps  = "configMaps"
	AllowJavaOptions = "javaOptions"
	AllowLogLevels   = "logLevels"
	AllowPodTemplate = "podTemplate"
	AllowSealed      = "sealed"
)

// Allowable lists all entries of Allowed.
func Allowable() []string {
	return []string{AllowEnv, AllowSecrets, AllowConfigMaps, AllowJavaOptions, AllowLogLevels, AllowPodTemplate, AllowSealed}
}

// JavaVariables are the variables that Java reads as options.
func JavaVariables() []string { return flink.JavaVariables() }

var ownSecret = regexp.MustCompile(`^(j.*-t[0-9]+-r[0-9]+-rest|waterwheel-agent-.*)$`)

// IsOwnSecret reports whether Waterwheel itself needs a Secret: with it a job could reach others.
func IsOwnSecret(name string) bool { return ownSecret.MatchString(name) }

// Allowed is jobs.allow of the agent's chart: what jobs in Kubernetes may set. nil allows everything.
type Allowed []string

// Has reports whether an entry is allowed.
func (a Allowed) Has(entry string) bool { return a == nil || slices.Contains(a, entry) }

// Forbidden is the error for a field that needs an entry which Allowed lacks.
func Forbidden(field, entry string) error {
	return fmt.Errorf("%s: the owner of this cluster does not allow it: jobs.allow of the agent's chart lacks %s", field, entry)
}

// CheckSpec refuses the fields that are not allowed. It does not look into the pod template.
func (a Allowed) CheckSpec(s flink.Spec) error {
	for i, v := range s.Env {
		field := fmt.Sprintf("spec.env[%d]", i)
		if err := cmp.Or(a.checkSource(field, AllowEnv, v.Sealed, v.Secret, v.ConfigMap), a.CheckVariable(field, v.Name)); err != nil {
			return err
		}
	}
	for i, f := range s.Files {
		if err := a.checkSource(fmt.Sprintf("spec.files[%d]", i), "", f.Sealed, f.Secret, f.ConfigMap); err != nil {
			return err
		}
	}
	switch {
	case len(s.JavaOptions) > 0 && !a.Has(AllowJavaOptions):
		return Forbidden("spec.javaOptions", AllowJavaOptions)
	case len(s.LogLevels) > 0 && !a.Has(AllowLogLevels):
		return Forbidden("spec.logLevels", AllowLogLevels)
	case s.PodTemplate != "" && !a.Has(AllowPodTemplate):
		return Forbidden("spec.podTemplate", AllowPodTemplate)
	}
	return nil
}

// checkSource refuses a value by where it comes from. plain is the entry that allows one in the spec; empty: none is needed.
func (a Allowed) checkSource(field, plain, sealed string, secret, configMap flink.KeyOf) error {
	needed := plain
	switch {
	case IsOwnSecret(secret.Name):
		return fmt.Errorf("%s.secret.name: %q belongs to Waterwheel: name a Secret of your own", field, secret.Name)
	case sealed != "":
		field, needed = field+".sealed", AllowSealed
	case secret != flink.KeyOf{}:
		field, needed = field+".secret", AllowSecrets
	case configMap != flink.KeyOf{}:
		field, needed = field+".configMap", AllowConfigMaps
	}
	if needed != "" && !a.Has(needed) {
		return Forbidden(field, needed)
	}
	return nil
}

// CheckVariable refuses a variable of Flink's processes that would get around the list.
func (a Allowed) CheckVariable(field, name string) error {
	switch {
	case slices.Contains(JavaVariables(), name) && !a.Has(AllowJavaOptions):
		return Forbidden(fmt.Sprintf("%s: %q", field, name), AllowJavaOptions)
	case flink.IsOwnVariable(name) && slices.ContainsFunc(Allowable(), func(entry string) bool { return !a.Has(entry) && entry != AllowSealed }):
		return fmt.Errorf("%s: %q: is set by Waterwheel: choose another name", field, name)
	}
	return nil
}
