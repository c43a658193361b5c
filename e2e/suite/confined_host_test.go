//go:build e2e && !kind

package suite

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// confine restarts the agent of a cluster with the chart's values-confined.yaml. Its keys are those of an agent's file too.
func confine(t *testing.T, env *framework.Env, cluster string) {
	t.Helper()
	file, settings := filepath.Join(filepath.Dir(env.Client.Config), "agents", cluster, "agent.yaml"), map[string]any{}
	for _, path := range []string{file, "../../charts/waterwheel-agent/values-confined.yaml"} {
		var more map[string]any
		text, err := os.ReadFile(path)
		framework.Must(t, err)
		framework.Must(t, yaml.Unmarshal(text, &more))
		maps.Copy(settings, more)
	}
	text, err := yaml.Marshal(settings)
	framework.Must(t, err)
	framework.Must(t, os.WriteFile(file, text, 0o600))
	env.KillAgent(t, cluster)
}

func TestAConfinedAgentBringsNoSecretBack(t *testing.T) {
	const value, backwards = "Zq7Sealed9x", "x9delaeS7qZ"
	env := setup(t)
	env.RunWith(t, value, "secret", "set", "pw")
	withSecret := func(name, insert string) *framework.Job {
		job := sqlJob(env, name, `CREATE TABLE words (word STRING) WITH ('connector' = 'datagen', 'rows-per-second' = '1', 'fields.word.length' = '1');
CREATE TABLE p (text STRING) WITH ('connector' = 'print');
`+insert)
		job.Spec.Sizing = strings.Replace(job.Spec.Sizing, "env: [", "env: [{name: P, sealed: pw}, ", 1)
		job.Apply(t)
		return job
	}
	texts := map[string]string{}
	ask := func(job *framework.Job) {
		for _, line := range []string{"get job JOB -o json", "describe job JOB", "why JOB", "history JOB", "snapshot list JOB -o wide"} {
			line = strings.Replace(line, "JOB", job.Name, 1)
			texts[line] = env.Run(t, strings.Fields(line)...)
		}
	}

	printer := withSecret("printer", `INSERT INTO p SELECT REVERSE('$(P)') FROM words`)
	printer.WaitReady(t)
	framework.Eventually(t, "the value in the logs, while the owner allows them", func(ctx context.Context) error {
		out, err := env.Client.Run(ctx, "", "logs", printer.Name)
		return framework.Unless(strings.Contains(out, backwards), err, "they lack it")
	})
	confine(t, env, printer.Spec.Cluster)
	printer.Wait(t, "reported by the confined agent", func(o framework.Object) bool {
		return o.Ready() && strings.HasPrefix(o.Status.Message, "Running since") && strings.Contains(env.Run(t, "describe", "job", printer.Name), "Sink 1")
	})
	env.RunFails(t, "has not allowed logs", "", "logs", printer.Name)
	env.RunFails(t, "has not allowed Flink's UI", "", "ui", printer.Name, "--no-browser")
	printer.Wait(t, "checkpointed", func(o framework.Object) bool { return strings.Contains(o.Status.Snapshot.Path, "/chk-") })
	ask(printer)
	printer.Suspend(t)
	if printer.Refresh(t); !env.SnapshotExists(t, printer.Status.Snapshot.Path) {
		t.Errorf("the hub has the savepoint %q", printer.Status.Snapshot.Path)
	}

	failer := withSecret("failer", `INSERT INTO p SELECT CAST(CAST(word || ' com.example.' || REVERSE('$(P)') || 'Exception' AS INT) AS STRING) FROM words`)
	failer.Wait(t, "failing", func(o framework.Object) bool { return strings.HasPrefix(o.Status.Message, "Failing") })
	failer.WaitAgent(t, "failing with the value in the cluster", func(s framework.Status) bool { return strings.Contains(s.Message, backwards) })
	ask(failer)
	t.Log(texts["why "+failer.Name])

	dir := t.TempDir()
	env.Run(t, "backup", filepath.Join(dir, "hub.backup"))
	framework.Must(t, env.SaveLogs(t.Context(), dir))
	asked := len(texts)
	framework.Must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() && strings.Contains(name, "hub") {
			var text []byte
			text, err = os.ReadFile(filepath.Join(dir, name))
			texts[name] = string(text)
		}
		return err
	}))
	if len(texts) < asked+2 {
		t.Errorf("the hub's log was not found")
	}
	for place, text := range texts {
		if strings.Contains(text, value) || strings.Contains(text, backwards) {
			t.Errorf("%s has the value", place)
		}
	}
}
