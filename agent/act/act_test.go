package act_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/act"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

var run1 = flink.Run{UID: "j1", Term: 1, Run: 1}

// ports write down what they are asked for.
type ports struct {
	calls []string
	err   error
	until time.Time // deadline of the last End

	fetching string
}

func (p *ports) call(format string, args ...any) error {
	p.calls = append(p.calls, fmt.Sprintf(format, args...))
	return p.err
}

func (p *ports) Ensure(_ context.Context, l flink.Launch) error { return p.call("ensure %s", l.Run) }

func (p *ports) End(ctx context.Context, r flink.Run) error {
	p.until, _ = ctx.Deadline()
	return p.call("end %s", r)
}

func (p *ports) Plan(_ context.Context, e string, g flink.Program, state string) (flink.Graph, error) {
	return flink.Graph{}, p.call("plan %s %s %s", e, g.EntryClass, state)
}

func (p *ports) Submit(_ context.Context, e string, s flink.Submission) error {
	return p.call("submit %s %s %s", e, s.JobID, s.SnapshotPath)
}

func (p *ports) Stop(_ context.Context, e, job, trigger, dir string) error {
	return p.call("stop %s %s %s %s", e, job, trigger, dir)
}

func (p *ports) Fetching(context.Context, string) string { return p.fetching }

func (p *ports) Cancel(_ context.Context, e, job string) error { return p.call("cancel %s %s", e, job) }

func seen() flink.Observed {
	return flink.Observed{Runs: []flink.RunObserved{
		{Run: flink.Run{UID: "j1", Term: 1, Run: 2}, Endpoint: "http://next"}, {Run: run1, Endpoint: "http://jm"},
	}}
}

// every action goes to its own run's port, once.
func TestEachActionIsOneCallToItsOwnRun(t *testing.T) {
	for want, a := range map[string]plan.Action{
		"ensure t1/r1":                     plan.EnsureRun{Launch: flink.Launch{Run: run1}},
		"end t1/r1":                        plan.EndRun{Run: run1},
		"plan http://jm Main s3://b/chk-7": plan.Preflight{Run: run1, Program: flink.Program{EntryClass: "Main"}, State: "s3://b/chk-7"},
		"submit http://jm id chk-1":        plan.Submit{Run: run1, Submission: flink.Submission{JobID: "id", SnapshotPath: "chk-1"}},
		"stop http://jm id trig dir":       plan.StopJob{Run: run1, JobID: "id", TriggerID: "trig", Directory: "dir"},
		"cancel http://jm id":              plan.CancelJob{Run: run1, JobID: "id"},
	} {
		p := &ports{}
		if out := act.New(p, p).Do(t.Context(), a, seen()); out != (plan.Outcome{}) || len(p.calls) != 1 || p.calls[0] != want {
			t.Errorf("%s: called %q, answered %+v", want, p.calls, out)
		}
	}
}

func TestADefiniteNoIsToldApartFromAFailure(t *testing.T) {
	p := &ports{err: fmt.Errorf("ensure: %w", &flink.Refusal{Kind: flink.RefusedJar, Cause: flink.Cause{Message: "no jar"}})}
	out := act.New(p, p).Do(t.Context(), plan.EnsureRun{}, seen())
	if out.Refusal == nil || out.Refusal.Kind != flink.RefusedJar || !strings.Contains(out.Err, "no jar") {
		t.Errorf("a refusal is answered as %+v", out)
	}
	p.err = errors.New("connection refused")
	if out := act.New(p, p).Do(t.Context(), plan.EnsureRun{}, seen()); out.Refusal != nil || out.Err != "connection refused" {
		t.Errorf("a failure is answered as %+v", out)
	}
}

type downloadError struct{ error }

func (downloadError) Fetching() string { return "1 of 3 MB" }

func TestADownloadIsWorkInProgressAndNoFailure(t *testing.T) {
	p := &ports{err: fmt.Errorf("ensure: %w", downloadError{errors.New("not yet")})}
	if out := act.New(p, p).Do(t.Context(), plan.EnsureRun{}, seen()); out != (plan.Outcome{AtWork: true, Fetching: "1 of 3 MB"}) {
		t.Errorf("a download is answered as %+v", out)
	}
}

func TestWhatDidNotEndIsNotWaitedForAsLongAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for again, want := range map[bool]time.Duration{false: 30 * time.Second, true: 3 * time.Second} {
			p := &ports{}
			act.New(p, p).Do(t.Context(), plan.EndRun{Run: run1, Again: again}, seen())
			if got := time.Until(p.until); got != want {
				t.Errorf("tried before: %v; given %s, want %s", again, got, want)
			}
		}
	})
}

// slow runs main() for longer than a pass may take.
type slow struct {
	*ports
	main time.Duration
}

func (s slow) Plan(ctx context.Context, e string, g flink.Program, state string) (flink.Graph, error) {
	select {
	case <-time.After(s.main):
		return s.ports.Plan(ctx, e, g, state)
	case <-ctx.Done():
		return flink.Graph{}, s.call("gave up")
	}
}

func TestASlowMainIsWaitedForInSeveralPassesAndRunsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := slow{&ports{err: &flink.Refusal{Kind: flink.RefusedProgram}}, 90 * time.Second}
		d, start := act.New(p, p), time.Now()
		var out plan.Outcome
		for out.AtWork = true; out.AtWork; {
			began := time.Now()
			out = d.Do(t.Context(), plan.Preflight{Run: run1}, seen())
			if took := time.Since(began); took > 5*time.Second {
				t.Fatalf("a pass waited for %s", took)
			}
		}
		if took := time.Since(start); took != p.main || out.Refusal == nil || len(p.calls) != 1 {
			t.Errorf("after %s: %+v, called %q", took, out, p.calls)
		}
		d.Do(t.Context(), plan.Preflight{Run: run1}, seen())
		next := run1
		next.Run = 2 // the spec changed meanwhile
		d.Do(t.Context(), plan.Preflight{Run: next}, seen())
		if synctest.Wait(); len(p.calls) != 2 || p.calls[1] != "gave up" {
			t.Errorf("called %q", p.calls)
		}
	})
}

func TestNothingIsKeptOfASlowMainWhoseJobHasLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := slow{&ports{}, 90 * time.Second}
		d := act.New(p, p)
		d.Do(t.Context(), plan.Preflight{Run: run1}, seen())
		d.Forget(run1.UID)
		if synctest.Wait(); len(p.calls) != 1 || p.calls[0] != "gave up" {
			t.Errorf("called %q", p.calls)
		}
		if out := d.Do(t.Context(), plan.Preflight{Run: run1}, seen()); !out.AtWork {
			t.Errorf("the earlier answer was kept: %+v", out)
		}
	})
}

func TestAJarThatIsFetchedIsNamedWhileItIsWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := slow{&ports{fetching: "fetching https://repo.example.org/a.jar: 3 of 80 MiB"}, 8 * time.Second}
		d := act.New(p, p)
		for want, program := range map[string]flink.Program{p.fetching: {Fetched: true}, "": {}} {
			preflight := plan.Preflight{Run: run1, Program: program}
			if out := d.Do(t.Context(), preflight, seen()); !out.AtWork || out.Fetching != want {
				t.Errorf("%+v: answered %+v", program, out)
			}
			d.Do(t.Context(), preflight, seen())
		}
	})
}

func TestARunWhoseAddressIsNotKnownIsNotCalled(t *testing.T) {
	p := &ports{}
	out := act.New(p, p).Do(t.Context(), plan.CancelJob{Run: flink.Run{UID: "j1", Term: 1, Run: 9}, JobID: "id"}, seen())
	if out.Err == "" || len(p.calls) != 0 {
		t.Errorf("called %q, answered %+v", p.calls, out)
	}
}

// seats writes down where programs are to run.
type seats struct {
	*ports
	jars []string
}

func (s *seats) Plan(_ context.Context, _ string, p flink.Program, _ string) (flink.Graph, error) {
	s.jars = append(s.jars, p.Seat.Jar)
	return flink.Graph{}, nil
}

func (s *seats) Submit(_ context.Context, _ string, p flink.Submission) error {
	s.jars = append(s.jars, p.Seat.Jar)
	return nil
}

func TestAProgramGoesToItsSeatInASharedFlink(t *testing.T) {
	s, at := &seats{ports: &ports{}}, seen()
	for i := range at.Runs {
		at.Runs[i].Shared = &flink.Sharing{Jar: at.Runs[i].Run.String()}
	}
	for _, a := range []plan.Action{plan.Preflight{Run: run1}, plan.Submit{Run: run1}} {
		if out := act.New(s, s).Do(t.Context(), a, at); out != (plan.Outcome{}) {
			t.Errorf("%s: %+v", a.Kind(), out)
		}
	}
	if len(s.jars) != 2 || s.jars[0] != run1.String() || s.jars[1] != run1.String() {
		t.Errorf("programs went to %v", s.jars)
	}
}
