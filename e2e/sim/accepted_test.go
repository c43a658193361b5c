package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// withMissingJob runs a test with a job that was moved and deleted after the backup, which has it in north. The restored hub does not
// know the term that wrote the job's last savepoint.
func withMissingJob(t *testing.T, test func(f *fences, savepoint string)) {
	t.Helper()
	for _, c := range []struct {
		mode        string
		isSuspended bool // at the backup, so the snapshot that the backup knows stays in the storage
	}{{"", true}, {flink.FailoverManual, true}, {"", false}, {flink.FailoverManual, false}} {
		t.Run(fmt.Sprintf("fenced %t, suspended %t", c.mode != "", c.isSuspended), func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.start("clicks", "north", func(s *flink.Spec) { s.Failover.Mode = c.mode })
				if c.isSuspended {
					f.run("suspend clicks --wait")
				}
				f.backup()
				f.run("resume clicks --wait")
				f.run("move clicks --to south")
				f.rest()
				savepoint := f.deleteClicks()

				f.restore()
				test(f, savepoint)
			})
		})
	}
}

func withAcceptedJob(t *testing.T, test func(f *fences, savepoint string)) {
	t.Helper()
	withMissingJob(t, func(f *fences, savepoint string) {
		f.follow("recover", "recover accept")
		f.run("resume clicks")
		f.rest()
		test(f, savepoint)
	})
}

func (f *fences) losesNorth() {
	f.powerOff("north")
	sleep(time.Minute)
	f.run("failover north --to south --confirm-it-is-down --wait=false")
	f.rest()
}

func TestAnAcceptedJobFailsOverWithWhatItHasSavedSince(t *testing.T) {
	withAcceptedJob(t, func(f *fences, savepoint string) {
		f.run("restart clicks --from " + savepoint)
		f.rest()
		f.runsIn("clicks", "north")
		accepted := f.lastStart("clicks").Launch.Run

		f.losesNorth()
		f.runsIn("clicks", "south")
		if from := f.lastStart("clicks").File; from.Run != accepted {
			f.t.Errorf("it starts from %s, want a checkpoint of %s", from.Path, accepted)
		}
	})
}

// Each way ends where a person names the job's last savepoint. No run may have started from the backup's snapshot before that.
func TestAnAcceptedJobWaitsForItsStateWhereverItGoes(t *testing.T) {
	ways := []struct {
		name, endsIn string
		take         func(f *fences, savepoint string)
	}{
		{"a failover", "south", func(f *fences, savepoint string) {
			f.losesNorth()
			f.shows("why clicks", "its newest state is not certain", "the likeliest first: "+savepoint)
		}},
		{"a move while it is suspended", "south", func(f *fences, _ string) {
			f.run("suspend clicks --wait")
			f.run("move clicks --to south")
			f.run("resume clicks")
			f.rest()
			f.shows("why clicks", "Stopped", "--from PATH")
		}},
		{"an undelete", "north", func(f *fences, _ string) {
			f.run("delete job clicks --wait")
			f.run("undelete clicks")
			f.rest()
			f.shows("why clicks", "Its state is not known")
			f.run("resume clicks")
		}},
	}
	for _, way := range ways {
		for _, isRestoredAgain := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, restored again %t", way.name, isRestoredAgain), func(t *testing.T) {
				withAcceptedJob(t, func(f *fences, savepoint string) {
					if isRestoredAgain {
						f.restore() // the same backup, so the hub learns of the new term from north alone
					}
					way.take(f, savepoint)
					f.run("restart clicks --from " + savepoint)
					f.rest()
					f.runsIn("clicks", way.endsIn)
					f.clicksContinuesFrom(savepoint)
				})
			})
		}
	}
}

func TestAnAcceptedJobWaitsForItsStateIfItsClusterIsLostBeforeItHearsOfIt(t *testing.T) {
	withMissingJob(t, func(f *fences, savepoint string) {
		f.powerOff("north")
		f.follow("recover", "recover accept")
		f.run("resume clicks")
		sleep(time.Minute)
		f.run("failover north --to south --confirm-it-is-down --wait=false")
		f.rest()
		f.shows("why clicks", "its newest state is not certain", "the likeliest first: "+savepoint)
		f.run("restart clicks --from " + savepoint)
		f.clicksContinuesFrom(savepoint)
	})
}

// The run that was left behind has a restart count that the restored hub gives out again, to the arrival and then to a restart.
func TestAnAcceptedJobWaitsForItsStateAlthoughItsClusterHasAnOrphanedRun(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("clicks", "north", manual)
		f.backup()
		f.run("restart clicks --wait")
		named := f.lastStart("clicks").File.Path
		f.run("restart clicks --wait")
		orphaned := f.lastStart("clicks").Launch.Run
		f.run("delete job clicks --policy orphan --wait")
		f.restore()
		f.follow("recover", "recover accept")
		f.rest()
		if started := f.lastStart("clicks").Launch.Run; started != orphaned {
			f.t.Errorf("run %s has started, although nobody has named a state", started)
		}
		f.shows("why clicks", "restart clicks --from")
		f.mayRunTwice()
		f.run("restart clicks --from " + named)
		f.rest()
		if from := f.lastStart("clicks"); from.Launch.Run == orphaned || from.File.Path != named {
			f.t.Errorf("run %s is from %s, want a new one from %s", from.Launch.Run, from.File.Path, named)
		}
	})
}

func TestAnAcceptedStatelessJobRunsAfterARestart(t *testing.T) {
	withFences(t, func(f *fences) {
		f.start("clicks", "north", manual, func(s *flink.Spec) { s.UpgradeMode = flink.UpgradeStateless })
		f.backup()
		f.run("delete job clicks --wait")
		f.restore()
		f.follow("recover", "recover accept")
		f.rest()
		f.mayRunTwice()
		f.run("restart clicks")
		f.ready("clicks")
		f.rest() // after a restore, a job moves only once it has saved
		f.run("move clicks --to south")
		f.runsIn("clicks", "south")
	})
}
