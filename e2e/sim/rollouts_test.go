package sim_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// withImages gives the clusters that join from now on the image flink:old.
func withImages(all *fleet) *fences {
	f := fenced(all)
	f.equip = func(m *sim.Member) {
		m.Place.Fences, m.Place.Shares = true, true
		m.Place.Configure("flink:old", "first")
	}
	return f
}

// withOldJobs runs a test when some jobs have settled in north.
func withOldJobs(t *testing.T, names string, test func(*fences)) {
	t.Helper()
	withTenants(t, func(all *fleet) {
		f := withImages(all)
		f.join("north", "default")
		for name := range strings.FieldsSeq(names) {
			f.applies(sized(all, "default/"+name, "north", settlesAsByDefault), cli.ExitOK)
		}
		f.rest()
		test(f)
	})
}

func (f *fences) offer(image string) {
	for _, m := range f.Agents {
		m.Place.Configure(image, "first")
	}
	sleep(10 * time.Second)
}

// have wants jobs to be ready, with their state, on an image.
func (f *fences) have(image string, names ...string) {
	f.t.Helper()
	f.rest()
	for _, name := range names {
		j, last := f.job(name), f.lastStart(name)
		hasState := len(f.starts(name)) == 1 || last.File.Path != ""
		if got := j.GetStatus().GetFlink().GetImage(); got != image || last.Launch.Spec.Base.Image != image || !sim.Ready(j) || !hasState {
			f.t.Errorf("%s has %s from %q, want %s: %s", name, got, last.File.Path, image, j.GetStatus().GetMessage())
		}
	}
}

func (f *fences) restartsAgent(cluster string, window string) {
	m := f.member(cluster)
	f.must(f.StopAgent(m))
	m.Config().Jobs.Window = window
	f.powerOn(cluster)
	sleep(10 * time.Second)
}

func settlesAsByDefault(s *flink.Spec) { s.Settle = "" }

func inParallel(n int32) func(*flink.Spec) { return func(s *flink.Spec) { s.Parallelism = n } }

func TestOnlyARestartOrAnEditTakesANewImage(t *testing.T) {
	withOldJobs(t, "clicks", func(f *fences) {
		f.shows("get jobs --outdated", "None of these jobs is outdated")
		f.offer("flink:new")
		f.shows("get jobs --outdated", "flink:old", "image flink:new", "!settings")
		f.shows("get jobs --image old", "clicks")
		f.member("north").Place.KillAll()
		f.have("flink:old", "clicks")
		f.applies(sized(f.fleet, "default/clicks", "north", inParallel(2)), cli.ExitOK)
		f.have("flink:old", "clicks")
		f.shows("suspend clicks --wait")
		f.shows("resume clicks")
		f.have("flink:old", "clicks")

		f.applies(sized(f.fleet, "default/clicks", "north", func(s *flink.Spec) { s.Jar.Args = []string{"edited"} }), cli.ExitOK)
		f.have("flink:new", "clicks")
		f.shows("rollback clicks")
		f.have("flink:old", "clicks")
		f.shows("restart clicks")
		f.have("flink:new", "clicks")
		f.member("north").Place.Configure("flink:new", "second")
		f.rest()
		f.shows("get jobs --outdated", "settings", "!image flink")
	})
}

func TestARestartThatFailsReturnsToTheOldImage(t *testing.T) {
	withOldJobs(t, "clicks", func(f *fences) {
		f.offer(sim.ImageThatCrashes)
		f.shows("restart clicks")
		sleep(10 * time.Minute)
		if last := f.lastStart("clicks"); len(f.starts("clicks")) < 3 || last.Launch.Spec.Base.Image != "flink:old" || last.File.Path == "" {
			f.t.Errorf("the job ends with %s, from %q", last.Launch.Spec.Base.Image, last.File.Path)
		}
		f.t.Log(f.shows("why clicks", "by zero", "new image "+sim.ImageThatCrashes))
	})
}

func TestARestartThatFailsReturnsToTheOldImageAfterARefusedEdit(t *testing.T) {
	withOldJobs(t, "clicks", func(f *fences) {
		f.offer(sim.ImageThatCrashes)
		f.shows("restart clicks")
		sleep(10 * time.Second)
		f.applies(sized(f.fleet, "default/clicks", "north", settlesAsByDefault, func(s *flink.Spec) { s.Jar.EntryClass = sim.Throws }), cli.ExitOK)
		sleep(10 * time.Minute)
		if last := f.lastStart("clicks"); last.Launch.Spec.Base.Image != "flink:old" || last.File.Path == "" {
			f.t.Errorf("the job ends with %s, from %q", last.Launch.Spec.Base.Image, last.File.Path)
		}
		f.shows("why clicks", "Running, but without the last change", "wrong option")
	})
}

func TestANewImageDoesNotReviveARestartThatHasEnded(t *testing.T) {
	withOldJobs(t, "clicks", func(f *fences) {
		f.applies(sized(f.fleet, "default/clicks", "north", settlesAsByDefault, func(s *flink.Spec) { s.Switch = flink.SwitchCold }), cli.ExitOK)
		f.rest()
		f.offer(sim.ImageThatThrows)
		f.shows("restart clicks --empty")
		f.rest()
		f.offer("flink:new")
		f.have("flink:old", "clicks")
		f.member("north").Place.KillAll()
		f.have("flink:old", "clicks")
	})
}

func TestAJobThatFailsOnAWithdrawnImageIsToldToRestart(t *testing.T) {
	withOldJobs(t, "", func(f *fences) {
		f.offer(sim.ImageThatCrashes)
		f.applies(sized(f.fleet, "default/clicks", "north", settlesAsByDefault), cli.ExitOK)
		f.rest()
		f.shows("why clicks", "by zero", "!new image")
		f.offer("flink:mended")
		f.shows("why clicks", "new image", "`waterwheel restart clicks`")
		f.applies(sized(f.fleet, "default/clicks", "north", settlesAsByDefault, func(s *flink.Spec) { s.Jar.EntryClass = sim.Throws }), cli.ExitOK)
		sleep(10 * time.Second)
		f.shows("why clicks", "!gets with a restart")
		f.shows("rollback clicks")
		f.shows("restart clicks")
		f.have("flink:mended", "clicks")
	})
}

func TestAVersionThatSettledElsewhereReturnsOnTheImageThatWorkedHere(t *testing.T) {
	withOldJobs(t, "clicks", func(f *fences) {
		edit := func(mark string) {
			f.applies(sized(f.fleet, "default/clicks", "south", settlesAsByDefault, func(s *flink.Spec) {
				s.Jar.Args, s.Switch = []string{mark}, flink.SwitchCold
			}), cli.ExitOK)
		}
		f.join("south", "default")
		edit("moved")
		sleep(20 * time.Second)
		f.hasRuns("north", 0)
		f.offer(sim.ImageThatThrows)
		edit("before the moved version has settled")
		f.rest()
		if last := f.lastStart("clicks"); f.job("clicks").GetStatus().GetFlink().GetState() != "RUNNING" || last.Launch.Spec.Base.Image != "flink:old" {
			f.t.Errorf("the job does not run on its old image: %s", f.run("why clicks"))
		}
	})
}

func TestARolloutAcrossAFleet(t *testing.T) {
	clusters, each := 10, 50
	if testing.Short() {
		clusters, each = 3, 8
	}
	withReceiver(t, func(all *fleet, r *receiver) {
		f := withImages(all)
		var names []string
		for c := range clusters {
			cluster := f.join(fmt.Sprintf("c%d", c), "default").Name
			for i := range each {
				names = append(names, fmt.Sprintf("j%d-%d", c, i))
				f.applies(sized(all, "default/"+names[len(names)-1], cluster, settlesAsByDefault, func(s *flink.Spec) { s.Priority = int32(i / 4) }), cli.ExitOK)
			}
		}
		r.create("all", "")
		sleep(2 * time.Minute)

		f.offer(sim.ImageThatCrashes)
		f.t.Log(f.answers("", "rollout restart -A --outdated", cli.ExitUsage, fmt.Sprintf("%d of %[1]d outdated jobs", len(names)), "--yes"))
		f.shows("rollout restart -A --outdated --yes")
		sleep(20 * time.Second)
		f.restartHub(30 * time.Second)
		f.t.Log(f.answers("", "rollout status -A --wait", cli.ExitError, "halted", "1 failed", "by zero"))
		f.have("flink:old", names...)
		for _, name := range names[1:] {
			if n := len(f.starts(name)); n != 1 {
				f.t.Errorf("%s has started %d times", name, n)
			}
		}

		f.offer("flink:new")
		f.shows("rollout resume -A")
		sleep(2 * time.Minute)
		f.restartHub(time.Minute)
		f.shows("rollout status -A --wait", fmt.Sprintf("finished: %d settled", len(names)))
		f.have("flink:new", names...)
		for i, name := range names[1:] {
			isLater := f.job(name).GetSpec().GetPriority() > f.job(names[i]).GetSpec().GetPriority()
			if len(f.starts(name)) != 2 || f.job(name).GetMetadata().GetGeneration() != 1 || isLater && f.lastStart(name).At.Before(f.lastStart(names[i]).At) {
				f.t.Errorf("%s has started %d times, or out of turn", name, len(f.starts(name)))
			}
		}
		r.got("all", "rollout.started  test", "rollout.halted job/j0-0", "rollout.finished")
	})
}

// On its way back to the old image, a job looks stopped for a moment, and then refused. The hub looks every 5 s.
func TestAHaltedRolloutSendsTheSameEventsWheneverTheHubLooks(t *testing.T) {
	for delay := time.Duration(0); delay < 5*time.Second; delay += 700 * time.Millisecond {
		t.Run(delay.String(), func(t *testing.T) {
			withReceiver(t, func(all *fleet, r *receiver) {
				f := withImages(all)
				f.join("north", "default")
				f.applies(sized(all, "default/clicks", "north", settlesAsByDefault), cli.ExitOK)
				f.rest()
				f.offer(sim.ImageThatCrashes)
				r.create("all", "")
				sleep(delay)
				f.shows("rollout restart -A --outdated --yes")
				f.answers("", "rollout status -A --wait", cli.ExitError, "halted")
				f.have("flink:old", "clicks")
				r.got("all", "rollout.started  test", "rollout.halted job/clicks")
			})
		})
	}
}

func TestARolloutSkipsAndListsWhatItCannotRestart(t *testing.T) {
	withOldJobs(t, "fine resting refused", func(f *fences) {
		f.join("south", "default")
		f.applies(sized(f.fleet, "default/away", "south"), cli.ExitOK)
		f.applies(sized(f.fleet, "default/refused", "north", runs(sim.Throws)), cli.ExitOK)
		f.shows("suspend resting")
		f.rest()
		f.offer("flink:new")
		f.link("south").Cut()
		f.rest()
		f.t.Log(f.shows("rollout restart --outdated --yes --wait", "1 settled, 3 skipped", "not connected", "suspended", "needs a person"))
		f.link("south").Heal()
		f.have("flink:new", "fine")
		f.have("flink:old", "away")
		f.answers("", "rollout status --tenant acme", cli.ExitNotFound)
	})
}

func TestThePlanSaysWhichJobStartsWithoutState(t *testing.T) {
	withOldJobs(t, "", func(f *fences) {
		f.applies(sized(f.fleet, "default/clicks", "north", func(s *flink.Spec) { s.UpgradeMode = flink.UpgradeStateless }), cli.ExitOK)
		f.rest()
		f.shows("rollout restart --all --dry-run", "it starts without state")
	})
}

func TestARolloutCanBePausedAndAborted(t *testing.T) {
	withOldJobs(t, "a b c", func(f *fences) {
		f.offer("flink:new")
		f.shows("rollout restart --all --yes")
		f.refused("rollout restart --all --yes", "rollout abort")
		sleep(5 * time.Second)
		f.shows("rollout pause")
		f.have("flink:new", "a")
		f.backup()
		f.shows("rollout resume")
		sleep(5 * time.Second)
		f.shows("rollout abort")
		f.have("flink:new", "b")
		f.shows("rollout status", "aborted: 2 settled, 1 skipped")
		f.restore()
		f.have("flink:old", "c")
	})
}

func TestARefusedImageStopsNoJob(t *testing.T) {
	withOldJobs(t, "a b", func(f *fences) {
		f.backup()
		f.offer(sim.ImageThatThrows)
		f.answers("", "rollout restart --outdated --yes --wait", cli.ExitError, "wrong option", "new image "+sim.ImageThatThrows)
		f.have("flink:old", "a", "b")
		f.offer("flink:new")
		f.restore() // the agent gives back that the restart is withdrawn
		f.shows("snapshot create a")
		f.have("flink:old", "a", "b")
		if n := len(f.starts("a")); n != 1 {
			f.t.Errorf("a has started %d times", n)
		}
	})
}

func TestARolloutWaitsForTheWindowAndARepairDoesNot(t *testing.T) {
	withOldJobs(t, "clicks", func(f *fences) { // it is Saturday, just after midnight
		f.restartsAgent("north", "Sat 01:00-02:00")
		f.offer("flink:new")
		f.shows("describe cluster north", "Sat 01:00-02:00")
		f.shows("rollout restart --outdated --yes", "opens at 2000-01-01 01:00Z")
		f.member("north").Place.KillAll()
		f.have("flink:old", "clicks")
		f.shows("why clicks", "until the window of its cluster opens, at 2000-01-01 01:00:00Z")
		sleep(time.Hour)
		f.have("flink:new", "clicks")
	})
}

func TestAnAgentHoldsBackARestartThatComesAfterItsWindow(t *testing.T) {
	withOldJobs(t, "clicks", func(f *fences) {
		f.offer("flink:new")
		f.link("north").Cut()
		f.shows("rollout restart --outdated --yes")
		sleep(3 * time.Second)
		f.shows("rollout status", "1 restarting")
		f.restartsAgent("north", "Sat 01:00-02:00")
		f.link("north").Heal()
		f.have("flink:old", "clicks")
		f.shows("rollout status", "1 waiting")
		f.shows("rollout abort")
		sleep(time.Hour)
		f.have("flink:old", "clicks")
		f.shows("describe job clicks", "!Restarted")
	})
}

func TestJobsThatShareAFlinkGetTheNewImageOneByOne(t *testing.T) {
	withOldJobs(t, "", func(f *fences) {
		for _, name := range []string{"a", "b"} {
			f.applies(sized(f.fleet, "default/"+name, "north", func(s *flink.Spec) { s.ShareWith = "small" }), cli.ExitOK)
		}
		f.rest()
		f.offer("flink:new")
		f.shows("rollout restart --outdated --yes --wait", "2 settled")
		f.have("flink:new", "a", "b")
		if alive := f.member("north").Place.Alive(); len(alive) != 1 {
			f.t.Errorf("the Flinks are %v", alive)
		}
	})
}

func TestManyJobsAreAskedWhetherTheyTakeANewFlink(t *testing.T) {
	withOldJobs(t, "newest", func(f *fences) {
		older := func(s *flink.Spec) { s.FlinkVersion = "1.20" }
		f.applies(sized(f.fleet, "default/plain", "north", older), cli.ExitOK)
		f.applies(sized(f.fleet, "default/unchecked", "north", older, func(s *flink.Spec) { s.Check = flink.CheckNever }), cli.ExitOK)
		f.rest()
		f.t.Log(f.answers("", "diff --check --flink-version 2.3", cli.ExitError, "allowMajorUpgrade", "0 cannot, 2 not known, 1 have it"))
		f.t.Log(f.answers("", "diff --check --flink-version 1.20", cli.ExitUsage, "1 cannot"))
		f.member("north").Place.SetFault(sim.Fault{Main: &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{Class: "java.lang.NoClassDefFoundError"}}})
		f.answers("", "diff --check --flink-version 2.3", cli.ExitUsage, "NoClassDefFoundError")
		if j := f.job("plain"); j.GetSpec().GetFlinkVersion() != "1.20" || len(f.starts("plain")) != 1 {
			f.t.Errorf("the job was changed: %s", j)
		}
	})
}

func TestWhatATenantReservesIsAMetric(t *testing.T) {
	withOldJobs(t, "a b", func(f *fences) {
		f.applies(sized(f.fleet, "default/a", "north", inParallel(3)), cli.ExitOK)
		f.shows("suspend b --wait")
		f.rest()
		for name, want := range map[string]float64{"cpu_cores": 2, "memory_bytes": 4 << 30} {
			if got, err := f.Metric("waterwheel_tenant_reserved_" + name); err != nil || got != want {
				f.t.Errorf("%s is %v, want %v: %v", name, got, want, err)
			}
		}
	})
}
