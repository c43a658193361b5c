package figures

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/waterwheel-io/waterwheel/flink"
)

func anyJob(string) bool { return true }

func TestADayOfFiguresIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := New(anyJob)
		for i := range 30 * 60 * 6 { // 30 hours, every ten seconds
			f := flink.Unmeasured(time.Now())
			f.Records = float64(i)
			k.Put("c1", "j", []flink.Figures{f})
			time.Sleep(10 * time.Second)
		}
		hour, day := k.Past("j")
		if len(hour) < 59 || len(hour) > 61 || len(day) < 143 || len(day) > 145 {
			t.Errorf("%d minutes and %d times ten minutes", len(hour), len(day))
		}
		last := float64(30*60*6 - 1)
		if got := hour[len(hour)-1].Records; math.Abs(got-last) > 6 || hour[0].Records >= got || hour[0].Lag >= 0 {
			t.Errorf("the last minute has %g, want about %g; the first %+v", got, last, hour[0])
		}
		if now, ok := k.Now("j"); !ok || now.Records != last {
			t.Errorf("now %+v, %t", now, ok)
		}
		time.Sleep(time.Hour)
		if _, ok := k.Now("j"); ok {
			t.Error("figures of an hour ago are those of now")
		}
	})
}

func TestFiguresOfAJobThatIsGoneAreDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		k := New(func(uid string) bool { return uid == "stays" })
		for _, uid := range []string{"stays", "gone"} {
			k.Put("c1", uid, []flink.Figures{flink.Unmeasured(time.Now())})
		}
		time.Sleep(tidied)
		k.Put("c1", "stays", []flink.Figures{flink.Unmeasured(time.Now())})
		if len(k.clusters()) != 1 {
			t.Errorf("%v", k.clusters())
		}
	})
}

func TestMetricsHaveOnlyWhatIsKnown(t *testing.T) {
	k := New(anyJob)
	f := flink.Unmeasured(time.Now())
	f.Lag, f.WatermarkDelay, f.LateRows = 12, 65, 2
	k.Put("c1", "j", []flink.Figures{f})
	e := Export{Keep: k, Called: func(uid, cluster string) (Name, bool) { return Name{"default", uid, cluster}, true }}
	want := []string{
		"job_lag_is_lower_bound c1 j j default 0", "job_lag_records c1 j j default 12", "job_late_rows_per_second c1 j j default 2",
		"job_watermark_delay_seconds c1 j j default 65", "jobs_not_exported 0",
	}
	if got := scrape(t, e); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
	if size := int(reflect.TypeFor[series]().Size()); size > bytesPerJob*11/10 {
		t.Errorf("the figures of a job take %d bytes, and bytesPerJob says %d", size, bytesPerJob)
	}
}

// scrape has a line for each series: its name, the values of its labels, and its value.
func scrape(t *testing.T, c prometheus.Collector) (lines []string) {
	t.Helper()
	r := prometheus.NewPedanticRegistry()
	r.MustRegister(c)
	all, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, family := range all {
		for _, m := range family.GetMetric() {
			words := []string{strings.TrimPrefix(family.GetName(), "waterwheel_")}
			for _, l := range m.GetLabel() {
				words = append(words, l.GetValue())
			}
			lines = append(lines, fmt.Sprint(strings.Join(words, " "), " ", m.GetGauge().GetValue()))
		}
	}
	return lines
}

func TestFiguresEndWithTheWorkThatTheyMeasured(t *testing.T) {
	now := time.Now()
	started := flink.Transition{At: now.Add(-time.Hour), State: flink.Running, Run: 1}
	later := func(s flink.JobState, run int32) flink.Transition {
		return flink.Transition{At: now.Add(time.Second), State: s, Run: run}
	}
	for name, c := range map[string]struct {
		history []flink.Transition
		shown   bool
	}{
		"running":                   {[]flink.Transition{started}, true},
		"while the next run starts": {[]flink.Transition{started, later(flink.Upgrading, 1)}, true},
		"in the next run":           {[]flink.Transition{started, later(flink.Running, 2)}, false},
		"failing":                   {[]flink.Transition{started, later(flink.Failing, 1)}, false},
		"back after a failure":      {[]flink.Transition{started, later(flink.Failing, 1), later(flink.Running, 1)}, false},
		"suspended":                 {[]flink.Transition{started, later(flink.Suspended, 1)}, false},
		"in another cluster":        {[]flink.Transition{later(flink.Running, 1)}, false},
		"cut off":                   {[]flink.Transition{{}}, false},
	} {
		k, last := New(anyJob), c.history[len(c.history)-1]
		k.Status = func(string) flink.Status {
			return flink.Status{State: last.State, Run: last.Run, Transitions: c.history}
		}
		k.Put("c1", "j", []flink.Figures{{At: now, Records: 20, Restarts: 3}})
		if f, ok := k.Now("j"); (ok && max(f.Records, f.Lag) >= 0) != c.shown || ok && f.Restarts != 3 {
			t.Errorf("%s: %+v, %t", name, f, ok)
		}
	}
}

func TestHealthyJobsDoNotHideOneThatIsDown(t *testing.T) {
	jobs := []Job{{Name: Name{"t", "cut-off", "b"}, Wanted: true}, {Name: Name{"t", "paused", "a"}, Status: flink.Status{State: flink.Suspended}}}
	for i := range MaxExported {
		jobs = append(jobs, Job{Name: Name{"t", fmt.Sprint(i), "a"}, Wanted: true, Status: flink.Status{State: flink.Running}})
	}
	jobs = append(jobs, Job{Name: Name{"t", "bad", "a"}, Wanted: true, Status: flink.Status{
		State: flink.Failed, Decisions: []flink.Decision{{Outcome: flink.Stopped, Rule: "same-record"}},
		Transitions: []flink.Transition{{State: flink.Running}, {State: flink.Failing, At: time.Unix(5, 0)}, {State: flink.Failing, At: time.Unix(9, 0)}},
	}})
	got := scrape(t, Health{Jobs: slices.Values(jobs), Clusters: maps.All(map[string]bool{"a": true, "b": false})})
	for line, want := range map[string]bool{
		"job_down a bad bad t 1": true, "job_stopped a bad bad same-record t 1": true, "job_last_failure_timestamp_seconds a bad bad t 5": true,
		"job_down a paused paused t 0": true, "job_down a 0 0 t 0": true, "job_down a 1999 1999 t 0": false,
		"cluster_connected b 0": true, "job_state b cut-off cut-off Unknown t 1": true, "job_down b cut-off cut-off t 0": false,
	} {
		if slices.Contains(got, line) != want {
			t.Errorf("%s: exported should be %t", line, want)
		}
	}
}

func TestJobsBeyondTheLimitAreCounted(t *testing.T) {
	k, jobs := New(anyJob), []Job{}
	for _, name := range []string{"a", "b", "c"} {
		k.Put("c1", name, []flink.Figures{{At: time.Now()}})
		jobs = append(jobs, Job{Job: name})
	}
	called := func(uid, _ string) (Name, bool) { return Name{Job: uid}, true }
	got := scrape(t, Export{Keep: k, Called: called, MaxJobs: 1})
	got = append(got, scrape(t, Health{Jobs: slices.Values(jobs), Clusters: maps.All(map[string]bool{}), MaxJobs: 1})...)
	if !slices.Contains(got, "jobs_not_exported 2") || !slices.Contains(got, "job_states_not_exported 2") {
		t.Errorf("exported %q", got)
	}
}

func TestSlotsThatNoJobReadsAreExported(t *testing.T) {
	rests := flink.Status{State: flink.Suspended, Findings: []flink.Finding{{Kind: flink.SlotRests}}}
	got := scrape(t, Health{
		Jobs: slices.Values([]Job{{Name: Name{"t", "paused", "a"}, Status: rests}}), Clusters: maps.All(map[string]bool{}),
		DeletedSlots: maps.All(map[Name]int{{"t", "gone", "a"}: 2}),
	})
	if !slices.Contains(got, "job_deleted_slots a gone gone t 2") || !slices.Contains(got, "job_finding a false paused paused SlotRests t 1") {
		t.Errorf("exported %q", got)
	}
}
