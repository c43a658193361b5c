package figures

import (
	"math"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// stretch is what a source with one task does between two looks, which are 10 s apart for the agent.
type stretch struct {
	rate, busy, lag, age float64
	late                 float64 // seconds by which the stretch is longer for the task
}

func TestWhatIsShownOfASource(t *testing.T) {
	calm, old := stretch{rate: 100, busy: 0.2}, stretch{rate: 100, busy: 0.2, age: 1e6}
	type shown struct {
		rate, busy, lag, seconds float64
		atLeast                  bool
	}
	for name, c := range map[string]struct {
		partitions int32
		did        []stretch
		want       shown
	}{
		"no rate from one count":               {2, []stretch{calm}, shown{-1, -1, 0, -1, true}},
		"right after a start":                  {2, []stretch{calm, calm}, shown{100, 0.2, 0, 0, false}},
		"metrics of varying age":               {2, []stretch{calm, {rate: 100, busy: 0.2, late: 9}}, shown{100, 0.2, 0, 0, false}},
		"the same metrics again":               {2, []stretch{calm, {late: -10}}, shown{-1, -1, -1, -1, false}},
		"Kafka, behind":                        {2, []stretch{calm, {rate: 10, busy: 1, lag: 157, age: 270}}, shown{10, 1, 157, 270, true}},
		"Kafka, behind by what it has fetched": {2, []stretch{calm, calm, {rate: 10, busy: 1, age: 7}}, shown{10, 1, 0, 7, true}},
		"Kafka, before the first record":       {2, []stretch{{lag: -1, age: -1}, {lag: -1, age: -1}}, shown{0, 0, 0, -1, true}},
		"Kafka, a backlog after connecting":    {2, []stretch{{lag: -1, age: -1}, calm, {rate: 10, busy: 1, age: 900}}, shown{10, 1, 0, 900, true}},
		"idle after old records":               {2, []stretch{old, {age: 1e6}}, shown{0, 0, 0, 0, false}},
		"old timestamps, just fallen behind":   {2, []stretch{old, old, {rate: 10, busy: 1, lag: 50, age: 1e6}}, shown{10, 1, 50, 20, true}},
		"an exact count without timestamps":    {0, []stretch{{lag: 400, age: -1}, {rate: 10, busy: 1, lag: 600, age: -1}}, shown{10, 1, 600, 20, false}},
		"timestamps without a count":           {0, []stretch{{lag: -1}, {rate: 10, busy: 1, lag: -1, age: 80}}, shown{10, 1, -1, 80, true}},
		"neither":                              {0, []stretch{{lag: -1, age: -1}, {rate: 10, busy: 1, lag: -1, age: -1}}, shown{10, 1, -1, -1, false}},
	} {
		var m meter
		var f flink.Figures
		v := flink.VertexCounted{Source: true, Parallelism: 1, Partitions: c.partitions, MostBusy: 1, Clock: flink.TaskClock{MeanBusy: 1, LeastIdle: -1}}
		for i, s := range c.did {
			seconds := 10 + s.late
			v.Records, v.Busy, v.Lag, v.RecordAge = v.Records+s.rate*seconds, v.Busy+s.busy*seconds, s.lag, s.age
			v.Clock.Elapsed += seconds
			v.Clock.LeastIdleTotal = v.Clock.Elapsed - v.Busy
			f = flink.Unmeasured(time.Unix(int64(10*i), 0))
			f.Records, f.Busy, f.Lag = 0, 1, s.lag // as Flink has them for a young task
			f, _ = m.next(f, flink.Counted{At: f.At, Vertices: []flink.VertexCounted{v}})
		}
		if got := (shown{f.Records, math.Round(100*f.Busy) / 100, f.Lag, f.LagSeconds, f.LagAtLeast}); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}

// The source is a legacy one, of which Flink does not know how busy it is.
func TestChangeCaptureIsBehindOnlyWhileItReadsOldChanges(t *testing.T) {
	for name, c := range map[string]struct {
		did  []stretch
		want float64
	}{
		"a backlog":            {[]stretch{{rate: 400, age: 110}, {rate: 400, age: 120}}, 120},
		"idle after a backlog": {[]stretch{{rate: 400, age: 120}, {age: 120}}, 0},
		"one long transaction": {[]stretch{{rate: 5, age: 0.1}, {rate: 5, age: 300}}, 0},
		"the first read":       {[]stretch{{rate: 400, age: -1}, {rate: 400, age: -1}}, -1},
	} {
		m, v := meter{captures: []string{"cdc"}}, flink.VertexCounted{ID: "cdc", Source: true, Parallelism: 1, Lag: -1, Busy: -1, BackPressure: -1}
		var f flink.Figures
		for i, s := range c.did {
			v.Records, v.RecordAge = v.Records+10*s.rate, s.age
			at := time.Unix(int64(10*i), 0)
			f, _ = m.next(flink.Unmeasured(at), flink.Counted{At: at, Vertices: []flink.VertexCounted{v}})
		}
		if f.LagSeconds != c.want {
			t.Errorf("%s: %v seconds, want %v", name, f.LagSeconds, c.want)
		}
	}
}
