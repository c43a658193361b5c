package sim_test

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink/move"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func TestRestoreOfAnOldBackupCostsNoTokenAndNoRestart(t *testing.T) {
	withBackup(t, []string{"edited", "moved", "deleted", "steady"}, func(f *fleet) {
		for i := range 100 {
			f.apply("edited", "north", int32(2+i%7))
		}
		f.run("move moved --to south")
		f.delete("deleted")
		f.join("east")
		f.apply("new", "east", 1)
		f.ready("edited", "moved", "new")
		f.rest()
		want := f.jobs("edited", "moved", "steady", "new")

		f.restore()
		f.sameJobs(want)
		f.recoverShows("job/deleted in north: Missing")
		if j := f.job("deleted"); j.GetStatus().GetState() != "Unknown" {
			f.t.Errorf("the deleted job is shown as %s", j.GetStatus())
		}
		f.follow("why deleted", "recover discard")
		f.settled()

		f.apply("edited", "north", 1)
		f.run("move moved --to east")
		f.ready("edited", "moved")
		f.delete("new")
	})
}

// In each case the hub loses the rest of a move, from some moment on.
func TestRestoreOfABackupWithAMoveInFlight(t *testing.T) {
	for _, phase := range []string{"Preparing", "Releasing", "Starting", "Tidying"} {
		for _, late := range []string{"north", "south"} {
			t.Run(phase+"/"+late+" returns last", func(t *testing.T) {
				withBackup(t, []string{"j"}, func(f *fleet) {
					f.moveUntil("j", "south", phase)
					f.backup()
					f.rest()
					want := f.jobs("j")
					f.link(late).Cut()

					f.restore()
					if late == "south" {
						f.refused("restart j", "recover skip south")
					}
					f.link(late).Heal()
					f.rest()
					f.sameJobs(want)
					f.settled()
					f.run("move j --to north")
				})
			})
		}
	}
}

func TestAMoveThatTheBackupHasUpToDateContinues(t *testing.T) {
	withBackup(t, []string{"j"}, func(f *fleet) {
		f.link("north").Cut()
		f.moveUntil("j", "south", "Releasing")
		f.backup()
		f.must(f.StopHub())
		time.Sleep(move.ReleaseWithin + time.Minute)
		f.link("north").Heal()

		f.restore()
		f.rest()
		f.recoverShows("Nothing to settle")
		f.ready("j")
		if st := f.job("j").GetStatus(); st.GetCluster() != "south" || st.GetMove().GetPhase() != "Moved" {
			f.t.Errorf("the move did not end: %s", st)
		}
	})
}

func TestAJobThatALostMoveHasStoppedWaitsForAPerson(t *testing.T) {
	withBackup(t, []string{"j"}, func(f *fleet) {
		f.apply("j", "north", 2)
		f.ready("j")
		f.moveUntil("j", "south", "Releasing")
		time.Sleep(20 * time.Millisecond) // north has the order
		f.link("south").Cut()
		f.rest()

		f.restore()
		f.recoverShows("job/j in north: StoppedForMove", "It may run in cluster south")
		f.refused("recover accept j", "recover skip south")
		f.link("south").Heal()
		f.rest()
		f.follow("why j", "recover accept")
		f.ready("j")
		if st := f.job("j").GetStatus(); st.GetCluster() != "north" || !st.GetRestored().GetProven() || len(f.member("south").Place.Alive()) > 0 {
			f.t.Errorf("south has %v; the job is %s", f.member("south").Place.Alive(), st)
		}
	})
}

func TestAFailoverAfterTheBackupStands(t *testing.T) {
	for _, first := range []string{"north", "south"} {
		t.Run(first+" returns first", func(t *testing.T) {
			withBackup(t, []string{"j"}, func(f *fleet) {
				f.link("north").Cut()
				f.rest()
				f.mayRunTwice()
				f.run("failover north --to south --confirm-it-is-down")
				f.rest()
				want, runs := f.jobs("j"), f.member("south").Place.Disturbances()
				f.link("south").Cut()

				f.restore()
				f.link(first).Heal()
				f.rest()
				f.link(map[string]string{"north": "south", "south": "north"}[first]).Heal()
				f.rest()
				f.sameJobs(want)
				f.recoverShows("Nothing to settle")
				if left := f.member("north").Place.Alive(); len(left) > 0 || f.member("south").Place.Disturbances() != runs {
					f.t.Errorf("north still runs %v, or south was disturbed", left)
				}
			})
		})
	}
}

func TestChangesWaitForAClusterThatIsCutOffDuringTheRestore(t *testing.T) {
	withBackup(t, []string{"j"}, func(f *fleet) {
		f.apply("j", "north", 3)
		f.ready("j")
		want := f.jobs("j")
		f.link("north").Cut()

		f.restore()
		f.recoverShows("cluster/north: unconfirmed")
		for _, line := range []string{"restart j", "delete job j", "move j --to south", "failover north --to south --confirm-it-is-down", "snapshot create j"} {
			f.refused(line, "recover skip north")
		}
		for _, name := range []string{"j", "another"} {
			if err := f.Apply(f.t.Context(), sim.Manifest(name, "north", 2)); err == nil || !strings.Contains(err.Error(), "recover skip north") {
				f.t.Errorf("apply %s: %v", name, err)
			}
		}
		time.Sleep(2 * certificateLife) // its certificate ends
		f.link("north").Heal()
		f.rest()
		f.sameJobs(want)
		f.settled()
	})
}

func TestAJobThatWasDeletedAndCreatedAgainKeepsItsName(t *testing.T) {
	for _, c := range []struct{ again, late string }{{"north", "south"}, {"south", "south"}, {"south", "north"}} {
		t.Run(fmt.Sprintf("in %s, %s returns last", c.again, c.late), func(t *testing.T) {
			withBackup(t, []string{"j"}, func(f *fleet) {
				f.delete("j")
				f.apply("j", c.again, 2)
				f.ready("j")
				want := f.jobs("j")
				f.link(c.late).Cut()

				f.restore()
				if c.late == "north" {
					f.recoverShows("job/j in south: NameTaken")
				}
				f.link(c.late).Heal()
				f.rest()
				f.sameJobs(want)
				f.settled()
			})
		})
	}
}

func TestAJobOfARemovedClusterGivesItsNameToALaterJob(t *testing.T) {
	for name, returnsLate := range map[string]bool{"which is known at the removal": false, "whose cluster returns later": true} {
		t.Run(name, func(t *testing.T) {
			withBackup(t, []string{"j"}, func(f *fleet) {
				f.delete("j")
				f.apply("j", "south", 2)
				f.ready("j")
				want := f.jobs("j")
				f.link("north").Cut()
				if returnsLate {
					f.link("south").Cut()
				}

				f.restore()
				f.run("cluster remove north --force")
				if returnsLate {
					f.link("south").Heal()
				}
				f.rest()
				f.sameJobs(want)
				f.recoverShows("Nothing to settle")
			})
		})
	}
}

func TestAJobWhoseNameIsTakenCanBeDiscarded(t *testing.T) {
	withBackup(t, []string{"j"}, func(f *fleet) {
		f.delete("j")
		f.apply("j", "south", 2)
		f.ready("j")
		f.link("north").Cut()

		f.restore()
		f.follow("recover", "recover discard")
		f.rest()
		if left := f.member("south").Place.Alive(); len(left) > 0 || strings.Contains(f.run("recover"), "job/j") {
			f.t.Errorf("south still runs %v: %s", left, f.run("recover"))
		}
	})
}

func TestTheJobsOfAClusterThatNeverReturnsFailOver(t *testing.T) {
	withBackup(t, []string{"j"}, func(f *fleet) {
		north := f.member("north")
		f.rest()
		f.must(f.StopAgent(north))
		north.Place.Kill(f.job("j").GetMetadata().GetUid())

		f.restore()
		skipped := f.follow("why j", "recover skip")
		f.run(strings.Replace(f.advice(skipped, "failover"), "CLUSTER", "south", 1))
		f.ready("j")
		if st := f.job("j").GetStatus(); !st.GetRestored().GetProven() || f.member("south").Place.Stale() > 0 {
			f.t.Errorf("it did not continue from its newest snapshot: %s", st)
		}
		f.recoverShows("cluster/north: skipped")
		f.run("cluster remove north")
		f.recoverShows("Nothing to settle")
	})
}

func TestNewHealingRulesDoNotOverruleWhatASkippedClusterHas(t *testing.T) {
	const rules = `{apiVersion: waterwheel.dev/v1, kind: HealingRules, rules: [{name: licence, when: "failures >= 3", stop: Ask for a licence}]}`
	withBackup(t, []string{"j"}, func(f *fleet) {
		f.apply("j", "north", 3)
		f.ready("j")
		want := f.jobs("j")
		f.link("north").Cut()

		f.restore()
		f.run("recover skip north")
		if out, code := f.Command(f.t.Context(), rules, "tenant", "rules", "default", "-f", "-"); code != 0 {
			f.t.Fatal(out)
		}
		f.link("north").Heal()
		f.rest()
		f.sameJobs(want)
		f.settled()
	})
}

func TestAMissingJobThatIsAcceptedDoesNotStartEmpty(t *testing.T) {
	withBackup(t, nil, func(f *fleet) {
		f.apply("j", "north", 1)
		f.backup() // before any report of a run
		f.ready("j")
		f.delete("j")

		f.restore()
		f.follow("recover", "recover accept")
		f.rest()
		if why := f.run("why j"); len(f.member("north").Place.Alive()) > 0 || !strings.Contains(why, "--from PATH") {
			f.t.Errorf("north runs %v; why: %s", f.member("north").Place.Alive(), why)
		}
		f.run("restart j --empty")
		f.ready("j")
	})
}

func TestTheRepairSurvivesTheEndOfTheHub(t *testing.T) {
	withBackup(t, []string{"deleted"}, func(f *fleet) {
		f.delete("deleted")
		var names []string
		for i := range 12 { // large, so that the offer takes several round trips
			j := sim.Manifest(fmt.Sprint("j", i), "north", 1)
			j.GetSpec().GetJar().SetArgs(strings.Fields(strings.Repeat(strings.Repeat("x", 500)+" ", 100)))
			f.must(f.Apply(f.t.Context(), j))
			names = append(names, j.GetMetadata().GetName())
		}
		f.ready(names...)
		want := f.jobs(names...)
		adopted := func() int { return strings.Count(f.run("get jobs"), "\nj") }
		north := f.member("north")
		f.must(f.StopAgent(north))

		f.restore()
		f.Log = slog.New(slog.NewTextHandler(&trigger{words: "offering", do: north.Link.StopReading}, nil)) // so flow control stalls the offer
		f.must(f.StartAgent(f.t.Context(), north))
		sleep(5 * time.Second)
		f.must(f.StopHub())
		f.must(f.StartHub(f.t.Context()))
		if n := adopted(); n == 0 || n == len(names) {
			f.t.Fatalf("%d of %d jobs were adopted before the hub ended, want some", n, len(names))
		}
		f.recoverShows("cluster/north: unconfirmed")
		north.Link.ReadAgain()
		f.rest()
		f.sameJobs(want)
		f.run("recover discard deleted")
		f.settled()
	})
}

// trigger is a log that does something when it first gets some words.
type trigger struct {
	words string
	do    func()
	once  sync.Once
}

func (t *trigger) Write(line []byte) (int, error) {
	if strings.Contains(string(line), t.words) {
		t.once.Do(t.do)
	}
	return len(line), nil
}

func TestClustersThatJoinedAfterTheBackupReturnWithoutAToken(t *testing.T) {
	for name, c := range map[string]struct {
		invited, replaced bool
		away              time.Duration
	}{
		"invited before it":        {invited: true},
		"with an expired SVID":     {away: 2 * certificateLife},
		"as the next agent":        {replaced: true},
		"as the next, and expired": {replaced: true, away: 2 * certificateLife},
	} {
		t.Run(name, func(t *testing.T) {
			withBackup(t, nil, func(f *fleet) {
				switch {
				case c.invited:
					f.run("cluster invite east")
					f.backup()
				case c.replaced:
					f.must(f.StopAgent(f.join("east")))
					f.backup()
					f.Agents = f.Agents[:len(f.Agents)-1]
					f.must(os.RemoveAll(filepath.Join(f.Dir, "east")))
					time.Sleep(2 * certificateLife) // after its certificate it needs no --replace
				}
				east := f.join("east")
				f.apply("j", "east", 1)
				f.ready("j")
				want := f.jobs("j")
				east.Link.Cut()
				time.Sleep(c.away)

				f.restore()
				east.Link.Heal()
				f.rest()
				f.sameJobs(want)
				f.settled()
			})
		})
	}
}

func TestANewClusterWithTheNameOfARemovedOneReturnsAfterItsRemoval(t *testing.T) {
	withBackup(t, []string{"deleted"}, func(f *fleet) {
		f.delete("deleted")
		f.must(f.StopAgent(f.member("north")))
		f.run("cluster remove north")
		f.Agents = f.Agents[1:]
		f.must(os.RemoveAll(filepath.Join(f.Dir, "north")))
		f.join("north")
		f.apply("j", "north", 1)
		f.ready("j")
		want := f.jobs("j")

		f.restore()
		f.follow("recover", "cluster remove")
		f.rest()
		f.sameJobs(want)
		f.settled()
		if runs := f.member("north").Place.Alive(); len(runs) != 1 {
			f.t.Errorf("the deleted job runs again: %v", runs)
		}
	})
}

func TestARestoredHubPassesNoDeletedJobToTheSuccessorOfItsCluster(t *testing.T) {
	for _, isBackedUpInFailover := range []bool{false, true} {
		t.Run(fmt.Sprintf("in its failover %t", isBackedUpInFailover), func(t *testing.T) {
			withSealedClicks(t, func(f *fences) {
				f.powerOff("north")
				f.shows("cluster remove north --force")
				f.must(f.member("north").Wipe())
				f.Agents = nil
				f.join("north", "default")
				f.rest() // the job waits for its secret
				f.backup()
				f.setsPassword("second")
				if isBackedUpInFailover {
					for end := time.Now().Add(time.Minute); f.job("clicks").GetStatus().GetMove() == nil && time.Now().Before(end); {
						sleep(0)
					}
					f.backup()
				}
				f.ready("clicks")
				f.delete("clicks")

				f.restore()
				f.recoverShows("job/clicks in north: Missing")
				f.setsPassword("second")
				f.rest()
				if runs := f.member("north").Place.Alive(); len(runs) > 0 {
					f.t.Errorf("the deleted job runs again: %v", runs)
				}
				f.follow("recover", "recover accept")
				f.clicksHasPassword("north", "second")
			})
		})
	}
}

// The hub is not told of a volume snapshot. It learns of the loss from each agent.
func TestAHubFromACopyOfItsDirectoryIsRepairedToo(t *testing.T) {
	withBackup(t, []string{"j"}, func(f *fleet) {
		setBack := f.snapshotVolume()
		f.run("move j --to south")
		f.rest()
		want := f.jobs("j")

		setBack()
		f.sameJobs(want)
		f.settled()
	})
}

// withBackup runs a test on north and south, after a backup in which north runs some jobs. No job may ever work twice.
func withBackup(t *testing.T, jobs []string, test func(*fleet)) {
	t.Helper()
	t.Parallel()
	dir := memoryDir(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFleet(t, dir)
		defer closeWorld(t, f.World)
		f.join("north")
		f.join("south")
		for _, name := range jobs {
			f.apply(name, "north", 1)
		}
		f.ready(jobs...)
		f.rest()
		f.backup()
		test(f)
	})
}

// sameJobs wants the hub to have these jobs again, each in the run that it had.
func (f *fleet) sameJobs(want []*flinkv1.Job) {
	f.t.Helper()
	gist := func(j *flinkv1.Job) string {
		m, st := j.GetMetadata(), j.GetStatus()
		return fmt.Sprintf("%s generation %d, %s in %s as t%d/r%d, ready %t: %.400v",
			m.GetUid(), m.GetGeneration(), st.GetState(), st.GetCluster(), st.GetTerm(), st.GetRun(), sim.Ready(j), j.GetSpec())
	}
	for _, w := range want {
		if got := f.job(w.GetMetadata().GetName()); gist(got) != gist(w) {
			f.t.Errorf("job %s is\n%s\nwant\n%s\n%s", w.GetMetadata().GetName(), gist(got), gist(w), got.GetStatus().GetMessage())
		}
	}
}
