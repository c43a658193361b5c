//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/e2e/suite/internal/pairs"
)

// pairEvents do what the job's owner does. Each returns when the job works again.
var pairEvents = map[pairs.Item]func(*pairJob, *testing.T){
	pairs.SkipRecord: (*pairJob).skip,
	pairs.Seek:       (*pairJob).seek,
	pairs.Replay:     (*pairJob).replay,
	pairs.Edit:       (*pairJob).edit,
	pairs.Rescale:    (*pairJob).rescale,
	pairs.Move:       (*pairJob).move,
	pairs.Failover:   (*pairJob).failOver,
	pairs.Undelete:   (*pairJob).undelete,
	pairs.Rollback:   (*pairJob).rollBack,
	pairs.Suspension: (*pairJob).suspend,
	pairs.Kill:       (*pairJob).kill,
	pairs.Export:     (*pairJob).export,
}

var replayCommand = regexp.MustCompile("waterwheel (allow-change \\S+ --id \\S+ --state replay[^`\n]*)")

func (j *pairJob) runAndWait(t *testing.T, args ...string) string {
	t.Helper()
	return j.env.Run(t, append(args, "--wait", timeout)...)
}

func (j *pairJob) waitSettled(t *testing.T) {
	t.Helper()
	j.Wait(t, "settled", func(o framework.Object) bool {
		return slices.Contains(o.Status.SettledGenerations, o.Metadata.Generation)
	})
}

func (j *pairJob) waitGivenUp(t *testing.T) {
	t.Helper()
	j.Wait(t, "running without its newest version", func(o framework.Object) bool {
		return o.Status.Situation == "PreflightRefused" && o.Status.State == "Running"
	})
}

func (j *pairJob) otherCluster() string {
	return j.env.Clusters[1-slices.Index(j.env.Clusters[:], j.Spec.Cluster)]
}

func (j *pairJob) skip(t *testing.T) {
	j.waitSettled(t)
	j.systems.broker.Send(t, pairs.FromKafka.Table(), "{not json")
	command, why := nextSkip(t, j.env, j.Job, j.lastOffer)
	j.lastOffer = why
	t.Log(j.env.Run(t, command...))
}

func (j *pairJob) seek(t *testing.T) {
	j.runAndWait(t, "suspend", j.Name)
	for range 2 {
		framework.Must(t, j.systems.writeBatch(t.Context()))
	}
	topic := pairs.FromKafka.Table()
	ends, err := j.systems.broker.Admin.ListEndOffsets(t.Context(), topic)
	framework.Must(t, err)
	var places []string
	for partition, back := range pairs.SeekBack {
		places = append(places, fmt.Sprintf("%d:%d", partition, ends[topic][int32(partition)].Offset-back))
	}
	t.Log(j.env.Run(t, "seek", j.Name, "--source", topic, "--to", strings.Join(places, ","), timeout))
	j.systems.input.Seek()
	j.runAndWait(t, "resume", j.Name)
}

// replay takes the command that `why` offers. That may name tables that lose history; their rows must be right all the same.
func (j *pairJob) replay(t *testing.T) {
	before := j.Flink(t)
	j.version.Least = !j.version.Least
	j.env.RunWith(t, j.writeManifest(t), "apply", "-f", "-")
	j.waitGivenUp(t)
	if !j.plan.Has(pairs.Cold) { // A cold switch checks after the stop.
		j.CheckUndisturbed(t, before, 0)
	}
	why := j.env.Run(t, "why", j.Name)
	t.Log(why)
	offer := replayCommand.FindStringSubmatch(why)
	if offer == nil {
		t.Fatal("`why` offers no replay")
	}
	j.runAndWait(t, strings.Fields(strings.ReplaceAll(offer[1], "'", ""))...)
	j.systems.input.Replay()
}

func (j *pairJob) edit(t *testing.T) {
	j.version.Edition++
	j.applyAndWait(t)
}

func (j *pairJob) rescale(t *testing.T) {
	j.Spec.Parallelism = 3 - j.Spec.Parallelism
	j.applyAndWait(t)
	j.WaitReady(t)
	j.WaitFlink(t, "the new parallelism", func(f framework.FlinkJob) bool { return f.Running && f.Parallelism == j.Spec.Parallelism })
}

func (j *pairJob) move(t *testing.T) {
	j.Spec.Cluster = j.otherCluster()
	j.runAndWait(t, "move", j.Name, "--to", j.Spec.Cluster)
}

func (j *pairJob) failOver(t *testing.T) {
	lost := j.Spec.Cluster
	waitFenced(t, j.Job)
	back := j.env.Crash(t, lost)
	framework.Eventually(t, "the hub to take the failover", func(ctx context.Context) error {
		_, err := j.env.Client.Run(ctx, "", "failover", lost, "--to", j.otherCluster(), "--confirm-it-is-down", "--wait=false")
		return err
	})
	waitFailedOver(t, j.Job, j.otherCluster())
	back()
	j.env.Run(t, "uncordon", lost)
}

func (j *pairJob) undelete(t *testing.T) {
	j.runAndWait(t, "delete", "job", j.Name)
	j.runAndWait(t, "undelete", j.Name)
}

func (j *pairJob) rollBack(t *testing.T) {
	j.waitSettled(t)
	before := j.Status.Run
	j.version.Fails = true
	j.env.RunWith(t, j.writeManifest(t), "apply", "-f", "-")
	if j.plan.Rests() { // The new version fails only at a row.
		j.Wait(t, "in its next run", func(o framework.Object) bool { return o.Status.Run != before })
		defer j.systems.keepWriting(t)()
	}
	j.waitGivenUp(t)
	if !strings.Contains(j.env.Run(t, "why", j.Name), "by zero") || j.Status.Run == before {
		t.Fatalf("the version was given up before it could fail at a row: %s", j.Status.Message)
	}
	j.version.Fails = false
	j.runAndWait(t, "rollback", j.Name)
}

func (j *pairJob) suspend(t *testing.T) {
	j.runAndWait(t, "suspend", j.Name)
	j.runAndWait(t, "resume", j.Name)
}

func (j *pairJob) kill(t *testing.T) {
	j.waitSettled(t)
	before := j.Flink(t)
	if j.env.KillFlink(t, j.Spec.Cluster, j.FlinkUID, framework.TaskManager) == 0 {
		t.Fatal("the job has no TaskManager")
	}
	j.WaitFlink(t, "a restore", func(f framework.FlinkJob) bool { return f.Running && f.Restores > before.Restores })
	j.Kill(t, framework.JobManager, 1)
	j.WaitNewRun(t)
}

// export continues the job on plain Flink, as docs/leaving.md says.
func (j *pairJob) export(t *testing.T) {
	if slices.Contains(j.plan.Events, pairs.Replay) {
		j.WaitWhy(t, "has caught up")
	}
	j.runAndWait(t, "suspend", j.Name)
	t.Log(j.env.Run(t, "snapshot", "export", j.Name, "--plain", "--to", j.Output+"/export", timeout))
	export := j.env.Path(t, j.Output+"/export")
	fill := strings.NewReplacer(
		"$("+pairs.TermVariable+")", "plain", "${"+pairs.TermVariable+"}", "plain",
		"$("+pairs.PasswordVariable+")", postgres.Password, "${"+pairs.PasswordVariable+"}", postgres.Password,
	)
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(export, name))
		framework.Must(t, err)
		t.Logf("%s:\n%s", name, text)
		return fill.Replace(string(text))
	}
	save := func(name, text string) string {
		path := filepath.Join(t.TempDir(), name)
		framework.Must(t, os.WriteFile(path, []byte(text), 0o600))
		return path
	}
	statements := strings.Split(fill.Replace(strings.Join(j.statements(), "\n")), "\n")
	jars := connectorJars(t, j.plan.Has(pairs.Jar), j.plan.Connectors()...)
	var options string
	var program []string
	switch {
	case j.plan.Has(pairs.SQL):
		program = []string{"-c", "Script", jarOfClass(t, "Script", scriptSource), save("job.sql", read("job.sql"))}
	case j.plan.Has(pairs.Jar):
		options = read("options.yaml")
		program = append([]string{"-c", "Statements", j.program}, statements...)
	default:
		options = read("options.yaml")
		program = append([]string{"-pyclientexec", j.program, "-pyexec", j.program, "-py", save("statements.py", statementsInPython)}, statements...)
		jars = append(jars, glob(t, filepath.Dir(j.program), "../lib/*/site-packages/pyflink/opt/flink-python-*.jar")...)
	}
	j.plainEnded = runPlainFlink(t, options, append([]string{"-s", export}, program...), jars...)
}
