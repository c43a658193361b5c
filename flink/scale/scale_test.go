package scale_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/scale"
)

var start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// job is a case of a job with four tasks that runs for a long time and keeps up.
func job(edit ...func(*scale.Case)) scale.Case {
	c := scale.Case{
		Spec: flink.Default(flink.Spec{Parallelism: 4, Autoscale: flink.Autoscale{MinParallelism: 2, MaxParallelism: 20}}),
		Runs: start.Add(-time.Hour), Room: 1 << 40, Now: start,
	}
	c.Window = looks(30, func(int) flink.Load { return load(1000, 0.75, 0) })
	for _, e := range edit {
		e(&c)
	}
	return c
}

// looks are so many, one every 10 s, until start. of gets the number of the look.
func looks(n int, of func(i int) flink.Load) []flink.Load {
	var out []flink.Load
	for i := range n {
		l := of(i)
		l.At, l.Over = start.Add(time.Duration(i+1-n)*10*time.Second), 10*time.Second
		out = append(out, l)
	}
	return out
}

// load is a source that reads so many records per second, and a sink that is busy. So many records wait.
func load(rate, busy, lag float64) flink.Load {
	return flink.Load{Heap: 0.5, CPU: -1, Vertices: []flink.VertexLoad{
		{ID: "1", Name: "clicks", Source: true, Parallelism: 4, Rate: rate, Busy: 0.1, MostBusy: 0.12, Lag: lag},
		{ID: "2", Name: "count", Parallelism: 4, Rate: rate, Busy: busy, MostBusy: min(busy*1.05, 1), Lag: -1},
	}}
}

// behind has a job whose load grew a minute ago: so many records per second arrive, and it reads 1300.
func behind(arriving float64) func(*scale.Case) {
	return func(c *scale.Case) {
		c.Window = looks(30, func(i int) flink.Load {
			if i < 24 {
				return load(1000, 0.75, 0)
			}
			return load(1300, 1, (arriving-1300)*10*float64(i-23))
		})
	}
}

func undone(rule, before, after string, ago time.Duration) func(*scale.Case) {
	return func(c *scale.Case) {
		c.Decisions = append(c.Decisions, flink.Decision{
			ID: 1, At: start.Add(-ago), EndedAt: start.Add(-ago), By: flink.ByAutoscale, Rule: rule, Outcome: flink.Undone,
			Changes: []flink.Change{{Field: flink.FieldParallelism, Before: before, After: after}},
		})
	}
}

func TestWhatIsDecided(t *testing.T) {
	quiet := func(c *scale.Case) {
		c.Window = looks(30, func(int) flink.Load { return load(300, 0.2, 0) })
		c.Needs = flink.Needs{Through: start, Measured: time.Hour, Peaks: []flink.Peak{{Tasks: 2}}}
	}
	for name, c := range map[string]struct {
		edit        func(*scale.Case)
		more        func(*scale.Case)
		rule, value string
		holds       string
	}{
		"a job that keeps up stays":          {},
		"four times the load":                {edit: behind(4000), rule: scale.MoreTasks, value: "18"},
		"never above the limit":              {edit: behind(9000), rule: scale.MoreTasks, value: "20"},
		"never above what the state allows":  {edit: behind(9000), more: func(c *scale.Case) { c.Most = 12 }, rule: scale.MoreTasks, value: "12"},
		"what fits in place of the run":      {edit: behind(9000), more: func(c *scale.Case) { c.Room = 2 << 30 }, rule: scale.MoreTasks, value: "8"},
		"what fits into a quota of CPU":      {edit: behind(9000), more: podsLeft(3), rule: scale.MoreTasks, value: "7"},
		"a full quota of CPU":                {edit: behind(9000), more: podsLeft(0), rule: scale.NoRoom, holds: "requests.cpu"},
		"fewer tasks in a full cluster":      {edit: quiet, more: func(c *scale.Case) { c.Room = 0 }, rule: scale.FewerTasks, value: "2"},
		"no room":                            {edit: behind(4000), more: func(c *scale.Case) { c.Room = 0 }, rule: scale.NoRoom, holds: "Add nodes"},
		"the limit is reached":               {edit: behind(4000), more: func(c *scale.Case) { c.Spec.Autoscale.MaxParallelism = 4 }, rule: scale.AtLimit, holds: "spec.autoscale.parallelism.max"},
		"more tasks did not help":            {edit: behind(4000), more: undone(scale.MoreTasks, "4", "8", 30*time.Minute), rule: scale.NoGain, holds: "sink or an external service"},
		"more tasks did not help long ago":   {edit: behind(4000), more: undone(scale.MoreTasks, "4", "8", 3*time.Hour), rule: scale.MoreTasks, value: "7"},
		"fewer tasks after a calm time":      {edit: quiet, rule: scale.FewerTasks, value: "2"},
		"a slot for each task of a vertex":   {edit: quiet, more: fixedTasks(3), rule: scale.FewerTasks, value: "3"},
		"not so soon after more":             {edit: quiet, more: undone(scale.FewerTasks, "4", "2", 30*time.Minute)},
		"nothing with mode off":              {edit: behind(4000), more: func(c *scale.Case) { c.Spec.Autoscale.Mode = flink.TuningOff }},
		"nothing right after a start":        {edit: behind(4000), more: func(c *scale.Case) { c.Runs = start.Add(-30 * time.Second) }},
		"a key has most of the records":      {edit: behind(4000), more: busiestTask(0.3), rule: scale.FewKeys, holds: "a few keys"},
		"the program fixes the slowest":      {edit: behind(4000), more: func(c *scale.Case) { c.Spec.Parallelism = 8 }, rule: scale.FixedTasks, holds: "The program limits"},
		"a source that cannot tell its lag":  {edit: behind(4000), more: unknownLag, rule: scale.MoreTasks, value: "16"},
		"a source without busy time is slow": {edit: behind(4000), more: slowSource, rule: scale.MoreTasks, value: "18"},
		"one of two sources":                 {edit: behind(4000), more: secondSource, rule: scale.MoreTasks, value: "16"},
		"whole TaskManagers":                 {edit: behind(3000), more: func(c *scale.Case) { c.Spec.TaskManager.Slots = 8 }, rule: scale.MoreTasks, value: "16"},
		"tasks that do not help":             {edit: longBehind, more: undone(scale.MoreTasks, "4", "8", 30*time.Minute), rule: scale.SpareTasks, value: "2"},
		"nothing while another one is tried": {edit: behind(4000), more: func(c *scale.Case) { c.Decisions = []flink.Decision{{Outcome: flink.Trying}} }},
		"into limits that changed":           {more: func(c *scale.Case) { c.Spec.Autoscale.MinParallelism = 6 }, rule: scale.KeepLimits, value: "6"},
		"more memory if the heap stays full": {edit: func(c *scale.Case) { heap(c, 0.93) }, rule: scale.MoreMemory, value: "768Mi"},
	} {
		t.Run(name, func(t *testing.T) {
			facts := job()
			for _, e := range []func(*scale.Case){c.edit, c.more} {
				if e != nil {
					e(&facts)
				}
			}
			got := scale.Decide(facts)
			value := ""
			if len(got.Changes) == 1 {
				value = got.Changes[0].After
			}
			if got.Rule != c.rule || value != c.value || !strings.Contains(got.Holds, c.holds) || (got.Holds == "") != (c.holds == "") {
				t.Errorf("%+v", got)
			}
		})
	}
}

func podsLeft(taskManagers int32) func(*scale.Case) {
	return func(c *scale.Case) { c.Pods = flink.PodRoom{Limit: "requests.cpu", TaskManagers: taskManagers} }
}

// busiestTask has so much of the time of the second vertex's tasks busy on average, and one of them always.
func busiestTask(busy float64) func(*scale.Case) {
	return func(c *scale.Case) {
		for i := range c.Window {
			c.Window[i].Vertices[1].Busy, c.Window[i].Vertices[1].MostBusy = busy, 1
		}
	}
}

// fixedTasks has a source with so many tasks in a job with ten.
func fixedTasks(n int32) func(*scale.Case) {
	return func(c *scale.Case) {
		c.Spec.Parallelism = 10
		for i := range c.Window {
			c.Window[i].Vertices[0].Parallelism, c.Window[i].Vertices[1].Parallelism = n, 10
		}
	}
}

func unknownLag(c *scale.Case) {
	for i := range c.Window {
		v := &c.Window[i].Vertices[0]
		v.Lag = -1
		if i >= 24 {
			v.BackPressure = 0.9
		}
	}
}

func slowSource(c *scale.Case) {
	for i := range c.Window {
		v := c.Window[i].Vertices
		v[0].Busy, v[0].MostBusy, v[1].Busy, v[1].MostBusy = -1, -1, 0.3, 0.3
	}
}

// secondSource reads as much as the first, and has no lag.
func secondSource(c *scale.Case) {
	for i := range c.Window {
		other := c.Window[i].Vertices[0]
		other.ID, other.Name, other.Lag = "3", "orders", 0
		c.Window[i].Vertices = append([]flink.VertexLoad{other}, c.Window[i].Vertices...)
	}
}

func longBehind(c *scale.Case) {
	c.Window = looks(30, func(i int) flink.Load { return load(1300, 1, 1e6+1e4*float64(i)) })
}

// An agent keeps each new advice in the job's short history, so advice changes only if the job does.
func TestAdviceDoesNotChangeFromLookToLook(t *testing.T) {
	c := job(behind(4000))
	c.Spec.Autoscale.Mode = flink.TuningAdvise
	first := scale.Decide(c)
	c.Decisions = []flink.Decision{{ID: 1, At: start, By: flink.ByAutoscale, Rule: first.Rule, Changes: first.Changes, Outcome: flink.Advised}}
	behind(4300)(&c)
	if got := scale.Decide(c); got.Changes[0] != first.Changes[0] {
		t.Errorf("%+v, and then %+v", first, got)
	}
	c.Spec.Autoscale.Mode = flink.TuningOn
	if got := scale.Decide(c); got.Changes[0] == first.Changes[0] {
		t.Errorf("old advice is carried out: %+v", got)
	}
	c.Decisions = []flink.Decision{{ID: 1, At: start, By: flink.ByAutoscale, Rule: scale.AtLimit, Why: "a reason", Outcome: flink.Advised}}
	for holds, edit := range map[string]func(*scale.Case){
		"a reason": func(c *scale.Case) { c.Window = looks(30, func(int) flink.Load { return load(1300, 0.95, 1000) }) },
		"":         func(c *scale.Case) { c.Window = looks(30, func(int) flink.Load { return load(1000, 0.7, 0) }) },
	} {
		edit(&c)
		c.Spec.Autoscale.MaxParallelism = 4
		if got := scale.Decide(c); got.Holds != holds {
			t.Errorf("%+v, want %q", got, holds)
		}
	}
}

func heap(c *scale.Case, full float64) {
	for i := range c.Window {
		c.Window[i].Heap = full
	}
}

func TestAChangeIsJudgedByWhatItPromised(t *testing.T) {
	facts := job(behind(4000))
	advice := scale.Decide(facts)
	d := flink.Decision{
		At: start, By: flink.ByAutoscale, Rule: advice.Rule, Pace: advice.Pace, Changes: advice.Changes, Outcome: flink.Trying,
		ProvenBy: start.Add(advice.ProvenBy),
	}
	tasks, _ := strconv.Atoi(advice.Changes[0].After)
	after := func(rate, busy, growth float64, looked int) scale.Case {
		c := job()
		c.Spec.Parallelism = int32(tasks)
		c.Window = looks(looked, func(i int) flink.Load { return load(rate, busy, 100_000+growth*10*float64(i)) })
		for i := range c.Window {
			c.Window[i].At = c.Window[i].At.Add(4 * time.Minute)
			for k := range c.Window[i].Vertices {
				c.Window[i].Vertices[k].Parallelism = int32(tasks)
			}
		}
		c.Now, c.Runs = start.Add(4*time.Minute), start.Add(time.Minute)
		return c
	}
	for name, c := range map[string]struct {
		facts scale.Case
		want  flink.Outcome
	}{
		"it catches up":                  {after(5200, 1, -1200, 10), flink.Proven},
		"it reads more, though too few":  {after(3900, 1, 1000, 10), flink.Proven},
		"it reads no more, for a moment": {after(1300, 1, 2700, 5), flink.Trying},
		"it reads no more":               {after(1300, 1, 2700, 16), flink.Undone},
		"it keeps up with less effort":   {after(1300, 0.3, -660, 16), flink.Proven},
		"it does not run yet":            {facts, flink.Trying},
	} {
		if got, why := scale.Judge(c.facts, d); got != c.want {
			t.Errorf("%s: %s, %s", name, got, why)
		}
	}
}

func TestTakingTasksAwayIsJudged(t *testing.T) {
	decided := func(rule string, pace flink.Pace) flink.Decision {
		return flink.Decision{At: start.Add(-10 * time.Minute), By: flink.ByAutoscale, Rule: rule, Pace: pace, ProvenBy: start.Add(-5 * time.Minute)}
	}
	calm, limited := flink.Pace{Read: 1000, Arrived: 1000}, flink.Pace{Read: 1300, Arrived: 4000}
	for name, c := range map[string]struct {
		d     flink.Decision
		facts scale.Case
		want  flink.Outcome
	}{
		"it keeps up":                        {decided(scale.FewerTasks, calm), job(), flink.Proven},
		"it falls behind":                    {decided(scale.FewerTasks, limited), job(behind(4000)), flink.Undone},
		"it falls behind since more arrives": {decided(scale.FewerTasks, calm), job(behind(4000)), flink.Proven},
		"it reads as much as with more":      {decided(scale.SpareTasks, limited), job(longBehind), flink.Proven},
		"it reads less than with more":       {decided(scale.SpareTasks, flink.Pace{Read: 2000, Arrived: 4000}), job(longBehind), flink.Undone},
	} {
		c.facts.Runs = start.Add(-9 * time.Minute)
		if got, why := scale.Judge(c.facts, c.d); got != c.want {
			t.Errorf("%s: %s, %s", name, got, why)
		}
	}
}

// Without a limit in the spec, memory grows to twice what the spec says, and not to twice what it grew to.
func TestMemoryDoesNotGrowWithoutLimit(t *testing.T) {
	c := job()
	c.Spec.TaskManager.Memory = "1Gi"
	heap(&c, 0.95)
	var sizes []string
	for range 5 {
		got := scale.Decide(c)
		if got.Rule != scale.MoreMemory {
			break
		}
		sizes = append(sizes, got.Changes[0].After)
		c.Spec = c.Spec.With(got.Changes[0].Field, got.Changes[0].After)
		c.Decisions = append(c.Decisions, flink.Decision{At: start, By: flink.ByAutoscale, Rule: got.Rule, Changes: got.Changes, Outcome: flink.Proven})
	}
	if got := strings.Join(sizes, " "); got != "1536Mi 2048Mi" {
		t.Errorf("it grew to %s", got)
	}
}
