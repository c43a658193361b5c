package tune_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

func scaledJob(t *testing.T) *job {
	return newJob(t, func(s *flink.Spec) { s.Autoscale = flink.Autoscale{MaxParallelism: 8} })
}

func (j *job) works(long time.Duration, busy, lagEachLook float64) {
	for i := range int(long / (10 * time.Second)) {
		j.Now = j.Now.Add(10 * time.Second)
		j.Window = append(j.Window[max(len(j.Window)-29, 0):], load(j.Now, 1000, busy, lagEachLook*float64(i+1)))
		j.look()
	}
}

func TestOnlyAnEditOfWhatRunsBeginsTheWaitForFewerTasksAnew(t *testing.T) {
	for name, c := range map[string]struct {
		edit  func(*flink.Order)
		keeps bool
	}{
		"a restart":       {func(o *flink.Order) { o.Restart++ }, true},
		"another limit":   {func(o *flink.Order) { o.Generation, o.Spec.Autoscale.MaxParallelism = 2, 9 }, true},
		"another program": {func(o *flink.Order) { o.Generation, o.Spec.Jar.EntryClass = 2, "B" }, false},
		"switched off":    {func(o *flink.Order) { o.Generation, o.Spec.Autoscale.Mode = 2, flink.TuningOff }, false},
	} {
		j := scaledJob(t)
		j.works(30*time.Minute, 0.2, 0)
		c.edit(&j.Order)
		if needs := j.look().Needs; needs.Measured > 25*time.Minute != c.keeps {
			t.Errorf("%s: %+v", name, needs)
		}
	}
}

func TestAJobThatWasStoppedForMoreTasksDoesNotWaitForTheirRoom(t *testing.T) {
	j := scaledJob(t)
	j.works(2*time.Minute, 1, 10_000)
	j.Memory.Current.End = &plan.End{Kind: plan.EndStopped, At: j.Now, Gone: true}
	j.Memory.Said.Situation, j.Seen.Runs = plan.NoRoom, nil
	if j.look(); j.newest().Outcome != flink.Trying {
		t.Fatalf("the quota may be late: %+v", j.newest())
	}
	j.Now = j.Now.Add(30 * time.Second)
	if got := j.look(); j.newest().Outcome != flink.Undone || len(got.Overrides) != 0 {
		t.Errorf("%+v", got)
	}
}
