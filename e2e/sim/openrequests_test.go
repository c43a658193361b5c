package sim_test

import (
	"context"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

var shownRequests = map[string]func(*scenario){
	"an open restart is shown until it is withdrawn": func(s *scenario) {
		s.succeeds("suspend clicks --wait")
		open := []string{"Request restart-1 is still open: restart without state (by admin/", "waterwheel withdraw clicks restart-1"}
		s.exitsWith(0, "restart clicks --empty --wait", open...)
		s.exitsWith(0, "why clicks", open...)
		s.exitsWith(0, "describe job clicks", open...)
		s.diffs("diff", jobName, s.spec(), 0, open...)
		s.prints("resume clicks --dry-run", 1, "Warning: Its next run starts without any state, as request restart-1 asks.")
		s.prints("restart clicks --dry-run", 0, "This ends request restart-1")
		s.prints("get job clicks -o json", 0, `"history"`, `"StartEmpty"`)
		s.omits(s.prints("get jobs -o json", 0), `"history"`)

		s.exitsWith(cli.ExitUsage, "withdraw clicks restart-7", "must be an open request")
		s.exitsWith(0, "withdraw clicks", "It was withdrawn. It has no later effect.")
		s.exitsWith(0, "withdraw clicks restart-1", "It was withdrawn.")
		s.exitsWith(0, "withdraw clicks", "has no request to withdraw")
		s.omits(s.prints("why clicks", 0), "restart-1")
		s.exitsWith(0, "describe job clicks", "Withdrawn", "Request restart-1 was to restart without state. It was withdrawn.")
		s.exitsWith(0, "audit", "job.withdraw")
		saved := s.job.GetStatus().GetSnapshot().GetPath()
		s.prints("resume clicks --dry-run", 1, "It starts from its newest snapshot", saved)
		s.succeeds("resume clicks --wait")
		s.mentions(s.job.GetStatus().GetRestored().GetActual(), saved)
	},
	"a refused restart says that it has ended": func(s *scenario) {
		s.deploy(sim.Throws)
		s.wait(15 * time.Second)
		s.exitsWith(cli.ExitError, "restart clicks --empty --wait", "Request restart-1 was to restart without state.", "It has no later effect.")
		s.wait(15 * time.Second)
		s.exitsWith(cli.ExitConflict, "withdraw clicks restart-1", "describe job clicks")
		s.exitsWith(0, "audit", "job.request-end")
		s.prints("rollback clicks --dry-run", 1, "The job does not restart.")
		s.undisturbed(func() { s.succeeds("rollback clicks --wait") })
	},
	"a refused restart stays ended when the agent loses its records": func(s *scenario) {
		s.exitsWith(cli.ExitError, "restart clicks --from file:///nowhere/savepoint-1 --wait", "It has no later effect.")
		s.wait(15 * time.Second)
		s.undisturbed(func() {
			s.stopAgent("north")
			s.must(s.member("north").Forget("agent.db"))
			s.startAgent("north")
		})
		s.omits(s.prints("why clicks", 0, "Running since"), "restart")
	},
	"a wait that runs out or is interrupted leaves it open": func(s *scenario) {
		s.stopAgent("north")
		s.exitsWith(cli.ExitUsage, "restart clicks --empty --wait --timeout 0s", "must be greater than 0")
		s.exitsWith(cli.ExitTimeout, "restart clicks --empty --wait --timeout 3s", "is still open", "waterwheel withdraw clicks restart-1")
		s.exitsWith(0, "withdraw clicks", "has not confirmed that yet")
		s.exitsWith(0, "why clicks", "the agent may carry it out")
		s.waitsForRestart(func(interrupt func()) { interrupt() }, cli.ExitInterrupted, "is still open", "waterwheel withdraw clicks restart-2")
		s.succeeds("withdraw clicks")
		s.undisturbed(func() { s.startAgent("north") })
		s.omits(s.prints("why clicks", 0), "Request")
	},
	"a consent that waits for a failover is shown until an edit ends it": func(s *scenario) {
		s.powerOff("north")
		s.wait(35 * time.Second)
		s.failOver("south")
		s.stopAgent("south")
		s.edit(func(spec *flink.Spec) {
			spec.StateChange = flink.StateChange{ID: "0123456789ab", State: flink.StateEmpty}
		})
		open := []string{"Request consent-2 is still open", "apply the job without spec.stateChange"}
		s.exitsWith(0, "why clicks", open...)
		s.exitsWith(cli.ExitConflict, "withdraw clicks", open...)
		s.exitsWith(cli.ExitConflict, "withdraw clicks consent-2", "waits for the failover")
		s.edit(func(spec *flink.Spec) { spec.StateChange = flink.StateChange{} })
		s.omits(s.prints("why clicks", 0), "Request")
		s.startAgent("south")
		s.arrivesIn("south")
	},
	"a wait that fails withdraws it": func(s *scenario) {
		s.stopAgent("north")
		s.waitsForRestart(func(func()) { s.deploy(sim.Works) }, cli.ExitError, "was changed again", "It was withdrawn.")
		s.startAgent("north")
		s.runsClass(sim.Works)
		s.mentions(s.job.GetStatus().GetRestored().GetActual(), "savepoint")
	},
	"a wait is no success if another restart took its place": func(s *scenario) {
		s.stopAgent("north")
		s.waitsForRestart(func(func()) { s.succeeds("restart clicks"); s.startAgent("north") }, cli.ExitError, "took its place. It has no later effect.")
	},
	"a used consent allows nothing": func(s *scenario) {
		s.deploy(sim.OtherMeaning)
		allow := "allow-change clicks --state empty --wait --id " + s.offers("rollback", "empty", "keep")
		s.succeeds(allow)
		s.runsClass(sim.OtherMeaning)
		s.exitsWith(0, "describe job clicks", "is used up", "consent-3", "Done")
		s.exitsWith(0, allow, "is used up")
		old := s.spec()
		s.edit(func(spec *flink.Spec) { spec.StateChange = flink.StateChange{} })
		s.exitsWith(cli.ExitConflict, allow, "is used up")
		old.AllowNonRestoredState = true
		s.diffs("diff", jobName, old, 1, "is used up", "covers each later edit")
		out, _ := s.apply(old)
		s.mentions(out, "is used up", "covers each later edit")
	},
	"a consent is withdrawn": func(s *scenario) {
		s.deploy(sim.OtherMeaning)
		allow := "allow-change clicks --state empty --wait --timeout 3s --id " + s.offers("rollback", "empty", "keep")
		s.stopAgent("north")
		s.exitsWith(cli.ExitTimeout, allow, "Request consent-3 is still open", "waterwheel withdraw clicks consent-3")
		s.succeeds("withdraw clicks consent-3")
		s.exitsWith(cli.ExitConflict, allow, "is used up")
		s.undisturbed(func() { s.startAgent("north") })
		s.succeeds("rollback clicks --wait")
	},
	"a used request for a replay is not announced": func(s *scenario) {
		s.runsSQL("email")
		s.succeeds("allow-change clicks --state replay --wait")
		s.wait(2 * settle)
		old := s.spec()
		s.edit(func(spec *flink.Spec) { spec.StateChange = flink.StateChange{} })
		s.wait(5 * time.Second)
		s.omits(s.diffs("diff", jobName, old, 1, "is used up", "The job does not restart."), "requests a replay")
		s.undisturbed(func() { s.apply(old) })
	},
	"a consent says that it opens a refused restart anew": func(s *scenario) {
		s.deploy(sim.OtherMeaning)
		s.succeeds("allow-change clicks --state keep --wait --id " + s.offers("rollback", "empty", "keep"))
		earlier := s.job.GetStatus().GetRestored().GetActual()
		s.runsClass(sim.OtherMeaning)
		s.exitsWith(cli.ExitError, "restart clicks --wait --from "+earlier, "It has no later effect.")
		id := s.job.GetStatus().GetRefusedChange().GetId()
		s.exitsWith(0, "allow-change clicks --state keep --wait --id "+id, "opens the refused restart anew", earlier)
	},
}

func TestPeopleSeeRequests(t *testing.T) {
	t.Parallel()
	for name, steps := range shownRequests {
		t.Run(name, func(t *testing.T) {
			play(t, nil, func(s *scenario) { steps(s); s.deleteJob() }).check(t)
		})
	}
}

// waitsForRestart does something while `restart --empty --wait` waits. The oracle is not told of that restart, so it must never act.
func (s *scenario) waitsForRestart(meanwhile func(interrupt func()), wantCode int, want ...string) {
	ctx, interrupt := context.WithCancel(s.t.Context())
	defer interrupt()
	var out string
	code := make(chan int)
	go func() {
		var exit int
		out, exit = s.world.Command(ctx, "", "restart", jobName, "--empty", "--wait")
		code <- exit
	}()
	s.wait(2 * time.Second)
	meanwhile(interrupt)
	if got := <-code; got != wantCode {
		s.t.Errorf("restart --wait: exit %d, want %d: %s", got, wantCode, out)
	}
	s.log("    restart --empty --wait: %s", out)
	s.mentions(out, want...)
}
