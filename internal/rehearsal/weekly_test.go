package rehearsal

import (
	"testing"
	"time"
)

func TestEachNeededVersionIsDueOnceAWeek(t *testing.T) {
	after := func(last Rehearsal, version string, outcome Outcome) Rehearsal {
		return Rehearsal{UID: "u", FlinkVersion: version, BeganAt: began, Phase: Ended, Steps: []Step{{Outcome: outcome}}, EarlierPasses: last.Passes()}
	}
	first := after(Rehearsal{}, "1.20", Passed)
	both := after(first, "2.2", Passed)
	failed := after(both, "2.2", Failed)
	for name, tt := range map[string]struct {
		last  Rehearsal
		later time.Duration
		want  string
	}{
		"never tried":                {Rehearsal{}, 0, "1.20"},
		"under way":                  {first.Begin(began), Every, ""},
		"one has passed":             {first, time.Minute, "2.2"},
		"the longest unproven first": {first, Every, "2.2"},
		"both have passed":           {both, Every - time.Minute, ""},
		"a week later":               {both, Every, "1.20"},
		"a failure stands":           {after(Rehearsal{}, "1.20", Failed), time.Hour, ""},
		"a failure comes first":      {failed, Every, "2.2"},
		"a person's check hid it":    {after(failed, "2.3", Passed), time.Minute, "2.2"},
		"no job needs what failed":   {after(first, "2.3", Failed), time.Minute, "2.2"},
	} {
		got, isDue := tt.last.DueVersion([]string{"1.20", "2.2"}, began.Add(tt.later))
		if !isDue {
			got = ""
		}
		if got != tt.want {
			t.Errorf("%s: %q is due, want %q", name, got, tt.want)
		}
	}
}
