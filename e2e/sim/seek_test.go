package sim_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

var seekVerbs = []verb{
	{2, (*scenario).seek},
	{2, func(s *scenario) {
		s.obstruct()
		s.seek()
		s.waitAMoment()
		pick(s, s.withdraw, s.leave, s.askWhy, s.allowChange)()
	}},
	{1, func(s *scenario) { s.run("seek clicks --to newest --dry-run --timeout 45s") }},
}

func (s *scenario) seek() { s.run("seek clicks --to oldest --show=false --wait=false") }

// seeks is how many of them are in the job's newest state.
func (s *scenario) seeks() int { return s.files()[0].Seeks() }

func TestASeekCountsOnce(t *testing.T) {
	t.Parallel()
	meanwhile := map[string]func(*scenario){
		"Flink dies":       func(s *scenario) { s.killFlink(s.holder()) },
		"the agent dies":   func(s *scenario) { s.stopAgent(s.holder()); s.wait(time.Minute); s.startAgent(s.holder()) },
		"the hub restarts": func(s *scenario) { s.restartHub(time.Minute) },
		"an edit":          func(s *scenario) { s.deploy("Other") },
		"a suspend":        func(s *scenario) { s.succeeds("suspend clicks --wait"); s.succeeds("resume clicks") },
		"a move":           func(s *scenario) { s.moveTo("south") },
		"a withdrawal":     func(s *scenario) { s.run("withdraw clicks") },
	}
	for name, disturb := range meanwhile {
		for _, after := range []time.Duration{0, 4 * time.Second, 7 * time.Second, 12 * time.Second} {
			t.Run(fmt.Sprint(name, " after ", after), func(t *testing.T) {
				play(t, nil, func(s *scenario) {
					s.succeeds("seek clicks --to oldest --show=false --wait=false")
					s.wait(after)
					disturb(s)
					s.wait(2 * time.Minute)
					s.succeeds("restart clicks --wait")
					s.wait(time.Minute)
					request := history.Last(wire.HistoryOf(s.job), flink.Intent.IsRestart)
					want, isExpected := map[flink.IntentOutcome]int{flink.IntentDone: 1, flink.IntentWithdrawn: 0}[request.Outcome]
					if !isExpected || s.seeks() != want {
						s.t.Errorf("the request is %q, and the job's state has %d seeks", request.Outcome, s.seeks())
					}
					s.deleteJob()
				}).check(t)
			})
		}
	}
}

func TestASeekIsAuditedAndHasAWayBack(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.exitsWith(2, "seek clicks --skip-failing --at-most 0", "must be from 1 to 1000")
		s.exitsWith(2, "seek clicks --skip-failing --skip 0:7", "use one of")
		s.exitsWith(2, "seek clicks --skip-failing --show=false", "first lists the records")
		s.exitsWith(5, "seek clicks --skip-failing", "only the records of a job with SQL")
		s.exitsWith(2, "seek clicks --to 120", `--to "120": must be oldest, newest`)
		s.exitsWith(0, "seek clicks --to newest --dry-run", "would move its Kafka source to the newest record")
		out, _ := s.run("seek clicks --to 0:120 --source orders")
		s.exitsWith(0, "audit", "job.seek", "move source orders to 0:120")
		for range 12 { // retention would have deleted its savepoint by now
			s.succeeds("restart clicks --wait")
			s.wait(10 * time.Minute)
		}
		before := s.seeks()
		_, back, _ := strings.Cut(out, "from before the seek: `waterwheel ")
		s.succeeds(strings.TrimRight(back, "`\n") + " --wait")
		if s.wait(time.Minute); before != 1 || s.seeks() != 0 {
			s.t.Errorf("the state has %d seeks after the command and %d on the way back, want 1 and 0", before, s.seeks())
		}
		s.deleteJob()
	}).check(t)
}

func TestARollbackTellsThatItHasEndedASeek(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.wait(10 * time.Minute)
		s.succeeds("suspend clicks --wait")
		s.succeeds("seek clicks --to oldest --show=false")
		s.edit(func(spec *flink.Spec) {
			spec.State = flink.StateRunning
			s.setProgram(spec, sim.Crashes)
		})
		s.wait(5 * time.Minute)
		out, _ := s.run("why clicks")
		s.printed("why clicks", out, "The seek of request restart-1 has ended")
		if s.seeks() != 0 {
			s.t.Errorf("the job's state has %d seeks, want none", s.seeks())
		}
		s.deleteJob()
	}).check(t)
}
