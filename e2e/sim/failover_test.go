package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

func TestADeadClusterIsFailedOverByItself(t *testing.T) {
	withReceiver(t, func(fl *fleet, r *receiver) {
		f := fenced(fl)
		f.join("north", "default")
		f.join("south", "default")
		r.create("all", "")
		f.start("j", "north")
		f.start("m", "north", manual)
		f.shows("dr", "auto after 2m", "manual", "Nothing is written twice.")
		f.powerOff("north")
		died := time.Now()
		sleep(time.Minute)
		f.says("j", "The state storage shows: silent for 1m")
		f.rest()
		f.runsIn("j", "south")
		f.stays("m")
		next := f.starts("j")[1]
		lastSign := next.File.CompletedAt.Add(-time.Second) // a heartbeat comes just before each checkpoint
		if took := next.At.Sub(lastSign); took < silence || took > silence+15*time.Second || died.Sub(lastSign) > 11*time.Second {
			f.t.Errorf("the job starts after %s, from %s", took, next.File.Path)
		}
		f.shows("audit j", "job.failover", "job.witness", "to south, automatically: silent for 2m", "!rescue", "!job.move ", "!trial")
		f.shows("audit j -o json", "job.rescue")
		f.shows("describe move j", "Failover from north to south", "at most ")
		f.shows("get moves", "Failover", "≤")
		r.got("all", "cluster.lost cluster/north", "failover.started job/j hub", "failover.completed job/j hub")

		f.powerOn("north")
		f.rest()
		f.runsIn("j", "south")
		f.runsIn("m", "north")
		f.hasRuns("north", 1)
		if n := len(f.starts("j")); n != 2 {
			f.t.Errorf("the job started %d times", n)
		}
	})
}

func TestNothingMovesWhileTheJobLives(t *testing.T) {
	long := 2 * time.Hour
	if testing.Short() {
		long = 65 * time.Minute // a watch lasts an hour
	}
	for name, fault := range map[string]func(*fences){
		"link": func(f *fences) {
			f.link("north").Cut()
			sleep(10 * time.Minute)
			f.hasRuns("south", 1)
			f.link("north").Heal()
		},
		"link for hours": func(f *fences) { f.link("north").Cut(); sleep(long); f.hasRuns("south", 1); f.link("north").Heal() },
		"agent":          func(f *fences) { f.must(f.StopAgent(f.member("north"))); sleep(10 * time.Minute); f.powerOn("north") },
		"hub":            func(f *fences) { f.restartHub(20 * time.Minute) },
		"hub in a watch": func(f *fences) {
			f.link("north").Cut()
			f.rest()
			f.restartHub(5 * time.Minute)
			f.rest()
			f.says("j", "still running")
			f.link("north").Heal()
		},
		"hub at the end of a watch": func(f *fences) {
			f.link("north").Cut()
			f.rest()
			f.must(f.StopHub())
			f.link("north").Heal()
			f.must(f.StartHub(f.t.Context()))
		},
		"link of the witness too": func(f *fences) {
			f.link("north").Cut()
			f.rest()
			f.link("south").Cut()
			f.rest()
			f.link("south").Heal()
			f.rest()
			f.says("j", "still running")
			f.link("north").Heal()
		},
	} {
		t.Run(name, func(t *testing.T) {
			withTenants(t, func(fl *fleet) {
				f := fenced(fl)
				f.join("north")
				f.join("south")
				f.start("j", "north")
				fault(f)
				f.rest()
				f.stays("j")
				f.runsIn("j", "north")
				f.hasRuns("south", 0)
				f.has("j", flink.ConditionFailoverWaits, "")
				if n := len(f.starts("j")); n != 1 {
					f.t.Errorf("the job started %d times", n)
				}
			})
		})
	}
}

// The job fails without its storage, and its agent waits longer and longer before the next start.
func TestNothingMovesWhenTheStorageIsDown(t *testing.T) {
	for _, c := range []struct {
		name     string
		cutAfter time.Duration // the storage went down; negative: before
		down     time.Duration
	}{{"watched", -time.Minute, 11 * time.Minute}, {"watched, briefly", -time.Minute, time.Minute}, {"both at once", 0, 12 * time.Minute}, {"link later", 3 * time.Minute, 13 * time.Minute}, {"link stays", time.Hour, 10 * time.Minute}} {
		t.Run(c.name, func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.start("j", "north")
				cut := c.cutAfter < c.down
				if cut {
					time.AfterFunc(time.Minute+c.cutAfter, f.link("north").Cut)
				}
				sleep(time.Minute)
				f.storage.SetDown(true)
				sleep(c.down)
				f.storage.SetDown(false)
				sleep(12 * time.Minute)
				if cut {
					f.link("north").Heal()
				}
				f.rest()
				f.stays("j")
				f.runsIn("j", "north")
			})
		})
	}
}

func TestAFailoverOutlastsARestartOfTheHub(t *testing.T) {
	for _, phase := range []string{"watch", "Preparing", "Starting"} {
		t.Run(phase, func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.start("j", "north")
				f.powerOff("north")
				sleep(time.Minute)
				f.until(phase, func() bool { return phase == "watch" || f.job("j").GetStatus().GetMove().GetPhase() == phase })
				f.restartHub(20 * time.Second)
				f.rest()
				f.runsIn("j", "south")
				f.hasRuns("south", 1)
			})
		})
	}
}

func TestRoomGoesToTheHigherPriorityOfTheTenant(t *testing.T) {
	withTenants(t, func(fl *fleet) {
		f := fenced(fl)
		f.join("north", "default")
		f.join("foreign", "acme")
		f.join("commons")
		f.equip = func(m *sim.Member) { m.Place.Fences, m.Place.Memory = true, 3<<30 }
		f.join("south", "default")
		f.start("low", "north", func(s *flink.Spec) { s.Failover.After = "30s" })
		f.start("high", "north", func(s *flink.Spec) { s.Priority = 5 })
		f.powerOff("north")
		f.rest()
		f.runsIn("high", "south")
		f.stays("low")
		f.has("low", flink.ConditionFailoverWaits, "No other cluster can take the job")
		f.hasRuns("foreign", 0)
		f.hasRuns("commons", 0)

		f.delete("high")
		f.rest()
		f.runsIn("low", "south")
		f.has("low", flink.ConditionFailoverWaits, "")
	})
}

func TestManySilentClustersWaitForAPerson(t *testing.T) {
	withReceiver(t, func(fl *fleet, r *receiver) {
		f := fenced(fl)
		for _, name := range clusterNames {
			f.join(name, "default")
		}
		r.create("waits", "--events failover.waiting,failover.started")
		f.start("j", "north")
		f.start("k", "west")
		f.powerOff("north")
		f.powerOff("west")
		sleep(10 * time.Minute)
		f.restartHub(0)
		sleep(10 * time.Minute)
		for _, job := range []string{"j", "k"} {
			f.stays(job)
			f.has(job, flink.ConditionFailoverWaits, "Many clusters went silent together")
		}
		r.got("waits", "failover.waiting job/j", "failover.waiting job/k")

		f.says("j", "`waterwheel failover north")
		f.run("failover north --confirm-it-is-down")
		f.runsIn("j", "south")
		f.powerOn("west")
		f.rest()
		f.runsIn("k", "west")
		f.has("k", flink.ConditionFailoverWaits, "")
		f.hasRuns("south", 1)
	})
}

func TestTheFenceStopsAJobThatIsOnlyCutOff(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north", manual)
		f.link("north").Cut()
		sleep(time.Minute)
		f.plans("north --to south", "job/j: still running, last sign ", " ago. It has a fence.", "nothing is written twice", "the fence stops it there", "!runs twice")
		f.stays("j")
		f.run("failover north --to south --confirm-it-is-down")
		sleep(15 * time.Second)
		f.runsIn("j", "south")
		f.rest()
		f.hasRuns("north", 0)
		f.link("north").Heal()
		f.rest()
		f.runsIn("j", "south")
		if n := len(f.starts("j")); n != 2 {
			f.t.Errorf("the job started %d times", n)
		}
	})
}

func TestAPlanThatNobodyConfirmsLeavesNothing(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north", manual)
		f.powerOff("north")
		sleep(3 * time.Minute)
		f.plans("north --to south --witness=false", "job/j: not known; its agent is silent for 3m")
		f.hasRuns("south", 0)
		f.plans("north --to south", "job/j: silent for 3m", "It has a fence.")
		sleep(11 * time.Minute)
		f.stays("j")
		f.hasRuns("south", 0)
	})
}

func TestACanceledFailoverResumesInANewTerm(t *testing.T) {
	for _, early := range []bool{true, false} {
		t.Run(fmt.Sprint("back before the fence is seen: ", early), func(t *testing.T) {
			withFences(t, func(f *fences) {
				uid := f.start("j", "north", manual)
				f.link("north").Cut()
				sleep(time.Minute)
				f.run("failover north --to south --confirm-it-is-down --wait=false")
				f.cancelBehindMarker(uid)
				if !early {
					f.rest()
				}
				f.link("north").Heal()
				f.rest()
				f.runsIn("j", "north")
				f.hasRuns("south", 0)
				if term := f.job("j").GetStatus().GetTerm(); term <= f.storage.Marker(uid) {
					f.t.Errorf("the job runs in term %d", term)
				}
				f.shows("audit j", "in a new term, since its failover was canceled")
			})
		})
	}
}

func TestACanceledFailoverResumesAlsoAfterACanceledMove(t *testing.T) {
	withFences(t, func(f *fences) {
		uid := f.start("j", "north", manual)
		f.link("north").Cut()
		sleep(time.Minute)
		f.run("failover north --to south --confirm-it-is-down --wait=false")
		f.cancelBehindMarker(uid)
		f.rest()
		f.run("move j --to south --wait=false")
		f.run("move j --cancel --wait=false")
		f.rest()
		f.link("north").Heal()
		f.rest()
		f.runsIn("j", "north")
		f.shows("audit j", "in a new term, since its failover was canceled")
	})
}

// cancelBehindMarker cancels a failover whose target has written the marker, and has not told the hub.
func (f *fences) cancelBehindMarker(uid string) {
	sleep(500 * time.Millisecond)
	f.link("south").Cut()
	f.until("the marker", func() bool { return f.storage.Marker(uid) > 0 })
	f.run("move j --cancel --wait=false")
	f.link("south").Heal()
}

func TestAnAnnouncedStopHoldsTheFailover(t *testing.T) {
	withFences(t, func(f *fences) {
		uid := f.start("j", "north")
		f.run("restart j")
		f.until("the stop", func() bool { return f.storage.Stopping(uid) })
		f.member("north").Place.KillAll()
		f.powerOff("north")
		sleep(10 * time.Minute)
		f.says("j", "its savepoint can still come")
		if n := len(f.starts("j")); n != 1 {
			f.t.Errorf("the job started %d times", n)
		}
		newest := f.storage.Files("file:/state/default/" + uid)[0].Path
		f.says("j", newest)
		f.run("restart j --from " + newest)
		f.rest()
		f.runsIn("j", "south")
	})
}

func TestAJobThatFinishedIsNotFailedOver(t *testing.T) {
	withFences(t, func(f *fences) {
		told, untold := f.start("told", "north"), f.start("untold", "north")
		f.member("north").Place.Finish(told)
		sleep(time.Minute)
		f.link("north").Cut()
		f.member("north").Place.Finish(untold)
		sleep(15 * time.Minute)
		f.stays("told")
		f.stays("untold")
		f.has("told", flink.ConditionFailoverWaits, "")
		f.has("untold", flink.ConditionFailoverWaits, "Its job has finished there")
	})
}

func TestAJobWithLimitsNeedsAPerson(t *testing.T) {
	for _, c := range []struct {
		name, class, why, fence string
		older, upgraded         bool
	}{
		{"older agent", sim.Works, "Not known whether the job has a fence", "!It has a fence.", true, false},
		{"older run", sim.Works, "An older agent started the job's Flink", "!It has a fence.", true, true},
		{"sink", sim.Prints, "Sinks without transactions write rows again after a failover: print.", "It has a fence.", false, false},
		{"open file", sim.KeepsFileOpen, "can damage it after a failover: files. Roll at each checkpoint", "It has a fence.", false, false},
		{"unknown sink", sim.WritesToLake, "Not known whether a sink is exact in a failover", "It has a fence.", false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			withTenants(t, func(fl *fleet) {
				f := fenced(fl)
				f.join("south")
				f.equip = func(m *sim.Member) { m.Place.Fences = !c.older }
				north := f.join("north")
				f.start("j", "north", runs(c.class))
				f.start("m", "north", runs(c.class), manual)
				if c.upgraded {
					f.must(f.StopAgent(north))
					north.Place.Fences = true
					f.powerOn("north")
					sleep(time.Minute)
				}
				f.has("j", flink.ConditionAutoFailoverRefused, c.why)
				f.shows("dr j", "manual (auto ", c.why)
				if !c.older || c.upgraded {
					f.applies(sized(fl, "default/m", "north", auto, runs(c.class)), cli.ExitUsage, "spec.failover.mode", c.why)
				}
				f.powerOff("north")
				f.rest()
				f.stays("j")
				f.has("j", flink.ConditionFailoverWaits, c.why)
				f.plans("north --to south", c.fence, c.why, "!nothing is written twice")
				f.run("failover north --to south --confirm-it-is-down")
				f.runsIn("j", "south")
				if from := f.starts("j")[1:]; len(from) != 1 || from[0].File.IsZero() {
					f.t.Errorf("later starts: %v", from)
				}
			})
		})
	}
}

func TestAClusterThatCannotFenceGetsNoJobByItself(t *testing.T) {
	for _, c := range []struct {
		name, why string
		equip     func(*sim.Member)
		learns    func(*fences)
	}{
		{"older agent", "its agent is too old", func(*sim.Member) {}, func(*fences) {}},
		{"replica, checked", "copy of the", replica, func(f *fences) { f.shows("dr j --check", "reads a copy of the state storage") }},
		{"replica, watched", "copy of the", replica, func(f *fences) { f.link("north").Cut(); f.rest() }},
	} {
		t.Run(c.name, func(t *testing.T) {
			withoutDailyChecks(t, func(fl *fleet) {
				f := fenced(fl)
				f.join("north")
				f.equip = c.equip
				f.join("south")
				f.start("j", "north")
				c.learns(f)
				f.powerOff("north")
				sleep(10 * time.Minute)
				f.stays("j")
				f.has("j", flink.ConditionFailoverWaits, c.why)
				f.plans("north", "!It has a fence.", "Cluster south cannot fence the job", "runs twice")
				f.run("failover north --confirm-it-is-down")
				f.runsIn("j", "south")
			})
		})
	}
}

func replica(m *sim.Member) { m.Place.Fences, m.Place.Replica = true, true }

func TestAutomaticFailoverMeetsAMove(t *testing.T) {
	for _, c := range []struct{ phase, dies, ends string }{
		{"Preparing", "north", "south"}, {"Releasing", "north", "south"}, {"Starting", "north", "south"}, {"Preparing", "south", "north"},
	} {
		t.Run(c.dies+" dies in "+c.phase, func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.start("j", "north")
				f.moveUntil("j", "south", c.phase)
				f.link(c.dies).Cut()
				f.powerOff(c.dies)
				sleep(5 * time.Minute)
				f.runsIn("j", c.ends)
			})
		})
	}
}

func TestATargetThatDiesAtTheStartIsNotTakenForAnOlderAgent(t *testing.T) {
	withFences(t, func(f *fences) {
		f.join("west")
		f.start("j", "north")
		f.powerOff("north")
		sleep(10 * time.Second)
		f.run("failover north --to south --confirm-it-is-down --wait=false")
		f.until("south is told to start the job", func() bool { return f.job("j").GetStatus().GetMove().GetPhase() == "Starting" })
		f.link("south").Cut()
		f.powerOff("south")
		f.rest()
		f.shows("why j", "!older")
		f.shows("dr j", "unknown", "Not known whether the job has a fence", "!older")
		f.plans("south --to west", "Not known whether the job has a fence", "can run twice", "!older", "!has a fence. ")
		f.shows("failover south --to west --confirm-it-is-down", "job/j runs in west")
		f.runsIn("j", "west")
	})
}

func TestAutomaticFailoverKeepsARollback(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north")
		f.start("j", "north", runs(sim.Crashes))
		f.rest()
		f.powerOff("north")
		f.rest()
		all := f.starts("j")
		if last := all[len(all)-1]; last.Place != f.member("south").Place || last.Launch.Spec.Jar.EntryClass != sim.Works || len(all) != 4 {
			f.t.Errorf("start %d is of %s: %s", len(all), last.Launch.Spec.Jar.EntryClass, f.run("why j"))
		}
	})
}

func TestJobsOfASharedFlinkFailOverAlone(t *testing.T) {
	withFences(t, func(f *fences) {
		shares := func(s *flink.Spec) { s.ShareWith = "small" }
		f.start("j", "north", shares)
		f.start("k", "north", shares)
		f.start("m", "north", shares, manual)
		f.hasRuns("north", 1)
		f.powerOff("north")
		f.rest()
		f.runsIn("j", "south")
		f.runsIn("k", "south")
		f.hasRuns("south", 1)
		f.powerOn("north")
		f.rest()
		f.runsIn("j", "south")
		f.runsIn("m", "north")
	})
}

func TestASuspendedJobFailsOverOnceItIsResumed(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north")
		f.run("suspend j")
		f.rest()
		f.powerOff("north")
		f.rest()
		f.stays("j")
		f.hasRuns("south", 0)
		f.run("resume j")
		f.rest()
		f.runsIn("j", "south")
		if from := f.starts("j")[1].File; from.Kind != flink.KindSavepoint {
			f.t.Errorf("the job continues from %s", from.Path)
		}
	})
}

func TestAWatchEndsWithItsReason(t *testing.T) {
	for name, end := range map[string]func(*fences){
		"delete":  func(f *fences) { f.run("delete job j") },
		"suspend": func(f *fences) { f.run("suspend j") },
		"manual":  func(f *fences) { f.start("j", "north", manual) },
	} {
		t.Run(name, func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.start("j", "north")
				f.powerOff("north")
				sleep(45 * time.Second)
				f.hasRuns("south", 1)
				end(f)
				f.rest()
				f.stays("j")
				f.hasRuns("south", 0)
			})
		})
	}
}

func TestAnotherClusterStandsByIfTheFirstCannotTakeOver(t *testing.T) {
	for name, c := range map[string]struct {
		equip func(*sim.Member)
		then  string
	}{"cordoned": {func(m *sim.Member) { m.Place.Fences = true }, "cordon south"}, "replica": {replica, "get clusters"}} {
		t.Run(name, func(t *testing.T) {
			withoutDailyChecks(t, func(fl *fleet) {
				f := fenced(fl)
				f.join("north")
				f.join("west")
				f.equip = c.equip
				f.join("south")
				f.start("j", "north")
				f.run("cordon west")
				f.link("north").Cut()
				sleep(50 * time.Second)
				f.hasRuns("south", 1)
				f.run("uncordon west")
				f.run(c.then)
				f.rest()
				f.powerOff("north")
				f.rest()
				f.runsIn("j", "west")
				f.hasRuns("south", 0)
			})
		})
	}
}

func TestAFailoverToAnotherClusterEndsTheWatch(t *testing.T) {
	withFences(t, func(f *fences) {
		f.join("west")
		f.start("j", "north", manual)
		f.powerOff("north")
		sleep(time.Minute)
		f.plans("north --to south", "silent for")
		f.run("failover north --to west --confirm-it-is-down --wait=false")
		f.restartHub(0)
		f.rest()
		f.runsIn("j", "west")
		f.hasRuns("south", 0)
	})
}

// A marker in a replica stops nothing, so the lost cluster goes on to discard its checkpoints.
func TestAFailoverToAReplicaLooksAgainForItsCheckpoint(t *testing.T) {
	withTenants(t, func(fl *fleet) {
		f := fenced(fl)
		f.mayRunTwice()
		f.join("north")
		f.equip = replica
		f.join("south")
		uid := f.start("j", "north", manual)
		f.link("north").Cut()
		sleep(time.Minute)
		f.plans("north --to south")
		sleep(time.Minute)
		f.run("failover north --to south --confirm-it-is-down")
		f.powerOff("south")
		sleep(time.Minute)
		f.powerOn("south")
		f.rest()
		if f.member("south").Place.Working(uid) != 1 {
			f.t.Error(f.run("why j"))
		}
	})
}

func TestSwitchingTheModeRestartsNothing(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north", manual)
		f.start("j", "north")
		f.shows("describe job j", "auto after 2m. It has a fence. Nothing is written twice.")
		f.start("j", "north", func(s *flink.Spec) { s.Failover.After = "45s" })
		f.shows("dr j --check", "south", "auto after 45s", "!copy")
		if f.runsIn("j", "north"); len(f.starts("j")) != 1 {
			f.t.Errorf("the job started %d times", len(f.starts("j")))
		}
	})
}
