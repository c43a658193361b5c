package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/internal/dev"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// The example job.
const (
	name     = "ledger"
	manifest = "docs/examples/ledger.yaml"
)

// tour walks through what may happen to a job.
func tour(ctx context.Context, dir string) (err error) {
	if dir == "" {
		dir, err = dev.DefaultDir(os.Getenv)
	} else {
		dir, err = filepath.Abs(dir)
	}
	if err != nil {
		return err
	}
	bin, err := filepath.Abs("bin")
	if err != nil {
		return err
	}
	g := &guide{dir: dir, client: framework.Client{Bin: bin, Config: filepath.Join(dir, "config.yaml")}, started: time.Now()}
	command := func(args ...string) func(context.Context) error {
		return func(ctx context.Context) error { return g.show(ctx, args...) }
	}
	for _, step := range []struct {
		title string
		do    func(context.Context) error
	}{
		{"Download Flink and build the programs", g.prepare},
		{"Start a hub and two agents", g.start},
		{"Create a job at the hub; the agent of dev-1 runs it on Flink", g.create},
		{"Change the parallelism: a new run starts beside the old one and continues from its savepoint", g.change},
		{"Cut the connection between dev-1 and the hub", command("dev", "cut", "dev-1")},
		{"Kill the JobManager; without the hub, the agent restarts the job from its newest checkpoint", g.killJobManager},
		{"Kill the agent; Flink keeps running, and the new agent finds it", g.killAgent},
		{"Restore the connection; the hub receives the new status", g.heal},
		{"Move the job to dev-2; it runs on until that cluster is ready, and keeps its state", command("move", name, "--to", "dev-2")},
		{"Move it back", command("move", name, "--to", "dev-1")},
		{"Ask what the job does", command("why", name)},
	} {
		g.say(step.title)
		if err := step.do(ctx); err != nil {
			return err
		}
	}
	g.farewell(ctx)
	return nil
}

func (g *guide) prepare(ctx context.Context) error {
	dist, err := flinkdist.Fetch(ctx, flinkdist.Options{Version: flinkVersion, Progress: note})
	if err != nil {
		return err
	}
	note(fmt.Sprintf("Flink %s is in %s. The programs go to %s.", dist.Version, dist.Home, g.client.Bin))
	return host.Build(ctx, g.client.Bin)
}

func (g *guide) start(ctx context.Context) error {
	if err := g.show(ctx, "dev", "up", "--clusters", "2"); err != nil {
		return err
	}
	dir, err := filepath.EvalSymlinks(g.dir)
	g.dev = host.Dev(dir)
	return errors.Join(err, g.show(ctx, "get", "clusters"))
}

func (g *guide) create(ctx context.Context) error {
	if err := g.show(ctx, "apply", "-f", manifest, "--wait"); err != nil {
		return err
	}
	_, err := g.waitCheckpoint(ctx)
	if err == nil {
		note(fmt.Sprintf("Flink %s runs the job and has completed a checkpoint.", g.job.Status.Flink.Version))
	}
	return err
}

// waitCheckpoint waits until the job is Ready, and Flink itself says that its run has a checkpoint.
func (g *guide) waitCheckpoint(ctx context.Context) (f framework.FlinkJob, err error) {
	g.job, err = g.client.WaitJob(ctx, name, framework.Timeout, func(o framework.Object) bool {
		f, _ = framework.ReadFlink(ctx, http.DefaultClient, o.Status) // without an answer it is asked again
		return o.Ready() && f.Running && f.Checkpoints > 0
	})
	return f, err
}

func (g *guide) change(ctx context.Context) error {
	text, err := os.ReadFile(manifest)
	if err != nil {
		return err
	}
	note("$ sed 's/parallelism: 1/parallelism: 2/' " + manifest + " | waterwheel apply -f -")
	if _, err := g.client.Run(ctx, strings.Replace(string(text), "parallelism: 1", "parallelism: 2", 1), "apply", "-f", "-"); err != nil {
		return err
	}
	f, err := g.waitCheckpoint(ctx)
	if err != nil {
		return err
	}
	if want := framework.NormalPath(g.job.Status.Restored.Intended); f.Restored == "" || f.Restored != want {
		return fmt.Errorf("the changed job started from %q, not from %q", f.Restored, want)
	}
	note(fmt.Sprintf("The job runs with parallelism %d. Flink confirms that it continued from %s.", f.Parallelism, filepath.Base(f.Restored)))
	return nil
}

// waitAgent asks the agent of dev-1 itself until the job is in sync and ok accepts the id of its Flink job.
func (g *guide) waitAgent(ctx context.Context, ok func(jobID string) bool) error {
	return framework.Poll(ctx, framework.Timeout, func(ctx context.Context) error {
		view, err := g.dev.AgentView(ctx, "dev-1")
		s := view.Job(g.job.Metadata.UID)
		g.job.Status = s
		return framework.Unless(s.Situation == "InSync" && ok(s.Flink.JobID), err, "%s", s.Message)
	})
}

func (g *guide) killJobManager(ctx context.Context) error {
	old, killed := g.job.Status.Flink.JobID, time.Now()
	pids := g.dev.JVMs("dev-1", g.job.Metadata.UID, framework.JobManager)
	if err := framework.Unless(len(pids) > 0, host.Kill(pids), "the job has no JobManager"); err != nil {
		return err
	}
	if err := g.waitAgent(ctx, func(id string) bool { return id != old }); err != nil {
		return err
	}
	note(fmt.Sprintf("The job runs again after %.0f s, from checkpoint %s.", time.Since(killed).Seconds(), filepath.Base(g.job.Status.Restored.Actual)))
	return nil
}

func (g *guide) killAgent(ctx context.Context) error {
	same, killed := g.job.Status.Flink.JobID, time.Now()
	if err := host.Replace(ctx, func() []int { return g.dev.Agent("dev-1") }); err != nil {
		return err
	}
	if err := g.waitAgent(ctx, func(id string) bool { return id == same }); err != nil {
		return err
	}
	note(fmt.Sprintf("After %.0f s a new agent manages the same Flink job.", time.Since(killed).Seconds()))
	return g.show(ctx, "dev", "status")
}

func (g *guide) heal(ctx context.Context) error {
	if err := g.show(ctx, "dev", "heal", "dev-1"); err != nil {
		return err
	}
	if _, err := g.waitCheckpoint(ctx); err != nil {
		return err
	}
	note(fmt.Sprintf("The hub now knows of run %d, which the agent started alone.", g.job.Status.Run))
	return g.show(ctx, "get", "jobs")
}
