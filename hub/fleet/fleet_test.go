package fleet_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/fleet"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// town is a hub's store with three clusters that are connected, the fleet over it, and whoever moves its jobs.
type town struct {
	*fleet.Fleet
	store *store.Store
	jobs  *movers
	down  map[string]bool
}

// movers note who is to go where. A job is there at once, unless it is stubborn.
type movers struct {
	store *store.Store

	mu       sync.Mutex // guards the two below
	asked    []string
	stubborn map[string]bool
}

func (m *movers) Move(ctx context.Context, _, tenant, name, to string) (store.Job, error) {
	return m.goes(ctx, "move", tenant, name, to)
}

func (m *movers) Rescue(ctx context.Context, _, tenant, name, to string) (store.Job, error) {
	return m.goes(ctx, "rescue", tenant, name, to)
}

func (m *movers) Try(_ context.Context, _, _, name, to string) (store.Job, error) {
	m.note("try " + name + " in " + to)
	return store.Job{}, nil
}

func (m *movers) note(what string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.asked = append(m.asked, what)
}

func (m *movers) all() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.asked)
}

func (m *movers) goes(ctx context.Context, how, tenant, name, to string) (store.Job, error) {
	m.note(how + " " + name + " to " + to)
	var out store.Job
	_, err := m.store.Write(ctx, store.Audit{Who: "test", Verb: how}, func(t *store.Txn) error {
		j, _ := t.JobByName(tenant, name)
		a, _ := t.Assignment(j.UID)
		c, _ := t.ClusterByName(to)
		done := move.Move{From: a.ClusterUID, To: c.UID, Phase: move.Moved, Began: t.Now()}
		if how == "rescue" {
			done.Kind = move.Rescue
		}
		if m.stubborn[name] {
			done.Phase = move.Failed
		} else {
			a.ClusterUID = c.UID
			t.PutAssignment(a)
		}
		j.Move = &done
		t.PutJob(j)
		out = j
		return nil
	})
	return out, err
}

// inTown runs a test in a town, under false time.
func inTown(t *testing.T, test func(t *testing.T, w town)) {
	t.Helper()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s, err := store.Open(t.Context(), store.Options{Dir: dir, Init: true})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
		ended := make(chan error, 1)
		go func() { ended <- s.Run(ctx) }()
		defer func() {
			cancel()
			if err := errors.Join(<-ended, s.Close()); err != nil {
				t.Error(err)
			}
		}()
		w := town{store: s, jobs: &movers{store: s, stubborn: map[string]bool{}}, down: map[string]bool{}}
		w.Fleet = fleet.New(fleet.Config{
			Store: s, Jobs: w.jobs, Logger: slog.New(slog.DiscardHandler), TryEvery: time.Hour,
			Live: func(uid string) fleet.Live {
				return fleet.Live{Up: !w.down[uid], LastSeen: time.Now().Add(-time.Second), Total: 64 << 30, Versions: []string{"2.3"}}
			},
		})
		w.write(t, func(txn *store.Txn) {
			txn.PutTenant(store.Tenant{Name: "default"})
			for i := range 3 {
				txn.PutCluster(store.Cluster{UID: fmt.Sprint("c", i+1), Name: fmt.Sprint("eu-", i+1), State: store.ClusterJoined, Labels: map[string]string{"zone": "a"}})
			}
		})
		test(t, w)
	})
}

func (w town) write(t *testing.T, edit func(*store.Txn)) {
	t.Helper()
	_, err := w.store.Write(t.Context(), store.Audit{Who: "test", Verb: "set up"}, func(txn *store.Txn) error {
		edit(txn)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// job is one that any cluster of zone a may run; it is in eu-1.
func (w town) job(t *testing.T, name string, edit func(*store.Job)) {
	t.Helper()
	spec := flink.Default(flink.Spec{FlinkVersion: "2.3", Placement: flink.Placement{Selector: map[string]string{"zone": "a"}}})
	j := store.Job{UID: name, Tenant: "default", Name: name, Generation: 1, Spec: spec}
	if edit != nil {
		edit(&j)
	}
	w.write(t, func(txn *store.Txn) {
		txn.PutJob(j)
		txn.PutAssignment(flink.Assignment{JobUID: name, ClusterUID: "c1", Term: 1})
		txn.PutOrder(store.FeedRow{ClusterUID: "c1", UID: name, Term: 1})
	})
}

func (w town) says(t *testing.T, name string, st flink.Status) {
	t.Helper()
	if err := w.store.PutStatuses(t.Context(), "c1", []store.StatusRow{{JobUID: name, Term: 1, Status: st}}, false); err != nil {
		t.Fatal(err)
	}
}

// runs lets the fleet work for a while, and says what it had done.
func (w town) runs(t *testing.T, long time.Duration) []string {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- w.Run(ctx) }()
	time.Sleep(long)
	cancel()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
	return w.jobs.all()
}

func pinned(j *store.Job) { j.Spec.Cluster, j.Spec.Placement = "eu-1", flink.Placement{} }

func planText(plan []place.Planned) string {
	var lines []string
	for _, p := range plan {
		lines = append(lines, p.Name+"→"+p.To+" "+p.Why)
	}
	return strings.Join(lines, "; ")
}

func TestADrainedClusterIsLeftByAllThatCanLeave(t *testing.T) {
	inTown(t, func(t *testing.T, w town) {
		w.job(t, "late", nil)
		w.job(t, "first", func(j *store.Job) { j.Spec.Priority = 9 })
		w.job(t, "pinned", pinned)
		w.job(t, "held", nil)
		w.job(t, "stubborn", func(j *store.Job) { j.Spec.Priority = -9 })
		w.jobs.stubborn["stubborn"] = true
		w.says(t, "held", flink.Status{Conditions: []flink.Condition{{Type: flink.ConditionHeld, Status: flink.True, Message: "Held by jane: audit"}}})
		plan, err := w.PlanDrain("eu-1", nil, 0)
		if got := planText(plan); err != nil || !strings.HasPrefix(got, "first→eu-2 ; held→ Held by jane: audit; late→eu-3 ; pinned→ spec.cluster allows only this cluster") {
			t.Fatalf("%s, %v", got, err)
		}
		if done := w.runs(t, 5*time.Second); len(done) > 0 {
			t.Fatalf("a plan moved jobs: %v", done)
		}
		if _, err := w.Drain(t.Context(), "ann", "eu-1", nil, 1); err != nil {
			t.Fatal(err)
		}
		if err := w.Pause(t.Context(), "ann", "eu-1", true); err != nil {
			t.Fatal(err)
		}
		if done := w.runs(t, 5*time.Second); len(done) > 0 {
			t.Fatalf("a paused drain moved jobs: %v", done)
		}
		if err := w.Pause(t.Context(), "ann", "eu-1", false); err != nil {
			t.Fatal(err)
		}
		done := w.runs(t, 40*time.Second)
		if len(done) != 3 || done[0] != "move first to eu-2" || !strings.HasPrefix(done[1], "move late") || !strings.HasPrefix(done[2], "move stubborn") {
			t.Errorf("%v", done)
		}
		if c, _ := w.store.View().ClusterByName("eu-1"); !c.Cordoned {
			t.Error("new jobs may come")
		}
		if _, err := w.Update(t.Context(), "ann", "eu-1", nil, nil, new(false)); err != nil {
			t.Fatal(err)
		}
		if c, _ := w.store.View().ClusterByName("eu-1"); c.Drain != nil || c.Cordoned {
			t.Errorf("%+v", c)
		}
	})
}

// A job that starts elsewhere has left the cluster, and counts until it runs.
func TestADrainMovesNoMoreJobsAtOnceThanAllowed(t *testing.T) {
	inTown(t, func(t *testing.T, w town) {
		w.job(t, "starting", nil)
		w.job(t, "next", nil)
		w.write(t, func(txn *store.Txn) {
			j, _ := txn.JobByName("default", "starting")
			j.Move = &move.Move{From: "c1", To: "c2", Phase: move.Starting}
			txn.PutJob(j)
			txn.PutAssignment(flink.Assignment{JobUID: j.UID, ClusterUID: "c2", Term: 2})
		})
		if _, err := w.Drain(t.Context(), "ann", "eu-1", nil, 1); err != nil {
			t.Fatal(err)
		}
		if done := w.runs(t, 10*time.Second); len(done) > 0 {
			t.Errorf("two jobs move at once: %v", done)
		}
	})
}

func TestJobsOfALostClusterContinueElsewhere(t *testing.T) {
	inTown(t, func(t *testing.T, w town) {
		w.job(t, "clicks", nil)
		w.job(t, "done", nil)
		w.says(t, "done", flink.Status{State: flink.Finished})
		if _, err := w.FailOver(t.Context(), "ann", "eu-1", nil); err == nil || !strings.Contains(err.Error(), "waterwheel drain eu-1") {
			t.Errorf("it is connected: %v", err)
		}
		w.down["c1"] = true
		plan, err := w.FailOver(t.Context(), "ann", "eu-1", nil)
		if got := planText(plan); err != nil || !strings.HasPrefix(got, "clicks→eu-2 ; done→ the job has finished") {
			t.Errorf("%s, %v", got, err)
		}
		if done := w.jobs.all(); !slices.Equal(done, []string{"rescue clicks to eu-2"}) {
			t.Errorf("%v", done)
		}
	})
}

func TestTheJobsOfAReplacedClusterComeBack(t *testing.T) {
	lost := flink.Status{State: flink.Failed, Conditions: []flink.Condition{{Type: flink.ConditionStalled, Status: flink.True, Reason: "RecordLost"}}}
	inTown(t, func(t *testing.T, w town) {
		w.job(t, "known", nil)
		w.job(t, "unknown", nil)
		w.says(t, "known", flink.Status{State: flink.Running})
		w.says(t, "unknown", lost)
		if done := w.runs(t, 3*time.Second); len(done) > 0 {
			t.Errorf("an agent that lost a record, and that nobody replaced: %v", done)
		}
		w.write(t, func(txn *store.Txn) {
			c, _ := txn.Cluster("c1")
			c.Replaced, c.JoinedAt = true, txn.Now()
			txn.PutCluster(c)
		})
		if done := w.runs(t, 3*time.Second); !slices.Equal(done, []string{"rescue unknown to eu-1"}) {
			t.Errorf("%v", done)
		}
	})
	inTown(t, func(t *testing.T, w town) {
		w.job(t, "clicks", pinned)
		w.write(t, func(txn *store.Txn) {
			txn.PutCluster(store.Cluster{UID: "c1", Name: "eu-1", State: store.ClusterRemoved, Banned: true})
			txn.PutCluster(store.Cluster{UID: "c9", Name: "eu-1", State: store.ClusterInvited})
		})
		if done := w.runs(t, 3*time.Second); len(done) > 0 {
			t.Errorf("before the new cluster has joined: %v", done)
		}
		w.write(t, func(txn *store.Txn) {
			txn.PutCluster(store.Cluster{UID: "c9", Name: "eu-1", State: store.ClusterJoined, JoinedAt: txn.Now()})
		})
		if done := w.runs(t, 3*time.Second); !slices.Equal(done, []string{"rescue clicks to eu-1"}) {
			t.Errorf("%v", done)
		}
	})
}

func TestAFailedMoveDoesNotKeepAJobOfAReplacedClusterFromComingBack(t *testing.T) {
	inTown(t, func(t *testing.T, w town) {
		w.write(t, func(txn *store.Txn) {
			c, _ := txn.Cluster("c1")
			c.Replaced, c.JoinedAt = true, txn.Now().Add(-time.Second)
			txn.PutCluster(c)
		})
		w.job(t, "clicks", func(j *store.Job) { j.Move = &move.Move{From: "c1", To: "c2", Phase: move.Failed, Began: time.Now()} })
		w.says(t, "clicks", flink.Status{State: flink.Failed, Conditions: []flink.Condition{{Type: flink.ConditionStalled, Reason: flink.ReasonRecordLost}}})
		if done := w.runs(t, 1500*time.Millisecond); !slices.Equal(done, []string{"rescue clicks to eu-1"}) {
			t.Errorf("%v", done)
		}
	})
}

func TestOtherClustersAreCheckedOneAfterTheOther(t *testing.T) {
	inTown(t, func(t *testing.T, w town) {
		w.job(t, "clicks", func(j *store.Job) { j.Homes = []store.Home{{ClusterUID: "c2", At: time.Now()}} })
		w.job(t, "pinned", pinned)
		w.says(t, "clicks", flink.Status{State: flink.Running})
		w.says(t, "pinned", flink.Status{State: flink.Running})
		if done := w.runs(t, 90*time.Second); !slices.Equal(done, []string{"try clicks in eu-3"}) {
			t.Errorf("%v", done)
		}
	})
}

func TestAJobWithAutomaticFailoverIsCheckedWhereNoJobHasAPlacement(t *testing.T) {
	inTown(t, func(t *testing.T, w town) {
		w.job(t, "clicks", func(j *store.Job) { pinned(j); j.Spec.Failover.Mode = flink.FailoverAuto })
		w.says(t, "clicks", flink.Status{State: flink.Running})
		if done := w.runs(t, 90*time.Second); !slices.Equal(done, []string{"try clicks in eu-2"}) {
			t.Errorf("%v", done)
		}
	})
}

func TestManyJobsThatComeAtOnceAreDivided(t *testing.T) {
	inTown(t, func(t *testing.T, w town) {
		in := map[string]int{}
		w.write(t, func(txn *store.Txn) {
			for i := range 30 {
				j := flink.Job{UID: fmt.Sprint(i), Tenant: "default", Name: fmt.Sprint("j", i), Spec: flink.Default(flink.Spec{FlinkVersion: "2.3", Placement: flink.Placement{Selector: map[string]string{"zone": "a"}}})}
				c, against := w.Choose(txn, j, "")
				if against != "" {
					t.Fatal(against)
				}
				in[c.Name]++
			}
		})
		if in["eu-1"] != 10 || in["eu-2"] != 10 || in["eu-3"] != 10 {
			t.Errorf("%v", in)
		}
		w.write(t, func(txn *store.Txn) {
			j := flink.Job{Spec: flink.Spec{FlinkVersion: "1.20", Placement: flink.Placement{Selector: map[string]string{"zone": "a"}}}}
			if _, against := w.Choose(txn, j, ""); !strings.Contains(against, "eu-1: it runs Flink 2.3, not 1.20") {
				t.Errorf("%q", against)
			}
		})
	})
}
