package framework

import (
	"context"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/source"
)

// Role selects Flink processes.
type Role string

// The roles.
const (
	JobManager  Role = "jobmanager"
	TaskManager Role = "taskmanager"
	AllRoles    Role = ""
)

// Platform is what differs between a host and Kubernetes. A fault ends with the test at the latest.
type Platform interface {
	// Path is where a URI of the state storage lies on this machine.
	Path(t *testing.T, uri string) string
	// FlinkClient reaches the JobManagers of a cluster.
	FlinkClient(cluster string) *http.Client
	// AgentView asks the active agent of a cluster.
	AgentView(ctx context.Context, cluster string) (AgentView, error)
	// Processes counts the processes or pods of a Flink in a cluster. See Job.FlinkUID.
	Processes(ctx context.Context, cluster, uid string) (int, error)
	// KillFlink kills those of one role and returns how many.
	KillFlink(t *testing.T, cluster, uid string, role Role) int
	// KillAgent returns when another process has replaced the agent.
	KillAgent(t *testing.T, cluster string)
	// StopAgent keeps the agent down until start is called.
	StopAgent(t *testing.T, cluster string) (start func())
	// KillHub returns when another process has replaced the hub and answers.
	KillHub(t *testing.T)
	// Partition drops all traffic between a cluster and the hub until heal is called.
	Partition(t *testing.T, cluster string) (heal func())
	// Freeze stops the agent and all Flink processes of a cluster where they are, until thaw is called.
	Freeze(t *testing.T, cluster string) (thaw func())
	// Crash kills the Flink processes of a cluster, which then does nothing until back is called.
	Crash(t *testing.T, cluster string) (back func())
	// Python returns an image and an interpreter with PyFlink.
	Python(t *testing.T) (image, executable string)
	// SaveLogs copies the logs of hub, agents and Flink into a directory.
	SaveLogs(ctx context.Context, dir string) error
}

// Env is a hub with two clusters, as one test sees them.
type Env struct {
	Platform

	Client    Client
	Clusters  [2]string
	Defaults  Spec   // of a ledger job that fits the platform
	Output    string // URI below which jobs write
	StateRoot string // URI
	// HighAvailability says that Flink recovers a job within its run. Without it the agent starts a new run.
	HighAvailability bool

	jobs []*Job
}

// Begin records the commands of a test below artifacts/NAME. When the test ends, its jobs are deleted. If it has failed,
// all logs are saved first.
func (e *Env) Begin(t *testing.T, name string) {
	t.Helper()
	root, err := source.Root(t.Context())
	Must(t, err)
	dependOnProduct(t, root)
	dir := filepath.Join(root, "artifacts", name, t.Name())
	Must(t, errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755)))
	log, err := os.Create(filepath.Join(dir, "commands.log"))
	Must(t, err)
	e.Client.Log = log
	t.Cleanup(func() {
		defer log.Close()
		if t.Failed() {
			e.explainFailure(t, dir)
		}
		for _, j := range e.jobs {
			if _, err := e.Client.Job(Context(t), j.Name); err == nil {
				j.Delete(t, "cancel")
			}
		}
	})
}

// dependOnProduct reads the product's directories, so that go test uses no cached result after a change in them.
func dependOnProduct(t *testing.T, root string) {
	for _, dir := range []string{"agent", "charts", "cmd", "flink", "hub", "internal", "proto", "go.sum"} {
		Must(t, filepath.WalkDir(filepath.Join(root, dir), func(_ string, _ fs.DirEntry, err error) error { return err }))
	}
}

// Run runs a waterwheel command that must succeed, and returns its output.
func (e *Env) Run(t *testing.T, args ...string) string {
	t.Helper()
	return e.RunWith(t, "", args...)
}

// RunWith is Run with standard input.
func (e *Env) RunWith(t *testing.T, stdin string, args ...string) string {
	t.Helper()
	out, err := e.Client.Run(Context(t), stdin, args...)
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return out
}

// RunFails runs a command that must fail and print a text. It returns the exit code.
func (e *Env) RunFails(t *testing.T, want, stdin string, args ...string) int {
	t.Helper()
	out, err := e.Client.Run(Context(t), stdin, args...)
	exit, failed := errors.AsType[*exec.ExitError](err)
	if !failed || !strings.Contains(out+err.Error(), want) {
		t.Fatalf("waterwheel %s: want a failure with %q, got %v\n%s", args[0], want, err, out)
	}
	return exit.ExitCode()
}

// SnapshotExists reports whether a job could start from a URI.
func (e *Env) SnapshotExists(t *testing.T, uri string) bool {
	t.Helper()
	_, err := os.Stat(filepath.Join(e.Path(t, uri), "_metadata"))
	return err == nil
}
