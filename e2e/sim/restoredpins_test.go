package sim_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

func TestARestoredHubKeepsASnapshotForAJobThatItHasYetToFind(t *testing.T) {
	withFences(t, func(f *fences) {
		f.mayRunTwice()
		keepsOne := func(s *flink.Spec) { s.Snapshots = flink.Snapshots{Keep: 1} }
		uid := f.start("owner", "north", manual, keepsOne)
		f.backup()
		f.run("restart owner")
		f.rest()
		path := f.lastStart("owner").File.Path
		_, part, _ := flink.PartOf(path)
		f.start("fork", "south", manual, func(s *flink.Spec) { s.State, s.StartFrom.Snapshot = flink.StateSuspended, path })
		f.link("south").Cut()

		f.restore()
		for range 3 {
			f.run("restart owner")
			f.rest()
		}
		f.answers("", "snapshot delete owner "+part, cli.ExitUsage, "a job that the hub may have lost at its restore starts from it")
		if len(f.storage.Files(path)) == 0 {
			f.t.Fatalf("%s is deleted; the job has %v", path, f.storage.Files("file:/state/default/"+uid))
		}

		f.link("south").Heal()
		sleep(5 * time.Minute)
		f.answers("", "snapshot delete owner "+part, cli.ExitUsage, "job fork starts from it")
	})
}
