//go:build e2e

package jobs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind/storage"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// phases divide a standstill. They end with the submission, the first deployed task, the last running task, and the commit.
var phases = [...]string{"stop", "submit", "restore", "first checkpoint"}

// phase is how long one of them took, and what it moved.
type phase struct {
	took  time.Duration
	moved storage.Traffic
}

// standstill joins the longest gaps of both consumers if they overlap. A stop commits its last rows after its savepoint, which
// divides the gap of the first consumer in two.
func standstill(committed, written kafka.Gap) kafka.Gap {
	if written.From.Before(committed.From) && written.Until.After(committed.From) {
		committed.From = written.From
	}
	return committed
}

// traffic is empty on a host, where the storage is a directory.
func traffic(from, until time.Time) storage.Traffic {
	if *onHost {
		return storage.Traffic{}
	}
	return kube.Meter.Between(from, until)
}

func mebibytes(bytes int64) float64 { return float64(bytes) / (1 << 20) }

// profile returns nothing unless the job's tasks started within the standstill.
func (tr *trial) profile(still kafka.Gap) (all []phase) {
	var start framework.Start
	framework.Eventually(tr.t, "the times of the tasks", func(ctx context.Context) (err error) {
		start, err = framework.ReadStart(ctx, tr.env.FlinkClient(tr.job.Spec.Cluster), tr.job.Status)
		return err
	})
	if !still.Has(start.Deploying) {
		return nil
	}
	stopped := start.Deploying // in place, nothing is submitted
	if still.Has(start.Job) {
		stopped = start.Job
	}
	for _, t := range tr.job.Status.Transitions {
		if t.Situation == string(plan.Submitting) && still.Has(t.At) && t.At.Before(stopped) {
			stopped = t.At
		}
	}
	from := still.From
	for _, end := range []time.Time{stopped, start.Deploying, start.Running, still.Until} {
		end = slices.MinFunc([]time.Time{end, still.Until}, time.Time.Compare) // a task can commit while another restores
		all = append(all, phase{end.Sub(from), traffic(from, end)})
		from = end
	}
	return all
}

// explain prints where a standstill went, and what the agent did since the event began.
func (tr *trial) explain(s sample, since time.Time, still kafka.Gap) string {
	var text strings.Builder
	for i, p := range s.phases {
		fmt.Fprintf(&text, "\n%-16s %5.1f s, read %4.0f MiB, wrote %4.0f MiB", phases[i], p.took.Seconds(), mebibytes(p.moved.Read), mebibytes(p.moved.Written))
	}
	before, after := traffic(since, still.From), traffic(still.Until, time.Now())
	fmt.Fprintf(&text, "\nbefore it: read %.0f MiB, wrote %.0f MiB; after it: read %.0f MiB, wrote %.0f MiB",
		mebibytes(before.Read), mebibytes(before.Written), mebibytes(after.Read), mebibytes(after.Written))
	fmt.Fprintf(&text, "\nseconds from its start: event %+.1f", since.Sub(still.From).Seconds())
	for _, t := range tr.job.Status.Transitions {
		if t.At.After(since) {
			fmt.Fprintf(&text, ", %s %+.1f", t.Situation, t.At.Sub(still.From).Seconds())
		}
	}
	return text.String()
}

// profiles is a table of the medians of each row whose tasks started again.
func (t *table) profiles() []string {
	lines := []string{"| part | event | " + strings.Join(phases[:], " | ") + " |", strings.Repeat("|---", 2+len(phases)) + "|"}
	for _, r := range t.rows {
		samples := slices.DeleteFunc(slices.Clone(t.samples[r]), func(s sample) bool { return s.phases == nil })
		if len(samples) == 0 {
			continue
		}
		line := fmt.Sprintf("| %s | %s |", r.part, r.event)
		for i := range phases {
			line += fmt.Sprintf(" %.1f s |", figuresOf(samples, func(s sample) float64 { return s.phases[i].took.Seconds() }).median())
		}
		lines = append(lines, line)
	}
	return lines
}
