package flink

import (
	"slices"
	"strings"
)

// FeaturesOff names the features of the launcher for which a run's Flink, or one of its connectors, lacks a class or member.
// Spaces separate the names, so that the structs with such a field stay comparable.
type FeaturesOff string

// launcherFeatures are the ids in Feature.java.
var launcherFeatures = []string{
	"start", "sql", "fence", "sink-check", "source-check", "commit-check", "state-check", "sql-edits",
	"quick-switch", "quick-restore", "rescale-in-place", "rest", "handover", "takeover-guard", "warm-up", "export", "try",
}

// FeaturesOffOf joins names.
func FeaturesOffOf(names []string) FeaturesOff { return FeaturesOff(strings.Join(names, " ")) }

// Names lists the features.
func (f FeaturesOff) Names() []string {
	if f == "" {
		return nil
	}
	return strings.Split(string(f), " ")
}

// Known keeps the names that this release has, in a fixed order: a job's code can forge the answer of its JobManager.
func (f FeaturesOff) Known() FeaturesOff {
	names := f.Names()
	return FeaturesOffOf(slices.DeleteFunc(slices.Clone(launcherFeatures), func(known string) bool { return !slices.Contains(names, known) }))
}

// RefusesEdits reports whether a start may need what is missing, so that no check passes on this Flink.
func (f FeaturesOff) RefusesEdits() bool {
	return slices.Contains(f.Names(), "start") || slices.Contains(f.Names(), "sql")
}
