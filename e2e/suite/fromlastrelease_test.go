//go:build e2e && !kind

package suite

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
)

// The steps of "Upgrade" and "The way back" in docs/operations/versions.md, while an SQL job and a jar read Kafka. No change of
// a program restarts a job. Each release edits the jobs that the other has started, with their large state. Each row arrives once.
func TestFromLastRelease(t *testing.T) {
	const stateMiB = 80
	released, installed := t.TempDir(), t.TempDir()
	framework.Must(t, host.BuildRelease(t.Context(), released, lastRelease))
	framework.Must(t, os.CopyFS(installed, os.DirFS(released)))
	t.Parallel()
	env := host.New(t, installed, flinkVersion)
	broker, output := startKafka(t, env, kafka.Options{}), env.Output+"/tallies"
	jobs := []*tally{newSQLTally(t, env, broker, stateMiB), newJarTally(t, env, broker, stateMiB, output, env.Path(t, output))}
	for _, j := range jobs {
		j.start(t)
	}

	keys, backup := onHubDir(t, env, nil, "keys", "export"), filepath.Join(t.TempDir(), "hub.backup")
	env.Run(t, "backup", backup)
	whileJobsRun(t, jobs, "upgrade the hub", func() { upgradeHub(t, env) })
	whileJobsRun(t, jobs, "upgrade the agents", func() { upgradeAgents(t, env) })
	checkProgramsAreFrom(t, env, bin)
	for _, j := range jobs {
		env.Run(t, "restart", j.Name)
		j.WaitNewRun(t)
		j.catchUp(t)
		j.edit(t)
	}

	whileJobsRun(t, jobs, "roll back the agents", func() { replaceAgents(t, env, released) })
	whileJobsRun(t, jobs, "restore the backup with the earlier hub", func() {
		host.TakeHub(t, env)
		install(t, env, released, "waterwheel-hub")
		onHubDir(t, env, keys, "keys", "import", "-")
		t.Logf("%s", onHubDir(t, env, nil, "restore", backup))
		env.Run(t, "dev", "up", "--dir", string(devOf(env)))
		framework.Eventually(t, "the agents to confirm their jobs", func(ctx context.Context) error {
			out, err := env.Client.Run(ctx, "", "recover")
			return framework.Unless(strings.Contains(out, "Nothing to settle"), err, "%s", out)
		})
	})
	checkProgramsAreFrom(t, env, released)
	for _, j := range jobs {
		j.edit(t)
		j.finish(t)
	}
}

// whileJobsRun takes a step, after which each job is Ready with the same spec and the same tasks, and writes its rows.
func whileJobsRun(t *testing.T, jobs []*tally, name string, step func()) {
	t.Log(name)
	before := map[*tally]framework.FlinkJob{}
	for _, j := range jobs {
		before[j] = j.Flink(t)
	}
	step()
	for _, j := range jobs {
		known := j.Metadata
		j.WaitReported(t)
		j.catchUp(t)
		if j.WaitReady(t); j.Metadata != known {
			t.Fatalf("%s is %+v, and was %+v", j.Name, j.Metadata, known)
		}
		j.CheckUndisturbed(t, before[j], 0)
	}
}

// onHubDir runs the installed waterwheel-hub on the hub's directory, and returns its output.
func onHubDir(t *testing.T, env *framework.Env, stdin []byte, args ...string) []byte {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), filepath.Join(env.Client.Bin, "waterwheel-hub"), append(args, "--dir", filepath.Join(string(devOf(env)), "hub"))...)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(stdin), t.Output()
	out, err := cmd.Output()
	framework.Must(t, err)
	return out
}

// checkProgramsAreFrom asks the kernel which files the hub and the jobs' agent run.
func checkProgramsAreFrom(t *testing.T, env *framework.Env, dir string) {
	t.Helper()
	agent := func() []int { return devOf(env).Agent(env.Clusters[0]) }
	for program, find := range map[string]func() []int{"waterwheel-hub": devOf(env).Hub, "waterwheel-agent": agent} {
		running, err := os.Stat(fmt.Sprintf("/proc/%d/exe", onlyProcess(t, find)))
		framework.Must(t, err)
		wanted, err := os.Stat(filepath.Join(dir, program))
		framework.Must(t, framework.Unless(os.SameFile(running, wanted), err, "the %s that runs is not from %s", program, dir))
	}
}
