package report_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

func TestAReplayExcusesLagWhileItGains(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		progress flink.ReplayProgress
		reason   string
	}{
		"it gains":            {flink.ReplayProgress{BeganAt: now.Add(-time.Hour), Records: 1200, Left: 300}, ""},
		"its rest is unknown": {flink.ReplayProgress{BeganAt: now.Add(-time.Hour), Records: -1, Left: -1}, ""},
		"it falls behind":     {flink.ReplayProgress{BeganAt: now.Add(-time.Hour), Records: 1200, Left: 5000}, report.Lagging},
		"it never ends":       {flink.ReplayProgress{BeganAt: now.Add(-25 * time.Hour), Records: -1, Left: -1}, report.Lagging},
		"it has caught up":    {flink.ReplayProgress{BeganAt: now.Add(-time.Hour), CaughtUpAt: now}, report.Lagging},
	} {
		c.progress.ID = "3f9a1c2b7d10"
		got := report.Of(report.Facts{
			Status:  flink.Status{State: flink.Running, Replay: flink.ReplayStatus{Progress: c.progress}},
			Cluster: report.Cluster{Freshness: report.Live}, Lag: report.Lag{Seconds: 3600}, Now: now,
		})
		if got.Reason != c.reason {
			t.Errorf("%s: the reason is %q, want %q: %s", name, got.Reason, c.reason, got.Headline)
		}
	}
}
