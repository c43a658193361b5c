package hub

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

func TestNoClusterIsLostRightAfterTheHubsStart(t *testing.T) {
	for _, line := range []string{failOver, "cluster invite eu-1 --replace"} {
		withFixture(t, func(f *fixture) {
			f.down.Store(source, time.Time{})
			time.Sleep(70 * time.Second)
			synctest.Wait()
			before := f.hub.store.View().Head()
			if code, out := f.run(line); code != cli.ExitConflict || !strings.Contains(out, "try again in 20s") || f.hub.store.View().Head() != before {
				f.t.Errorf("%s: exit %d: %s", line, code, out)
			}
			time.Sleep(20 * time.Second)
			f.must(line)
		})
	}
}

// starts checks that a cluster is told to run the job, and no other.
func (f *fixture) starts(what, cluster, from string, parallelism int32) {
	f.t.Helper()
	if o := f.order(cluster); o.Spec.State != flink.StateRunning || o.RestartFrom != from || o.Spec.Parallelism != parallelism || o.Spec.Cluster != cluster {
		f.t.Errorf("%s: want parallelism %d from %s in %s: %+v", what, parallelism, from, cluster, o)
	}
	f.answers(cluster, running())
	for _, other := range []string{source, target, third} {
		if _, told := f.hub.store.Order(other, f.job().UID); told && other != cluster {
			f.forgets(other)
		}
	}
	if m := f.job().Move; m.Phase != move.Moved || f.holder() != cluster {
		f.t.Errorf("%s: %s has the job, and the move is %+v", what, f.holder(), m)
	}
}

func TestABlockedFailoverHasWaysOut(t *testing.T) {
	const choose = "restart clicks --from " + otherSnapshot
	withFixture(t, func(f *fixture) {
		for _, stage := range []string{"failover is refused", "failover cannot start"} {
			for _, c := range []struct {
				commands, cluster, from string
				parallelism             int32
			}{
				{"apply -f - <eu-1 3", target, lastCheckpoint, 3},
				{"apply -f - <eu-2 3", target, lastCheckpoint, 3},
				{"apply -f - <eu-3 3", third, lastCheckpoint, 3},
				{"rollback clicks", target, lastCheckpoint, 1},
				{"restart clicks", target, lastCheckpoint, 2},
				{choose, target, otherSnapshot, 2},
				{choose + ";restart clicks", target, lastCheckpoint, 2},
				{"restart clicks --empty", target, flink.FromNothing, 2},
				{"move clicks --to eu-3", third, lastCheckpoint, 2},
				{choose + ";apply -f - <eu-1 3;move clicks --to eu-3", third, otherSnapshot, 3},
			} {
				f.reach(stage)
				why := f.must("why clicks")
				for command := range strings.SplitSeq(c.commands, ";") {
					if !strings.Contains(why, "`waterwheel "+strings.Replace(strings.Fields(command)[0], "apply", "edit", 1)) {
						f.t.Errorf("%s: why does not advise %s: %s", stage, command, why)
					}
					f.must(command)
				}
				f.checks(c.cluster, "")
				f.starts(stage+", "+c.commands, c.cluster, c.from, c.parallelism)
			}
		}
	})
}

func TestACorrectionOutlivesAFailedStart(t *testing.T) {
	withFixture(t, func(f *fixture) {
		f.reach("failover is refused")
		f.must("apply -f - <eu-1 3")
		if out := f.must("apply -f - <eu-1 3"); !strings.Contains(out, "unchanged") {
			f.t.Errorf("the same file again: %s", out)
		}
		if code, out := f.run("apply -f - <eu-1 -1"); code != cli.ExitUsage {
			f.t.Errorf("an invalid correction: exit %d: %s", code, out)
		}
		f.must("restart clicks --from s3://state/missing")
		f.checks(target, "")
		f.answers(target, cannotStart)
		if code, out := f.run("move clicks --to eu-3"); code != cli.ExitConflict {
			f.t.Errorf("the job leaves a target that may still start it: exit %d: %s", code, out)
		}
		f.checks(target, "")
		if !f.job().AwaitsTarget() {
			f.t.Fatalf("the job starts from another snapshot than the chosen one: %+v", f.job().Move)
		}
		f.must("restart clicks")
		f.checks(target, "")
		f.starts("second start", target, lastCheckpoint, 3)
	})
}

func TestAJobThatFailsOverIsDeletedWithoutItsLostCluster(t *testing.T) {
	withFixture(t, func(f *fixture) {
		for _, stage := range []string{"failover is refused", "failover starts", "failover cannot start"} {
			f.reach(stage)
			f.must("delete job clicks")
			f.answers(target, cannotStart)
			if !f.order(source).Deleted || !f.order(target).Deleted {
				f.t.Errorf("%s: a cluster has no tombstone", stage)
			}
			if f.forgets(target); f.job().UID != "" {
				f.t.Errorf("%s: the job is still there", stage)
			}
		}
	})
}

func TestAJobKeepsItsSnapshotUntilATargetHasStartedIt(t *testing.T) {
	withFixture(t, func(f *fixture) {
		for _, stage := range []string{"move starts", "move returns", "failover starts", "failover cannot start", "failover failed"} {
			for _, commands := range []string{"failover eu-2 --to eu-3 --confirm-it-is-down", "cluster remove eu-2 --force;move clicks --to eu-3"} {
				f.reach(stage)
				f.lose(target)
				for command := range strings.SplitSeq(commands, ";") {
					f.must(command)
				}
				f.checks(third, "")
				f.starts(stage+", "+commands, third, lastCheckpoint, 2)
			}
		}
		f.reach("failover starts")
		f.must("restart clicks")
		f.must("move clicks --to eu-3")
		f.checks(third, "")
		f.answers(target, flink.Status{State: flink.Suspended})
		f.starts("restarted and moved on", third, lastCheckpoint, 2)

		f.reach("failover starts")
		f.must("move clicks --to eu-3")
		f.checks(third, "")
		f.must("move clicks --cancel")
		if f.step(); f.order(target).RestartFrom != lastCheckpoint {
			f.t.Errorf("after a canceled move: %+v", f.order(target))
		}
	})
}
