package report_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

func TestARefusedLoginLeadsToTheSecretsOfTheJob(t *testing.T) {
	for cause, leads := range map[string]bool{"service-denied": true, "storage-denied": true, "out-of-memory": false} {
		r := report.Of(report.Facts{
			Job: report.Job{Name: "clicks", Generation: 1}, Secrets: []string{"kafka-password"},
			Cluster: report.Cluster{Name: "eu-1", Freshness: report.Live}, Caller: report.AllRights(),
			Status: flink.Status{
				State: flink.Failed, RecordedGeneration: 1,
				Explanation: &flink.Explanation{Quote: flink.Quote{ID: cause, Text: "no"}},
			},
		})
		isFirst := len(r.Advice) > 0 && r.Advice[0].Title == "Set secret kafka-password" && r.Advice[0].Command == "waterwheel secret set kafka-password"
		if isFirst != leads || strings.Contains(r.Headline, "kafka-password") != leads {
			t.Errorf("%s: %s: %+v", cause, r.Headline, r.Advice)
		}
	}
}
