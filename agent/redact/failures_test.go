package redact_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/redact"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/failures"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

func TestNoStackTraceHasASecret(t *testing.T) {
	const frame = "\n\tat com.example.Job.map(Job.java:1)"
	has := func(value string) *redact.Guard {
		return redact.New(nil, func(name string) (string, bool) { return value, name == "OF_OWNER" })
	}
	for name, c := range map[string]struct {
		guard       *redact.Guard
		stack, want string
	}{
		"the JobManager tells": {redact.New(&jobManager{}, nil), "a.E: for " + planted + frame, "a.E: for ***" + frame},
		"it does not answer":   {redact.New(&jobManager{err: errors.New("timeout")}, nil), "a.E: for " + planted + frame, ""},
		"in several lines":     {has("first line\nsecond line"), "a.E: first line\nsecond line" + frame, "a.E: *** " + strings.TrimSpace(frame)},
	} {
		seen, cause := failing(), flink.Cause{Stack: c.stack}
		seen.Runs[0].REST.Job.Cause = &cause
		masked := c.guard.Observed(t.Context(), withSecrets, seen)
		start := plan.Submit{Run: seen.Runs[0].Run}
		for place, got := range map[string]string{
			"task":    masked.Runs[0].REST.Job.Cause.Stack,
			"refusal": c.guard.Outcome(t.Context(), start, seen, plan.Outcome{Refusal: &flink.Refusal{Cause: cause}}).Refusal.Cause.Stack,
			"start":   c.guard.Outcome(t.Context(), start, seen, plan.Outcome{Err: "x", Thrown: &cause}).Thrown.Stack,
		} {
			if got != c.want {
				t.Errorf("%s, %s: got %q, want %q", name, place, got, c.want)
			}
		}
	}
}

// A job can put its data anywhere in a stack text, in the name of a task, and in the last words of a process.
func TestWithClassesOnlyNoTextOfAJobIsReported(t *testing.T) {
	const data = "zq7data"
	parts := []string{
		data, data + "." + data, data + "." + data + ": ", "\nCaused by: ", " java.io.IOException: ", " java.lang.OutOfMemoryError: Java heap space ",
		"\n\tat " + data + ".Job.map(Job.java:1)", " ", "\n", `"`, ": ", "exited with code 1: ", "Connection refused", "`waterwheel restart " + data + "`",
	}
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		text := func() (s string) {
			for range 1 + r.IntN(8) {
				s += parts[r.IntN(len(parts))]
			}
			return s
		}
		cause := func() *flink.Cause {
			stack := text()
			c := failure.OfJob(stack, text())
			c.Stack, c.At, c.By = failure.ShortStack(stack), time.Unix(1, 0), flink.ByJob
			return &c
		}
		run := failures.Run{Run: flink.Run{Term: 1, Run: 1}}
		seen := flink.Observed{Runs: []flink.RunObserved{{
			Run: run.Run, JobManager: flink.Process{State: flink.ProcessExited, Reason: data + ".LooksLikeAnError " + text()},
			REST: flink.REST{Job: &flink.JobObserved{Cause: cause()}},
		}}}
		log := failures.CountFailedStart(failures.CountObserved(flink.FailureLog{}, []failures.Run{run}, seen), run, *cause(), time.Unix(2, 0))
		sent := wire.FailureLogToProto(redact.FailureClassesOnly(log))
		if got := fmt.Sprint(sent); len(sent.GetGroups()) != 3 || strings.Contains(got, data) || strings.Contains(got, log.Groups[0].Key) {
			t.Fatalf("seed %d: %s", seed, got)
		}
		for _, g := range sent.GetGroups() {
			if c := g.GetCause(); !c.GetWithheld() || c.GetText()+c.GetTask()+g.GetStackTrace() != "" || g.GetCount() != 1 {
				t.Fatalf("seed %d: %s", seed, g)
			}
		}
	}
}

func TestASlotThatASecretNamesIsMasked(t *testing.T) {
	seen := failing()
	seen.Runs[0].REST.Job.Sources = &flink.SourcesObserved{All: []flink.SourceObserved{
		{Slot: planted, Gap: flink.Finding{Origin: planted}}, {Slot: "orders"},
	}}
	got := redact.New(&jobManager{}, nil).Observed(t.Context(), withSecrets, seen).Runs[0].REST.Job.Sources.All
	if got[0].Slot != "***" || got[0].Gap.Origin != "***" || got[1].Slot != "orders" {
		t.Errorf("got %+v", got)
	}
}

func TestADatabaseThatASecretNamesIsMasked(t *testing.T) {
	seen, named := failing(), flink.Finding{Origin: planted, Publication: planted}
	seen.Runs[0].REST.Job.Sources = &flink.SourcesObserved{All: []flink.SourceObserved{{Database: planted + ":5432/shop", Unpublished: named}}}
	got := redact.New(&jobManager{}, nil).Observed(t.Context(), withSecrets, seen).Runs[0].REST.Job.Sources.All[0]
	if got.Database != "***:5432/shop" || got.Unpublished != (flink.Finding{Origin: "***", Publication: "***"}) {
		t.Errorf("got %+v", got)
	}
}
