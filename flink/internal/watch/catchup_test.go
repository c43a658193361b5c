package watch

import (
	"regexp"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestWhenAReplayHasCaughtUp(t *testing.T) {
	const never = -1
	// source has read some records per second, and was busy or blocked for a part of its time.
	source := func(rate, lag, busy, blocked float64) func(float64) flink.VertexCounted {
		return func(seconds float64) flink.VertexCounted {
			clock := flink.TaskClock{Elapsed: seconds, LeastIdle: 1 - busy - blocked, LeastIdleTotal: -1}
			return flink.VertexCounted{Source: true, Records: rate * seconds, Lag: lag, Busy: busy * seconds, BackPressure: blocked * seconds, Clock: clock}
		}
	}
	for name, c := range map[string]struct {
		source        func(seconds float64) flink.VertexCounted
		records       int64
		withoutBroker string
		want          time.Duration
	}{
		"no backlog":                     {source: source(0, 0, 0, 0), records: 2, want: 15 * time.Second},
		"only records in flight":         {source: source(1000, 300, 0.4, 0), records: 2, want: 15 * time.Second},
		"a backlog":                      {source: source(1000, 90_000, 0.4, 0), records: 2, want: never},
		"files that are read":            {source: source(1000, -1, 0.9, 0), records: -1, want: never},
		"files behind a blocked sink":    {source: source(0, -1, 0, 1), records: -1, want: never},
		"files that were read":           {source: source(0, -1, 0, 0), records: -1, want: 30 * time.Second},
		"a trickle of changes":           {source: source(3, -1, 0.01, 0), records: -1, want: 30 * time.Second},
		"a quiet topic after a restart":  {source: source(0, -1, 0, 0), records: 2, want: 100 * time.Second},
		"a topic whose broker is silent": {source: source(0, -1, 0, 0), records: 2, withoutBroker: "carts", want: never},
	} {
		var watch CatchUp
		progress, began, got := flink.ReplayProgress{ID: "3f9a1c2b7d10", Records: c.records}, time.Unix(1e9, 0), time.Duration(never)
		for passed := measureReplayEvery; passed < 5*time.Minute && got == never; passed += measureReplayEvery {
			now := began.Add(passed)
			counted := flink.Counted{At: now, Vertices: []flink.VertexCounted{c.source(passed.Seconds())}}
			watch.measure(&progress, flink.JobObserved{WithoutBroker: c.withoutBroker, Replay: flink.ReplayObserved{Counted: counted}}, now)
			if !progress.UnderWay() {
				got = passed
			}
		}
		if got != c.want {
			t.Errorf("%s: caught up after %v, want %v", name, got, c.want)
		}
	}
}

func TestAReplayEndsOnlyWithItsAccount(t *testing.T) {
	for want, accounts := range map[string][]flink.ReplayAccount{
		"is under way": {{Open: 1, Read: 5}},
		"has caught up at .*read: 9, skipped: 0, late: 0":  {{Open: 1, Read: 5}, {Read: 9, Late: 2}},
		"has lost records. .*read: 9, skipped: 0, late: 2": {{Open: 1, Late: 2}, {Read: 9, Late: 3}},
		"has lost records. .*read: 6, skipped: 3, late: 0": {{Open: 1, Read: 2, Skipped: 3}, {Open: 1}, {Read: 6, Skipped: 3}},
	} {
		sources := []string{"Source: carts[1]"}
		watch := CatchUp{Operators: sources, Watch: flink.ReplayWatch{Counting: sources, HoldsTime: true}}
		progress := flink.ReplayProgress{ID: "3f9a1c2b7d10", Records: 9, Accounted: true}
		for look := 0; look < 60 && progress.UnderWay(); look++ {
			passed := time.Duration(look+1) * measureReplayEvery
			now, idle := time.Unix(1e9, 0).Add(passed), flink.TaskClock{Elapsed: passed.Seconds(), LeastIdle: 1, LeastIdleTotal: -1}
			counted := flink.Counted{At: now, Vertices: []flink.VertexCounted{{Source: true, Clock: idle}}}
			watch.measure(&progress, flink.JobObserved{Replay: flink.ReplayObserved{Counted: counted, Account: accounts[min(look, len(accounts)-1)]}}, now)
		}
		if !regexp.MustCompile(want).MatchString(progress.String()) {
			t.Errorf("got %q, want %q", progress, want)
		}
	}
}
