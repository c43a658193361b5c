package flink_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

const heapTimersKey = "state.backend.rocksdb.timer-service.factory"

// provenEdit has each fact that the quick switch of 4 GiB needs.
func provenEdit() flink.StopFacts {
	spec := flink.Default(flink.Spec{
		FlinkVersion: "2.3", UpgradeMode: flink.UpgradeSavepoint, FlinkConfiguration: map[string]string{"state.backend.type": "rocksdb"},
	})
	rocksDB := flink.StateLayout{Backend: "rocksdb"}
	return flink.StopFacts{
		Running: spec, Next: spec.Clone(), Successor: flink.SuccessorChecked, Layout: rocksDB,
		Files: flink.StateFiles{Bytes: 4 << 30}, Fence: flink.Fence{On: true, SinksChecked: true}, Disks: flink.Disks{Kind: flink.DiskOfNode},
		Options: flink.OptionsCheck{Writer: rocksDB, Reader: rocksDB}, Verified: flink.Verified{Whole: true},
	}
}

func TestAStopTakesTheQuickestWayThatIsProven(t *testing.T) {
	type change = func(*flink.StopFacts)
	const checkpoint, native, canonical, refused = flink.StopAtCheckpoint, flink.StopWithNative, flink.StopWithCanonical, flink.StopWay("")
	var (
		damaged = func(f *flink.StopFacts) {
			f.Verified = flink.Verified{Damage: flink.Damage{Kind: flink.DamageMissing, Files: 1}}
		}
		unverified = func(f *flink.StopFacts) { f.Verified = flink.Verified{Unknown: flink.SwitchUnverified} }
		uncompared = func(f *flink.StopFacts) { f.Options = flink.OptionsCheck{} }
		toHeap     = func(f *flink.StopFacts) { f.Options.Reader.HeapTimers = true }
		onHeap     = func(f *flink.StopFacts) { f.Options.Writer.HeapTimers, f.Options.Reader.HeapTimers = true, true }
		noRule     = func(f *flink.StopFacts) { f.Options.Option = "pipeline.force-kryo" }
		lastState  = func(f *flink.StopFacts) { f.Next.UpgradeMode = flink.UpgradeLastState }
		unsaved    = func(f *flink.StopFacts) { f.Unsaved = true }
		small      = func(f *flink.StopFacts) { f.Files.Bytes = 0 }
		inPlace    = func(f *flink.StopFacts) { f.Successor = flink.SuccessorInPlace }
		asyncIO    = func(f *flink.StopFacts) { f.Fence.Reprocessing = "AsyncIO" }
		otherMax   = func(f *flink.StopFacts) { f.KeyGroups = flink.KeyGroupMismatch{Saved: 128, Max: 2, Parallelism: 1} }
		tooWide    = func(f *flink.StopFacts) { f.KeyGroups = flink.KeyGroupMismatch{Saved: 2, Max: 2, Parallelism: 3} }
		smallDisk  = func(f *flink.StopFacts) { f.Next.TaskManager.Disk = "2Gi" }
	)
	for name, c := range map[string]struct {
		changes []change
		way     flink.StopWay
		because string
	}{
		"all is proven":               {nil, checkpoint, ""},
		"a small state":               {[]change{small}, native, "is small"},
		"a missing file":              {[]change{damaged}, native, "expiry rule"},
		"no answer of the storage":    {[]change{unverified}, native, "could not be verified"},
		"options that nobody knows":   {[]change{uncompared}, canonical, "not compared"},
		"timers go to the heap":       {[]change{toHeap}, canonical, "becomes HEAP"},
		"timers stay on the heap":     {[]change{onHeap}, checkpoint, ""},
		"heap timers in a savepoint":  {[]change{onHeap, small}, canonical, "is small"},
		"an option without a rule":    {[]change{noRule}, canonical, "pipeline.force-kryo changes"},
		"another Flink":               {[]change{func(f *flink.StopFacts) { f.Running.FlinkVersion = "2.2" }}, canonical, "version of Flink"},
		"async I/O":                   {[]change{asyncIO}, native, "repeat calls"},
		"an unknown source":           {[]change{func(f *flink.StopFacts) { f.Fence.Reprocessing = "UnknownSource" }}, native, "a source"},
		"a run that has not reported": {[]change{func(f *flink.StopFacts) { f.Fence = flink.Fence{} }}, native, ""},

		"last-state allows repeats":      {[]change{lastState, asyncIO}, checkpoint, ""},
		"last-state goes by the specs":   {[]change{lastState, uncompared}, checkpoint, ""},
		"last-state and a missing file":  {[]change{lastState, small, damaged}, native, "is missing"},
		"last-state and another option":  {[]change{lastState, noRule}, canonical, "no rule"},
		"a person does without a proof":  {[]change{unsaved, unverified, noRule}, checkpoint, ""},
		"but not against a missing file": {[]change{unsaved, damaged}, native, "is missing"},
		"nor against lost timers":        {[]change{unsaved, toHeap}, canonical, "becomes HEAP"},

		"in place":                  {[]change{inPlace, small}, checkpoint, ""},
		"in place with async I/O":   {[]change{inPlace, lastState, asyncIO}, native, "repeat calls"},
		"in place with a lost file": {[]change{inPlace, damaged}, native, "is missing"},

		"a disk below the state": {[]change{smallDisk}, refused, "needs 4.2 GiB of disk for its share of the state, and would have 2.0 GiB"},
		"more such disks":        {[]change{smallDisk, func(f *flink.StopFacts) { f.Next.Parallelism, f.Next.TaskManager.Slots = 3, 1 }}, checkpoint, ""},
		"the disk that it has":   {[]change{smallDisk, func(f *flink.StopFacts) { f.Running = f.Next }}, checkpoint, ""},
		"a host has no such":     {[]change{smallDisk, func(f *flink.StopFacts) { f.Disks = flink.Disks{} }}, checkpoint, ""},
		"a heap below the state": {[]change{func(f *flink.StopFacts) { f.Options.Reader.Backend = "hashmap" }}, refused, "4.0 GiB of state on its heap"},
		"other key groups":       {[]change{unsaved, otherMax}, refused, "a max parallelism of 2, and its state has 128"},
		"too few key groups":     {[]change{tooWide}, refused, "set spec.parallelism to 2 or less"},
		"away from ForSt":        {[]change{func(f *flink.StopFacts) { f.Options.Writer.Backend = "forst" }}, refused, "ForSt writes none"},
	} {
		f := provenEdit()
		for _, change := range c.changes {
			change(&f)
		}
		if got := flink.ProveStop(f); got.Way != c.way || got.AwaitsFiles() || !strings.Contains(got.Reason(), c.because) {
			t.Errorf("%s: way %q because %s (%s); want %q because of %q", name, got.Way, got.Reason(), got.Basis, c.way, c.because)
		}
	}
}

func TestACheckpointIsNotProvenBeforeItsFilesAre(t *testing.T) {
	f := provenEdit()
	f.Verified = flink.Verified{}
	if got := flink.ProveStop(f); !got.AwaitsFiles() {
		t.Errorf("%+v does not wait for the files", got)
	}
}

func TestOnlyANamedRuleExcusesAnOptionOfState(t *testing.T) {
	for key, want := range map[string]flink.StopWay{
		"state.backend.rocksdb.thread.num":             flink.StopAtCheckpoint,
		"state.checkpoints.num-retained":               flink.StopAtCheckpoint, // an old name
		"restart-strategy.type":                        flink.StopAtCheckpoint,
		"state.backend.rocksdb.options-factory":        flink.StopWithCanonical,
		"state.backend.changelog.enabled":              flink.StopWithCanonical,
		"pipeline.serialization-config":                flink.StopWithCanonical,
		"execution.checkpointing.snapshot-compression": flink.StopWithCanonical,
		"state.backend.rocksdb.of-a-later-flink":       flink.StopWithCanonical,
	} {
		f := provenEdit()
		f.Next.FlinkConfiguration[key] = "4"
		st := flink.Status{Files: f.Files, Fence: f.Fence}
		there, back := flink.ForecastStop(f.Running, f.Next, st), flink.ForecastStop(f.Next, f.Running, st)
		if there.Way != want || back.Way != want || strings.Contains(there.Reason(), "later-flink") {
			t.Errorf("%s: set by %s, removed by %s, because %s; want %s", key, there.Way, back.Way, there.Reason(), want)
		}
	}
}

func TestTheReleasedRulesKnowOfTimersOnTheHeap(t *testing.T) {
	f := provenEdit()
	if flink.ObstacleToSwitch(f.Running, f.Next, f.Files, f.Fence) != "" || !flink.TakesNativeSavepoint(f.Running, f.Next) {
		t.Error("an unchanged spec takes a slow way")
	}
	f.Next.SQL = "SET '" + heapTimersKey + "' = 'heap'; INSERT INTO a SELECT 1;"
	if flink.ObstacleToSwitch(f.Running, f.Next, f.Files, f.Fence) == "" || flink.TakesNativeSavepoint(f.Running, f.Next) {
		t.Error("timers go to the heap from the files of RocksDB")
	}
	f.Next.UpgradeMode = flink.UpgradeLastState
	if faults := flink.NeedsSavepoint(f.Running, f.Next); len(faults) != 1 || !strings.Contains(faults[0].Field, heapTimersKey) {
		t.Errorf("last-state is refused by %v", faults)
	}
}
