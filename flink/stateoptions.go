package flink

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/option"
)

// Backend is a state backend of Flink. Empty: it is not known.
type Backend string

// The launcher's StateOptions has the same words.
const (
	backendHeap    Backend = heapBackend
	backendRocksDB Backend = "rocksdb"
	backendForSt   Backend = "forst"
	backendOther   Backend = "other"
)

// StateLayout is where a job keeps its keyed state and its timers.
type StateLayout struct {
	Backend    Backend `json:",omitzero"`
	HeapTimers bool    `json:",omitzero"` // although the state is in files
}

// Known is the layout without any text that a job can choose.
func (l StateLayout) Known() StateLayout {
	if !slices.Contains([]Backend{"", backendHeap, backendRocksDB, backendForSt}, l.Backend) {
		l.Backend = backendOther
	}
	return l
}

// OptionsCheck is how the options of a checked version differ from those of the run whose state it is to take. It covers what cluster,
// spec and program set. The zero value means that nothing was compared.
type OptionsCheck struct {
	Writer StateLayout `json:",omitzero"` // zero: the run has not saved its options, so they were not compared
	Reader StateLayout `json:",omitzero"`
	Option string      `json:",omitzero"` // the first that differs and that no rule excuses, see UnexcusedOption

	// Of the snapshot of the check: the size of its keyed state, and why the version would not get all of it.
	Bytes int64          `json:",omitzero"`
	Unfit SwitchObstacle `json:",omitzero"`
}

// unknownOption stands for a key that is not Flink's own: a job's program can choose that text.
const unknownOption = "an option of state that Flink does not list"

// UnexcusedOption names the first of some differing options that may change the format of state; empty: none may.
func UnexcusedOption(keys []string) string {
	switch i := slices.IndexFunc(keys, option.MayChangeFormat); {
	case i < 0:
		return ""
	case option.IsFlinks(keys[i]):
		return keys[i]
	}
	return unknownOption
}

// compareSpecs is the check as far as two specs tell. Cluster or program may set more.
func compareSpecs(running, next Spec) OptionsCheck {
	before, after := running.options(), next.options()
	all := maps.Clone(before)
	maps.Copy(all, after)
	isSame := func(key string) bool { return option.SameValue(next.FlinkVersion, key, before[key], after[key]) }
	differing := slices.DeleteFunc(slices.Sorted(maps.Keys(all)), isSame)
	return OptionsCheck{Writer: layoutOf(before), Reader: layoutOf(after), Option: UnexcusedOption(differing)}
}

// options are those of the configuration and of the SETs, under their newest names. The backend is always among them.
func (s Spec) options() map[string]string {
	all := map[string]string{}
	for key, value := range s.FlinkConfiguration {
		newest := cmp.Or(option.Replacement(key), key)
		all[newest] = cmp.Or(s.FlinkConfiguration[newest], value)
	}
	for key, set := range readScript(s.SQL).options {
		all[key] = cmp.Or(set.Text(), all[key])
	}
	all[keyBackend] = cmp.Or(strings.ToLower(strings.TrimSpace(all[keyBackend])), heapBackend)
	return all
}

func layoutOf(options map[string]string) StateLayout {
	backend := Backend(options[keyBackend])
	return StateLayout{Backend: backend, HeapTimers: strings.EqualFold(strings.TrimSpace(options[timersKey(backend)]), "heap")}
}

func timersKey(b Backend) string { return "state.backend." + string(b) + ".timer-service.factory" }

func (c OptionsCheck) isCompared() bool { return c.Writer.Backend != "" && c.Reader.Backend != "" }

// Obstacle is why the reader is not proven to get all state from the writer's own files; empty: it is.
func (c OptionsCheck) Obstacle() SwitchObstacle {
	switch {
	case !c.isCompared():
		return cmp.Or(c.Unfit, SwitchUncompared)
	case c.loss() == "" && c.Option != "":
		return SwitchOtherOption
	}
	return c.loss()
}

// loss is why the reader is known not to get all state from the writer's own files; empty: that is not known.
func (c OptionsCheck) loss() SwitchObstacle {
	switch {
	case c.Writer.Backend != c.Reader.Backend:
		return SwitchBackendChanges
	case c.Reader.HeapTimers && !c.Writer.HeapTimers:
		return SwitchTimersToHeap
	}
	return c.Unfit
}
