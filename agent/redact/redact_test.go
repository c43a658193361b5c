package redact_test

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/agent/redact"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/secret"
)

const planted = "Zq7Planted9x"

// jobManager has the planted secret, and notes what it is asked for.
type jobManager struct {
	asked [][]string
	err   error
}

func (j *jobManager) Secrets(_ context.Context, _, salt string, variables, files []string) ([]secret.Print, error) {
	j.asked = append(j.asked, slices.Concat(variables, files))
	if j.err != nil {
		return nil, j.err
	}
	return secret.PrintsOf(salt, planted), nil
}

var withSecrets = flink.Order{UID: "a", Spec: flink.Spec{
	Env:   []flink.Variable{{Name: "DB", Secret: flink.KeyOf{Name: "db", Key: "password"}}, {Name: "REGION", Value: "eu"}},
	Files: []flink.File{{Path: "key.json", Secret: flink.KeyOf{Name: "db", Key: "key"}}, {Path: "rules", Content: "a"}},
	SQL:   "INSERT INTO t VALUES ('$(REGION)', '$(OF_OWNER)', '$(WATERWHEEL_FILES)')",
	PodTemplate: `{"spec":{"volumes":[{"name":"v","secret":{"secretName":"db"}}],"containers":[{"name":"flink",
		"env":[{"name":"POD","valueFrom":{"secretKeyRef":{"name":"db","key":"a"}}}],"volumeMounts":[{"name":"v","mountPath":"/etc/db"}]}]}}`,
}}

// failing has the planted secret in each text that a run can have.
func failing() flink.Observed {
	text := "java.lang.OutOfMemoryError: Java heap space at " + planted
	cause := &flink.Cause{Class: "java.lang.OutOfMemoryError", Message: text, Network: text, Outer: text, Task: text}
	process := flink.Process{FatalTask: &flink.Cause{Message: text}, Reason: "exited with code 1: " + text, Waiting: "container flink keeps crashing: it exited with code 1 (Other): " + text}
	return flink.Observed{Newest: &flink.NewestCheckpoint{Err: "http 500: " + text}, Runs: []flink.RunObserved{{
		Run: flink.Run{UID: "a", Term: 1, Run: 1}, JobManager: process, TaskManagers: []flink.Process{process},
		REST: flink.REST{
			Reachable: true, JobsListed: true, Err: "http 500: " + text, Job: &flink.JobObserved{Cause: cause, CheckpointFailure: text},
			Trigger: &flink.Trigger{Failure: cause}, Program: &flink.Main{Cause: cause},
		},
	}}}
}

func TestNoObservationHasASecret(t *testing.T) {
	onHost := func(name string) (string, bool) { return planted, name == "OF_OWNER" }
	for name, c := range map[string]struct {
		guard *redact.Guard
		left  string
	}{
		"the JobManager tells":    {redact.New(&jobManager{}, nil), "Java heap space at ***"},
		"it does not answer":      {redact.New(&jobManager{err: errors.New("timeout")}, nil), "Java heap space (the text stays in the log"},
		"the agent has the value": {redact.New(nil, onHost), "Java heap space at ***"},
	} {
		seen := c.guard.Observed(t.Context(), withSecrets, failing())
		if text, err := json.Marshal(seen); err != nil || strings.Contains(string(text), planted) {
			t.Errorf("%s: %s, %v", name, text, err)
		}
		cause := seen.Runs[0].REST.Job.Cause
		if !strings.Contains(cause.Message, c.left) || !strings.HasPrefix(seen.Runs[0].JobManager.Reason, "exited with code 1: java.lang.OutOfMemoryError: "+c.left) {
			t.Errorf("%s: %q and %q, want %q", name, cause.Message, seen.Runs[0].JobManager.Reason, c.left)
		}
		if got, want := failure.ClassifyCause(cause, failure.AtRunning), failure.ClassifyCause(failing().Runs[0].REST.Job.Cause, failure.AtRunning); got != want {
			t.Errorf("%s: healing sees %q instead of %q", name, got.ID, want.ID)
		}
	}
}

func TestAJobManagerIsAskedOnceAndOnlyAfterAFailure(t *testing.T) {
	j := &jobManager{}
	g := redact.New(j, nil)
	healthy := flink.Observed{Runs: []flink.RunObserved{{REST: flink.REST{Reachable: true, JobsListed: true, Job: &flink.JobObserved{}}}}}
	g.Observed(t.Context(), withSecrets, healthy)
	if g.Text(t.Context(), "a", ""); len(j.asked) > 0 {
		t.Errorf("a healthy job was asked for %v", j.asked)
	}
	g.Observed(t.Context(), withSecrets, failing())
	g.Observed(t.Context(), withSecrets, failing())
	if want := []string{"DB", "OF_OWNER", "POD", "key.json", "/etc/db"}; len(j.asked) != 1 || !slices.Equal(j.asked[0], want) {
		t.Errorf("asked for %v, want once for %v", j.asked, want)
	}
}

func TestClassOnly(t *testing.T) {
	for _, c := range []struct {
		headed     bool
		text, want string
	}{
		{true, "Running since 10:00:00Z, from checkpoint 3", "Running since 10:00:00Z, from checkpoint 3"},
		{
			true, "Generation 2 was refused: org.postgresql.util.PSQLException: Key (email)=(ada@example.org) exists. Generation 1 keeps running",
			"Generation 2 was refused: org.postgresql.util.PSQLException (details stay in the cluster)",
		},
		{
			true, "Run t1/r2 has ended (its JobManager ended with exit code 1: Ada). Run `waterwheel restart a --from PATH`",
			"Run t1/r2 has ended: ended with exit code 1 (details stay in the cluster)",
		},
		{false, "Ada is unknown", "(details stay in the cluster)"},
		{false, "spec.python: line 3: KeyError: 'Ada'", "KeyError (details stay in the cluster)"},
	} {
		if got := redact.ClassOnly(c.text, c.headed); got != c.want {
			t.Errorf("\n got %s\nwant %s", got, c.want)
		}
	}
}

func TestNoAnswerOfACheckHasASecret(t *testing.T) {
	seen := failing()
	name := "filter on " + planted
	change := flink.RefusedChange{ID: "3f9a1c2b7d10", Empty: true, Operators: name, ReplayNotes: name}
	verdict := &flink.StateVerdict{Parts: []flink.PartVerdict{{Name: name, Changes: []string{name}}}}
	for kind, out := range map[string]plan.Outcome{
		"a report":        {Graph: &flink.Graph{Report: name}},
		"a refused check": {Graph: &flink.Graph{Lost: []flink.LostState{{Name: name}}, Change: change, Verdict: verdict}},
		"a refused start": {Refusal: &flink.Refusal{Cause: flink.Cause{Message: name}, Change: change, Verdict: verdict}},
	} {
		out = redact.New(&jobManager{}, nil).Outcome(t.Context(), plan.Preflight{Run: seen.Runs[0].Run}, seen, out)
		text, err := json.Marshal(out)
		if err != nil || strings.Contains(string(text), planted) || kind != "a report" && !strings.Contains(string(text), change.ID) {
			t.Errorf("%s: %s, %v", kind, text, err)
		}
	}
}
