package sim_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// A cluster without a fence runs on while it is cut off, and discards the checkpoint that a failover has found.

// losesFoundCheckpoint leaves the job suspended in south, with a checkpoint that is gone. It returns an older savepoint.
func (s *scenario) losesFoundCheckpoint() (savepoint string) {
	savepoint = s.oldSavepoint()
	s.cutOff("north")
	s.setState(flink.StateSuspended)
	s.loseTo("south")
	s.wait(time.Minute)
	s.powerOff("north")
	return savepoint
}

// waitsAfterRestartFromNowhere resumes the job with a restart that is refused before any run begins.
func (s *scenario) waitsAfterRestartFromNowhere() {
	s.succeeds("restart clicks --from file:/nowhere")
	s.setState(flink.StateRunning)
	s.wait(2 * settle)
	s.says("there is no complete snapshot at that path")
}

// continuesFromCheckpoint checks that the job runs in south from a checkpoint, and not from the older savepoint.
func (s *scenario) continuesFromCheckpoint() {
	s.wait(2 * settle)
	s.continuesWith(sim.Works)
	if from := s.startedFrom(); from.Kind != flink.KindCheckpoint {
		s.t.Errorf("the job has started from %q, want the last checkpoint of north", from.Path)
	}
}

var refusedRestartStories = map[string]func(*scenario){
	"the version cannot restore the named savepoint": func(s *scenario) {
		s.succeeds("restart clicks --from " + s.losesFoundCheckpoint())
		s.deploy(sim.ChangesType)
		s.setState(flink.StateRunning)
		s.continuesFromCheckpoint()
	},
	"the named path is empty, and a plain restart follows": func(s *scenario) {
		s.losesFoundCheckpoint()
		s.waitsAfterRestartFromNowhere()
		s.succeeds("restart clicks")
		s.continuesFromCheckpoint()
	},
	"the named path is empty, and an edit follows": func(s *scenario) {
		s.losesFoundCheckpoint()
		s.waitsAfterRestartFromNowhere()
		s.deploy(sim.Works) // the version before it starts first, and hands over with a savepoint
		s.continuesWith(sim.Works)
		s.runsWithState()
	},
}

func TestAFailoverSearchesAgainAfterARefusedRestart(t *testing.T) {
	t.Parallel()
	for name, story := range refusedRestartStories {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			play(t, nil, story).check(t)
		})
	}
}
