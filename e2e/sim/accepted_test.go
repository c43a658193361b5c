package sim_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// withAcceptedJob runs a test with a job that was moved and deleted after the backup, and is accepted in north again. The restored hub
// does not know the term that wrote the job's last savepoint.
func withAcceptedJob(t *testing.T, test func(f *fences, savepoint string)) {
	t.Helper()
	for _, mode := range []string{"", flink.FailoverManual} {
		t.Run(fmt.Sprintf("fenced %t", mode != ""), func(t *testing.T) {
			withFences(t, func(f *fences) {
				f.start("clicks", "north", func(s *flink.Spec) { s.Failover.Mode = mode })
				f.run("suspend clicks --wait") // so the snapshot that the backup knows stays in the storage
				f.backup()
				f.run("resume clicks --wait")
				f.run("move clicks --to south")
				f.rest()
				savepoint := f.deleteClicks()

				f.restore()
				f.follow("recover", "recover accept")
				f.run("resume clicks")
				f.rest()
				test(f, savepoint)
			})
		})
	}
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

func TestAnAcceptedJobThatHasNotRunStillWaitsForItsStateAfterAFailover(t *testing.T) {
	withAcceptedJob(t, func(f *fences, savepoint string) {
		f.losesNorth()
		f.shows("why clicks", "not known for certain", "the likeliest first: "+savepoint)
		f.run("restart clicks --from " + savepoint)
		f.rest()
		f.runsIn("clicks", "south")
		f.clicksContinuesFrom(savepoint)
	})
}
