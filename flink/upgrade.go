package flink

import (
	"cmp"
	"fmt"
	"strings"
)

// Newer reports whether a Flink version is of a later major version than another one: Flink does not promise that it reads
// the state of that one.
func Newer(version, than string) bool {
	major := func(v string) string { m, _, _ := strings.Cut(v, "."); return m }
	a, b := major(version), major(than)
	return a != "" && b != "" && (len(a) > len(b) || len(a) == len(b) && a > b)
}

// NeedsConsent says what stands against an edit that takes a job's state to a later major version of Flink; nothing if
// that is allowed, or no state goes along.
func NeedsConsent(before, after Spec) []Fault {
	if !Newer(after.FlinkVersion, before.FlinkVersion) || !after.Stateful() || after.AllowMajorUpgrade {
		return nil
	}
	return []Fault{{Field: "spec.flinkVersion", Value: after.FlinkVersion, Remedy: fmt.Sprintf(
		"Flink does not promise that %s can read the state of %s: set spec.allowMajorUpgrade to true to try it, or spec.upgradeMode to stateless to start without state",
		after.FlinkVersion, before.FlinkVersion)}}
}

// backendKey is the option that names a job's state backend.
const backendKey = "state.backend.type"

// heapBackend is Flink's default.
const heapBackend = "hashmap"

func (s Spec) backend() string {
	return cmp.Or(strings.ToLower(strings.TrimSpace(s.setting(backendKey))), heapBackend)
}

// StateIsOnHeap reports whether the job keeps state, and on the heap, unless its program or its cluster's owner
// chooses another backend.
func (s Spec) StateIsOnHeap() bool { return s.Stateful() && s.backend() == heapBackend }

// NeedsSavepoint says what stands against an edit with upgradeMode last-state whose version is known not to get all state from a
// checkpoint. An older agent would not take a savepoint instead. Program or cluster may have chosen the same backend, but that is not
// known.
func NeedsSavepoint(before, after Spec) []Fault {
	if after.UpgradeMode != UpgradeLastState {
		return nil
	}
	const remedy = ": set spec.upgradeMode to savepoint for this change"
	switch options := compareSpecs(before, after); options.loss() {
	case SwitchBackendChanges:
		return []Fault{{
			Field: configurationField(backendKey), Value: string(options.Reader.Backend),
			Remedy: fmt.Sprintf("cannot read a checkpoint of %s", options.Writer.Backend) + remedy,
		}}
	case SwitchTimersToHeap:
		key := timersKey(options.Reader.Backend)
		return []Fault{{Field: configurationField(key), Value: after.setting(key), Remedy: "would lose the timers of a checkpoint" + remedy}}
	default:
		return nil
	}
}
