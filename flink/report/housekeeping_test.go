package report_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

func TestHousekeepingThatGetsNowhereIsTold(t *testing.T) {
	const stuck = "Snapshot t1/r2 cannot be deleted: access denied"
	r := report.Of(report.Facts{
		Job: report.Job{Name: "clicks", Generation: 1}, Cluster: report.Cluster{Freshness: report.Live}, Caller: report.AllRights(),
		Status: flink.Status{State: flink.Running, RecordedGeneration: 1, ObservedGeneration: 1}, SnapshotError: stuck,
	})
	if !strings.Contains(r.Headline, "snapshots") || strings.Contains(r.Headline, "denied") || r.Quote.Text != stuck {
		t.Errorf("headline %q, quote %q", r.Headline, r.Quote.Text)
	}
}
