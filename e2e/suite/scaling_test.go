//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/jobs/trouble"
)

// The load is four times as high for a while. One task does at most 500 records per second.
const (
	calmRate, highRate = 250, 1000
	calmFor, highFor   = time.Minute, 5 * time.Minute
)

// What the autoscaler promises for such a step.
const (
	enoughWithin = 3 * time.Minute
	backWithin   = 25 * time.Minute
	maxRescales  = 2
)

func TestScaling(t *testing.T) { testScaling(t, false) }

func TestScalingInAPartition(t *testing.T) { testScaling(t, true) }

func testScaling(t *testing.T, partitioned bool) {
	env := setup(t)
	steps := fmt.Sprintf("%.0fs:%d,%.0fs:%d", calmFor.Seconds(), highRate, (calmFor + highFor).Seconds(), calmRate)
	job := troubleJob(t, env, "--rate", fmt.Sprint(calmRate), "--step", steps, "--cost", "2ms", "--work", "sleep")
	job.Spec.Settle, job.Spec.Extra = "", "  autoscale: {parallelism: {max: 6}, maxLag: 30s, scaleDownAfter: 5m}"
	job.Start(t)
	if partitioned {
		env.Partition(t, job.Spec.Cluster)
	}
	dir := env.Path(t, job.Output)
	var stepUp time.Time
	framework.Eventually(t, "the first record", func(context.Context) error {
		report, err := trouble.Read(dir)
		if err == nil && report.Records > 0 {
			stepUp = report.First().Add(calmFor)
		}
		return framework.Unless(!stepUp.IsZero(), err, "none yet")
	})
	tasks := func() int32 {
		job.WaitAgent(t, "Running", func(s framework.Status) bool { return s.State == "Running" && s.Flink.Parallelism > 0 })
		return job.Status.Flink.Parallelism
	}

	framework.Pause(t, time.Until(stepUp.Add(highFor)))
	most := tasks()
	ups := len(job.Status.Decisions)
	framework.Must(t, framework.Poll(framework.Context(t), backWithin, func(context.Context) error {
		return framework.Unless(tasks() < most, nil, "the load is down and the job still has %d tasks", most)
	}))
	if downs := len(job.Status.Decisions) - ups; ups > maxRescales || downs > maxRescales {
		t.Errorf("%d changes up and %d down, want at most %d of each", ups, downs, maxRescales)
	}
	report, err := trouble.Read(dir)
	framework.Must(t, err)
	enough := report.Reaches(stepUp, highRate)
	if enough == 0 || enough > enoughWithin {
		t.Errorf("the job kept up with the load after %s, want at most %s", enough, enoughWithin)
	}
	t.Logf("1, %d, %d tasks; kept up after %s; greatest lag %s; outages %v", most, tasks(), enough, report.GreatestLag(), report.Gaps(time.Second))
}
