package tune_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/tune"
)

// quietJob runs with the default sizes, in a place that can resize its pods.
type quietJob struct {
	tune.Case

	t *testing.T
}

var (
	idle    = flink.Figures{UsedCores: 0.04}
	loaded  = flink.Figures{UsedCores: 0.9}
	starved = flink.Figures{UsedCores: 0.08, Busy: 1}
)

func newQuietJob(t *testing.T) *quietJob {
	run, spec := flink.Run{UID: "u", Term: 1, Run: 1}, flink.Default(flink.Spec{})
	j := &quietJob{t: t}
	j.Now = time.Unix(1e9, 0)
	j.Order = flink.Order{UID: "u", Term: 1, Generation: 1, Spec: spec, Annotations: map[string]string{flink.MinCPUAnnotation: "0.05"}}
	j.Memory.Current = &plan.RunRecord{Run: run, Spec: spec, Generation: 1, Phase: plan.PhaseProven}
	j.Memory.Said.Situation = plan.InSync
	j.Seen.Runs = []flink.RunObserved{{Run: run, Reservation: flink.Reservation{Least: 50}}}
	return j
}

// does lets the agent look every ten seconds.
func (j *quietJob) does(f flink.Figures, lasts time.Duration) *quietJob {
	for end := j.Now.Add(lasts); j.Now.Before(end); {
		j.Now = j.Now.Add(10 * time.Second)
		f.At = j.Now
		j.Use = tune.NextUse(j.Use, j.Order, f, j.Now)
		j.Memory.Tuning = tune.Next(j.Case)
	}
	return j
}

func (j *quietJob) reserves(want float64) {
	j.t.Helper()
	tuning := j.Memory.Tuning
	cost := flink.CostOf(j.Order.Spec, flink.Status{State: flink.Running, Decisions: tuning.Decisions})
	if cost.Cores != want || tuning.Reserving.Lowered.IsZero() != (want == 1) || len(tuning.Overrides) > 0 || tuning.Version != 0 {
		j.t.Fatalf("the job reserves %v cores, want %v and no new version: %+v", cost.Cores, want, tuning)
	}
}

func (j *quietJob) says(want string) {
	j.t.Helper()
	if all := j.Memory.Tuning.Decisions; len(all) == 0 || !strings.Contains(all[len(all)-1].Why, want) {
		j.t.Fatalf("the last decision lacks %q: %+v", want, all)
	}
}

func TestEachDoubtGivesAJobItsCPUBackAtOnce(t *testing.T) {
	for want, happen := range map[string]func(*quietJob) flink.Figures{
		"has load":       func(*quietJob) flink.Figures { return loaded },
		"load, so":       func(*quietJob) flink.Figures { return starved },
		"is not known":   func(*quietJob) flink.Figures { return flink.Figures{} },
		"changing":       func(j *quietJob) flink.Figures { j.Memory.Next = &plan.RunRecord{}; return idle },
		"failing":        func(j *quietJob) flink.Figures { j.Memory.Said.Situation = plan.TasksNotRunning; return idle },
		"fixed":          func(j *quietJob) flink.Figures { j.Order.Annotations = nil; return idle },
		"there is quota": func(j *quietJob) flink.Figures { j.Seen.Runs[0].Reservation.Obstacle = "there is quota"; return idle },
	} {
		j := newQuietJob(t)
		j.does(idle, 2*time.Minute).reserves(1)
		j.does(idle, 10*time.Second).reserves(0.1)
		j.does(happen(j), 10*time.Second).reserves(1)
		j.says(want)
	}
}

func TestAJobWithBurstsIsLoweredEverMoreRarely(t *testing.T) {
	j := newQuietJob(t)
	for wait := 2 * time.Minute; wait < time.Hour; wait *= 2 {
		j.does(idle, wait).reserves(1)
		j.does(idle, 10*time.Second).reserves(0.1)
		j.does(loaded, 10*time.Second).reserves(1)
	}
	if all := j.Memory.Tuning.Decisions; len(all) != 2 {
		t.Errorf("the reservation has %d decisions, which push others out", len(all))
	}
}

func TestAnUndoneLoweringReturnsOnlyAfterAnEdit(t *testing.T) {
	j := newQuietJob(t).does(idle, 3*time.Minute)
	target := strconv.Itoa(int(j.Memory.Tuning.Last))
	j.Order.Requests = []flink.Request{{Verb: flink.UndoDecision, Target: target, NotAfter: j.Now.Add(time.Minute)}}
	j.does(idle, 10*time.Second).reserves(1)
	j.does(idle, 3*time.Hour).reserves(1)
	j.Order.Generation++
	j.does(idle, 10*time.Second).reserves(0.1)
}

func TestAPlaceThatCannotRaiseAReservationDoesNotLowerIt(t *testing.T) {
	j := newQuietJob(t)
	j.Seen.Runs[0].Reservation.Obstacle = "there is a quota"
	j.does(idle, time.Hour).reserves(1)
	j.says("is not lowered: there is a quota")
	j.Seen.Runs[0].Reservation = flink.Reservation{Least: 50, IsDeferred: true}
	j.does(idle, 2*time.Hour).reserves(1)
	j.says("its node has no room")
	if n := j.Memory.Tuning.Last; n != 2 {
		t.Errorf("the agent has said it %d times, want each once", n)
	}
}
