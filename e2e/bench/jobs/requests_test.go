//go:build e2e

package jobs

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// varying are the numbers and ids in the address of a request.
var varying = regexp.MustCompile(`(%2F|/|-|=|Checkpoint)[0-9a-f][0-9a-f-]*\b`)

// TestRequests counts what an idle job with the defaults asks of S3 for each checkpoint.
func TestRequests(t *testing.T) {
	if *onHost {
		t.Fatal("only kind has S3: remove -host")
	}
	const first, counted = 4, 4 // from the fourth checkpoint on, each one deletes an earlier one
	env, broker := setup(t, current)
	job := newJob(t, env, broker)
	job.Spec.Sizing = "  optimize: never"                                                      // or its checkpoints would rest
	job.Spec.Extra += "  flinkConfiguration: {s3.directory.marker.retention: authoritative}\n" // the default, which this cluster overrides
	job.Start(t)
	betweenCheckpoints := func(n int) time.Time {
		job.WaitFlink(t, "enough checkpoints", func(f framework.FlinkJob) bool { return f.Checkpoints >= n })
		framework.Pause(t, 3*time.Second)
		return time.Now()
	}
	from := betweenCheckpoints(first)
	all := kube.Meter.Requests(from, betweenCheckpoints(first+counted))
	kinds := map[string]float64{}
	for _, request := range all {
		kinds[varying.ReplaceAllString(request, "${1}N")] += 1.0 / counted
	}
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		t.Logf("%4.1f %s", kinds[kind], kind)
	}
	fmt.Printf("\nan idle job makes %.1f requests for each checkpoint\n\n", float64(len(all))/counted)
}
