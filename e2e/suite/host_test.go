//go:build e2e && !kind

package suite

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/e2e/jobs/trouble"
)

const (
	// movesAtOnce is how many jobs of a drained cluster move at the same time.
	movesAtOnce = 2
	// kafkaFaultsRunApart is false where one job has the time for its edits, its move and its faults.
	kafkaFaultsRunApart = false
)

var bin string

func onPlatform(ctx context.Context, runTests func()) (err error) {
	// Jobs get these from their agents.
	if err = errors.Join(os.Setenv(kafka.PasswordVariable, kafka.Password), os.Setenv(postgres.PasswordVariable, postgres.Password),
		os.Setenv(plantedVariable, plantedLogin)); err != nil {
		return err
	}
	if bin, err = os.MkdirTemp("", "waterwheel-bin-"); err != nil {
		return err
	}
	defer os.RemoveAll(bin)
	if err = host.Build(ctx, bin); err == nil {
		runTests()
	}
	return err
}

// setup gives the test a hub and agents of its own.
func setup(t *testing.T) *framework.Env {
	t.Helper()
	t.Parallel()
	return host.New(t, bin, flinkVersion)
}

// devOf is the directory of hub and agents.
func devOf(env *framework.Env) host.Dev { return host.Dev(filepath.Dir(env.Client.Config)) }

// watchWorkloads has nothing to watch on a host, which has no API server.
func watchWorkloads(*testing.T, *framework.Job) (checkUntouched func()) { return func() {} }

// troubleJob returns a job with real load and faults, and the default resources.
func troubleJob(t *testing.T, env *framework.Env, args ...string) *framework.Job {
	t.Helper()
	jars, err := trouble.Build(t.Context(), trouble.Options{FlinkLib: flinkLib})
	framework.Must(t, err)
	job := env.NewJob("trouble")
	job.Spec.Jar, job.Spec.Class, job.Spec.Sizing = "file://"+jars.Program, trouble.MainClass, ""
	job.Spec.Args = append([]string{"--out", env.Path(t, job.Output)}, args...)
	return job
}

// plantLogin has nothing to do on a host, where the agents have the variable.
func plantLogin(*testing.T, *framework.Job) {}
