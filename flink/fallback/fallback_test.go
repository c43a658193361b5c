package fallback_test

import (
	"cmp"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
)

func TestWithoutRecordsTheHistorySaysWhichVersionHasTheState(t *testing.T) {
	const spec = 3
	for name, c := range map[string]struct {
		saved                  flink.Fallback
		ranLast, refused, want int32
	}{
		"the edit has not taken over":          {ranLast: 1, want: 1},
		"the edit has taken over":              {ranLast: spec, want: spec},
		"the new agent cannot start that edit": {ranLast: spec, refused: spec, want: spec},
		"an edit between them has taken over":  {ranLast: 2, want: 2},
		"that edit was given up":               {ranLast: 2, refused: 2, want: 1},
		"the job was rolling back":             {saved: flink.Fallback{Refused: flink.SpecRefusal{Reason: "RolledBack"}}, ranLast: spec, want: 1},
		"a move has ordered the earlier one":   {saved: flink.Fallback{Resume: true}, ranLast: 2, want: 1},
	} {
		job := flink.Job{Generation: spec, Fallback: c.saved}
		job.Fallback.Running = &flink.Version{Generation: 1}
		job.History.Head.Generation = c.ranLast
		job.History.Versions = []flink.Verdict{{Generation: c.refused, Kind: flink.VersionRefused}}

		next := fallback.Next(job, flink.Status{}, func(int32) (flink.Spec, bool) { return flink.Spec{}, true })
		if got := cmp.Or(next.Running, &flink.Version{Generation: spec}).Generation; got != c.want {
			t.Errorf("%s: generation %d continues, want %d", name, got, c.want)
		}
	}
}
