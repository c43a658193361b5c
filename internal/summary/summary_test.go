package summary_test

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"github.com/waterwheel-io/waterwheel/internal/summary"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func TestWhatFollowsFromTheStatusOfAHubWithoutSummaries(t *testing.T) {
	const ready = `"state": "Running", "observedGeneration": 2, "conditions": [{"type": "Ready", "status": "True"}]`
	for status, want := range map[string]string{
		`"freshness": "live", ` + ready:  "ready true, stuck false, ",
		`"freshness": "stale", ` + ready: "ready false, stuck false, ",
		`"freshness": "live", "state": "Running", "observedGeneration": 1, "situation": "PreflightRefused"`:       "ready false, stuck true, NotApplied",
		`"freshness": "live", "state": "Pending", "nack": {"class": "PERMANENT"}`:                                 "ready false, stuck true, Refused",
		`"freshness": "stale", "move": {"phase": "Preparing"}, "message": "b cannot run the job yet", ` + ready:   "ready false, stuck false, MoveBlocked",
		`"freshness": "stale", "move": {"phase": "Preparing"}, "message": "the job continues in b (…)", ` + ready: "ready false, stuck false, Disconnected",
	} {
		j := new(flinkv1.Job)
		if err := protojson.Unmarshal([]byte(`{"metadata": {"generation": 2}, "status": {"recordedGeneration": 2, `+status+`}}`), j); err != nil {
			t.Fatal(err)
		}
		s := summary.Of(j)
		if got := fmt.Sprintf("ready %t, stuck %t, %s", s.GetReady(), s.GetStuck(), s.GetReason()); got != want {
			t.Errorf("%s:\ngot  %q\nwant %q", status, got, want)
		}
	}
}
