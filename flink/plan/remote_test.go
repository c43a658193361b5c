package plan_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// useBucket puts the state of a job on a host where its agent cannot read it.
func (s *script) useBucket(string) error {
	s.w.bucket = true
	return nil
}

func (w *world) newestInBucket(d plan.DeadRun) *flink.NewestCheckpoint {
	hasReader := slices.ContainsFunc(w.runs, func(r *run) bool { return r.launch.Run != d.Run && r.alive() && r.reachable(w.now) })
	switch {
	case !d.Storage || !hasReader:
		return &flink.NewestCheckpoint{Run: d.Run, Err: "only a JobManager can read it", Remote: true}
	case w.fault.unreadable != "":
		return &flink.NewestCheckpoint{Run: d.Run, Err: w.fault.unreadable}
	}
	return &flink.NewestCheckpoint{Run: d.Run, Read: true, Snapshot: w.stored(d)}
}

// searchesBucket reports whether a run may come up only because nothing else can list what the last one left.
func (w *world) searchesBucket(m plan.Memory) bool {
	c := m.Current
	return w.bucket && c != nil && c.End != nil && !c.End.Listed
}

func TestWithStateInABucketTheLawsHoldAndItSettles(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s := newScript()
		must(t, s.do("bucket"))
		play(t, s)
		heal(t, s)
		must(t, s.do("run 30m"))
		lawful(t, s)
		if err := settled(s, s.w.pass()); err != nil {
			t.Fatalf("%v\n%s", err, s.out.String())
		}
	})
}

func TestWithStateInABucketNoKillOrOutageNeedsAPerson(t *testing.T) {
	t.Parallel()
	passing := []string{
		"kill jm", "kill tm", "kill all", "fail com.example.Bug: no", "order state=suspended", "order state=running", "order parallelism=2",
		"fault unreadable connection refused", "fault ensure 3", "fault crash before", "fault crash after", "fault off", "away 10m",
	}
	rapid.Check(t, func(t *rapid.T) {
		s := newScript()
		s.w.bucket = true
		must(t, s.do("run 2m"))
		playLines(t, s, passing)
		heal(t, s)
		must(t, s.do("order state=running parallelism=1"))
		must(t, s.do("run 1h"))
		lawful(t, s)
		if p := s.w.pass(); p.Situation != plan.InSync {
			t.Fatalf("%s: %s\n%s", p.Situation, p.Status.Message, s.out.String())
		}
	})
}
