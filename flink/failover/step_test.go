package failover_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
)

func TestWhatIsDueForTheJobOfASilentCluster(t *testing.T) {
	silent := flink.LifeSign{Request: "1", State: flink.BeatRunning, Every: 10 * time.Second, Age: time.Hour, Watched: time.Hour}
	watched := func(j *failover.SilentJob) { j.Witness = &failover.Witness{ByHub: true, Sign: silent} }
	for name, c := range map[string]struct {
		edit func(*failover.SilentJob)
		want failover.Action
		why  string
	}{
		"nobody reads its heartbeat": {func(*failover.SilentJob) {}, failover.StartWitness, ""},
		"it is silent too":           {watched, failover.TakeOver, "silent for 1h"},
		"so are many others":         {func(j *failover.SilentJob) { watched(j); j.ManySilent = true }, failover.Wait, "Many clusters"},
		"it was suspended meanwhile": {func(j *failover.SilentJob) { watched(j); j.Spec.State = flink.StateSuspended }, failover.EndWitness, "needs no automatic"},
		"its move waits":             {func(j *failover.SilentJob) { j.Move = failover.Leaving }, failover.CancelMove, ""},
		"but not for long yet":       {func(j *failover.SilentJob) { j.Move, j.Away = failover.Leaving, time.Second }, failover.Nothing, ""},
		"it was arriving":            {func(j *failover.SilentJob) { j.Move = failover.Arriving }, failover.Wait, "was moving"},
		"it had not run there yet":   {func(j *failover.SilentJob) { j.Status = flink.Status{} }, failover.Wait, "before the job ran there"},
		"its storage was changing":   {func(j *failover.SilentJob) { j.ChangesStorage = true }, failover.Wait, "spec.stateStorage"},
	} {
		j := failover.SilentJob{Away: time.Hour, Status: flink.Status{State: flink.Running, Fence: flink.Fence{On: true, SinksChecked: true}}}
		j.Spec.Failover.Mode = flink.FailoverAuto
		c.edit(&j)
		if got := failover.Next(j); got.Action != c.want || !strings.Contains(got.Why, c.why) {
			t.Errorf("%s: %+v, want %d with %q", name, got, c.want, c.why)
		}
	}
}
