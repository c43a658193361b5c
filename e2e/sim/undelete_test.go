package sim_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

var savepointPath = regexp.MustCompile(`\S+/savepoints/[^\s)` + "`" + `]+`)

// withClicks runs a test when the job clicks has run for a while in north.
func withClicks(t *testing.T, test func(*fleet)) {
	t.Helper()
	withTenants(t, func(f *fleet) {
		f.join("north")
		f.applies(sized(f, "default/clicks", "north"), cli.ExitOK)
		f.rest()
		test(f)
	})
}

func (f *fleet) deleteClicks() (savepoint string) {
	f.t.Helper()
	return savepointPath.FindString(f.shows("delete job clicks --wait", "The last snapshot of job/clicks is", "`waterwheel undelete clicks --tenant default`"))
}

func (f *fleet) clicksContinuesFrom(path string) {
	f.t.Helper()
	f.rest()
	j, err := f.Job(f.t.Context(), "clicks")
	f.must(err)
	if r := j.GetStatus().GetRestored(); !r.GetProven() || path == "" || !flink.SamePath(r.GetActual(), path) {
		f.t.Errorf("the job has restored %v, want %q", r, path)
	}
}

func TestADeletedJobComesBackWithItsState(t *testing.T) {
	withClicks(t, func(f *fleet) {
		savepoint := f.deleteClicks()
		f.shows("audit clicks", "is gone (newest snapshot "+savepoint+"); state directory default/", "cluster/north")
		f.shows("get jobs --deleted", "clicks", "as it was", savepoint)
		f.shows("get jobs --deleted --tenant acme", "No job of tenant acme")
		f.shows("snapshot list clicks -o wide", "was deleted", savepoint)
		f.must(f.StopHub())
		f.must(f.StartHub(f.t.Context()))

		f.shows("undelete clicks", "continues from "+savepoint, "!suspended")
		f.applies(sized(f, "default/clicks", "north"), cli.ExitOK, "unchanged") // Git has the file again before the job runs
		f.clicksContinuesFrom(savepoint)
		f.shows("get jobs --deleted", "!clicks")
		f.shows("why clicks", "!deleted")
	})
}

func TestAnUndeleteKeepsTheStateThatAStatelessVersionHasInPlaceOfARefusedEdit(t *testing.T) {
	withClicks(t, func(f *fleet) {
		f.applies(sized(f, "default/clicks", "north", func(s *flink.Spec) { s.UpgradeMode, s.Parallelism = flink.UpgradeStateless, 2 }), cli.ExitOK)
		f.rest()
		f.applies(sized(f, "default/clicks", "north", func(s *flink.Spec) { s.Jar.EntryClass = sim.Throws }), cli.ExitOK)
		f.rest()
		savepoint := f.deleteClicks()
		f.shows("undelete clicks", "it continues from "+savepoint)
		f.clicksContinuesFrom(savepoint)
	})
}

func TestAnUndeletedJobWhoseSnapshotIsGoneBlamesNoRestart(t *testing.T) {
	withClicks(t, func(f *fleet) {
		savepoint := f.deleteClicks()
		f.storage.Lose(f.storage.Files("file:/state/default"))
		f.run("undelete clicks")
		f.rest()
		f.shows("why clicks", "job's state "+savepoint+": there is no complete snapshot", "!estart --from "+savepoint, "restart clicks --empty")
	})
}

func TestANewJobWithTheNameOfADeletedOneSaysWhereTheStateIs(t *testing.T) {
	withClicks(t, func(f *fleet) {
		savepoint := f.deleteClicks()
		restart := "restart clicks --from " + savepoint
		f.answers(sized(f, "default/clicks", "north"), "diff -f -", cli.ExitError, "waterwheel undelete clicks")
		f.applies(sized(f, "default/clicks", "north"), cli.ExitOK, "created", "a new job without state", restart)
		f.rest()
		f.shows("why clicks", "This is a new job", restart)
		f.answers("", "undelete clicks", cli.ExitConflict, restart)

		f.shows(restart)
		f.clicksContinuesFrom(savepoint)
		f.shows("restart clicks")
		f.shows("why clicks", "!deleted")
	})
}

func TestAJobThatIsNotProvenToContinueComesBackSuspended(t *testing.T) {
	for policy, why := range map[string]string{"cancel": "ended without a savepoint", "orphan": "still runs in cluster north"} {
		t.Run(policy, func(t *testing.T) {
			withClicks(t, func(f *fleet) {
				f.shows("delete job clicks --wait --policy " + policy)
				f.shows("get jobs --deleted", "suspended")
				f.shows("undelete clicks", why, "`waterwheel resume clicks`")
				f.rest()
				f.shows("get job clicks", "Suspended")
			})
		})
	}
}

func TestAJobThatMayHaveSavedUnseenComesBackWaitingForItsState(t *testing.T) {
	for name, steps := range map[string][]string{
		"at once":                 nil,
		"after a move":            {"move clicks --to south"},
		"after a plain restart":   {"restart clicks"},
		"after a withdrawal":      {"restart clicks --empty", "withdraw clicks"},
		"after a second deletion": {"delete job clicks --wait", "undelete clicks"},
	} {
		t.Run(name, func(t *testing.T) {
			withTenants(t, func(f *fleet) {
				f.join("north")
				f.join("south")
				f.answers(sized(f, "default/clicks", "north"), "apply -f - --wait", cli.ExitOK)
				f.shows("delete job clicks --wait --policy cancel")
				f.shows("undelete clicks", "knows no snapshot", "`waterwheel restart clicks --from PATH`", "`waterwheel restart clicks --empty`")
				for _, step := range steps {
					f.rest()
					f.shows(step)
				}
				f.rest()
				f.shows("why clicks", "Its state is not known", "!never ran")
				f.shows("resume clicks")
				f.rest()
				f.shows("why clicks", "Stopped", "not known for certain", "restart clicks --empty")
				f.shows("restart clicks --empty --wait")
				f.shows("get job clicks", "Running")
			})
		})
	}
}

func TestTheOlderOfTwoDeletedJobsComesBackInAnotherCluster(t *testing.T) {
	withClicks(t, func(f *fleet) {
		older := f.deleteClicks()
		f.applies(sized(f, "default/clicks", "north"), cli.ExitOK)
		f.rest()
		f.deleteClicks()
		f.join("south")
		words := strings.Fields(f.shows("get jobs --deleted -o wide"))
		var uid string
		for i, word := range words {
			if word == older {
				uid = words[i+1]
			}
		}
		f.shows("undelete clicks --cluster south --uid " + uid)
		f.clicksContinuesFrom(older)
		f.shows("get job clicks", "south")
	})
}

func TestAJobThatIsDeletedAgainBeforeItRunsKeepsItsWayBack(t *testing.T) {
	withClicks(t, func(f *fleet) {
		f.shows("suspend clicks --wait")
		savepoint := f.deleteClicks()
		f.shows("audit clicks", "job.suspend")
		f.shows("undelete clicks")
		f.rest()
		f.deleteClicks()
		f.shows("undelete clicks", savepoint)
		f.shows("resume clicks")
		f.clicksContinuesFrom(savepoint)
	})
}

func TestADeletedJobIsForgottenAfterThirtyDays(t *testing.T) {
	withTenants(t, func(f *fleet) {
		f.shows("cluster invite north")
		f.applies(sized(f, "default/clicks", "north"), cli.ExitOK)
		f.shows("delete job clicks")
		for _, step := range []struct {
			after time.Duration
			word  string
		}{{30*24*time.Hour - time.Hour, "clicks"}, {time.Hour, "!clicks"}} {
			f.must(f.StopHub())
			sleep(step.after)
			f.must(f.StartHub(f.t.Context()))
			sleep(2 * time.Minute)
			f.shows("get jobs --deleted", step.word)
		}
		f.answers("", "undelete clicks", cli.ExitNotFound, "last 30 days")
	})
}
