package sim_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// snapshotVolume copies the hub's directory. setBack starts the hub from that copy, and does not tell it.
func (f *fleet) snapshotVolume() (setBack func()) {
	dir, copied := filepath.Join(f.Dir, "hub"), filepath.Join(f.Dir, "copy")
	f.must(f.StopHub())
	f.must(os.CopyFS(copied, os.DirFS(dir)))
	f.must(f.StartHub(f.t.Context()))
	f.rest()
	return func() {
		f.disturbed = f.disturbances()
		f.must(f.StopHub())
		f.must(os.RemoveAll(dir))
		f.must(os.Rename(copied, dir))
		f.must(f.StartHub(f.t.Context()))
		f.rest()
	}
}

func TestTheFirstProofOfALossMakesTheHubWaitForAllClusters(t *testing.T) {
	for name, change := range map[string]func(*fleet){
		"an edit":          func(f *fleet) { f.apply("j", "north", 2) },
		"a new cluster":    func(f *fleet) { f.join("east"); f.link("north").Cut() },
		"only a new epoch": func(*fleet) {},
	} {
		t.Run(name, func(t *testing.T) {
			withBackup(t, []string{"j"}, func(f *fleet) {
				setBack := f.snapshotVolume()
				f.shows("recover", "!lost")
				f.apply("twice", "south", 1)
				change(f)
				f.rest()
				f.link("south").Cut()

				setBack()
				f.recoverShows("cluster/south: unconfirmed", "The hub has lost changes", "revoked tokens and admins work again")
				f.refused("cluster tenants south --add default", "recover skip south")
				if n := metric(f.t, f.World, "waterwheel_hub_unconfirmed_clusters"); n == 0 || metric(f.t, f.World, "waterwheel_hub_lost_changes_timestamp_seconds") == 0 {
					f.t.Errorf("the metrics show %d unconfirmed clusters, or no loss", n)
				}
				f.link("south").Heal()
				if name == "a new cluster" {
					f.link("north").Heal()
				}
				f.settled()
				f.shows("get job twice", "south", "Running")
			})
		})
	}
}

func TestNoNameIsGivenAwayThatAnUnconfirmedClusterMayHave(t *testing.T) {
	withBackup(t, nil, func(f *fleet) {
		setBack := f.snapshotVolume()
		f.apply("twice", "south", 1)
		f.rest()
		f.link("south").Cut()

		setBack()
		f.applies(sized(f, "default/twice", "north"), cli.ExitConflict, "recover skip south")
		f.run("recover skip south")
		f.applies(sized(f, "default/other", "north"), cli.ExitOK)
	})
}

func TestALossIsFoundOnce(t *testing.T) {
	withBackup(t, []string{"j"}, func(f *fleet) {
		f.join("east")
		f.apply("j", "north", 2)
		f.rest()
		f.link("north").Cut()
		f.link("east").Cut()
		f.restore()
		f.run("recover skip north")
		f.link("south").Cut()
		f.must(f.StopHub())
		f.must(f.StartHub(f.t.Context()))

		f.link("north").Heal()
		f.link("east").Heal()
		f.rest()
		f.shows("recover", "Nothing to settle", "The hub was restored at")
	})
}

func TestARestoreOverAnIntactStoreKeepsWhatWasForbidden(t *testing.T) {
	withBackup(t, []string{"moved", "deleted"}, func(f *fleet) {
		f.run("token create ci --role viewer")
		f.backup()
		f.run("token revoke ci")
		f.run("tenant quota default --jobs 7")
		f.run("move moved --to south")
		f.delete("deleted")
		f.run("cluster remove north")
		f.join("west")
		f.run("cluster remove west")
		f.join("east")
		f.run("cordon east")
		f.run("cordon south")
		f.rest()
		want := f.jobs("moved")

		for range 2 { // the second restore finds the store of the first
			f.must(f.RestoreInPlace(f.t.Context(), f.backupFile()))
			f.rest()
			f.shows("token list", "!ci")
			f.shows("tenant quota default", "7")
			if out := f.shows("get clusters", "removed", "!west"); strings.Count(strings.ToLower(out), "cordoned") != 2 {
				f.t.Errorf("want east and south cordoned:\n%s", out)
			}
			f.sameJobs(want)
			f.shows("recover", "job/deleted in north: Missing", "It has kept the revocations", "!work again", "!unconfirmed")
			f.follow("why deleted", "recover discard")
		}
	})
}

func TestSpecFailoverComesBackAfterARestore(t *testing.T) {
	withoutDailyChecks(t, func(all *fleet) { // their runs would count as disturbances
		f := fenced(all)
		f.join("north")
		f.join("south")
		f.start("switched-on", "north", manual)
		f.start("switched-off", "north")
		f.backup()
		f.start("switched-on", "north", afterSilenceOf("5m"))
		f.start("switched-off", "north", manual)
		f.start("new", "north")
		f.run("move new --to south")
		f.rest()

		f.restore()
		f.settled()
		f.recoverShows("spec.failover")
		for job, want := range map[string]flink.Failover{
			"switched-on": {Mode: flink.FailoverAuto, After: "5m"}, "switched-off": {}, "new": {Mode: flink.FailoverAuto},
		} {
			j := f.job(job)
			if got := j.GetSpec().GetFailover(); got.GetMode() != want.Mode || got.GetAfter() != want.After || len(j.GetMetadata().GetAnnotations()) > 0 {
				f.t.Errorf("%s has the failover %v and the annotations %v, want %v and none", job, got, j.GetMetadata().GetAnnotations(), want)
			}
		}
	})
}
