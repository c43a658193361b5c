package soak

import (
	"slices"
	"testing"
	"time"
)

func TestJudgeTellsALeakFromAWarmUp(t *testing.T) {
	flat := func(int) int { return 100 }
	leak := func(age int) int { return 100 + age }
	lives := 0
	life := func(events int, value func(age int) int) (samples []Sample) {
		lives++
		for age := range events {
			samples = append(samples, Sample{time.Duration(age) * Pace, lives, float64(value(age))})
		}
		return samples
	}
	for name, c := range map[string]struct {
		samples []Sample
		want    Verdict
	}{
		"flat":                            {life(30, flat), Level},
		"a warm-up":                       {life(30, func(age int) int { return min(age*15, 100) }), Level},
		"a sawtooth":                      {life(30, func(age int) int { return 100 + age%4*30 }), Level},
		"a peak at the end":               {life(30, func(age int) int { return 100 + age/29*500 }), Level},
		"a leak":                          {life(30, leak), Grows},
		"a leak under a sawtooth":         {life(30, func(age int) int { return leak(age) + age%4*30 }), Grows},
		"a leak that a kill has ended":    {slices.Concat(life(30, leak), life(40, flat)), Grows},
		"a leak that frequent kills hide": {slices.Concat(life(18, leak), life(18, leak), life(18, leak)), NotKnown},
		"young processes and an old one":  {slices.Concat(life(2, leak), life(30, flat), life(1, leak)), Level},
		"few samples of a long life":      {[]Sample{{0, 1, 100}, {time.Hour, 1, 100}}, NotKnown},
		"no samples":                      {nil, NotKnown},
	} {
		if got := Judge(c.samples, 4); got.Verdict != c.want {
			t.Errorf("%s: got %+v, want %s", name, got, c.want)
		}
	}
}
