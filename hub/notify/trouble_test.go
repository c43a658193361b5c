package notify

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/report"
)

func TestATroubleIsToldWhenTwoLooksInARowSeeIt(t *testing.T) {
	recovers := Summary{Live: true, Reason: report.Failing, MayPass: true}
	stands := Summary{Live: true, Reason: report.Failing, Critical: true}
	refused := Summary{Live: true, Works: true, Reason: report.NotApplied}

	s := newStory(t)
	var last sighting
	sees := func(summary Summary, want ...string) {
		t.Helper()
		now := s.at.now.Add(lookEvery)
		last = sighted(last, summary, now)
		s.sees(last.confirmed(summary, now), want...)
	}
	sees(recovers)
	sees(stands)
	sees(refused)
	sees(stands)
	sees(stands, jobStopped)
	sees(refused)
	sees(refused, jobAttention)
}
