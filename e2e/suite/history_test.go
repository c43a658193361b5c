//go:build e2e && !kind

package suite

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/internal/example/compile"
)

//go:embed testdata/Counts.java
var countsSource []byte

func TestHistoryEndsWhatWasRefused(t *testing.T) {
	job := newCounts(t, setup(t))
	env := job.env
	job.edit(t, "", "first")
	old := job.savepoint(t)

	t.Log("A refused restart does not empty the job at the next edit")
	job.failToRestart(t, "--empty")
	job.edit(t, "", "first", "second")
	job.checkSetbacks(t, "first", 0)

	t.Log("Nor does it take the job to an old snapshot, at a rollback or at an edit")
	job.failToRestart(t, "--from="+old)
	env.Run(t, "rollback", job.Name, "--wait", timeout)
	job.checkSetbacks(t, "first", 0)
	job.edit(t, "", "first", "second", "third")
	job.checkSetbacks(t, "first", 0)

	t.Log("An undelete brings back the version that ran last")
	job.Suspend(t)
	env.RunWith(t, job.broken(), "apply", "-f", "-", "--wait", timeout)
	env.Run(t, "delete", "job", job.Name, "--wait", timeout)
	env.Run(t, "undelete", job.Name, "--wait", timeout)
	env.Run(t, "resume", job.Name, "--wait", timeout)
	job.WaitReady(t)
	job.checkSetbacks(t, "first", 0)
	job.checkSetbacks(t, "third", 0)
}

func TestHistoryCountsAConsentOnce(t *testing.T) {
	job := newCounts(t, setup(t))
	env := job.env
	consent := func(id string) string { return fmt.Sprintf("  stateChange: {id: %q, state: empty}", id) }
	// refuseRemoval returns the id that is offered instead of one that must not count.
	refuseRemoval := func(id string) string {
		t.Helper()
		offered := job.refuse(t, job.manifest(consent(id), "kept"), "apply", "-f", "-")
		if offered == id {
			t.Fatalf("the refusal offers the id %s again", id)
		}
		return offered
	}

	t.Log("A rollback does not bring allowNonRestoredState back")
	job.edit(t, "  allowNonRestoredState: true", "kept")
	job.edit(t, "", "kept", "added")
	withFirstState := job.savepoint(t)
	used := job.refuse(t, "", "rollback", job.Name)
	job.checkSetbacks(t, "added", 0)

	t.Log("An old manifest does not give up state that was gathered since")
	job.edit(t, consent(used), "kept")
	job.edit(t, "", "kept", "added")
	unused := refuseRemoval(used)
	job.checkSetbacks(t, "kept", 0)
	job.checkSetbacks(t, "added", 1)

	t.Log("An id that was never used does not cover another state of the same operator")
	job.edit(t, "", "kept", "added")
	env.Run(t, "restart", job.Name, "--from", withFirstState, "--wait", timeout)
	job.WaitNewRun(t)
	refuseRemoval(unused)

	t.Log("A used id does not count again for the very state that it named, and the offered one does")
	offered := refuseRemoval(used)
	env.Run(t, "allow-change", job.Name, "--id", offered, "--state", "empty", "--wait", timeout)
	job.WaitNewRun(t)
	job.checkSetbacks(t, "kept", 1)
}

// countsJob runs testdata/Counts.java.
type countsJob struct {
	*framework.Job

	env *framework.Env
	dir string
}

func newCounts(t *testing.T, env *framework.Env) countsJob {
	t.Helper()
	program := compile.Program{Name: "counts", Sources: fstest.MapFS{"Counts.java": {Data: countsSource}}}
	path, err := compile.Jar(t.Context(), program, compile.Options{FlinkLib: flinkLib})
	framework.Must(t, err)
	job := env.NewJob("counts")
	job.Spec.Jar, job.Spec.SHA256, job.Spec.Class = "file://"+path, "", "Counts"
	return countsJob{Job: job, env: env, dir: env.Path(t, job.Output)}
}

// manifest gives the job further fields, and a count for each uid.
func (j countsJob) manifest(extra string, uids ...string) string {
	j.Spec.Extra, j.Spec.Args = extra, append([]string{j.dir}, uids...)
	return j.Manifest()
}

func (j countsJob) edit(t *testing.T, extra string, uids ...string) {
	t.Helper()
	j.env.RunWith(t, j.manifest(extra, uids...), "apply", "-f", "-", "--settled", timeout)
	j.WaitReady(t)
}

const missingClass = "org.example.Missing"

// broken is a manifest that the agent refuses.
func (j countsJob) broken() string {
	edited := *j.Job
	edited.Spec.Class = missingClass
	return edited.Manifest()
}

func (j countsJob) failToRestart(t *testing.T, flag string) {
	t.Helper()
	j.env.RunFails(t, missingClass, j.broken(), "apply", "-f", "-", "--wait", timeout)
	j.env.RunFails(t, missingClass, "", "restart", j.Name, flag, "--wait", timeout)
}

func (j countsJob) savepoint(t *testing.T) string {
	t.Helper()
	return strings.TrimSpace(j.env.Run(t, "snapshot", "create", j.Name, timeout))
}

// refuse runs a command that would remove the count "added", and returns the id of its refusal. The run must continue.
func (j countsJob) refuse(t *testing.T, stdin string, args ...string) string {
	t.Helper()
	before := j.WaitCheckpoint(t)
	j.env.RunFails(t, "(uid added)", stdin, append(args, "--wait", timeout)...)
	j.CheckUndisturbed(t, before, 0)
	return refusedChangeID(t, j.env, j.Job)
}

// checkSetbacks waits for the next count of an operator, and checks how often it has not continued from the count before.
func (j countsJob) checkSetbacks(t *testing.T, uid string, want int) {
	t.Helper()
	read := func() []string {
		text, err := os.ReadFile(filepath.Join(j.dir, uid))
		framework.Must(t, err)
		return strings.Fields(string(text))
	}
	known := len(read())
	framework.Eventually(t, "the next count of "+uid, func(context.Context) error {
		return framework.Unless(len(read()) > known, nil, "it has written %d", known)
	})
	var setbacks []string
	last := 0
	for _, line := range read() {
		count, err := strconv.Atoi(line)
		framework.Must(t, err)
		if count != last+1 {
			setbacks = append(setbacks, fmt.Sprintf("from %d to %d", last, count))
		}
		last = count
	}
	if t.Logf("%s has counted to %d, with the setbacks %q", uid, last, setbacks); len(setbacks) != want {
		t.Fatalf("want %d setbacks", want)
	}
}
