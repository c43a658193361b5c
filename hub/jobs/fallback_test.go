package jobs_test

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

var noClass = flink.SpecRefusal{Reason: "Program", Message: "no such class. Check it"}

func runsGeneration(generation int32, settled ...int32) flink.Status {
	return flink.Status{
		State: flink.Running, Run: 1, ObservedGeneration: generation, RecordedGeneration: generation, Settled: settled,
		Restored: flink.RestoredStatus{Proven: true}, Snapshot: flink.Snapshot{Path: "s3://b/chk-1"},
		Conditions: []flink.Condition{{Type: flink.ConditionReady, Status: flink.True}, {Type: flink.ConditionStalled}},
	}
}

func refusesGeneration(generation int32) flink.Status {
	st := plan.WithRefusal(runsGeneration(1, 1), generation, noClass)
	st.RecordedGeneration = generation
	return st
}

// badEdit would give up the state, needs more room, and ends the override of the parallelism.
func badEdit() flink.Job {
	j := wanted("clicks")
	j.Spec.UpgradeMode, j.Spec.Parallelism = flink.UpgradeStateless, 64
	return j
}

// afterBadEdit has a job whose generation 1 settled with a proven parallelism of 4, and whose generation 2 is badEdit.
func afterBadEdit(t *testing.T) (w world, uid string) {
	t.Helper()
	w = twoClusters(t)
	uid = w.apply(t, wanted("clicks"), jobs.Created).UID
	st := runsGeneration(1, 1)
	st.Conditions, st.Overrides = nil, []flink.Override{{Field: flink.FieldParallelism, Spec: "2", Value: "8", Decision: 2}}
	st.Decisions = []flink.Decision{{ID: 2, Outcome: flink.Trying, Changes: []flink.Change{{Field: flink.FieldParallelism, Before: "4", After: "8"}}}}
	w.report(t, uid, st)
	w.apply(t, badEdit(), jobs.Configured)
	return w, uid
}

func (w world) orderTo(t *testing.T, cluster, uid string) (o flink.Order) {
	t.Helper()
	row, _ := w.store.Order(cluster, uid)
	if err := json.Unmarshal(row.Body, &o); err != nil {
		t.Fatal(err)
	}
	return o
}

// checkFallback wants generation 1 of afterBadEdit to be the last good version of an order.
func checkFallback(t *testing.T, o flink.Order, startsFirst bool, refused flink.SpecRefusal) {
	t.Helper()
	is := func(v *flink.Version) bool { return v != nil && v.Generation == 1 && v.At(o.Spec).Parallelism == 4 }
	if f := o.Fallback; !is(f.Good) || is(f.Running) != startsFirst || f.Refused != refused {
		t.Errorf("good %+v\nrunning %+v\nrefused %+v", f.Good, f.Running, f.Refused)
	}
}

func TestTheTargetGetsTheVersionThatRuns(t *testing.T) {
	type departure func(s *jobs.Service, ctx context.Context, who, tenant, name, to string) (store.Job, error)
	for verb, depart := range map[string]departure{"move": (*jobs.Service).Move, "failover": (*jobs.Service).Rescue, "check": (*jobs.Service).Try} {
		for name, c := range map[string]struct {
			reports     []flink.Status
			startsFirst bool
			refused     flink.SpecRefusal
		}{
			"refused":      {[]flink.Status{refusesGeneration(2)}, true, noClass},
			"on trial":     {reports: []flink.Status{runsGeneration(2, 1)}},
			"not received": {startsFirst: true},
		} {
			t.Run(verb+"/"+name, func(t *testing.T) {
				w, uid := afterBadEdit(t)
				for _, st := range c.reports {
					w.report(t, uid, st)
				}
				j, err := depart(w.Service, t.Context(), "admin/ann", "default", "clicks", "eu-2")
				if err != nil {
					t.Fatal(err)
				}
				checkFallback(t, w.orderTo(t, "c5", uid), c.startsFirst, c.refused)
				if need := place.JobOf(j.Job, "c1").Memory; (need == 3<<30) != c.startsFirst {
					t.Errorf("placement counts %d bytes", need)
				}
			})
		}
	}
}

func TestARefusedEditDecidesNothingOfAMove(t *testing.T) {
	for name, older := range map[string]bool{"current agents": false, "older agents": true} {
		t.Run(name, func(t *testing.T) {
			w, uid := afterBadEdit(t)
			if older {
				w.Features = func(string) (uint64, bool) { return 0, true }
			}
			say, reaches := w.mover(t, uid)
			say("c1", 1, refusesGeneration(2))
			m := w.apply(t, withCluster(badEdit(), "eu-2"), jobs.Configured).Move
			say("c5", 2, flink.Status{State: flink.Suspended, Check: flink.Check{ID: m.ID, Done: true, Passed: true}})
			reaches(move.Releasing)
			stopped := runsGeneration(1, 1)
			stopped.State, stopped.RecordedGeneration, stopped.RecordedRestart = flink.Suspended, 2, m.SourceRestart
			say("c1", 1, stopped)
			j := reaches(move.Starting)
			o := w.orderTo(t, "c5", uid)
			if o.RestartFrom != stopped.Snapshot.Path {
				t.Errorf("the job starts from %q", o.RestartFrom)
			}
			if !older {
				checkFallback(t, o, true, noClass)
				return
			}
			if o.Fallback != (flink.Fallback{}) || o.Generation != 1 || o.Spec.Tuned(o.Overrides).Parallelism != 4 {
				t.Errorf("an older agent gets %+v", o)
			}
			if got, _ := plan.RefusalIn(fallback.Shown(j.Job, runsGeneration(1))); got != noClass {
				t.Errorf("users see the refusal %+v", got)
			}
		})
	}
}

func TestTheLastGoodVersionOutlivesTheHistory(t *testing.T) {
	w, uid := afterBadEdit(t)
	for i := range 60 {
		edit := badEdit()
		edit.Spec.Jar.EntryClass += strconv.Itoa(i)
		w.report(t, uid, runsGeneration(w.apply(t, edit, jobs.Configured).Generation))
	}
	checkFallback(t, w.orderTo(t, "c1", uid), false, flink.SpecRefusal{})
}

func TestAJobOfAnOlderHubGetsItsFallbackFromTheHistory(t *testing.T) {
	w := twoClusters(t)
	uid := w.apply(t, wanted("clicks"), jobs.Created).UID
	w.apply(t, badEdit(), jobs.Configured)
	w.report(t, uid, refusesGeneration(2))
	j, err := w.Rescue(t.Context(), "admin/ann", "default", "clicks", "eu-2")
	if err != nil || j.RunningSpec().Parallelism != 2 || j.Fallback.Refused != noClass {
		t.Errorf("%+v, %v", j.Fallback, err)
	}
}

func TestOrdersTellAnAgentWithoutRecordsWhatRan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, uid := afterBadEdit(t)
		var saving sync.WaitGroup
		saving.Go(func() { w.SaveFallbacks(t.Context(), func(err error) { t.Error(err) }) })
		t.Cleanup(saving.Wait)
		report := func(st flink.Status) {
			w.report(t, uid, st)
			w.Heard(uid)
			<-time.After(2 * time.Second)
		}
		restart := func(from string) {
			if _, err := w.Restart(t.Context(), "admin/ann", "default", "clicks", from); err != nil {
				t.Fatal(err)
			}
		}
		report(refusesGeneration(2))
		report(flink.Status{State: flink.Failed, RecordedGeneration: 2, Conditions: []flink.Condition{{Type: flink.ConditionStalled, Reason: flink.ReasonRecordLost}}})
		restart("s3://b/chk-1")
		checkFallback(t, w.orderTo(t, "c1", uid), true, noClass)

		report(refusesGeneration(2))
		restart("")
		checkFallback(t, w.orderTo(t, "c1", uid), false, flink.SpecRefusal{})

		head := w.store.View().Head()
		if report(runsGeneration(2, 2)); w.store.View().Head() != head {
			t.Error("a spec that settled caused a write")
		}
		restart("")
		if f := w.orderTo(t, "c1", uid).Fallback; f != (flink.Fallback{}) {
			t.Errorf("a spec that has settled has the fallback %+v", f)
		}
		if row, _ := w.store.Status(uid); !slices.Equal(row.Status.Settled, []int32{1, 2}) {
			t.Errorf("settled generations %v", row.Status.Settled)
		}
	})
}

func TestARestoredHubTakesNoUnprovenSpecOfALargeOrderForTheLastGoodVersion(t *testing.T) {
	large := func(letter string) flink.Job {
		j := wanted("clicks")
		j.Spec.Jar.Args = slices.Repeat([]string{strings.Repeat(letter, 1000)}, 200)
		return j
	}
	w := twoClusters(t)
	uid := w.apply(t, large("a"), jobs.Created).UID
	settled := runsGeneration(1, 1)
	settled.History = &flink.History{Versions: []flink.Verdict{{Kind: flink.VersionSettled, Generation: 1, Term: 1, Run: 1}}}
	w.report(t, uid, settled)
	w.apply(t, large("b"), jobs.Configured)
	if _, err := w.Restart(t.Context(), "admin/ann", "default", "clicks", "s3://b/savepoint-1"); err != nil { // so its order has a history
		t.Fatal(err)
	}

	order := w.orderTo(t, "c1", uid)
	if order.Fallback.Good != nil || order.History == nil || len(order.History.Versions) == 0 {
		t.Fatalf("want an order that tells of a settled version, and has no room for it; its history is %+v", order.History)
	}
	if rebuilt, _ := recovery.Rebuild(order, flink.Job{}); rebuilt.Fallback.Good != nil {
		t.Errorf("the spec of generation %d counts as good, though it has never run", order.Generation)
	}
}
