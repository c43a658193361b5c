package report_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

func TestARestingSlotIsNamedAndNeedsAPersonAfterAnHour(t *testing.T) {
	since := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	for rest, reason := range map[time.Duration]string{time.Minute: "", time.Hour: "SlotRests"} {
		s := flink.Status{
			State: flink.Suspended, RestsSince: since, SlotsKnown: true, Slots: flink.Slots{{Name: "copy_orders", Database: "db:5432/shop"}},
			Explanation: &flink.Explanation{Quote: flink.Quote{Text: "another cause"}},
		}
		s.Findings = s.ShownFindings(nil, time.Time{}, since.Add(rest))
		got := report.Of(report.Facts{
			Job: report.Job{Name: "copy", Suspended: true}, Status: s, Cluster: report.Cluster{Freshness: report.Live}, Now: since.Add(rest),
		})
		isNamed := strings.Contains(got.Quote.Text, "SELECT pg_drop_replication_slot('copy_orders'); in database db:5432/shop")
		if got.Reason != reason || (got.SlotsKey == "") != (reason == "") || !isNamed || strings.Contains(got.Headline, "copy_orders") {
			t.Errorf("after %s: %+v", rest, got)
		}
	}
}

func TestNoStatementHasANameThatPostgreSQLWouldRefuse(t *testing.T) {
	if got := report.DropSlot(flink.Slot{Name: "it's"}); strings.Contains(got, "it's") {
		t.Errorf("the advice is to %s", got)
	}
}

func TestOnlyALargeReadInOnePieceIsSentToTheOtherSource(t *testing.T) {
	for read, isAdvised := range map[flink.Finding]bool{
		{Kind: flink.FirstRead, Cause: flink.CauseInOnePiece, Count: 150, Of: 1.5e6}: true,
		{Kind: flink.FirstRead, Cause: flink.CauseInOnePiece, Count: 150, Of: 200}:   false,
		{Kind: flink.FirstRead, Count: 150, Of: 1.5e6}:                               false,
	} {
		got := reportWithFindings("", read)
		hasAdvice := strings.Contains(got.Message(), "'scan.incremental.snapshot.enabled' = 'true'")
		if got.Reason != "" || hasAdvice != isAdvised || !strings.Contains(got.Headline, "150 of about") {
			t.Errorf("%+v: %s", read, got.Message())
		}
	}
}
