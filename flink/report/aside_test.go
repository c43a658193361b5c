package report_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

func TestAPlainPasswordIsNotToldAsTheCauseOfAFailure(t *testing.T) {
	for state, want := range map[flink.JobState]string{
		flink.Failed:  ". Apart from that, the hub and each viewer of the job can read the variable S3KEY",
		flink.Running: ". The hub and each viewer of the job can read the variable S3KEY",
	} {
		r := report.Of(report.Facts{
			Job: report.Job{Name: "clicks", Generation: 1, PlainPassword: "S3KEY"}, Cluster: report.Cluster{Freshness: report.Live},
			Status: flink.Status{State: state, RecordedGeneration: 1, ObservedGeneration: 1, Explanation: &flink.Explanation{}},
		})
		if !strings.Contains(r.Headline, want) {
			t.Errorf("%s: %s", state, r.Headline)
		}
	}
}

func TestTablesOfAHealthyJobAreNoCause(t *testing.T) {
	r := report.Of(report.Facts{
		Cluster: report.Cluster{Freshness: report.Live},
		Status:  flink.Status{State: flink.Running, Replay: flink.ReplayStatus{FromNowOn: "copy"}},
	})
	if want := "Details: These tables still have rows that the earlier SQL wrote: copy"; r.QuoteKind != report.QuoteIsNote || !strings.HasSuffix(r.Message(), want) {
		t.Errorf("the quote is of the kind %q: %s", r.QuoteKind, r.Message())
	}
}
