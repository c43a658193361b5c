package flink

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/memory"
	"github.com/waterwheel-io/waterwheel/flink/option"
	"github.com/waterwheel-io/waterwheel/flink/secret"
)

func (f *faults) configuration(s Spec) {
	for _, k := range slices.Sorted(maps.Keys(s.FlinkConfiguration)) {
		f.configurationEntry(s.FlinkVersion, k, s.FlinkConfiguration[k])
	}
}

func (f *faults) configurationEntry(version, k, v string) {
	if credentialIn(k) != "" || !keyForm.MatchString(k) || len(k) > 256 {
		f.add("spec.flinkConfiguration", k, "a key must be at most 256 of A-Z, a-z, 0-9, -, _, $ and .")
		return
	}
	field, decision := configurationField(k), option.Of(k)
	if decision.Kind == option.Ours {
		f.add(field, hiddenBy(k, v), "is reserved: "+decision.Why)
		return
	}
	if f.secret(field, v, secret.InOption(k, v)) {
		f.list[len(f.list)-1].Remedy += ". Then write $(VARIABLE) here"
		return
	}
	if !f.oneLine(field, v) {
		return
	}
	if why := withoutEffect(version, k, v, decision); why != "" {
		f.idle(field, hiddenBy(k, v), why)
	}
}

// braces is an environment variable as shells write it. Hadoop's own variables have dots in their names, and Hadoop replaces them.
var braces = regexp.MustCompile(`\$\{([A-Za-z_][A-Za-z0-9_]*)\}`)

// withoutEffect says why a setting would do nothing, or never what it says, and what to write instead; empty: it works.
func withoutEffect(version, k, v string, decision option.Decision) string {
	now := option.Of(decision.Why)
	switch {
	case decision.Kind == option.Renamed && now.Kind == option.Ours:
		return fmt.Sprintf("is the old name of %q, which is reserved: %s", decision.Why, now.Why)
	case decision.Kind == option.Renamed:
		return fmt.Sprintf("is the old name of %q: write that", decision.Why)
	case decision.Kind == option.Idle:
		return "has no effect: " + decision.Why
	case option.Missing(version, k):
		return fmt.Sprintf("Flink %s has no such setting: remove it", version)
	case (k == "state.changelog.enabled" || k == "state.backend.changelog.enabled") && strings.EqualFold(strings.TrimSpace(v), "true"):
		return "no checkpoint succeeds after a start from a snapshot: remove it, or write false"
	}
	if meant := Meant(k, option.Resembling(version, k)); meant != "" {
		return fmt.Sprintf("Flink %s has no such setting%s", version, meant)
	}
	if name := braces.FindStringSubmatch(v); name != nil {
		return fmt.Sprintf("${%s} is not replaced: write $(%s)", name[1], name[1])
	}
	return ""
}

func (f *faults) jobManagerMemory(s Spec) {
	const field = "spec.jobManager.memory"
	if n, ok := f.memory(field, s.JobManager.Memory); ok {
		_, faults := memory.DivideJobManager(n, s.MainClass(), s.FlinkConfiguration)
		f.division(field, s.JobManager.Memory, s.FlinkConfiguration, faults)
	}
}

func (f *faults) taskManagerMemory(s Spec) {
	const field = "spec.taskManager.memory"
	if n, ok := f.memory(field, s.TaskManager.Memory); ok {
		_, faults := memory.DivideTaskManager(n, s.MainClass(), s.FlinkConfiguration)
		f.division(field, s.TaskManager.Memory, s.FlinkConfiguration, faults)
	}
}

func (f *faults) memory(field, value string) (int64, bool) {
	n, err := ParseMemory(value)
	if err != nil {
		f.add(field, value, ErrMemory.Error())
	}
	return n, err == nil
}

// division adds what is wrong with the parts of a process.
func (f *faults) division(field, declared string, settings map[string]string, faults []memory.Fault) {
	for _, fault := range faults {
		if fault.Key == "" {
			f.add(field, declared, fault.Remedy)
		} else {
			f.add(configurationField(fault.Key), settings[fault.Key], fault.Remedy)
		}
	}
}

// hiddenBy is a value as it may be repeated under its key. One that holds settings of its own, as Java options do, may
// not when one of these is a usual name for a secret.
func hiddenBy(key, value string) string {
	if secret.IsName(key) || secret.InOption(key, value) != "" {
		return masked(value)
	}
	return value
}
