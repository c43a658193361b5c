package reconcile

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// line is a host with two cores. The name of each job ends with its priority.
type line struct {
	starts

	now time.Time
}

func newLine(jobs ...string) *line {
	l := &line{now: time.Unix(1000, 0)}
	for _, job := range jobs {
		l.runs(job)
	}
	return l
}

func priorityOf(job string) int32 { return int32(job[len(job)-1] - '0') }

func (l *line) runs(job string) {
	l.set(job, priorityOf(job), plan.Plan{Situation: plan.InSync}, l.now)
}

func (l *line) wantStarts(t *testing.T, after time.Duration, asking []string, want ...string) {
	t.Helper()
	l.now = l.now.Add(after)
	began := slices.DeleteFunc(slices.Clone(asking), func(job string) bool { return !l.take(job, priorityOf(job), 2, l.now) })
	if fmt.Sprint(began) != fmt.Sprint(want) {
		t.Fatalf("of %v, %v have started, want %v", asking, began, want)
	}
}

func TestJobsThatFailTogetherStartInTheOrderOfTheirPriority(t *testing.T) {
	all := []string{"a0", "b0", "c1", "d2", "e3"}
	l := newLine(all...)
	l.wantStarts(t, 0, all, "d2", "e3")
	l.wantStarts(t, time.Second, all[:3], "c1")
	l.wantStarts(t, 10*time.Second, all[:2])
	l.runs("e3")
	l.wantStarts(t, time.Second, []string{"b0", "a0"}, "a0")
}

func TestACoreCarriesOnlySoManyStarts(t *testing.T) {
	l, began := newLine(), 0
	for i := range 100 {
		if l.take(fmt.Sprint(i), 0, 2, l.now) {
			began++
		}
	}
	for i := range 100 {
		if job := fmt.Sprint(i); l.of[job].beganAt.IsZero() && l.take(job, 0, 2, l.now) {
			began++
		}
	}
	if began != 2*startsPerCore {
		t.Errorf("%d of 100 jobs start at once on two cores", began)
	}
}

func TestAStartThatHangsHoldsUpNoOtherForLong(t *testing.T) {
	all := []string{"a0", "b0", "c0"}
	l := newLine(all...)
	l.wantStarts(t, 0, all, "a0", "b0")
	l.wantStarts(t, startHolds-time.Second, all[2:])
	l.wantStarts(t, time.Second, all[2:], "c0")
}

func TestAJobWaitsOnlyAMomentForThoseThatStillRun(t *testing.T) {
	l := newLine("a0", "b1", "c1")
	l.wantStarts(t, 0, []string{"a0"})
	l.wantStarts(t, othersNoticeIn, []string{"a0"}, "a0")
}
