package report_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

func TestDamageIsNamedAndOnlyAWholeSnapshotIsAdvised(t *testing.T) {
	const run, whole, file = "s3://b/j/t1/r1/checkpoints/a/", "s3://b/j/savepoints/t1-r1-0/s", "s3://b/j/files/t1-r1/lost"
	now := time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		state        flink.JobState
		snapshot     string
		repairedAt   time.Time
		reason, says string
	}{
		"running":           {state: flink.Running, snapshot: run + "chk-9", reason: report.StateDamaged, says: "written in full"},
		"repaired":          {state: flink.Running, snapshot: run + "chk-9", repairedAt: now, says: "expiry rule"},
		"repaired long ago": {state: flink.Running, snapshot: run + "chk-9", repairedAt: now.AddDate(0, -1, 0)},
		"down":              {state: flink.Failed, snapshot: run + "chk-7", reason: report.Failed, says: "cannot recover"},
		"gone back":         {state: flink.Running, snapshot: whole},
	} {
		f := report.Facts{
			Job: report.Job{Name: "clicks", Generation: 1}, Cluster: report.Cluster{Freshness: report.Live}, Caller: report.AllRights(), Now: now,
			Scrub:  flink.Scrub{Snapshot: run + "chk-7", Whole: whole, RepairedAt: c.repairedAt, Damage: flink.Damage{File: file, Kind: flink.DamageMissing, Files: 1}},
			Status: flink.Status{State: c.state, RecordedGeneration: 1, ObservedGeneration: 1, Snapshot: flink.Snapshot{Path: c.snapshot}},
		}
		f.Status.Explanation = &flink.Explanation{Remedies: []flink.Remedy{{Kind: flink.RemedyRestartFromSnapshot, Target: run + "chk-6"}}}
		r := report.Of(f)
		if r.Reason != c.reason || !strings.Contains(r.Headline, c.says) {
			t.Errorf("%s: %s: %s", name, r.Reason, r.Headline)
		}
		if (r.Quote.Text == file) != (c.says != "") || strings.Contains(r.Headline, file) {
			t.Errorf("%s: %s", name, r.Message())
		}
		if c.state == flink.Failed && (r.Advice[0].Target != whole || strings.Contains(r.Message(), "chk-6")) {
			t.Errorf("%s: %s", name, r.Message())
		}
	}
}
