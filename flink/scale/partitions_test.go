package scale_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/scale"
)

// slowKafka is a job whose source reads 10 records/s with each task that has a partition, while three times as many arrive.
// Its count of waiting records falls, as it does between two fetches. It has a vertex behind a shuffle with little to do.
func slowKafka(tasks, partitions int32, edit ...func(source, count *flink.VertexLoad)) scale.Case {
	c := job()
	c.Spec.Parallelism, c.Spec.TaskManager.Slots, c.Most = tasks, 8, 128
	c.Spec.Autoscale = flink.Autoscale{MaxParallelism: 8, MaxLag: "30s"}
	readers := float64(min(tasks, partitions))
	c.Window = looks(30, func(i int) flink.Load {
		l := load(10*readers, 0.02, 100*readers*float64(30-i))
		source, count := &l.Vertices[0], &l.Vertices[1]
		source.Parallelism, source.Partitions, count.Parallelism = tasks, partitions, tasks
		source.Busy, source.MostBusy, source.Saturated, source.LagSeconds = readers/float64(tasks), 1, true, float64(i)*20/3
		for _, e := range edit {
			e(source, count)
		}
		return l
	})
	return c
}

func TestPartitionsLimitTheScale(t *testing.T) {
	shuffled := func(sourceBusy float64) func(source, count *flink.VertexLoad) {
		return func(source, count *flink.VertexLoad) {
			source.Busy, source.MostBusy, source.BackPressure, count.Busy, count.MostBusy = sourceBusy, sourceBusy, 1-sourceBusy, 1, 1
		}
	}
	oneSlot := func(c scale.Case) scale.Case {
		c.Spec.TaskManager.Slots = 1
		return c
	}
	for name, c := range map[string]struct {
		facts      scale.Case
		rule, want string
	}{
		"up to the partitions":               {slowKafka(1, 2), scale.MoreTasks, "2"},
		"no further":                         {slowKafka(2, 2), scale.FewPartitions, "The source has 2 Kafka partitions"},
		"one partition":                      {slowKafka(1, 1), scale.FewPartitions, "The source has 1 Kafka partition,"},
		"idle tasks in the same TaskManager": {slowKafka(8, 2), scale.FewPartitions, "The source has 2"},
		"idle TaskManagers":                  {oneSlot(slowKafka(8, 2)), scale.SpareTasks, "2"},
		"as few as divide them as well":      {oneSlot(slowKafka(1, 12)), scale.MoreTasks, "6"},
		"work behind a shuffle":              {slowKafka(2, 2, shuffled(0.05)), scale.MoreTasks, "8"},
		"only for what the source can read":  {oneSlot(slowKafka(2, 2, shuffled(0.7))), scale.MoreTasks, "4"},
		"no timestamps":                      {slowKafka(1, 2, func(s, _ *flink.VertexLoad) { s.LagSeconds = -1 }), scale.MoreTasks, "2"},
		"a second source with more partitions": {slowKafka(2, 2, func(s, o *flink.VertexLoad) {
			*o = *s
			o.ID, o.Partitions = "2", 6
		}), scale.MoreTasks, "6"},
	} {
		got := scale.Decide(c.facts)
		text := got.Holds
		if len(got.Changes) > 0 {
			text = got.Changes[0].After
		}
		if got.Rule != c.rule || !strings.HasPrefix(text, c.want) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestNoStepStopsEventTime(t *testing.T) {
	withEventTime := func(tasks, partitions int32, eventTime flink.EventTime) scale.Case {
		c := slowKafka(tasks, partitions, func(source, window *flink.VertexLoad) {
			source.Busy, source.MostBusy, source.BackPressure, window.Busy, window.MostBusy = 0.05, 0.05, 0.95, 1, 1
		})
		c.Window[len(c.Window)-1].EventTime = eventTime
		return c
	}
	if got := scale.Decide(withEventTime(2, 3, flink.EventTime{MostTasks: 3})); len(got.Changes) == 0 || got.Changes[0].After != "3" {
		t.Errorf("with three partitions: %+v", got)
	}
	if got := scale.Decide(withEventTime(2, 2, flink.EventTime{MostTasks: 2})); len(got.Changes) > 0 || !strings.Contains(got.Holds, "event time") {
		t.Errorf("with a task for each partition: %+v", got)
	}
	for eventTime, want := range map[flink.EventTime]flink.Outcome{
		{}: flink.Proven, {Awaited: true}: flink.Trying, {Awaited: true, Stands: true}: flink.Undone,
	} {
		c := withEventTime(4, 2, eventTime)
		step := flink.Decision{At: c.Runs.Add(-time.Minute), Rule: scale.MoreTasks, Pace: flink.Pace{Read: 5}}
		if got, why := scale.Judge(c, step); got != want {
			t.Errorf("a step with %+v is %s: %s", eventTime, got, why)
		}
	}
}

func TestAddedPartitionsAreUsed(t *testing.T) {
	a := scale.Decide(slowKafka(2, 2))
	said := flink.Decision{At: start, By: flink.ByAutoscale, Rule: a.Rule, Why: a.Holds, Pace: a.Pace, Outcome: flink.Advised}
	for _, mode := range []string{flink.TuningOn, flink.TuningAdvise} {
		c := slowKafka(2, 4)
		c.Spec.Autoscale.Mode = mode
		undone(scale.MoreTasks, "2", "8", time.Minute)(&c)
		c.Decisions[0].Pace = a.Pace
		c.Decisions = append(c.Decisions, said)
		if got := scale.Decide(c); len(got.Changes) != 1 || got.Changes[0].After != "4" {
			t.Errorf("mode %s: %+v", mode, got)
		}
	}
	c := slowKafka(8, 4)
	c.Decisions = []flink.Decision{said}
	if got := scale.Decide(c); got.Holds == said.Why {
		t.Errorf("with 4 partitions: %s", got.Holds)
	}
}

func TestAStepWithoutGainIsNeverProven(t *testing.T) {
	a := scale.Decide(job(behind(4000)))
	d := flink.Decision{At: start.Add(-6 * time.Minute), By: flink.ByAutoscale, Rule: a.Rule, Pace: a.Pace, Changes: a.Changes}
	buffering := load(1300, 1, 0)
	buffering.Vertices[0].Rate = 4000
	for name, c := range map[string]struct {
		now   flink.Load
		retry bool
	}{
		"as full as before":                 {load(1300, 1, 0), false},
		"the source fills buffers":          {buffering, false},
		"half the load takes half the time": {load(650, 0.5, 0), true},
		"nothing arrives":                   {load(0, 0, 0), true},
	} {
		facts := job()
		facts.Runs, facts.Window = start.Add(-5*time.Minute), looks(20, func(int) flink.Load { return c.now })
		if d.Outcome, d.Why = scale.Judge(facts, d); d.Outcome != flink.Undone {
			t.Errorf("%s: %s: %s", name, d.Outcome, d.Why)
		}
		again := job(behind(4000))
		again.Decisions = []flink.Decision{d}
		if got := scale.Decide(again); (got.Rule == scale.MoreTasks) != c.retry {
			t.Errorf("%s, and behind again: %+v", name, got)
		}
	}
}
