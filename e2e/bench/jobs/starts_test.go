//go:build e2e

package jobs

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
)

var crashed = flag.Int("jobs", 12, "how many jobs crash together in TestStarts")

// TestStarts prints when the jobs of one host are back after they have crashed together, beside release 1.0.
func TestStarts(t *testing.T) {
	if !*onHost {
		t.Fatal("only a host limits its starts: add -host")
	}
	last := map[string]float64{}
	for _, release := range []struct{ name, commit string }{{"current", current}, {"1.0", firstVersion}} {
		t.Run(release.name, func(t *testing.T) {
			back := crashTogether(t, release.commit)
			sorted := slices.Sorted(slices.Values(back))
			last[release.name] = sorted[len(sorted)-1]
			fmt.Printf("\n%s: back after %.0f s, the highest priority first; the middle one ÷ the last: %.2f\n\n",
				release.name, back, sorted[(len(sorted)-1)/2]/last[release.name])
		})
	}
	if len(last) == 2 {
		fmt.Printf("the last ÷ that of 1.0: %.2f\n\n", last["current"]/last["1.0"])
	}
}

// crashTogether returns the seconds until each job ran again.
func crashTogether(t *testing.T, release string) []float64 {
	const patience = 15 * time.Minute
	bin := t.TempDir()
	framework.Must(t, host.BuildRelease(t.Context(), bin, release))
	env := host.New(t, bin, *version)
	var jobs []*framework.Job
	for i := range *crashed {
		job := env.NewJob("crashed")
		job.Spec.Sizing = ""
		job.Spec.Extra = fmt.Sprintf("  priority: %d\n", *crashed-i)
		job.Apply(t)
		jobs = append(jobs, job)
	}
	for _, job := range jobs {
		job.WaitUpTo(t, patience, "saved", func(o framework.Object) bool { return o.Ready() && o.Status.Snapshot.Path != "" })
	}
	began := time.Now()
	for _, job := range slices.Backward(jobs) {
		job.Kill(t, framework.AllRoles, 2)
	}
	var back []float64
	for _, job := range jobs {
		before := job.Status.Run
		job.WaitUpTo(t, patience, "back", func(o framework.Object) bool { return o.Ready() && o.Status.Run > before })
		i := len(job.Status.Transitions) - 1
		for i > 0 && job.Status.Transitions[i-1].State == "Running" {
			i--
		}
		back = append(back, job.Status.Transitions[i].At.Sub(began).Seconds())
	}
	return back
}
