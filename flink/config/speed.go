package config

import (
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/memory"
	"github.com/waterwheel-io/waterwheel/flink/speed"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

func chooseSpeed(spec flink.Spec, place Place, parts memory.TaskManager) speed.Choice {
	_, mayUse := usesRocksDB(spec, place)
	return speed.Choose(speed.Facts{
		Spec: spec, Given: givenWithScript(spec, place), MayUseRocksDB: mayUse,
		DeclaredMiB: parts.Sum(), HeapMiB: parts.FrameworkHeap + parts.TaskHeap, OverheadMiB: parts.Overhead,
	})
}

// autoscaleDefaults keep the buffers of an autoscaled job small, also without the rules for speed. Such a job gets more tasks while
// records wait in its buffers, and a savepoint waits for all that stand before it.
func autoscaleDefaults(s *settings, spec flink.Spec, place Place) {
	if spec.Autoscale.Does() != flink.TuningOff && !speed.IsBatch(givenWithScript(spec, place)) {
		s.set("taskmanager.network.memory.buffer-debloat.enabled", "true")
	}
}

// givenWithScript has the SETs of a job's SQL above what given has.
func givenWithScript(spec flink.Spec, place Place) map[string]string {
	all := given(spec, place)
	for _, step := range flink.SQLSteps(spec.SQL) {
		if step.Do == sql.Set {
			all[step.Key] = step.Text()
		}
	}
	return all
}

// withSpeed adds chosen flags, and removes those that they replace.
func withSpeed(flags, chosen []string) []string {
	isFirstHeap := func(flag string) bool { return strings.HasPrefix(flag, "-Xms") }
	for _, isOfKind := range []func(string) bool{collector.MatchString, isFirstHeap} {
		if slices.ContainsFunc(chosen, isOfKind) {
			flags = slices.DeleteFunc(flags, isOfKind)
		}
	}
	return append(flags, chosen...)
}
