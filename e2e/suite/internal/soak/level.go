package soak

import (
	"cmp"
	"slices"
	"time"
)

// A life that is shorter, or has fewer samples, does not tell a leak from a warm-up.
const (
	shortestLife  = 40 * time.Minute
	fewestSamples = 16
)

// tolerance is the share by which each figure may grow, beside its own slack.
const tolerance = 0.05

// Sample is the value of a figure.
type Sample struct {
	At    time.Duration // since the start of the soak
	Life  int           // changes where the figure begins anew, as with a new process
	Value float64
}

// Verdict says how a figure has developed.
type Verdict string

// The verdicts.
const (
	NotKnown Verdict = "not known"
	Level    Verdict = "level"
	Grows    Verdict = "GROWS"
)

// Trend compares the usual value in the last quarter of a life with that in its second. The first quarter is the warm-up.
type Trend struct {
	Verdict            Verdict
	Span               time.Duration
	Early, Late, Limit float64
}

// Judge returns the trend of the life that says most: one that grows, else one that is level, and of these the longest.
// Slack is how much the figure varies without a leak.
func Judge(samples []Sample, slack float64) Trend {
	telling, ranks := Trend{Verdict: NotKnown}, map[Verdict]int{Level: 1, Grows: 2}
	for len(samples) > 0 {
		end := 1
		for end < len(samples) && samples[end].Life == samples[0].Life {
			end++
		}
		if t := judgeLife(samples[:end], slack); cmp.Or(ranks[t.Verdict]-ranks[telling.Verdict], cmp.Compare(t.Span, telling.Span)) >= 0 {
			telling = t
		}
		samples = samples[end:]
	}
	return telling
}

func judgeLife(life []Sample, slack float64) Trend {
	n := len(life)
	t := Trend{Verdict: Level, Span: life[n-1].At - life[0].At, Early: usual(life[n/4 : (n+1)/2]), Late: usual(life[n*3/4:])}
	t.Limit = t.Early*(1+tolerance) + slack
	if t.Span < shortestLife || n < fewestSamples {
		t.Verdict = NotKnown
	} else if t.Late > t.Limit {
		t.Verdict = Grows
	}
	return t
}

// usual is the mean without the highest and the lowest sample.
func usual(samples []Sample) (mean float64) {
	sorted := slices.SortedFunc(slices.Values(samples), func(a, b Sample) int { return cmp.Compare(a.Value, b.Value) })
	if len(sorted) > 2 {
		sorted = sorted[1 : len(sorted)-1]
	}
	for _, s := range sorted {
		mean += s.Value / float64(len(sorted))
	}
	return mean
}
