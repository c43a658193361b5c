package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// combinations are short scenarios in which features meet. The oracle and the ending of TestMix judge them.
var combinations = []struct {
	name  string
	steps func(*scenario)
}{
	{"a failover follows a refused edit", func(s *scenario) {
		s.deploy(sim.Throws)
		s.wait(5 * time.Second)
		s.powerOff("north")
	}},
	{"a failover of a job that was to return is canceled", func(s *scenario) {
		s.run("move clicks --to south")
		s.awaitRun("south")
		s.cutOff("south")
		s.cutOff("west")
		s.run("move clicks --cancel")
		s.wait(time.Minute)
		s.cutOff("north")
		s.run("failover south --to north --confirm-it-is-down")
		s.says("is lost")
		s.run("move clicks --cancel")
		s.wait(time.Second)
		s.repair("north")
		s.repair("south")
	}},
	{"a lost cluster is back after its restart was withdrawn", func(s *scenario) {
		s.cutOff("north")
		s.run("restart clicks --empty")
		s.wait(35 * time.Second)
		s.cutOff("south")
		s.run("failover north --to south --confirm-it-is-down")
		s.run("withdraw clicks")
		s.undisturbed(func() { s.repair("north") })
		s.repair("south")
	}},
	{"a prune meets the list of a failover", func(s *scenario) {
		s.run("snapshot create clicks")
		s.cutOff("north")
		s.wait(35 * time.Second)
		s.failOver("south")
		for s.holder() != "south" {
			s.wait(50 * time.Millisecond)
		}
		s.wait(100 * time.Millisecond)
		s.run("snapshot prune clicks --keep 0 --wait=false")
		s.wait(time.Minute)
	}},
	{"a rollback follows a move", func(s *scenario) {
		s.deploy(sim.Works)
		s.wait(2 * settle)
		s.moveTo("south")
		s.run("rollback clicks")
	}},
	{"retention in a lost cluster meets the savepoint of its successor", func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.Snapshots = flink.Snapshots{Every: "1m", Keep: 1} })
		s.wait(5 * time.Second)
		s.loseTo("south")
		s.setState(flink.StateSuspended)
		s.wait(4 * time.Minute)
	}},
	{"a stopped job is set back to a Flink that cannot read its state", func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.edit(func(spec *flink.Spec) { spec.FlinkVersion, spec.State = "1.20", flink.StateRunning })
		s.wait(10 * time.Second)
		s.says("Flink 1.20 cannot read the state of Flink 2.3")
	}},
	{"a version that cannot return is tried twice", func(s *scenario) {
		s.deploy(sim.CrashesWithState)
		s.wait(2 * settle)
		s.run("restart clicks")
		s.wait(2 * settle)
		s.says("/savepoints/t1-r1-0/") // the way back is still the state from before the change
	}},
	{"a move is canceled after its new version has saved state", func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.Cluster = "south"; s.setProgram(spec, sim.CrashesWithState) })
		for i := 0; i < 100 && s.member("south").Place.Working(s.uid()) == 0; i++ {
			sleep(50 * time.Millisecond)
		}
		s.run("move clicks --cancel")
		s.wait(settle)
		s.says("allowNonRestoredState")
	}},
	{"a suspended job moves twice", func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.moveTo("south")
		s.moveTo("west")
	}},
	{"a stop deletes the checkpoint that a move checks", func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.moveTo("south")
	}},
	{"an edit follows a restart from a missing snapshot", func(s *scenario) {
		s.run("restart clicks --from file:/nowhere")
		s.wait(5 * time.Second)
	}},
	{"a version fails while its agent is down", func(s *scenario) {
		s.deploy(sim.CrashesLate)
		s.wait(5 * time.Second)
		s.stopAgent("north")
		s.wait(4 * settle)
		s.startAgent("north")
	}},
	{"the lost cluster discards the checkpoint of a suspended job", func(s *scenario) {
		s.cutOff("north")
		s.setState(flink.StateSuspended)
		s.loseTo("south")
		s.wait(time.Minute)
	}},
	{"the lost cluster discards the checkpoint that a crash needs", func(s *scenario) {
		s.loseTo("south")
		s.powerOff("south")
		s.wait(time.Minute)
		s.repair("south")
	}},
	{"the lost cluster discards the checkpoint of a second failover", func(s *scenario) {
		s.loseTo("south")
		s.powerOff("south")
		s.loseTo("west")
	}},
	{"a job is deleted while another cluster is checked for it", func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.stopAgent("south")
		s.run("move clicks --to south --dry-run --timeout 100ms")
		s.deleteJob()
		sleep(settle)
		s.startAgent("south")
		sleep(settle)
		s.leavesNothing()
	}},
	{"a cluster is replaced that has missed a restart from a snapshot and a move", func(s *scenario) {
		s.run("snapshot create clicks")
		s.cutOff("north")
		s.withSavepoint(func(f sim.File) { s.run("restart clicks --from %s", f.Path) })
		s.run("move clicks --to west")
		s.wait(time.Minute)
		s.replace("north")
	}},
	{"a stateless edit from Git waits for a move whose source is replaced", func(s *scenario) {
		s.cutOff("north")
		s.run("move clicks --to west")
		s.commit(func(spec *flink.Spec) { s.setProgram(spec, sim.Works); spec.UpgradeMode = flink.UpgradeStateless })
		s.wait(time.Minute)
		s.replace("north")
	}},
	{"a version waits long for its jar, and then cannot take the state", func(s *scenario) {
		s.edit(func(spec *flink.Spec) {
			spec.Switch = flink.SwitchCold
			useUpload(spec)
			s.setProgram(spec, sim.OtherMeaning)
		})
		s.wait(time.Second)
		s.cutOff("north")
		s.wait(4 * settle)
		s.repair("north")
	}},
	{"the target of a move is removed before it reports the job, and joins again", func(s *scenario) {
		s.run("move clicks --to south")
		for s.holder() != "south" {
			s.wait(time.Millisecond)
		}
		s.removeAndJoin("south")
	}},
	{"the target of a failover is replaced while the job starts there", func(s *scenario) {
		s.cutOff("north")
		s.wait(35 * time.Second)
		s.failOver("south")
		s.awaitRun("south")
		s.wait(100 * time.Millisecond)
		s.replace("south")
	}},
	{"the target of a move is replaced after it has committed unseen", func(s *scenario) {
		s.run("move clicks --to south")
		s.awaitRun("south")
		s.cutOff("south")
		s.wait(time.Minute)
		s.replace("south")
		s.arrivesIn("south")
	}},
	{"the target of a canceled move is replaced after it has committed unseen", func(s *scenario) {
		s.run("move clicks --to south")
		s.awaitRun("south")
		s.cutOff("south")
		s.run("move clicks --cancel")
		s.wait(time.Minute)
		s.replace("south")
		s.arrivesIn("north")
	}},
	{"a failover out of a removed cluster is not canceled", func(s *scenario) {
		s.destroy("north")
		s.succeeds("cluster remove north --force")
		s.succeeds("move clicks --to south")
		if out, code := s.run("move clicks --cancel"); code == 0 || !strings.Contains(out, "cluster north is removed") {
			s.t.Errorf("exit %d: %s", code, out)
		}
	}},
	{"only the version that runs has a secret, and its cluster is replaced", func(s *scenario) {
		s.edit(func(spec *flink.Spec) { usePassword(spec); s.setProgram(spec, sim.Works) })
		s.wait(2 * settle)
		s.edit(func(spec *flink.Spec) { spec.Env = nil; s.setProgram(spec, sim.Throws) })
		s.wait(10 * time.Second)
		s.replace("north")
		s.says("Set the secret again: `waterwheel secret set password`")
	}},
	{"an edit fails while the memory that healing has added is on trial", func(s *scenario) {
		s.needMemory(1025)
		s.wait(2 * time.Minute)
		s.deploy(sim.ChangesType)
		s.wait(2 * settle)
		s.setBack("")
		s.runsClass(sim.Works)
	}},
	{"the spec that runs is applied again, and fails without a decision that was undone", func(s *scenario) {
		s.needMemory(1025)
		s.wait(2 * time.Minute)
		s.deploy(sim.Throws)
		s.wait(10 * time.Second)
		s.stopAgent("north")
		s.succeeds("decisions undo clicks")
		s.setBack("")
		s.startAgent("north")
		s.wait(settle + 15*time.Second)
		if why, _ := s.run("why clicks"); !strings.Contains(why, "rolled back") || strings.Contains(why, "waterwheel rollback") {
			s.t.Errorf("why says %q", why)
		}
		s.needMemory(0)
		s.succeeds("restart clicks")
	}},
	{"a cluster is lost before it gets the job of the removed one whose name it has", func(s *scenario) {
		s.edit(usePassword)
		s.wait(2 * settle)
		s.removeAndJoin("north")
		s.powerOff("north")
		s.wait(35 * time.Second)
		s.failOver("south")
		s.arrivesIn("south")
	}},
	{"the last good version carries out the restart of a refused one", func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.withSavepoint(func(f sim.File) { s.run("restart clicks --from %s", f.Path) })
		s.edit(func(spec *flink.Spec) { spec.State = flink.StateRunning; s.setProgram(spec, sim.OtherMeaning) })
		s.wait(2 * settle)
		s.says("Generation 2 keeps running")
	}},
	{"a cluster is lost in which the job never ran", func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.moveTo("south")
		s.cutOff("south")
	}},
}

func TestCombinations(t *testing.T) {
	t.Parallel()
	for _, c := range combinations {
		t.Run(c.name, func(t *testing.T) { play(t, nil, c.steps).check(t) })
		t.Run(c.name+", with fences", func(t *testing.T) {
			play(t, func(spec *flink.Spec) { spec.Failover.Mode = flink.FailoverManual }, c.steps).check(t)
		})
	}
}

func TestARepeatedFailoverIsNotCanceled(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.loseTo("south")
		s.powerOff("south")
		s.wait(time.Minute)
		s.repair("south")
		for i := 0; i < 500 && !s.isLost(); i++ {
			s.wait(20 * time.Millisecond)
		}
		if out, code := s.run("move clicks --cancel"); code == 0 || !strings.Contains(out, "says what it waits for") {
			t.Errorf("exit %d: %s", code, out)
		}
	}).check(t)
}

func TestAFailoverWhoseTargetMayHaveCommittedIsNotCanceled(t *testing.T) {
	t.Parallel()
	play(t, usePassword, func(s *scenario) {
		s.cutOff("north")
		s.wait(35 * time.Second)
		s.failOver("south")
		for s.holder() != "south" {
			s.wait(time.Millisecond)
		}
		s.wait(50 * time.Millisecond)
		s.cutOff("south")
		s.wait(time.Minute)
		s.replace("south")
		s.says("is not sealed for the key of this cluster")
		if out, code := s.run("move clicks --cancel"); code == 0 || !strings.Contains(out, "says what it waits for") {
			t.Errorf("exit %d: %s", code, out)
		}
	}).check(t)
}

func TestAChangeIsAllowedForTheNewestSpecIfTheWayBackNeedsItToo(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) { spec.FlinkVersion = "1.20" }, func(s *scenario) {
		s.edit(func(spec *flink.Spec) {
			spec.FlinkVersion, spec.AllowMajorUpgrade = "2.3", true
			s.setProgram(spec, sim.CrashesInMeaning)
		})
		s.succeeds("allow-change clicks --state keep --id " + s.offers("rollback", "empty", "keep"))
		s.wait(15 * time.Second)
		s.deploy(sim.Throws)
		s.wait(settle)
		s.deploy(sim.Works)
		s.succeeds("allow-change clicks --state keep --id " + s.offers("rollback", "empty", "keep"))
		s.runsClass(sim.Works)
		s.deleteJob()
	}).check(t)
}

func TestTheWayBackToFlink1OutlastsARefusedRollbackAndAFailover(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) {
		spec.FlinkVersion, spec.Snapshots = "1.20", flink.Snapshots{Every: "1m", Keep: 1}
	}, func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.FlinkVersion, spec.AllowMajorUpgrade = "2.3", true })
		s.wait(2 * time.Minute)
		s.run("rollback clicks")
		s.wait(5 * time.Second)
		s.says("cannot read the state of Flink 2.3")
		s.loseTo("south")
		s.wait(3 * time.Minute)
	}).check(t)
}

func TestTheWayBackToFlink1OfAJobThatHasMovedOutlastsAReplacedCluster(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) {
		spec.FlinkVersion, spec.Snapshots = "1.20", flink.Snapshots{Every: "1m", Keep: 1}
	}, func(s *scenario) {
		s.moveTo("south")
		s.edit(func(spec *flink.Spec) { spec.FlinkVersion, spec.AllowMajorUpgrade = "2.3", true })
		s.wait(2 * time.Minute)
		s.replace("south")
		s.wait(3 * time.Minute)
	}).check(t)
}

func TestAJobThatArrivesWithStateOfANewerFlinkHasAWayOut(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) { spec.FlinkVersion = "1.20" }, func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.FlinkVersion, spec.AllowMajorUpgrade = "2.3", true })
		s.wait(15 * time.Second)
		s.needMemory(1025)
		s.wait(2 * time.Minute)
		s.needMemory(0)
		s.run("rollback clicks")
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.loseTo("south")
		s.setState(flink.StateRunning)
		s.wait(10 * time.Second)
		s.says("--from PATH")
		s.run("restart clicks")
		s.wait(10 * time.Second)
		s.says("--from PATH")
	}).check(t)
}

func TestAJobThatIsRolledBackToFlink1AfterAMoveIsToldWhichFlinkWroteItsState(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) { spec.FlinkVersion = "1.20" }, func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.FlinkVersion, spec.AllowMajorUpgrade = "2.3", true })
		s.wait(15 * time.Second)
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.moveTo("south")
		s.moveTo("west")
		s.run("rollback clicks")
		s.setState(flink.StateRunning)
		s.wait(10 * time.Second)
		s.says("Flink 1.20 cannot read the state of Flink 2.3")
		if about, _ := s.run("describe job clicks"); !strings.Contains(about, "The last snapshot of Flink 1.20 is") {
			s.t.Errorf("describe has lost the way back to Flink 1.20: %s", about)
		}
	}).check(t)
}

func TestARestoredHubReturnsAJobThatHasMovedSuspendedToItsLastGoodVersion(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		backup := s.backUp()
		s.deploy(sim.Works)
		s.wait(2 * time.Minute)
		s.setState(flink.StateSuspended)
		s.wait(5 * time.Second)
		s.moveTo("south")
		s.restore(backup)
		s.deploy(sim.Crashes)
		s.setState(flink.StateRunning)
		s.wait(5 * time.Minute)
	}).check(t)
}

func (s *scenario) says(want string) {
	if why, _ := s.run("why clicks"); !strings.Contains(why, want) {
		s.t.Errorf("why says %q, want %q in it", why, want)
	}
}

func (s *scenario) moveTo(cluster string) {
	s.run("move clicks --to %s", cluster)
	s.arrivesIn(cluster)
}

// loseTo cuts the job's cluster off and fails it over.
func (s *scenario) loseTo(cluster string) {
	s.cutOff(s.holder())
	s.wait(35 * time.Second)
	s.failOver(cluster)
	s.arrivesIn(cluster)
}

func (s *scenario) arrivesIn(cluster string) {
	s.wait(5 * time.Second)
	if s.holder() != cluster {
		s.t.Errorf("the job is in %s, not in %s", s.holder(), cluster)
	}
}

func TestAFailoverSaysWhichFlinkWroteTheStateIfFlink1HasFailedOnItBefore(t *testing.T) {
	t.Parallel()
	play(t, func(spec *flink.Spec) { spec.FlinkVersion = "1.20" }, func(s *scenario) {
		s.edit(func(spec *flink.Spec) {
			s.setProgram(spec, sim.CrashesLate)
			spec.FlinkVersion, spec.AllowMajorUpgrade = "2.3", true
		})
		s.wait(2 * settle)
		s.succeeds("rollback clicks")
		s.wait(10 * time.Second)
		s.loseTo("south")
		s.wait(10 * time.Second)
		s.says("The failover is blocked")
		s.says("Flink 1.20 cannot read the state of Flink 2.3")
	}).check(t)
}
