package sim_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// loseAllButTheJobManager ends the agent of north and the TaskManagers of a job there.
func (f *fences) loseAllButTheJobManager(uid string) {
	f.must(f.StopAgent(f.member("north")))
	f.member("north").Place.LoseTaskManagers(uid)
}

func TestAJobWithoutTaskManagersIsFailedOver(t *testing.T) {
	for name, after := range map[string]time.Duration{"its JobManager waits": silence, "its JobManager has given up": 7 * time.Minute} {
		t.Run(name, func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.loseAllButTheJobManager(f.start("j", "north", func(s *flink.Spec) { s.Failover.After = after.String() }))
				sleep(after - 20*time.Second)
				f.says("j", "TaskManager")
				f.stays("j")
				sleep(time.Minute)
				f.runsIn("j", "south")
			})
		})
	}
}

func TestAJobThatMayRecoverStaysAndSaysWhy(t *testing.T) {
	for _, c := range []struct {
		name, sign, waits string
		stall             func(*sim.Place, string, time.Duration)
	}{
		{"restore", "its tasks are starting", "restart or restore their state", (*sim.Place).RestartTasks},
		{"checkpoint", "its tasks run, but no checkpoint", "complete no checkpoint", (*sim.Place).DelayCheckpoint},
	} {
		t.Run(c.name, func(t *testing.T) {
			withFences(t, func(f *fences) {
				uid := f.start("j", "north")
				f.must(f.StopAgent(f.member("north")))
				sleep(3 * time.Minute)
				c.stall(f.member("north").Place, uid, 10*time.Minute)
				sleep(time.Minute)
				f.says("j", c.sign)
				f.has("j", flink.ConditionFailoverWaits, "")
				sleep(2 * time.Minute)
				f.has("j", flink.ConditionFailoverWaits, c.waits)
				f.plans("north --to south", "job/j: "+c.sign, "!still running")
				sleep(8 * time.Minute)
				f.has("j", flink.ConditionFailoverWaits, "")
				f.says("j", "still running")
				f.stays("j")
			})
		})
	}
}

func TestAJobThatGetsATaskManagerInTimeStays(t *testing.T) {
	withFences(t, func(f *fences) {
		uid := f.start("j", "north")
		f.must(f.StopAgent(f.member("north")))
		sleep(3 * time.Minute)
		f.member("north").Place.LoseTaskManagers(uid)
		sleep(silence - 30*time.Second)
		f.member("north").Place.RestartTasks(uid, time.Minute)
		sleep(5 * time.Minute)
		f.says("j", "still running")
		f.stays("j")
	})
}

func TestALongCheckpointIntervalIsNoLackOfProgress(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north", func(s *flink.Spec) { s.Checkpointing.Interval = "10m" })
		f.link("north").Cut()
		sleep(8 * time.Minute)
		f.says("j", "still running")
		f.has("j", flink.ConditionFailoverWaits, "")
		f.stays("j")
	})
}

func TestAnOlderFenceProvesNeitherSinksNorProgress(t *testing.T) {
	withFences(t, func(f *fences) {
		const why = "an older agent did not check that"
		f.member("north").Place.OlderFences = true
		uid := f.start("j", "north", runs(sim.KeepsFileOpen))
		f.runsIn("j", "north")
		f.has("j", flink.ConditionAutoFailoverRefused, why)
		f.applies(sized(f.fleet, "default/j", "north", auto, runs(sim.KeepsFileOpen)), cli.ExitOK)

		f.loseAllButTheJobManager(uid)
		sleep(3 * time.Minute)
		f.has("j", flink.ConditionFailoverWaits, why)
		f.plans("north --to south", "job/j: progress not known", "It has a fence.", why, "!nothing is written twice")
		f.run("failover north --to south --confirm-it-is-down")
		f.rest()
		f.runsIn("j", "south")
	})
}

// The savepoint of the edit still holds the open file.
func TestRollingAtCheckpointsCountsFromTheFirstCheckpoint(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north", runs(sim.KeepsFileOpen))
		f.applies(sized(f.fleet, "default/j", "north", auto, func(s *flink.Spec) { s.Checkpointing.Interval = "5m" }), cli.ExitOK)
		sleep(2 * time.Minute)
		if n := len(f.starts("j")); n != 2 {
			f.t.Fatalf("the job started %d times", n)
		}
		f.has("j", flink.ConditionAutoFailoverRefused, "keeps its file open")
		sleep(5 * time.Minute)
		f.has("j", flink.ConditionAutoFailoverRefused, "")
		f.shows("dr j", "Nothing is written twice.")
	})
}

func TestALimitThatTheHubMissedHoldsTheFailover(t *testing.T) {
	withFences(t, func(f *fences) {
		uid := f.start("j", "north")
		f.applies(sized(f.fleet, "default/j", "north", auto, runs(sim.KeepsFileOpen)), cli.ExitOK)
		f.until("the stop", func() bool { return f.storage.Stopping(uid) })
		f.link("north").Cut()
		sleep(time.Minute)
		f.powerOff("north")
		sleep(10 * time.Minute)
		f.stays("j")
		f.has("j", flink.ConditionFailoverWaits, "a limit that its agent could not report")
		f.plans("north --to south", "a limit that its agent could not report", "!nothing is written twice")
	})
}
