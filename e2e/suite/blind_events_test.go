//go:build e2e && !kind

package suite

import (
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/suite/internal/blind"
)

// blindVersion is what the rounds change in the manifest, apart from the cluster.
type blindVersion struct {
	edits, parallelism int
	setting            blind.Setting
}

// blindJob is the job of TestBlind, with a hub and agents of its own.
type blindJob struct {
	*framework.Job
	env *framework.Env

	version           blindVersion // that the owner wants
	earlier           blindVersion // before the last edit
	earlierGeneration int32

	flink   framework.FlinkJob // after the last step
	summary blindSummary
	steps   []string // of this round, for its line
	waived  bool     // it runs with an option that gives up exactly-once
}

type stepOutcome string

const (
	stepDone     stepOutcome = "done"
	stepRefused  stepOutcome = "refused"  // the tasks never stopped
	stepReturned stepOutcome = "returned" // they stopped, and the job is back without the change
	stepWaived   stepOutcome = "waived"
)

func startBlindJob(t *testing.T) *blindJob {
	jar, err := blind.Build(t.Context(), flinkLib)
	framework.Must(t, err)
	env := host.New(t, bin, flinkVersion)
	j := &blindJob{Job: env.NewJob("blind"), env: env, version: blindVersion{parallelism: 1}}
	j.Spec.Jar, j.Spec.Class = "file://"+jar, blind.MainClass
	j.Spec.Sizing = "  checkpointing: {interval: 1s}\n  taskManager: {memory: 1Gi, slots: 2}" // the state also fits on the heap
	framework.Must(t, j.apply(t))
	j.Refresh(t)
	j.prove(t)
	return j
}

// command returns the refusal of a command. Any other failure ends the test.
func (j *blindJob) command(t *testing.T, stdin string, args ...string) (refusal error) {
	const failed, invalid, conflict = 1, 2, 5
	_, err := j.env.Client.Run(framework.Context(t), stdin, args...)
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || !slices.Contains([]int{failed, invalid, conflict}, exit.ExitCode()) {
		framework.Must(t, err)
	}
	return err
}

func (j *blindJob) apply(t *testing.T) (refusal error) {
	options := map[string]string{"state.backend.type": "rocksdb"}
	if s := j.version.setting; s.Key != "" {
		options[s.Key] = s.Value
	}
	lines := []string{"  flinkConfiguration:"}
	for key, value := range options {
		lines = append(lines, fmt.Sprintf("    %q: %q", key, value))
	}
	j.Spec.Extra = strings.Join(lines, "\n")
	j.Spec.Args, j.Spec.Parallelism = []string{j.Output, strconv.Itoa(j.version.edits)}, j.version.parallelism
	return j.command(t, j.Manifest(), "apply", "-f", "-")
}

// request does what the job's owner does for an event.
func (j *blindJob) request(t *testing.T, event blind.Event) (refusal error) {
	here := j.Spec.Cluster
	other := j.env.Clusters[1-slices.Index(j.env.Clusters[:], here)]
	switch event {
	case blind.Edit:
		j.earlier, j.earlierGeneration = j.version, j.Metadata.Generation
		j.earlier.setting = blind.Setting{} // a setting comes with this edit
		j.version.edits++
	case blind.Rescale:
		j.version.parallelism = j.version.parallelism%3 + 1 // on the same TaskManager, with one more, with one fewer
	case blind.Move:
		j.Spec.Cluster = other
	case blind.Rollback:
		j.version = j.earlier
		return j.command(t, "", "rollback", j.Name, "--to", fmt.Sprint(j.earlierGeneration))
	case blind.Restart:
		return j.command(t, "", "restart", j.Name)
	case blind.Drain:
		j.Spec.Cluster = other
		j.command(t, "", "drain", here, "--to", other, timeout) // it also fails if the job returns: its cluster tells the outcome
		j.env.Run(t, "uncordon", here)
		return nil
	case blind.Suspend:
		if err := j.command(t, "", "suspend", j.Name); err != nil || !j.waitAccepted(t) {
			return err
		}
		return j.command(t, "", "resume", j.Name)
	}
	return j.apply(t)
}

// cause requests an event, and proves that the job has all its state afterwards.
func (j *blindJob) cause(t *testing.T, event blind.Event) stepOutcome {
	outcome, stopped := j.step(t, string(event), func() error { return j.request(t, event) })
	if outcome == stepDone && (!stopped || j.flink.Parallelism != j.version.parallelism) {
		t.Fatalf("the %s counts as done: want new tasks with parallelism %d, Flink says %+v", event, j.version.parallelism, j.flink)
	}
	return outcome
}

// takeBack applies a version without the round's change. The job must take it.
func (j *blindJob) takeBack(t *testing.T, to blindVersion) {
	j.version = to
	outcome, _ := j.step(t, "take back", func() error { return j.apply(t) })
	if outcome == stepRefused && j.Status.ObservedGeneration == j.Metadata.Generation { // no manifest withdraws a restart
		outcome = j.cause(t, blind.Restart)
	}
	if outcome != stepDone {
		t.Fatal("the owner cannot take the change back")
	}
}

func (j *blindJob) step(t *testing.T, name string, request func() (refusal error)) (outcome stepOutcome, stopped bool) {
	before, detail := j.flink, ""
	defer func() {
		if !isSameStart(before, j.flink) {
			name += " by " + j.way(t)
		}
		j.steps = append(j.steps, strings.Join(strings.Fields(fmt.Sprintf("%s %s%.200s", name, outcome, detail)), " "))
	}()
	refusal := request()
	j.waived = refusal == nil && j.version.setting.WaivesExactlyOnce() && j.waitAccepted(t)
	if j.waived {
		return stepWaived, true
	}
	j.prove(t)
	stopped = !isSameStart(before, j.flink)
	switch {
	case refusal != nil && stopped:
		t.Fatalf("the job restarted after this refusal: %v", refusal)
	case refusal != nil:
		detail = ": " + refusal.Error()
	case j.Status.Cluster != j.Spec.Cluster:
		detail = ": " + j.summary.moveMessage
	case !j.summary.UpToDate:
		detail = ": " + j.Status.Message
	default:
		return stepDone, stopped
	}
	j.Spec.Cluster = j.Status.Cluster
	if stopped {
		return stepReturned, true
	}
	return stepRefused, false
}
