//go:build e2e && !kind

package suite

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// The agent gives a job with a real fault more memory or time, and the job then stays up.
func TestHealing(t *testing.T) {
	t.Parallel()
	option := func(key string) string { return fmt.Sprintf("spec.flinkConfiguration[%q]", key) }
	for _, c := range []struct {
		fault, args, setting, field string
		within                      time.Duration
	}{
		{"heap", "--mib 180", "", "spec.taskManager.memory", 6 * time.Minute},
		{"metaspace", "--mib 100", "", option("taskmanager.memory.jvm-metaspace.size"), 6 * time.Minute},
		{"direct", "--mib 120", "", option("taskmanager.memory.task.off-heap.size"), 6 * time.Minute},
		{"rpc", "--takes 8s", "pekko.ask.timeout: 4 s", option("pekko.ask.timeout"), 8 * time.Minute},
		{"slow-checkpoint", "--takes 8s --part async", "execution.checkpointing.timeout: 6 s", option("execution.checkpointing.timeout"), 8 * time.Minute},
	} {
		t.Run(c.fault, func(t *testing.T) {
			job := troubleJob(t, setup(t), strings.Fields("--rate 100 --after 15s --fault "+c.fault+" "+c.args)...)
			job.Spec.Extra = "  flinkConfiguration: {" + c.setting + "}"
			job.Apply(t)
			job.WaitUpTo(t, c.within, "Ready with another "+c.field, func(o framework.Object) bool {
				for _, change := range lastDecision(o.Status).Changes {
					if change.Field == c.field {
						return o.Ready() && o.Status.Run > 1
					}
				}
				return false
			})
			run := job.Status.Run
			framework.During(t, time.Minute, func() {
				if job.Refresh(t); job.Status.Run != run {
					t.Fatalf("run %d did not last: %s", run, job.Status.Message)
				}
			})
		})
	}
}

func TestHealingStopsAHopelessJobWithItsState(t *testing.T) {
	job := troubleJob(t, setup(t), "--rate", "100", "--after", "15s", "--fault", "missing-class")
	job.Apply(t)
	job.WaitUpTo(t, 10*time.Minute, "stopped with a snapshot", func(o framework.Object) bool {
		return lastDecision(o.Status).Outcome == "Stopped" && o.Status.State == "Failed" && o.Status.Snapshot.Path != ""
	})
}

func lastDecision(s framework.Status) framework.Decision {
	if len(s.Decisions) == 0 {
		return framework.Decision{}
	}
	return s.Decisions[len(s.Decisions)-1]
}
