//go:build e2e

package suite

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

func TestLogsAndFlinksUIComeThroughTheHub(t *testing.T) {
	env := setup(t)
	job := sqlJob(env, "printer", `CREATE TABLE ticks (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '1');
CREATE TABLE rows_out (word STRING, login STRING) WITH ('connector' = 'print');
INSERT INTO rows_out SELECT 'hello' || CHR(27), SPLIT_INDEX('$(`+plantedVariable+`)', '=', 2) FROM ticks`)
	plantLogin(t, job)
	job.Apply(t)
	job.WaitReady(t)
	const row = `+I[hello\x1b, ***]`
	logsHave := func(want string, flags ...string) {
		t.Helper()
		framework.Eventually(t, "logs with "+want, func(ctx context.Context) error {
			out, err := env.Client.Run(ctx, "", append([]string{"logs", job.Name}, flags...)...)
			if strings.Contains(out, planted) {
				t.Fatalf("the logs have the password:\n%s", out)
			}
			return framework.Unless(strings.Contains(out, want), err, "they end with:\n%s", out[max(0, len(out)-1000):])
		})
	}
	logsHave("[tm1] " + row)
	logsHave("switched from state CREATED to RUNNING", "--jobmanager", "--tail", "10000")
	for followed := printedBy(t, env, "logs", job.Name, "-f", "--taskmanager", "1", "--tail", "0"); followed() != row; {
		continue
	}

	address := printedBy(t, env, "ui", job.Name, "--no-browser")()
	for path, want := range map[string]string{
		"": "<flink-root>", "jobs/overview": `"state":"RUNNING"`, "jobmanager/config": "rest.port", "jobmanager/log": " INFO ",
		"jobs/" + job.Status.Flink.JobID + "/yarn-cancel": "not among the read-only pages", "jars": "not among the read-only pages",
	} {
		if got := pageAt(t, address+path); !strings.Contains(got, want) || strings.Contains(got, planted) {
			t.Errorf("/%s lacks %q, or has the password: %.500s", path, want, got)
		}
	}

	job.Refresh(t)
	before := job.Status.Flink
	job.Kill(t, framework.TaskManager, 1)
	logsHave(row, "--previous")

	killed := time.Now()
	job.Wait(t, "running again", func(o framework.Object) bool {
		now := o.Status.Flink
		return o.Ready() && o.Status.AsOf.After(killed) && (now.JobID != before.JobID || now.Checkpoints > before.Checkpoints)
	})
	job.Suspend(t) // in Kubernetes its pods are deleted
	job.WaitProcesses(t, job.Spec.Cluster, 0)
	logsHave(" INFO ", "--previous", "--jobmanager")
}

// printedBy starts a command that runs until the test ends. next waits for its next line.
func printedBy(t *testing.T, env *framework.Env, args ...string) (next func() string) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), 2*framework.Timeout)
	cmd := run.Command(ctx, filepath.Join(env.Client.Bin, "waterwheel"), args...)
	cmd.Env, cmd.Stderr = append(os.Environ(), "WATERWHEEL_CONFIG="+env.Client.Config), env.Client.Log
	out, err := cmd.StdoutPipe()
	framework.Must(t, err)
	framework.Must(t, cmd.Start())
	t.Cleanup(func() {
		stop()
		_ = cmd.Wait() // it was ended
	})
	lines := bufio.NewScanner(out)
	return func() string {
		if !lines.Scan() {
			t.Fatalf("waterwheel %s has ended: see commands.log", args[0])
		}
		return lines.Text()
	}
}

func pageAt(t *testing.T, url string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, http.NoBody)
	framework.Must(t, err)
	resp, err := http.DefaultClient.Do(req)
	framework.Must(t, err)
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	framework.Must(t, err)
	return string(body)
}
