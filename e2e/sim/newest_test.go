package sim_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// These tests are about the state that a failover starts from. In each, the fleet checks that nothing is committed twice.

func (f *fences) lastStart(job string) sim.Event {
	all := f.starts(job)
	return all[len(all)-1]
}

// savepoint takes one, and lets the job work on.
func (f *fences) savepoint(job, uid string) (path string) {
	f.run("snapshot create " + job)
	sleep(time.Minute)
	for _, file := range f.storage.Files("file:/state/default/" + uid) {
		if file.Kind == flink.KindSavepoint {
			return file.Path
		}
	}
	f.t.Fatal("there is no savepoint")
	return ""
}

// diesAtNextStart powers a cluster off when a job has started once more, and has no checkpoint yet.
func (f *fences) diesAtNextStart(job, cluster string, cause func()) {
	before := len(f.starts(job))
	cause()
	f.until("the next start", func() bool { return len(f.starts(job)) > before })
	f.powerOff(cluster)
}

func TestAFailoverContinuesFromWhatTheLastRunStartedFrom(t *testing.T) {
	withFences(t, func(f *fences) {
		uid := f.start("j", "north")
		f.link("north").Cut()
		sleep(time.Minute)
		f.diesAtNextStart("j", "north", func() { f.member("north").Place.Kill(uid) })
		origin := f.lastStart("j").File.Path
		sleep(10 * time.Minute)
		f.runsIn("j", "south")
		if from := f.lastStart("j").File.Path; from != origin {
			f.t.Errorf("it starts from %s, and its last run from %s", from, origin)
		}
	})
}

func TestAFailoverKeepsAPersonsChoiceOfState(t *testing.T) {
	whileSilent := func(f *fences, restart string) { f.powerOff("north"); sleep(time.Minute); f.run(restart) }
	carriedOut := func(f *fences, restart string) { f.diesAtNextStart("j", "north", func() { f.run(restart) }) }
	for name, c := range map[string]struct {
		lose func(f *fences, restart string)
		from string // a savepoint of the job, an export, or none
	}{
		"a savepoint, while the cluster is silent": {whileSilent, "savepoint"},
		"no state, while the cluster is silent":    {whileSilent, ""},
		"a savepoint, carried out":                 {carriedOut, "savepoint"},
		"an export, carried out":                   {carriedOut, "export"},
		"no state, carried out":                    {carriedOut, ""},
	} {
		t.Run(name, func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.mayRunTwice()
				uid, want, restart := f.start("j", "north"), "", "restart j --empty"
				if c.from != "" {
					want = f.savepoint("j", uid)
				}
				if _, part, _ := flink.PartOf(want); c.from == "export" {
					f.run("snapshot export j " + part + " --to file:///archive/one")
					want = f.storage.Files("file:/archive")[0].Path
				}
				if want != "" {
					restart = "restart j --from " + want
				}
				c.lose(f, restart)
				sleep(12 * time.Minute)
				f.runsIn("j", "south")
				if from := f.lastStart("j").File.Path; from != want {
					f.t.Errorf("it starts from %q, want %q", from, want)
				}
			})
		})
	}
}

func TestARestartThatTheLostClusterOnlyTriedCanStillBeWithdrawn(t *testing.T) {
	withFences(t, func(f *fences) {
		chosen := f.savepoint("j", f.start("j", "north", manual))
		f.run("restart j --from " + chosen)
		sleep(10 * time.Millisecond)
		f.diesAtNextStart("j", "north", f.link("north").Cut)
		sleep(time.Minute)
		f.run("suspend j")
		f.run("failover north --to south --confirm-it-is-down --wait=false")
		f.rest()
		f.shows("why j", "Request restart-1 is still open")

		f.run("withdraw j restart-1")
		f.run("resume j")
		f.rest()
		f.runsIn("j", "south")
		if from := f.lastStart("j").File.Path; from == chosen || from == "" {
			f.t.Errorf("it starts from %q, want its own newest state", from)
		}
	})
}

func TestAChoiceThatWasCarriedOutUnseenIsNotRepeated(t *testing.T) {
	withFences(t, func(f *fences) {
		f.mayRunTwice()
		chosen := f.savepoint("j", f.start("j", "north"))
		f.run("restart j --from " + chosen)
		sleep(10 * time.Millisecond)
		f.link("north").Cut()
		sleep(time.Minute)
		f.powerOff("north")
		sleep(10 * time.Minute)
		f.runsIn("j", "south")
		if starts := f.starts("j"); len(starts) != 3 || starts[1].File.Path != chosen || starts[2].File.Run != starts[1].Launch.Run {
			f.t.Errorf("it has %d starts, the last from %s", len(starts), f.lastStart("j").File.Path)
		}
	})
}

func TestAChoiceIsRepeatedOnlyIfTheReplacedTargetSavedNothing(t *testing.T) {
	for name, worksFor := range map[string]time.Duration{"it saved": 3 * time.Minute, "it saved nothing": 0} {
		t.Run(name, func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.mayRunTwice()
				uid := f.start("j", "north", manual)
				want := f.savepoint("j", uid)
				f.powerOff("north")
				sleep(time.Minute)
				f.run("restart j --from " + want)
				f.run("failover north --to south --confirm-it-is-down --wait=false")
				f.until("the start in south", func() bool { return len(f.starts("j")) > 1 })
				f.link("south").Cut()
				sleep(worksFor)
				f.powerOff("south")
				f.rest()
				if phase := f.job("j").GetStatus().GetMove().GetPhase(); phase != "Starting" {
					f.t.Fatalf("the failover is %s, so the hub has heard of the start", phase)
				}
				if worksFor > 0 {
					want = f.storage.Files("file:/state/default/" + uid)[0].Path
				}
				f.must(f.member("south").Wipe())
				f.must(f.Invite(f.t.Context(), f.member("south"), true))
				f.link("south").Heal()
				f.powerOn("south")
				f.rest()
				f.runsIn("j", "south")
				if from := f.lastStart("j").File.Path; from != want {
					f.t.Errorf("it starts from %q, want %q", from, want)
				}
			})
		})
	}
}

// The target has saved, but in a run from before the second choice.
func TestASecondChoiceOutlastsALostTarget(t *testing.T) {
	withFences(t, func(f *fences) {
		f.mayRunTwice()
		uid := f.start("j", "north", manual)
		f.join("west")
		first, second := f.savepoint("j", uid), f.savepoint("j", uid)
		f.powerOff("north")
		sleep(time.Minute)
		f.run("restart j --from " + first)
		f.run("failover north --to south --confirm-it-is-down --wait=false")
		f.until("the start in south", func() bool { return len(f.starts("j")) > 1 })
		f.link("south").Cut()
		sleep(3 * time.Minute)
		f.run("restart j --from " + second)
		f.powerOff("south")
		f.run("failover south --to west --confirm-it-is-down --wait=false")
		f.rest()
		f.runsIn("j", "west")
		if from := f.lastStart("j").File.Path; from != second {
			f.t.Errorf("it starts from %q, want %q", from, second)
		}
	})
}

func TestAFailoverAsksWhetherAChoiceStillStands(t *testing.T) {
	withFences(t, func(f *fences) {
		uid := f.start("j", "north")
		chosen := f.savepoint("j", uid)
		f.link("north").Cut()
		f.run("restart j --from " + chosen)
		f.member("north").Place.Kill(uid)
		sleep(time.Minute)
		f.powerOff("north")
		sleep(10 * time.Minute)
		newest := f.storage.Files("file:/state/default/" + uid)[0].Path
		f.shows("why j", "not certain", "whether the restart from "+chosen+" was carried out", "first: "+newest, "restart j --from PATH")
		f.run("restart j")
		f.rest()
		f.runsIn("j", "south")
	})
}

func TestAFailoverKnowsThatARestartIsOverIfItsAgentHadItAndALaterRunHasSaved(t *testing.T) {
	withFences(t, func(f *fences) {
		f.mayRunTwice()
		uid := f.start("j", "north", manual)
		f.run("restart j --empty")
		f.until("the report of the restart", func() bool { return f.job("j").GetStatus().GetSituation() != "InSync" })
		sleep(200 * time.Millisecond)
		f.link("north").Cut()
		sleep(3 * time.Minute)
		f.diesAtNextStart("j", "north", func() { f.member("north").Place.Kill(uid) })
		newest := f.lastStart("j").File.Path
		f.shows("why j", "restart without state", "is still open")
		f.run("failover north --to south --confirm-it-is-down --wait=false")
		f.rest()
		f.runsIn("j", "south")
		if from := f.lastStart("j").File.Path; from != newest {
			f.t.Errorf("it starts from %q, want %q", from, newest)
		}
	})
}

func TestAFailoverAsksIfTheStorageWasChanging(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north", manual)
		f.applies(sized(f.fleet, "default/j", "north", auto, manual, func(s *flink.Spec) { s.StateStorage.Root = "file:///elsewhere" }), cli.ExitOK)
		sleep(10 * time.Millisecond)
		f.link("north").Cut()
		sleep(time.Minute)
		f.powerOff("north")
		f.run("failover north --to south --confirm-it-is-down --wait=false")
		f.rest()
		f.shows("why j", "not certain", "spec.stateStorage was under way")
		f.run("restart j --from " + f.storage.Files("file:/elsewhere")[0].Path)
		f.rest()
		f.runsIn("j", "south")
	})
}

func TestAMoveKeepsAPersonsChoiceOfState(t *testing.T) {
	withFences(t, func(f *fences) {
		f.mayRunTwice()
		chosen := f.savepoint("j", f.start("j", "north"))
		f.run("suspend j")
		f.rest()
		f.run("restart j --from " + chosen)
		f.rest()
		f.run("move j --to south")
		f.run("resume j")
		f.rest()
		f.runsIn("j", "south")
		if from := f.lastStart("j").File.Path; from != chosen {
			f.t.Errorf("it starts from %s, want %s", from, chosen)
		}
	})
}

func withNorth(t *testing.T, test func(*fences)) {
	t.Helper()
	withTenants(t, func(f *fleet) {
		w := fenced(f)
		w.join("north")
		test(w)
	})
}

// losesFailover leaves a hub that knows the job only in north, although it has worked in south since.
func (f *fences) losesFailover(loseSouth func()) {
	f.join("west")
	f.backup()
	f.join("south") // the restored hub does not even wait for it
	f.link("north").Cut()
	sleep(time.Minute)
	f.run("failover north --to south --confirm-it-is-down")
	if f.job("j").GetSpec().GetState() == flink.StateSuspended {
		f.run("resume j")
	}
	f.rest()
	f.runsIn("j", "south")
	loseSouth()
	f.restore()
	f.link("north").Heal()
	f.rest()
}

func (f *fences) usesNoTermTwice(job string) {
	f.t.Helper()
	seen := map[flink.Run]bool{}
	for _, e := range f.starts(job) {
		if seen[e.Launch.Run] {
			f.t.Errorf("%s started twice", e.Launch.Run)
		}
		seen[e.Launch.Run] = true
	}
}

func TestAJobThatALostFailoverTookContinuesFromItsNewestState(t *testing.T) {
	for _, c := range []struct{ name, command, cluster string }{
		{"restart", "restart j", "north"},
		{"move", "move j --to west", "west"},
	} {
		for loss, dead := range map[string]bool{"dead": true, "cut off": false} {
			t.Run(c.name+", the other cluster is "+loss, func(t *testing.T) {
				withNorth(t, func(f *fences) {
					f.start("j", "north", manual)
					f.losesFailover(func() {
						if f.link("south").Cut(); dead {
							f.powerOff("south")
						}
					})
					f.shows("why j", "`waterwheel restart j`")
					f.run(c.command)
					f.rest()
					if from := f.lastStart("j").File; from.Run.Term != f.starts("j")[1].Launch.Run.Term {
						f.t.Errorf("it starts from %s", from.Path)
					}
					if f.link("south").Heal(); dead {
						f.powerOn("south")
					}
					f.rest()
					f.runsIn("j", c.cluster)
					f.usesNoTermTwice("j")
				})
			})
		}
	}
}

func TestASuspendedJobThatALostFailoverTookMovesWithItsNewestState(t *testing.T) {
	withNorth(t, func(f *fences) {
		f.start("j", "north", manual)
		f.run("suspend j")
		f.rest()
		f.losesFailover(func() { f.powerOff("south") })
		f.run("move j --to west")
		f.run("resume j")
		f.rest()
		f.runsIn("j", "west")
		f.usesNoTermTwice("j")
	})
}

func TestASuspendedJobFailsOverWithItsState(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north", manual)
		f.run("suspend j")
		f.rest()
		f.powerOff("north")
		sleep(time.Minute)
		f.shows("failover north --to south --confirm-it-is-down", "job/j is suspended in south")
		f.shows("why j", "savepoint", "!never ran")
		f.run("resume j")
		f.rest()
		f.runsIn("j", "south")
	})
}

func TestUndeleteWarnsOfALostClusterAlsoAfterAMove(t *testing.T) {
	withFences(t, func(f *fences) {
		f.mayRunTwice()
		f.start("j", "north")
		f.equip = func(m *sim.Member) { m.Place.Fences = false }
		f.join("west")
		f.powerOff("north")
		sleep(time.Minute)
		for _, line := range []string{"suspend j", "failover north --to west --confirm-it-is-down", "move j --to south", "delete job j"} {
			f.run(line)
			f.rest()
		}
		f.shows("undelete j", "not known whether the deleted job still runs in cluster north")
	})
}

func TestTwoRestoresOfOneBackupUseNoTermTwice(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("j", "north", manual)
		f.join("west")
		f.backup()
		f.powerOff("north")
		for _, target := range []string{"south", "west"} {
			f.restore()
			f.rest()
			f.run("recover skip north")
			f.run("failover north --to " + target + " --confirm-it-is-down")
			f.rest()
			f.runsIn("j", target)
			f.powerOff(target)
		}
		f.usesNoTermTwice("j")
	})
}

func TestAFailoverDropsNoStateByASpecThatOnlyTheBackupHas(t *testing.T) {
	withFences(t, func(f *fences) {
		dropsState := func(s *flink.Spec) { s.Jar.EntryClass, s.AllowNonRestoredState = sim.DropsState, true }
		f.start("j", "north", manual, dropsState)
		f.backup()
		f.start("j", "north", manual)
		f.rest()
		f.powerOff("north")
		f.restore()
		f.run("recover skip north")
		f.run("failover north --to south --confirm-it-is-down --wait=false")
		f.rest()
		f.shows("why j", "allowNonRestoredState")
		f.shows("audit", "without spec.allowNonRestoredState")

		f.applies(sized(f.fleet, "default/j", "south", auto, manual), cli.ExitOK)
		f.rest()
		f.runsIn("j", "south")
		if from := f.lastStart("j").File; from.Operators != 1 {
			f.t.Errorf("it starts from %q, with the state of %d operators", from.Path, from.Operators)
		}
	})
}

func TestAFailoverWaitsIfTheNewestCheckpointIsGone(t *testing.T) {
	withFences(t, func(f *fences) {
		f.mayRunTwice()
		uid := f.start("j", "north")
		f.powerOff("north")
		heard := f.job("j").GetStatus().GetSnapshot().GetPath()
		files := f.storage.Files("file:/state/default/" + uid)
		lost := 1 + slices.IndexFunc(files, func(file sim.File) bool { return file.Path == heard })
		f.storage.Lose(files[:lost])
		older := files[lost].Path
		sleep(10 * time.Minute)
		why := f.shows("why j", "not certain", "does not have the job's newest snapshot "+heard, "first: "+older)
		if n := len(f.starts("j")); n != 1 {
			f.t.Errorf("the job started %d times: %s", n, why)
		}
		f.answers("", strings.Replace(f.advice(why, "restart j --from"), "PATH", older, 1), cli.ExitOK)
		f.rest()
		f.runsIn("j", "south")
	})
}
