package operator

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/shell"
)

// Deployment is a FlinkDeployment in a cluster.
type Deployment struct {
	Name      string
	Namespace string // empty: that of kubectl's context
	Context   string // of kubectl; empty: the current one
}

// Object is what counts here of a FlinkDeployment.
type Object struct {
	JSON []byte // all of it
	Spec struct {
		Job struct {
			State string `json:"state"`
		} `json:"job"`
	} `json:"spec"`
	Status struct {
		LifecycleState string `json:"lifecycleState"`
		Error          string `json:"error"`
		JobStatus      struct {
			State                string `json:"state"`
			UpgradeSavepointPath string `json:"upgradeSavepointPath"`
			SavepointInfo        struct {
				LastSavepoint struct {
					Location string `json:"location"`
				} `json:"lastSavepoint"`
			} `json:"savepointInfo"`
		} `json:"jobStatus"`
	} `json:"status"`
}

// LastSavepoint is the newest savepoint that the operator has recorded, also of a job that runs; empty: none.
func (o Object) LastSavepoint() string {
	for _, path := range []string{o.Status.JobStatus.SavepointInfo.LastSavepoint.Location, o.Status.JobStatus.UpgradeSavepointPath} {
		if strings.Contains(path, "/") { // after a last-state upgrade the operator writes a placeholder
			return path
		}
	}
	return ""
}

// Running reports whether the job runs and is to run. Only then the operator stops it with a savepoint.
func (o Object) Running() bool {
	return o.Status.JobStatus.State == "RUNNING" && o.Spec.Job.State != "suspended"
}

// Suspended reports whether the operator has stopped the job for good.
func (o Object) Suspended() bool { return o.Status.LifecycleState == "SUSPENDED" }

// Get reads the object.
func (d Deployment) Get(ctx context.Context) (Object, error) {
	out, err := d.kubectl(ctx, "get", "flinkdeployments.flink.apache.org", d.Name, "-o", "json")
	if err != nil {
		return Object{}, err
	}
	o := Object{JSON: out}
	if err := json.Unmarshal(out, &o); err != nil {
		return Object{}, fmt.Errorf("read FlinkDeployment %s: %w", d.Name, err)
	}
	return o, nil
}

// The two changes that this package makes. A stop always takes a savepoint, and a later start continues from it.
const (
	stop  = `{"spec":{"job":{"state":"suspended","upgradeMode":"savepoint"}}}`
	start = `{"spec":{"job":{"state":"running"}}}`
)

// GetCommand prints the object, for people.
func (d Deployment) GetCommand() string {
	return shell.Line(d.words("get", "flinkdeployment", d.Name, "-o", "yaml")...)
}

// StopCommand is what Stop does, for people.
func (d Deployment) StopCommand() string { return shell.Line(d.words(patch(d.Name, stop)...)...) }

// StartCommand is what Start does, for people.
func (d Deployment) StartCommand() string { return shell.Line(d.words(patch(d.Name, start)...)...) }

func patch(name, change string) []string {
	return []string{"patch", "flinkdeployments.flink.apache.org", name, "--type", "merge", "-p", change}
}

// Stop has the operator stop the job with a savepoint, and waits until it has. An error after the change says that it stands.
func (d Deployment) Stop(ctx context.Context, every time.Duration) (Object, error) {
	if _, err := d.kubectl(ctx, patch(d.Name, stop)...); err != nil {
		return Object{}, err
	}
	for {
		o, err := d.Get(ctx)
		switch {
		case err == nil && o.Suspended():
			return o, nil
		case ctx.Err() != nil:
			return o, fmt.Errorf("FlinkDeployment %s is not suspended: it is %s %s", d.Name, o.Status.LifecycleState, oneLine(o.Status.Error))
		}
		select {
		case <-ctx.Done():
		case <-time.After(every):
		}
	}
}

// Start has the operator start the job again, from the savepoint that Stop took.
func (d Deployment) Start(ctx context.Context) error {
	_, err := d.kubectl(ctx, patch(d.Name, start)...)
	return err
}

func (d Deployment) words(args ...string) []string {
	words := []string{"kubectl"}
	if d.Context != "" {
		words = append(words, "--context", d.Context)
	}
	if d.Namespace != "" {
		words = append(words, "--namespace", d.Namespace)
	}
	return append(words, args...)
}

func (d Deployment) kubectl(ctx context.Context, args ...string) ([]byte, error) {
	words := d.words(args...)
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	var out, said bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &said
	err := cmd.Run()
	if errors.Is(err, exec.ErrNotFound) {
		return nil, errors.New("kubectl is not installed: it is needed to reach the cluster of the FlinkDeployment")
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %s", shell.Line(words...), err, oneLine(said.String()))
	}
	return out.Bytes(), nil
}

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }
