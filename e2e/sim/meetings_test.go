package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// meetings are combinations of a job that has a secret with lost clusters and with undelete.
var meetings = map[string]func(*scenario){
	"it fails over to a cluster that joined later": func(s *scenario) {
		s.powerOff("north")
		s.wait(35 * time.Second)
		s.replace("south")
		s.failOver("south")
		s.arrivesIn("south")
	},
	"it is rolled back while its failover waits for a cluster that joined later": func(s *scenario) {
		s.powerOff("north")
		s.wait(35 * time.Second)
		s.replace("south")
		s.setPassword()
		s.cutOff("south")
		s.failOver("south")
		s.deploy(sim.Throws)
		s.succeeds("rollback clicks")
		s.repair("south")
		s.arrivesIn("south")
	},
	"its cluster is replaced": func(s *scenario) {
		s.replace("north")
		s.says(setPassword)
		s.setPassword()
	},
	"the last good version gets a value that was set after it came": func(s *scenario) {
		s.deploy(sim.Crashes)
		s.wait(4 * time.Second)
		s.replace("north")
		s.setPassword()
	},
	"its cluster is replaced while it is suspended": func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.replace("north")
		s.setPassword()
	},
	"the target of its failover is removed and joins again": func(s *scenario) {
		s.replace("north")
		s.removeAndJoin("north")
		s.setPassword()
	},
	"another cluster, the target of its failover, is removed and joins again": func(s *scenario) {
		s.cutOff("south")
		s.powerOff("north")
		s.wait(35 * time.Second)
		s.failOver("south")
		s.removeAndJoin("south")
		s.wait(5 * time.Second)
		s.says(setPassword)
		s.setPassword()
		s.arrivesIn("south")
	},
	"its cluster is replaced again before the job continues": func(s *scenario) {
		s.replaceUntilReported("north")
		s.replace("north")
		s.setPassword()
	},
	"it gets its secret before it continues in the new cluster": func(s *scenario) {
		s.replaceUntilReported("north")
		s.setPassword()
	},
	"it is edited in a cluster that cannot open the secret": func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.Env = nil })
		s.wait(2 * settle)
		s.edit(usePassword)
		s.wait(3 * time.Second)
		s.replace("north")
		s.wait(2 * settle)
		s.says(setPassword)
		s.deploy(sim.Works)
		s.runsClass(sim.Works)
	},
	"a seek and an export follow a failover, for which the secret of a refused spec was set again": func(s *scenario) {
		s.replace("west")
		s.deploy(sim.DropsState)
		s.wait(settle)
		s.powerOff("north")
		s.wait(35 * time.Second)
		s.setPassword()
		s.failOver("west")
		s.arrivesIn("west")
		s.wait(2 * settle)
		s.exitsWith(0, "seek clicks --to newest --dry-run", "would move its Kafka source")
		s.succeeds("suspend clicks --wait")
		s.succeeds(exportPlain)
	},
	"only the last good version has the secret": func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.Env = nil; s.setProgram(spec, sim.CrashesLate) })
		s.wait(4 * time.Second)
		s.replace("north")
		s.wait(4 * settle)
		s.says(setPassword)
		s.setPassword()
		s.wait(20 * time.Minute)
		if _, runs := s.running(); !runs {
			s.t.Errorf("the job does not run: %s", s.job.GetStatus().GetMessage())
		}
	},
	"it is edited while its failover waits for a removed cluster": func(s *scenario) {
		s.replace("north")
		s.removeAndJoin("north")
		s.cutOff("north")
		s.wait(time.Minute)
		if out, code := s.deploy(sim.Works); code != 0 {
			s.t.Errorf("the edit is refused: %s", out)
		}
		s.repair("north")
		s.setPassword()
	},
	"its file names a cordoned cluster while it waits for the successor of its own": func(s *scenario) {
		s.loseTo("south")
		s.removeAndJoin("south")
		s.reapply()
		s.runsClass(sim.Works)
		s.arrivesIn("south")
	},
	"it is deleted during a failover": func(s *scenario) {
		s.moveTo("south")
		s.wait(settle)
		s.replace("south")
		s.deleteAndUndelete("savepoint")
		s.doubtsItsEndIn("south")
	},
	"it is deleted during a failover to the cluster that it was leaving": func(s *scenario) {
		s.run("move clicks --to south")
		for s.holder() != "south" {
			s.wait(10 * time.Millisecond)
		}
		s.cutOff("south")
		s.stopAgent("north")
		s.wait(35 * time.Second)
		s.failOver("north")
		s.deleteAndUndelete("savepoint")
		s.doubtsItsEndIn("south")
	},
	"it is canceled before its first checkpoint after a failover": func(s *scenario) {
		s.loseTo("south")
		s.deleteAndUndelete("cancel")
		s.doubtsItsEndIn("north")
	},
	"it is deleted while it is suspended with a checkpoint of the lost cluster": func(s *scenario) {
		s.cutOff("north")
		s.setState(flink.StateSuspended)
		s.loseTo("south")
		s.deleteAndUndelete("savepoint")
		s.doubtsItsEndIn("north")
	},
	"it is deleted while the hub refuses its first object": func(s *scenario) {
		s.replace("north")
		s.commitProgram(sim.Works)
		s.wait(settle)
		s.succeeds("delete job clicks")
		s.wait(5 * time.Minute)
		s.setPassword()
		s.succeeds("undelete clicks")
		s.wait(5 * time.Minute)
		if spec := s.spec(); spec.State != flink.StateSuspended || version(spec) != version(s.git.spec) {
			s.t.Errorf("the job is %s, want the object's program, suspended", outline(spec))
		}
		s.findLastState()
	},
	"it is restarted before the hub hears of its first run": func(s *scenario) {
		s.run("delete job clicks")
		s.awaitDeletion()
		s.cutOff("north")
		s.succeeds("undelete clicks")
		for _, line := range []string{"restart clicks --dry-run", "restart clicks", "restart clicks --no-savepoint"} {
			if out, code := s.run("%s", line); code != 0 || !strings.Contains(out, "The hub adds no restart") {
				s.t.Errorf("%s: exit %d: %s", line, code, out)
			}
		}
		s.repair("north")
	},
	"it moves between an undelete and its first run": func(s *scenario) {
		s.deleteAndUndelete("cancel")
		s.wait(5 * time.Second)
		s.moveTo(s.other())
	},
}

func TestMeetings(t *testing.T) {
	t.Parallel()
	for name, steps := range meetings {
		t.Run(name, func(t *testing.T) { play(t, usePassword, steps).check(t) })
	}
}

func TestAMoveKeepsTheStateOfAJobWhoseStatelessEditIsRefused(t *testing.T) {
	t.Parallel()
	for pause := time.Duration(0); pause < 4*time.Second; pause += 500 * time.Millisecond {
		t.Run(pause.String(), func(t *testing.T) {
			play(t, func(spec *flink.Spec) { spec.Switch = flink.SwitchCold }, func(s *scenario) {
				s.edit(func(spec *flink.Spec) {
					s.setProgram(spec, sim.Throws)
					spec.UpgradeMode = flink.UpgradeStateless
				})
				s.wait(pause)
				s.moveTo("south")
				s.wait(time.Minute)
				if strings.Count(s.story(), "starts from \n") != 1 {
					s.t.Errorf("want only the first run without state:\n%s", s.story())
				}
			}).check(t)
		})
	}
}

// replaceUntilReported returns once the new agent has said that it does not know the job, and before the hub acts on that.
func (s *scenario) replaceUntilReported(cluster string) {
	s.destroy(cluster)
	s.wait(time.Minute)
	s.must(s.world.Invite(s.t.Context(), s.member(cluster), true))
	s.startAgent(cluster)
	for i := 0; i < 1000 && s.job.GetStatus().GetState() != string(flink.Failed); i++ {
		s.wait(5 * time.Millisecond)
	}
	s.says("lost its record")
}

func (s *scenario) doubtsItsEndIn(cluster string) {
	if !strings.Contains(s.story(), "not known whether the deleted job still runs in cluster "+cluster) {
		s.t.Errorf("undelete has no doubt:\n%s", s.story())
	}
}

func (s *scenario) story() (text string) {
	s.oracle.with(func() { text = s.oracle.String() })
	return text
}
