package framework

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/example"
)

const ledgerKeys = 10

// Job is the job of one test. Change its Spec, then Apply it.
type Job struct {
	Object // as the hub last showed it

	Name   string
	Spec   Spec
	Output string // URI that it writes to
	// FlinkUID names the job's Flink processes. It is the job's uid, unless the job shares a Flink.
	FlinkUID string

	env     *Env
	rolling Rolling
}

var jobCount atomic.Int32

// NewJob returns a ledger job for the first cluster, with a name that no other test has. It is not applied yet.
func (e *Env) NewJob(prefix string) *Job {
	name := fmt.Sprintf("%s-%d", prefix, jobCount.Add(1))
	j := &Job{Name: name, Spec: e.Defaults, Output: e.Output + "/" + name, env: e}
	j.Spec.Cluster, j.Spec.State, j.Spec.Class = e.Clusters[0], "running", example.MainClass
	j.Spec.Parallelism, j.Spec.UpgradeMode, j.Spec.Switch, j.Spec.Settle = 1, "savepoint", "warm", "10s"
	j.Spec.Args = []string{"--out", j.Output, "--rate", "100", "--keys", strconv.Itoa(ledgerKeys)}
	j.SetRolling(RollAtCheckpoints)                          // only committed files show what a crash has repeated
	j.Spec.JavaOptions = []string{"-XX:TieredStopAtLevel=1"} // these JVMs live for seconds, and start faster so
	e.jobs = append(e.jobs, j)
	return j
}

// Rolling says when a ledger job ends a file.
type Rolling string

// The values of the job's argument --rolling.
const (
	RollByDefault     Rolling = "default"
	RollAtCheckpoints Rolling = "checkpoint"
	RollAsBulk        Rolling = "bulk"
)

// SetRolling changes the spec of a ledger job. With RollByDefault its ledger includes the open files, so no task may crash.
func (j *Job) SetRolling(r Rolling) {
	args := slices.Clone(j.Spec.Args)
	if i := slices.Index(args, "--rolling"); i >= 0 {
		args = slices.Delete(args, i, i+2)
	}
	args = append(args, "--rolling", string(r))
	j.Spec.Args, j.rolling = args, r
}

// WithFlinkDefaults gives a ledger job Flink's default rolling, unless it writes to object storage, which shows no open file.
func (j *Job) WithFlinkDefaults() *Job {
	if strings.HasPrefix(j.Output, "file:") {
		j.SetRolling(RollByDefault)
	}
	return j
}

// Start applies a new job and waits until it runs, without state.
func (j *Job) Start(t *testing.T) *Job {
	t.Helper()
	j.Apply(t)
	j.WaitReady(t)
	if f := j.Flink(t); !f.Running || f.Restored != "" {
		t.Fatalf("%s is Ready for the first time, and Flink says %+v", j.Name, f)
	}
	return j
}

// Apply sends the spec to the hub.
func (j *Job) Apply(t *testing.T) {
	t.Helper()
	j.env.RunWith(t, j.Manifest(), "apply", "-f", "-")
}

// Delete deletes the job by a policy and waits until it is gone.
func (j *Job) Delete(t *testing.T, policy string) {
	t.Helper()
	Eventually(t, "the hub to accept the deletion", func(ctx context.Context) error { // not during a move
		_, err := j.env.Client.Run(ctx, "", "delete", "job", j.Name, "--policy", policy)
		return err
	})
	j.env.Run(t, "wait", "job/"+j.Name, "--for", "deleted", "--timeout", Timeout.String())
}

// runName finds the uid of a Flink in the address of its Service or the path of its log.
var runName = regexp.MustCompile(`(?://j|/runs/)([\w-]+)-t\d+-r\d+`)

// Wait reads the job from the hub until ok accepts it.
func (j *Job) Wait(t *testing.T, what string, ok func(Object) bool) {
	t.Helper()
	j.WaitUpTo(t, Timeout, what, ok)
}

// WaitUpTo is Wait with a limit that the product promises.
func (j *Job) WaitUpTo(t *testing.T, limit time.Duration, what string, ok func(Object) bool) {
	t.Helper()
	began := time.Now()
	o, err := j.env.Client.WaitJob(Context(t), j.Name, limit, ok)
	j.Object, j.FlinkUID = o, o.Metadata.UID
	if m := runName.FindStringSubmatch(o.Status.Links.FlinkUI + " " + strings.Join(o.Status.Links.Logs, " ")); m != nil {
		j.FlinkUID = m[1]
	}
	if err != nil {
		t.Fatalf("waiting until %s is %s: %v", j.Name, what, err)
	}
	if took := time.Since(began); took > worthLogging {
		t.Logf("%s is %s after %.0f s", j.Name, what, took.Seconds())
	}
}

// Refresh reads the job from the hub.
func (j *Job) Refresh(t *testing.T) {
	t.Helper()
	j.Wait(t, "known to the hub", func(Object) bool { return true })
}

// WaitReady waits until the job runs its newest spec.
func (j *Job) WaitReady(t *testing.T) {
	t.Helper()
	j.Wait(t, "Ready", Object.Ready)
}

// WaitReported is WaitReady by a report that the agent sends from now on.
func (j *Job) WaitReported(t *testing.T) {
	t.Helper()
	since := time.Now()
	j.Wait(t, "reported Ready", func(o Object) bool { return o.Ready() && o.Status.AsOf.After(since) })
}

// WaitNewRun waits until another run than the last one seen is Ready.
func (j *Job) WaitNewRun(t *testing.T) {
	t.Helper()
	old := j.Status.Flink.JobID
	j.Wait(t, "Ready in a new run", func(o Object) bool { return o.Ready() && o.Status.Flink.JobID != old })
}

// WaitStopped waits until the job is in a state and has no process.
func (j *Job) WaitStopped(t *testing.T, state string) {
	t.Helper()
	j.Wait(t, state, func(o Object) bool { return o.Status.State == state })
	j.WaitProcesses(t, j.Spec.Cluster, 0)
}

// WaitProcesses waits until the job's Flink has so many processes or pods in a cluster.
func (j *Job) WaitProcesses(t *testing.T, cluster string, want int) {
	t.Helper()
	Eventually(t, fmt.Sprintf("%d processes of %s in %s", want, j.Name, cluster), func(ctx context.Context) error {
		n, err := j.env.Processes(ctx, cluster, j.FlinkUID)
		return Unless(n == want, err, "there are %d", n)
	})
}

// WaitWhy waits until `waterwheel why` prints a text, in any case.
func (j *Job) WaitWhy(t *testing.T, want string) {
	t.Helper()
	Eventually(t, fmt.Sprintf("%q in `why %s`", want, j.Name), func(ctx context.Context) error {
		why, err := j.env.Client.Run(ctx, "", "why", j.Name)
		why = strings.ReplaceAll(why, j.Name, "JOB") // the name must not stand in for the cause
		return Unless(strings.Contains(strings.ToLower(why), strings.ToLower(want)), err, "it says: %s", why)
	})
}

// WaitAgent asks the job's agent itself until ok accepts the status, which becomes the job's.
func (j *Job) WaitAgent(t *testing.T, what string, ok func(Status) bool) (view AgentView) {
	t.Helper()
	Eventually(t, fmt.Sprintf("%s %s at its agent", j.Name, what), func(ctx context.Context) (err error) {
		view, err = j.env.AgentView(ctx, j.Spec.Cluster)
		s := view.Job(j.Metadata.UID)
		return Unless(ok(s), err, "run %d is %s: %s", s.Run, s.Situation, s.Message)
	})
	j.Status = view.Job(j.Metadata.UID)
	return view
}

// Kill kills the job's processes of a role, which must be so many.
func (j *Job) Kill(t *testing.T, role Role, want int) {
	t.Helper()
	if n := j.env.KillFlink(t, j.Spec.Cluster, j.FlinkUID, role); n != want {
		t.Fatalf("killed %d processes of %s, want %d", n, j.Name, want)
	}
}

// Suspend stops the job with a savepoint.
func (j *Job) Suspend(t *testing.T) {
	t.Helper()
	j.Spec.State = "suspended"
	j.Apply(t)
	j.WaitStopped(t, "Suspended")
}

// Resume starts a suspended job, which must continue from the savepoint of its stop.
func (j *Job) Resume(t *testing.T) {
	t.Helper()
	saved := j.Status.Snapshot
	j.Spec.State = "running"
	j.Apply(t)
	j.WaitReady(t)
	if f := j.CheckFromSavepoint(t); saved.Kind != "savepoint" || f.Restored != NormalPath(saved.Path) {
		t.Fatalf("%s was suspended with %s %s and resumed from %s", j.Name, saved.Kind, saved.Path, f.Restored)
	}
}

// Upgrade applies the spec and waits for the new run, which must continue from a savepoint.
func (j *Job) Upgrade(t *testing.T) {
	t.Helper()
	j.Apply(t)
	j.WaitNewRun(t)
	j.CheckFromSavepoint(t)
}
