package notify

import (
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

func TestEachReasonForAPersonSendsOneEvent(t *testing.T) {
	reasons := slices.Concat(stopReasons, []string{
		report.MoveBlocked, report.Disconnected, report.NoAPIServer, report.Lagging, report.StateDamaged, string(flink.RowsSkipped), string(flink.SlotLeft),
		flink.ConditionFailoverWaits, flink.ConditionPossibleLoss, flink.ConditionAgentRefused, flink.ConditionAutoFailoverRefused, "OfALaterRelease",
	})
	for _, reason := range reasons {
		for _, isCritical := range []bool{false, true} {
			s := newStory(t)
			s.job.Summary = Summary{Live: true, Reason: reason, Critical: isCritical}
			if _, events := jobEvents(s.told, s.job, s.at); len(events) != 1 {
				t.Errorf("%s, critical: %t, sends %+v", reason, isCritical, events)
			}
		}
	}
}

func TestALagIsToldAtMostOnceAnHour(t *testing.T) {
	s, lags := newStory(t), Summary{Live: true, Works: true, Reason: report.Lagging, Message: "To change the spec: `waterwheel edit clicks`"}
	s.job.Tenant = "acme"
	if e := s.sees(lags, jobAttention)[0]; e.Message != "To change the spec: `waterwheel edit clicks --tenant acme`" {
		t.Errorf("the message is %q", e.Message)
	}
	s.sees(works)
	s.sees(lags)
	s.at.now = s.at.now.Add(attentionRests)
	s.sees(works)
	s.sees(lags, jobAttention)
}
