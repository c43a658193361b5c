package traces

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"go.opentelemetry.io/otel/codes"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// world is a hub with one job, whose agent's clock is ahead of the hub's.
type world struct {
	*Traces

	spans *tracetest.InMemoryExporter
	ahead time.Duration
	rows  map[string]store.StatusRow
}

func newWorld(ahead time.Duration) *world {
	w := &world{spans: tracetest.NewInMemoryExporter(), ahead: ahead, rows: map[string]store.StatusRow{}}
	w.Traces = New(Config{
		Tracer:  sdktrace.NewTracerProvider(sdktrace.WithSyncer(w.spans)).Tracer("test"),
		Status:  func(uid string) (store.StatusRow, bool) { row, ok := w.rows[uid]; return row, ok },
		Holder:  func(string) (string, int32) { return "east", 1 },
		Cluster: func(uid string) string { return "cluster-" + uid },
		Explain: func(err error) string { return "explained: " + err.Error() },
	})
	return w
}

func job(generation int32) store.Job {
	return store.Job{UID: "j", Tenant: "default", Name: "clicks", Generation: generation}
}

// apply saves a generation within 5 ms.
func (w *world) apply(ctx context.Context, generation int32) {
	_, _ = w.Change(ctx, "apply", "default", "clicks", func() (store.Job, error) {
		time.Sleep(5 * time.Millisecond)
		return job(generation), nil
	})
}

// hear takes a status that the agent made just now.
func (w *world) hear(st flink.Status) {
	st.AsOf = time.Now().Add(w.ahead)
	w.rows["j"] = store.StatusRow{JobUID: "j", Term: 1, Status: st, ReceivedAt: time.Now()}
	w.Heard("j")
}

// tree has a line for each span, with its time after the begin of the trace and how long it took.
func (w *world) tree(t interface{ Errorf(string, ...any) }) string {
	all := w.spans.GetSpans()
	w.spans.Reset()
	var b strings.Builder
	for _, root := range all {
		if root.Parent.IsValid() && !root.Parent.IsRemote() {
			continue
		}
		line := func(s tracetest.SpanStub, in string) {
			fmt.Fprintf(&b, "%s%s +%s %s", in, s.Name, s.StartTime.Sub(root.StartTime), s.EndTime.Sub(s.StartTime))
			for _, a := range s.Attributes {
				if key := strings.TrimPrefix(string(a.Key), "waterwheel."); key != "tenant" && key != "job" {
					fmt.Fprintf(&b, " %s=%s", key, a.Value.String())
				}
			}
			if s.Status.Code == codes.Error {
				fmt.Fprintf(&b, " ERROR %s", s.Status.Description)
			}
			b.WriteByte('\n')
		}
		line(root, "")
		children := slices.DeleteFunc(slices.Clone(all), func(s tracetest.SpanStub) bool { return s.Parent.SpanID() != root.SpanContext.SpanID() })
		slices.SortFunc(children, func(a, b tracetest.SpanStub) int {
			return cmp.Or(a.StartTime.Compare(b.StartTime), a.EndTime.Compare(b.EndTime))
		})
		from := root.StartTime
		for _, s := range children {
			if s.StartTime.Before(from) || !s.EndTime.After(s.StartTime) || s.EndTime.After(root.EndTime) || root.EndTime.After(time.Now()) {
				t.Errorf("span %q: %s to %s, after %s, in %s to %s", s.Name, s.StartTime, s.EndTime, from, root.StartTime, root.EndTime)
			}
			from = s.EndTime
			line(s, "  ")
		}
	}
	return b.String()
}

// story is what an agent says when a job is edited: each status has all transitions until then.
func story(now time.Time) []flink.Status {
	running := flink.Transition{At: now.Add(-time.Hour), Situation: "InSync", State: flink.Running, Run: 1}
	st := flink.Status{State: flink.Running, ObservedGeneration: 1, RecordedGeneration: 1, Transitions: []flink.Transition{running}}
	st.Conditions = []flink.Condition{{Type: flink.ConditionReady, Status: flink.True, LastTransitionTime: running.At}}
	all := []flink.Status{st}
	for _, t := range []flink.Transition{
		{Situation: "SpecChanged", State: flink.Running, Run: 1},
		{Situation: "Warming", State: flink.Running, Run: 1},
		{Situation: "Checking", State: flink.Running, Run: 1},
		{Situation: "TakingSavepoint", State: flink.Upgrading, Run: 1},
		{Situation: "Submitting", State: flink.Upgrading, Run: 2},
		{Situation: "Starting", State: flink.Upgrading, Run: 2},
		{Situation: "Starting", State: flink.Starting, Run: 2},
		{Situation: "InSync", State: flink.Running, Run: 2},
	} {
		t.At = now.Add(100*time.Millisecond + time.Duration(len(all)-1)*time.Second)
		st.RecordedGeneration, st.State = 2, t.State
		st.Transitions = append(slices.Clip(st.Transitions), t)
		st.Conditions = []flink.Condition{{Type: flink.ConditionReady, Status: flink.False, LastTransitionTime: now}}
		all = append(all, st)
	}
	last := &all[len(all)-1]
	last.ObservedGeneration = 2
	last.Conditions = []flink.Condition{{Type: flink.ConditionReady, Status: flink.True, LastTransitionTime: last.Transitions[len(last.Transitions)-1].At}}
	return all
}

// play has the agent say each status when its last transition was.
func (w *world) play(all []flink.Status) {
	for _, st := range all {
		if at := st.Transitions[len(st.Transitions)-1].At.Add(-w.ahead); at.After(time.Now()) {
			time.Sleep(time.Until(at))
		}
		w.hear(st)
	}
}

const edited = `apply job +0s 7.1s cluster=east generation=2 outcome=ready
  save the change +0s 5ms cluster=east generation=2
  wait for the agent +5ms 95ms cluster=east generation=2
  prepare the next run +100ms 1s cluster=east generation=2 situation=SpecChanged run=t1/r1
  start Flink +1.1s 1s cluster=east generation=2 situation=Warming run=t1/r1
  check the program +2.1s 1s cluster=east generation=2 situation=Checking run=t1/r1
  take a savepoint +3.1s 1s cluster=east generation=2 situation=TakingSavepoint run=t1/r1
  start the job +4.1s 1s cluster=east generation=2 situation=Submitting run=t1/r2
  deploy the tasks +5.1s 2s cluster=east generation=2 situation=Starting run=t1/r2
`

func TestAnEditIsATraceOfItsSteps(t *testing.T) {
	for _, ahead := range []time.Duration{0, 5 * time.Minute, -50 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(ahead)
			all := story(time.Now().Add(ahead))
			w.hear(all[0])
			w.apply(t.Context(), 2)
			w.play(all)
			if diff := gocmp.Diff(edited, w.tree(t)); diff != "" && ahead >= 0 {
				t.Errorf("agent ahead by %s (-want +got):\n%s", ahead, diff)
			}
			w.hear(all[len(all)-1])
			if got := w.tree(t); got != "" || len(w.open) > 0 {
				t.Errorf("said again: %s", got)
			}
			w.apply(t.Context(), 2)
			if got := w.tree(t); !strings.HasPrefix(got, "apply job +0s 5ms cluster=east generation=2 outcome=unchanged\n") {
				t.Errorf("applied again: %s", got)
			}
		})
	}
}

func TestNoClockAndNoOrderOfStatusesGivesNonsense(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		ahead := time.Duration(rapid.IntRange(-100_000, 100_000).Draw(r, "ahead")) * time.Millisecond
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(ahead)
			all := story(time.Now().Add(ahead))
			if rapid.Bool().Draw(r, "known") {
				w.hear(all[0])
			}
			w.apply(t.Context(), 2)
			time.Sleep(10 * time.Second)
			for range rapid.IntRange(0, 12).Draw(r, "statuses") {
				time.Sleep(time.Duration(rapid.IntRange(0, 2000).Draw(r, "late")) * time.Millisecond)
				w.hear(all[rapid.IntRange(0, len(all)-1).Draw(r, "status")])
			}
			w.hear(all[len(all)-1])
			if got := w.tree(r); strings.Count(got, "apply job") != 1 || !strings.Contains(got, "outcome=ready") {
				r.Errorf("got %s", got)
			}
		})
	})
}

func TestAChangeThatFailsSaysWhy(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(0)
		end := func(change func(*flink.Status)) string {
			t.Helper()
			clear(w.rows)
			all := story(time.Now())
			w.apply(t.Context(), 2)
			w.play(all[:4])
			st := all[4]
			change(&st)
			w.play([]flink.Status{st})
			root, steps, _ := strings.Cut(w.tree(t), "\n")
			if !strings.Contains(steps, "check the program") {
				t.Errorf("no steps: %s", steps)
			}
			return root
		}
		got := end(func(st *flink.Status) { st.Situation, st.Message = "PreflightRefused", "no such class" })
		if want := "apply job +0s 3.1s cluster=east generation=2 outcome=refused ERROR no such class"; got != want {
			t.Errorf("got %s", got)
		}
		got = end(func(st *flink.Status) { st.State, st.Message = flink.Failed, strings.Repeat("x", 2*maxText) })
		if want := "outcome=failed ERROR " + strings.Repeat("x", maxText); !strings.HasSuffix(got, want) {
			t.Errorf("got %s", got)
		}

		clear(w.rows)
		w.apply(t.Context(), 3)
		w.rows["j"] = store.StatusRow{Nack: &store.Nack{Class: feed.ClassPermanent, Text: "unknown field", At: time.Now().Add(time.Second)}}
		time.Sleep(time.Second)
		w.Heard("j")
		if got := w.tree(t); !strings.HasPrefix(got, "apply job +0s 1.005s cluster=east generation=3 outcome=refused ERROR unknown field\n") {
			t.Errorf("the agent refused the order: %s", got)
		}

		_, err := w.Change(t.Context(), "restart", "default", "clicks", func() (store.Job, error) { return store.Job{}, errors.New("no") })
		if got := w.tree(t); err == nil || got != "restart job +0s 0s outcome=refused ERROR explained: no\n" {
			t.Errorf("the hub refused: %v, %s", err, got)
		}
	})
}

func TestOpenChangesAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(0)
		for i := range maxOpen + 10 {
			_, _ = w.Change(t.Context(), "apply", "default", "clicks", func() (store.Job, error) {
				time.Sleep(time.Millisecond)
				j := job(1)
				j.UID = fmt.Sprint(i)
				return j, nil
			})
		}
		if got := strings.Count(w.tree(t), "outcome=unfinished"); got != 10 || len(w.open) != maxOpen || w.open["9"] != nil {
			t.Errorf("%d ended, %d are open", got, len(w.open))
		}
		c := &change{}
		st := flink.Status{}
		for i := range 10 * maxSteps {
			st.Transitions = []flink.Transition{{At: time.Now().Add(time.Duration(i)), Situation: "Warming", Run: int32(i)}}
			c.add(st, time.Now())
		}
		if n := len(c.steps); n != maxSteps || c.steps[n-1].run != 10*maxSteps-1 {
			t.Errorf("%d steps, the last one %+v", n, c.steps[n-1])
		}
		w.Close()
		if len(w.open) != 0 {
			t.Error("still open")
		}
	})
}

func TestTheNextChangeEndsTheTraceOfTheLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(0)
		w.apply(t.Context(), 2)
		w.apply(t.Context(), 2) // labels, or nothing
		if got := w.tree(t); strings.Count(got, "apply job") != 1 || !strings.Contains(got, "outcome=unchanged") {
			t.Errorf("nothing new for the agent: %s", got)
		}
		time.Sleep(time.Second)
		w.apply(t.Context(), 3)
		if got := w.tree(t); !strings.HasPrefix(got, "apply job +0s 1.015s cluster=east generation=2 outcome=replaced\n") {
			t.Errorf("replaced: %s", got)
		}
	})
}

func TestDeletionEndsWhenNothingIsLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(0)
		st := story(time.Now())[0]
		w.hear(st)
		_, _ = w.Change(t.Context(), "delete", "default", "clicks", func() (store.Job, error) {
			j := job(1)
			j.Deleting = true
			return j, nil
		})
		w.hear(st) // made before the agent knew
		time.Sleep(time.Second)
		st.State = flink.Deleting
		st.Transitions = append(st.Transitions, flink.Transition{At: time.Now(), Situation: "Deleting", State: flink.Deleting, Run: 1})
		w.hear(st)
		time.Sleep(time.Second)
		st.Gone = true
		st.Transitions = append(st.Transitions, flink.Transition{At: time.Now(), Situation: "Gone", State: flink.Deleting})
		w.hear(st)
		const want = `delete job +0s 2s cluster=east generation=1 outcome=deleted
  wait for the agent +0s 1s cluster=east generation=1
  deleting +1s 1s cluster=east generation=1 situation=Deleting run=t1/r1
`
		if diff := gocmp.Diff(want, w.tree(t)); diff != "" {
			t.Errorf("-want +got:\n%s", diff)
		}
	})
}

func TestAMoveIsATraceOfItsPhases(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(0)
		j := job(2)
		m := move.Begin(move.Move{From: "a", To: "b"}, time.Now())
		j.Move = &m
		for _, known := range []bool{true, false} { // false: the hub moves it by itself, or has started since
			if known {
				_, _ = w.Change(t.Context(), "apply", "default", "clicks", func() (store.Job, error) { return j, nil })
			}
			w.Heard("j")
			over := m
			for i, p := range []move.Phase{move.Releasing, move.Starting, move.Tidying, move.Moved} {
				over.Phase, over.Since = p, m.Began.Add(time.Duration(i+1)*time.Second)
				over.Steps = append(slices.Clip(over.Steps), move.Step{Phase: p, At: over.Since})
			}
			time.Sleep(4 * time.Second)
			j.Move = &over
			w.Moved(j)
			want := `VERB job +0s 4s from_cluster=cluster-a cluster=cluster-b generation=2 outcome=moved
  prepare the target cluster +0s 1s from_cluster=cluster-a cluster=cluster-b generation=2
  stop the job with a savepoint +1s 1s from_cluster=cluster-a cluster=cluster-b generation=2
  start the job in the target cluster +2s 1s from_cluster=cluster-a cluster=cluster-b generation=2
  remove the job from the source cluster +3s 1s from_cluster=cluster-a cluster=cluster-b generation=2
`
			verb := map[bool]string{true: "apply", false: "move"}[known]
			if diff := gocmp.Diff(strings.ReplaceAll(want, "VERB", verb), w.tree(t)); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		}
	})
}

func TestWithoutATracerNothingIsDone(t *testing.T) {
	var none *Traces
	if New(Config{}) != none {
		t.Error("made without a tracer")
	}
	if j, err := none.Change(t.Context(), "apply", "", "", func() (store.Job, error) { return job(7), nil }); j.Generation != 7 || err != nil {
		t.Errorf("got %v, %v", j, err)
	}
	none.Heard("j")
	none.Moved(job(1))
	none.Close()
}
