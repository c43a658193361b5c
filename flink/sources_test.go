package flink_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestSkippedRowsOutlastAMoveUntilTheyAreAcknowledgedOrReadAnew(t *testing.T) {
	found := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	source := flink.Status{Term: 1, Findings: []flink.Finding{{Kind: flink.RowsSkipped, Since: found}, {Kind: flink.Skew, Since: found}}}
	target := flink.Status{Term: 2}
	moved := target.Inheriting(target.Inheriting(source))
	for name, c := range map[string]struct{ got, want int }{
		"after a move":               {len(moved.ShownFindings(nil, found.Add(-time.Second), found)), 1},
		"acknowledged":               {len(moved.ShownFindings(nil, found, found)), 0},
		"read anew in the target":    {len(flink.Status{Term: 2, ReadAnewAt: found.Add(time.Hour)}.Inheriting(moved).Findings), 0},
		"forgotten by its own agent": {len(flink.Status{Term: 1}.Inheriting(source).Findings), 0},
	} {
		if c.got != c.want {
			t.Errorf("%s: %d findings, want %d", name, c.got, c.want)
		}
	}
}

func TestASuspendedJobIsWarnedBeforeItsRetentionPasses(t *testing.T) {
	stopped := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	s := flink.Status{State: flink.Suspended, Sources: []flink.Source{{Slot: "orders"}, {Topic: "clicks", Retention: 4 * time.Hour}}}
	s.Snapshot.CompletedAt = stopped
	if early := s.ShownFindings(nil, time.Time{}, stopped.Add(179*time.Minute)); len(early) != 1 || early[0].Kind != flink.SlotRests {
		t.Errorf("too early: %+v", early)
	}
	late := s.ShownFindings(nil, time.Time{}, stopped.Add(5*time.Hour))
	if len(late) != 2 || late[0].Kind != flink.RetentionNears || late[0].Origin != "clicks" || !late[0].Since.Equal(stopped.Add(3*time.Hour)) {
		t.Errorf("after five hours: %+v", late)
	}
}
