package plan_test

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

const (
	backendKey = "state.backend.type"
	timersKey  = "state.backend.rocksdb.timer-service.factory"
)

// stateStorage is what is wrong with the state storage of the small world, and how its snapshots were written.
type stateStorage struct {
	damaged map[flink.Run]bool // each checkpoint of these runs lacks a file
	silent  bool
	native  map[flink.Run]bool // the run's last stop asked for a native savepoint
	specs   map[flink.Run]flink.Spec
}

func newStateStorage() stateStorage {
	return stateStorage{damaged: map[flink.Run]bool{}, native: map[flink.Run]bool{}, specs: map[flink.Run]flink.Spec{}}
}

// setStorage reads "loses-file", "silent" or "answers".
func (s *script) setStorage(rest string) error {
	if s.w.storage.silent = rest == "silent"; rest != "loses-file" {
		return nil
	}
	return s.withJob(func(s *script, r *run) { s.w.storage.damaged[r.launch.Run] = true })
}

func withOption(spec flink.Spec, key, value string) flink.Spec {
	all := map[string]string{}
	maps.Copy(all, spec.FlinkConfiguration)
	all[key], spec.FlinkConfiguration = value, all
	return spec
}

// layoutOf takes RocksDB for the default of a cluster with a large state.
func (w *world) layoutOf(spec flink.Spec) flink.StateLayout {
	backend := "hashmap"
	if w.large.bytes > 0 {
		backend = "rocksdb"
	}
	backend = cmp.Or(spec.FlinkConfiguration[backendKey], backend)
	return flink.StateLayout{Backend: flink.Backend(backend), HeapTimers: backend == "rocksdb" && spec.FlinkConfiguration[timersKey] == "HEAP"}
}

func (w *world) isDamaged(path string) bool {
	for run := range w.storage.damaged {
		if flink.AddressOf(path).IsCheckpointOf(run) {
			return true
		}
	}
	return false
}

func (w *world) verified(path string) flink.Verified {
	if w.isDamaged(path) {
		return flink.Verified{Damage: flink.Damage{File: "file:/s/default/j1/files/t1-r1/0a1b", Kind: flink.DamageMissing, Files: 1}}
	}
	return flink.Verified{Whole: true}
}

func (w *world) verify(a plan.VerifySnapshot) plan.Outcome {
	out := w.at(a.Run, func(*run) error {
		if w.storage.silent {
			return errors.New("the storage does not answer")
		}
		return nil
	})
	if out.Err == "" {
		out.Verified = new(w.verified(a.Snapshot))
	}
	return out
}

// withOptions adds the comparison of the options to the answer of a check.
func (w *world) withOptions(a plan.Preflight, out plan.Outcome) plan.Outcome {
	if out.Err != "" || a.Program.Unchecked {
		return out
	}
	next := w.find(a.Run).launch.Spec
	running := next // in another cluster
	if c := w.mem.Current; c != nil {
		running = c.Spec
	}
	keys := slices.AppendSeq(slices.Collect(maps.Keys(next.FlinkConfiguration)), maps.Keys(running.FlinkConfiguration))
	slices.Sort(keys)
	keys = slices.DeleteFunc(keys, func(key string) bool { return next.FlinkConfiguration[key] == running.FlinkConfiguration[key] })
	out.Graph = cmp.Or(out.Graph, new(plan.Graph))
	out.Graph.Options = flink.OptionsCheck{
		Writer: w.layoutOf(running), Reader: w.layoutOf(next), Option: flink.UnexcusedOption(keys),
		Bytes: w.large.bytes, Unfit: w.unfit(a.State, next),
	}
	if next.FlinkConfiguration["pipeline.max-parallelism"] == "2" && a.State != "" {
		out.Graph.KeyGroups = flink.KeyGroupMismatch{Saved: 128, Max: 2, Parallelism: next.Parallelism}
	}
	return out
}

// unfit is why a spec would not get all state from a snapshot.
func (w *world) unfit(path string, next flink.Spec) flink.SwitchObstacle {
	from := w.disk[flink.NormalizePath(path)]
	wrote, isOwn := w.storage.specs[from.run]
	switch writer, reader := w.layoutOf(wrote), w.layoutOf(next); {
	case !isOwn, from.kind == flink.KindSavepoint && !w.storage.native[from.run]:
	case writer.Backend != reader.Backend:
		return flink.SwitchBackendChanges
	case reader.HeapTimers && !writer.HeapTimers:
		return flink.SwitchTimersToHeap
	}
	return ""
}

// refusalForFormat is the launcher's answer to a start; nil: the job starts.
func (w *world) refusalForFormat(a plan.Submit) *flink.Refusal {
	r := w.find(a.Run)
	if r == nil {
		return nil
	}
	w.storage.specs[a.Run] = r.launch.Spec
	if why := w.unfit(a.Submission.SnapshotPath, r.launch.Spec); why != "" {
		return &flink.Refusal{Kind: flink.RefusedFormat, Cause: flink.Cause{Message: why.Reason()}, Format: why}
	}
	return nil
}

// checkStateIsKept holds an action against L21, with the world's own eyes.
func (w *world) checkStateIsKept(action plan.Action) {
	switch a := action.(type) {
	case plan.StopJob:
		if w.storage.native[a.Run] = a.Native; a.Native && w.layoutOf(w.storage.specs[a.Run]).HeapTimers {
			w.sin("%s stops with a native savepoint, which lacks the timers of its heap", a.Run)
		}
	case plan.Submit:
		if w.isDamaged(a.Submission.SnapshotPath) {
			w.sin("%s starts from a checkpoint that lacks a file", a.Run)
		}
	case plan.RescaleJob:
		if w.storage.damaged[a.Run] {
			w.sin("the tasks of %s restart from a checkpoint that lacks a file", a.Run)
		}
	}
}

func TestNoStopThatWeChooseCostsAHealthyJobItsState(t *testing.T) {
	t.Parallel()
	troubles := []string{"storage loses-file", "storage silent", "storage answers", "large none", "large disk-full", "large read-fails"}
	events := []string{
		"restart", "restart --no-savepoint", "order class=com.example.A", "order class=com.example.B", "order parallelism=1",
		"order parallelism=2", "order parallelism=3", "order upgradeMode=last-state", "order upgradeMode=savepoint", "order switch=cold",
		"order switch=warm", "order " + timersKey + "=HEAP", "order " + timersKey + "=ROCKSDB", "order " + backendKey + "=hashmap",
		"order " + backendKey + "=rocksdb", "order pipeline.force-avro=true", "order disk=256Mi", "order disk=5Gi",
	}
	rapid.Check(t, func(t *rapid.T) {
		s := newScript()
		for _, line := range []string{"kubernetes", "large 300Mi", "order " + backendKey + "=rocksdb", "run 3m"} {
			must(t, s.do(line))
		}
		for range rapid.IntRange(1, 6).Draw(t, "rounds") {
			must(t, s.do(rapid.SampledFrom(troubles).Draw(t, "trouble")))
			event := rapid.SampledFrom(events).Draw(t, "event")
			if waivesProof := event == "restart --no-savepoint" && s.w.storage.silent; waivesProof {
				clear(s.w.storage.damaged) // the person takes the risk of damage that nobody can see
			}
			must(t, s.do(event))
			must(t, s.do("run 4m"))
			lawful(t, s)
			if told := s.out.String(); s.w.pass().Status.State != flink.Running || strings.Contains(told, "StartImpossible") {
				t.Fatalf("the job was stopped for a version that cannot go on\n%s", told)
			}
		}
	})
}
