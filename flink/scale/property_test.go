package scale_test

import (
	"fmt"
	"math"
	"strconv"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/scale"
)

// nonsense are numbers that no job has.
var nonsense = []float64{-1, 0, math.NaN(), math.Inf(1), math.Inf(-1), math.MaxFloat64, -1e300}

// anyWindow is one of a job with a steady load, or one that makes no sense at all.
func anyWindow(t *rapid.T) []flink.Load {
	odd := rapid.IntRange(0, 2).Draw(t, "odd") == 0
	part := func(name string) float64 { return rapid.Float64Range(0, 1).Draw(t, name) }
	busy, held, rate, growth := part("busy"), part("held"), 1e4*part("rate"), 1e4*(part("growth")-0.3)
	number := func(usual float64) float64 {
		if odd && rapid.IntRange(0, 9).Draw(t, "nonsense") == 0 {
			return rapid.SampledFrom(nonsense).Draw(t, "number")
		}
		return usual * (0.9 + 0.2*part("noise"))
	}
	n, vertices := rapid.IntRange(0, 31).Draw(t, "looks"), rapid.IntRange(0, 4).Draw(t, "vertices")
	tasks, deaf := rapid.Int32Range(-1, 40).Draw(t, "tasks"), rapid.Bool().Draw(t, "deaf")
	partitions := rapid.SampledFrom([]int32{0, 0, 1, 2, 30}).Draw(t, "partitions")
	window := looks(n, func(i int) flink.Load {
		l := flink.Load{Heap: number(0.9), CPU: -1}
		for v := range vertices {
			lag := number(max(growth*float64(i)*10, 0))
			if deaf {
				lag = -1
			}
			l.Vertices = append(l.Vertices, flink.VertexLoad{
				ID: fmt.Sprint(v), Name: fmt.Sprint(v), Source: v == 0, Parallelism: tasks, Rate: number(rate), Lag: lag,
				Busy: number(busy), BackPressure: number(held), MostBusy: number(busy),
				Partitions: partitions, Saturated: busy+held > 1, LagSeconds: number(lag / max(rate, 1)),
			})
		}
		return l
	})
	if odd && n > 2 {
		at := &window[rapid.IntRange(0, n-1).Draw(t, "where")]
		at.At = at.At.Add(time.Duration(rapid.IntRange(-100, 100).Draw(t, "moved")) * time.Second)
		at.Vertices = append(at.Vertices, flink.VertexLoad{})
	}
	return window
}

func anyDecision(t *rapid.T) flink.Decision {
	field := rapid.SampledFrom([]string{flink.FieldParallelism, flink.FieldTaskManagerMemory, "", "x"}).Draw(t, "field")
	values := rapid.SampledFrom([]string{"", "0", "3", "12", "-4", "1Gi", "512Mi", "99999999999"})
	return flink.Decision{
		At: start.Add(-time.Duration(rapid.SampledFrom([]int{-10, 400, 2000, 100000}).Draw(t, "decided")) * time.Second),
		By: rapid.SampledFrom([]string{flink.ByAutoscale, flink.ByHealing}).Draw(t, "by"),
		Rule: rapid.SampledFrom([]string{scale.MoreTasks, scale.FewerTasks, scale.SpareTasks, scale.MoreMemory, scale.KeepLimits, ""}).
			Draw(t, "rule"),
		Pace:    flink.Pace{Read: rapid.Float64().Draw(t, "read"), Arrived: rapid.Float64().Draw(t, "arrived")},
		Outcome: rapid.SampledFrom([]flink.Outcome{flink.Proven, flink.Undone, flink.Advised, flink.Replaced}).Draw(t, "outcome"),
		Changes: []flink.Change{{Field: field, Before: values.Draw(t, "before"), After: values.Draw(t, "after")}},
	}
}

func anyCase(t *rapid.T) scale.Case {
	s := flink.Default(flink.Spec{Parallelism: rapid.Int32Range(0, 40).Draw(t, "parallelism")})
	s.Autoscale.MinParallelism = rapid.Int32Range(0, 10).Draw(t, "min")
	s.Autoscale.MaxParallelism = s.Autoscale.MinParallelism + rapid.Int32Range(0, 40).Draw(t, "max")
	s.Autoscale.Mode = rapid.SampledFrom([]string{"", "", "", flink.TuningAdvise, flink.TuningOff}).Draw(t, "mode")
	s.TaskManager.Slots = rapid.Int32Range(0, 5).Draw(t, "slots")
	s.Switch = rapid.SampledFrom([]string{flink.SwitchWarm, flink.SwitchCold}).Draw(t, "switch")
	return scale.Case{
		Spec: s, Window: anyWindow(t), Decisions: rapid.SliceOfN(rapid.Custom(anyDecision), 0, 5).Draw(t, "decisions"), Now: start,
		Runs: start.Add(-time.Duration(rapid.SampledFrom([]int{0, 100, 390, 1000, 100000}).Draw(t, "runs")) * time.Second),
		Most: rapid.SampledFrom([]int32{0, 0, 7, 128, math.MaxInt32}).Draw(t, "most"),
		Room: rapid.SampledFrom([]int64{-5, 0, 8 << 30, 1 << 50, math.MaxInt64}).Draw(t, "room"),
	}
}

// Whatever is measured, a decision stays within the limits of the spec, of the job's state and of the cluster.
func TestNoDecisionLeavesTheLimits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := anyCase(t)
		c.Needs = flink.Needs{Through: start.Add(-5 * time.Minute), Measured: time.Hour}
		c.Needs = scale.Remember(c)
		got, a := scale.Decide(c), c.Spec.Autoscale
		if a.Does() == flink.TuningOff && (got.Rule != "" || got.Holds != "") {
			t.Fatalf("mode is off: %+v", got)
		}
		if (got.Rule != "") != (len(got.Changes) > 0 != (got.Holds != "")) {
			t.Fatalf("%+v", got)
		}
		next := c.Spec
		for _, change := range got.Changes {
			if change.Before != c.Spec.Field(change.Field) || change.Before == change.After {
				t.Fatalf("%+v", change)
			}
			next = next.With(change.Field, change.After)
			switch change.Field {
			case flink.FieldParallelism:
				n, err := strconv.Atoi(change.After)
				most := a.MaxParallelism
				if c.Most > 0 {
					most = min(most, max(c.Most, c.Spec.Parallelism))
				}
				if err != nil || int32(n) > most || int32(n) < min(max(a.MinParallelism, 1), most) {
					t.Fatalf("%+v", change)
				}
			case flink.FieldTaskManagerMemory:
				if size, err := flink.ParseMemory(change.After); err != nil || size > c.Spec.MostMemory() {
					t.Fatalf("%+v", change)
				}
			default:
				t.Fatalf("%+v", change)
			}
		}
		room := min(c.Room, 1<<55) + c.Spec.MemoryBytes()
		if len(got.Changes) > 0 && next.MemoryBytes() > room {
			t.Fatalf("it needs %d bytes, and %d are free: %+v", next.MemoryBytes(), room, got)
		}
	})
}

// Judge has an answer to any case, and gives reasons for all but waiting.
func TestAnythingCanBeJudged(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := anyDecision(t)
		d.ProvenBy = start.Add(time.Duration(rapid.IntRange(-100, 100).Draw(t, "until")) * time.Second)
		if outcome, why := scale.Judge(anyCase(t), d); (outcome == flink.Trying) != (why == "") {
			t.Fatalf("%s, %q", outcome, why)
		}
	})
}
