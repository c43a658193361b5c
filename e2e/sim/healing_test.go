package sim_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func throws(stack string) sim.Fault {
	return sim.Fault{Cause: failure.OfJob(stack, "Source: src[1] (1/1)"), After: 8 * time.Second}
}

func (s *scenario) setFault(f sim.Fault) {
	s.log("! programs fail with %+v", f)
	for _, m := range s.world.Agents {
		m.Place.SetFault(f)
	}
}

func (s *scenario) has(condition string) bool {
	for _, c := range s.job.GetStatus().GetConditions() {
		if c.GetType() == condition {
			return c.GetStatus() == flink.True
		}
	}
	return false
}

// staysStalled checks the conditions of a failing job for a time. It returns for how long the job was stopped, each time.
func (s *scenario) staysStalled(d time.Duration) (stops []time.Duration) {
	const step = 3 * time.Second
	was := false
	for range d / step {
		sleep(step)
		if s.look(); s.has(flink.ConditionReady) || !s.has(flink.ConditionStalled) {
			s.t.Fatalf("ready, or not stalled: %v", s.job.GetStatus().GetConditions())
		}
		is := s.job.GetStatus().GetState() == string(flink.Failed)
		if is && !was {
			stops = append(stops, 0)
		}
		if was = is; is {
			stops[len(stops)-1] += step
		}
	}
	return stops
}

// returnsAlone ends the fault while the hub is away, and restarts the agent. The oracle checks the job's state.
func (s *scenario) returnsAlone() {
	cluster := s.holder()
	s.cutOff(cluster)
	s.stopAgent(cluster)
	s.setFault(sim.Fault{})
	s.startAgent(cluster)
	s.must(sim.Until(s.t.Context(), 15*time.Minute, func() bool { return s.member(cluster).Place.Working(s.uid()) == 1 }))
	s.repair(cluster)
	s.wait(2 * time.Minute)
	if st := s.job.GetStatus(); st.GetState() != string(flink.Running) {
		s.t.Errorf("the job is %s: %s", st.GetState(), st.GetMessage())
	}
}

func TestAFailingJobIsStoppedAndReturnsByItself(t *testing.T) {
	t.Parallel()
	own := throws("com.example.Refused: closed")
	for name, c := range map[string]struct {
		fault  sim.Fault
		before func(*scenario)
	}{
		"an error page":           {throws("a.JsonParseException: Unexpected character ('<' (code 60))"), func(*scenario) {}},
		"without Flink's restart": {sim.Fault{Cause: own.Cause, After: own.After, GivesUp: true}, func(*scenario) {}},
		"after a rollback":        {own, func(s *scenario) { s.deploy(sim.Crashes); s.wait(2 * settle) }},
		"after a move":            {throws("java.util.NoSuchElementException"), func(s *scenario) { s.moveTo("south") }},
		"during a remedy":         {own, func(s *scenario) { s.needMemory(1100); s.wait(2 * time.Minute) }},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, nil, func(s *scenario) {
				c.before(s)
				s.setFault(c.fault)
				s.wait(80 * time.Second)
				if len(s.staysStalled(7*time.Minute)) == 0 {
					s.t.Errorf("not stopped: %s", s.job.GetStatus().GetMessage())
				}
				s.says("in table src")
				s.returnsAlone()
			}).check(t)
		})
	}
}

func TestAStoppedJobIsTriedAtGrowingIntervals(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.setFault(throws("java.lang.NoClassDefFoundError: Could not initialize class a.B"))
		s.wait(80 * time.Second)
		var minutes []float64
		for _, d := range s.staysStalled(11*time.Minute + 30*time.Second) {
			minutes = append(minutes, d.Round(time.Minute).Minutes())
		}
		if decided := s.job.GetStatus().GetDecisions(); !slices.Equal(minutes, []float64{1, 2, 4}) || len(decided) != 1 {
			s.t.Errorf("stopped for %v minutes, by %v", minutes, decided)
		}
		s.returnsAlone()
	}).check(t)
}

func TestAJobWaitsForKafka(t *testing.T) {
	t.Parallel()
	timeouts := throws("org.apache.kafka.common.errors.TimeoutException: expired")
	timeouts.After = time.Minute
	for name, f := range map[string]sim.Fault{"tasks run between timeouts": timeouts, "nothing throws": {Source: "Source: src[1]"}} {
		t.Run(name, func(t *testing.T) {
			play(t, nil, func(s *scenario) {
				s.setFault(f)
				s.wait(70 * time.Second)
				if stops := s.staysStalled(8 * time.Minute); len(stops) > 0 {
					s.t.Errorf("stopped for %v", stops)
				}
				s.says("Kafka does not answer; check the brokers and bootstrap.servers\n\nCause, in table src")
				s.returnsAlone()
			}).check(t)
		})
	}
}

var catalogDown = sim.Fault{Main: errors.New("spec.sql: line 1, column 1: Connection refused")}

func TestAnEditWaitsForItsCatalog(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.setFault(catalogDown)
		s.deploy(sim.Works)
		s.wait(2 * time.Minute)
		s.says("Generation 1 keeps running. The agent tries again at")
		if s.returnsAlone(); !sim.Ready(s.job) {
			s.t.Errorf("the edit is not carried out: %s", s.job.GetStatus().GetMessage())
		}
	}).check(t)
}

func TestTheNextRemedySkipsTheValueThatFailed(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.needMemory(1700)
		s.wait(4 * time.Minute)
		st := s.job.GetStatus()
		var outcomes []string
		for _, d := range st.GetDecisions() {
			outcomes = append(outcomes, d.GetOutcome())
		}
		if got := strings.Join(outcomes, " "); got != "Undone Trying" || st.GetRun() != 3 || !sim.Ready(s.job) {
			s.t.Errorf("run %d after %v: %s", st.GetRun(), st.GetDecisions(), st.GetMessage())
		}
	}).check(t)
}
