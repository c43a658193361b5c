package flinkrest_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAnOlderSharedFlinkRunsNoJobWithoutItsJars(t *testing.T) {
	w := newWorld(t, "2.3.0").says(plan, 500, `{"errors":["java.lang.ClassNotFoundException: dev.waterwheel.launcher.Shared\n\tat A.b(A.java:1)"]}`)
	p := flink.Program{EntryClass: "M", Fetched: true, Seat: &flink.Seat{Jar: "u1-t1-r1.jar"}}
	_, checked := client().Plan(t.Context(), w.URL, p, "")
	for _, err := range []error{checked, client().Submit(t.Context(), w.URL, flink.Submission{Program: p, JobID: job1})} {
		if r, ok := errors.AsType[*flink.Refusal](err); !ok || !r.Permanent() || !strings.Contains(r.Error(), "spec.shareWith") {
			t.Errorf("got %v", err)
		}
	}
}
