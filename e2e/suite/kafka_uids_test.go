//go:build e2e && !kind

package suite

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/example/compile"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// takings is a job of testdata/Takings.java.
type takings struct {
	*framework.Job
	env    *framework.Env
	broker *kafka.Broker
	sold   int
}

// newTakings returns such a job, which is not applied yet.
func newTakings(t *testing.T, env *framework.Env, broker *kafka.Broker, args ...string) *takings {
	t.Helper()
	path := jarWithKafka(t, "Takings")
	job := jobWithKafka(t, env, "takings", "")
	job.Spec.Jar, job.Spec.SHA256, job.Spec.Class, job.Spec.Args = "file://"+path, "", "Takings", args
	job.Spec.Sizing = strings.Replace(job.Spec.Sizing, "env: [", fmt.Sprintf("env: [{name: BROKERS, value: %q}, ", broker.Plain), 1)
	return &takings{Job: job, env: env, broker: broker}
}

// jarWithKafka compiles a class of testdata against the connector, and returns the path of its jar.
func jarWithKafka(t *testing.T, class string) string {
	t.Helper()
	source, err := os.ReadFile("testdata/" + class + ".java")
	framework.Must(t, err)
	jars := connector.Jars([]string{"kafka"}, flinkVersion, false)
	repository, err := flinkdist.Repository(t.Context(), jars)
	framework.Must(t, err)
	path, err := compile.Jar(t.Context(), compile.Program{
		Name:      strings.ToLower(class),
		Sources:   fstest.MapFS{class + ".java": {Data: source}},
		Libraries: []string{filepath.Join(repository, jars[0].Path())},
	}, compile.Options{FlinkLib: flinkLib})
	framework.Must(t, err)
	return path
}

// sell adds a cent, and waits for the total of all sales. The first one is then deleted: a job that has lost all state would
// otherwise reach the same total.
func (j *takings) sell(t *testing.T) {
	t.Helper()
	j.sold++
	topic := j.Spec.Args[0]
	j.broker.Send(t, topic, fmt.Sprintf("ann,till-%d,1", j.sold))
	waitPrinted(t, j.env, j.Job, fmt.Sprintf("(ann,till-%d,%[1]d)", j.sold))
	j.WaitCheckpoint(t)
	if j.sold == 1 {
		ends, err := j.broker.Admin.ListEndOffsets(t.Context(), topic)
		framework.Must(t, err)
		_, err = j.broker.Admin.DeleteRecords(t.Context(), ends.Offsets())
		framework.Must(t, err)
	}
}

// check returns what the check of the job's spec prints.
func (j *takings) check(t *testing.T) string {
	t.Helper()
	out, _ := j.env.Client.Run(framework.Context(t), j.Manifest(), "diff", "--check", "-f", "-", timeout) // a difference is exit code 1
	t.Log(out)
	return out
}

// allow applies a spec that must be refused for a reason, and takes a way that `why` offers.
func (j *takings) allow(t *testing.T, reason, way string) {
	t.Helper()
	j.Apply(t)
	waitRefused(t, j.Job, reason)
	why := j.env.Run(t, "why", j.Name)
	t.Log(why)
	command := []string{"allow-change", j.Name, "--id", refusedChangeID(t, j.env, j.Job), "--state", way}
	says(t, why, strings.Join(command, " "))
	aboutState := strings.ReplaceAll(why, "It is not known what this start does to Print", "") // no connector answers for that sink
	saysNoneOf(t, aboutState, "It is not known")
	j.env.Run(t, append(command, "--wait", timeout)...)
	j.WaitReady(t)
}

func TestKafkaJarWithoutUIDs(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"sales", "sales-eu"}})
	job := newTakings(t, env, broker, "sales", "one-writer")
	job.Spec.Extra += "  shareWith: takings\n"
	chained := job.Spec.Extra
	job.Spec.Extra += "  flinkConfiguration: {pipeline.operator-chaining.enabled: \"false\"}\n"
	job.Start(t)
	job.sell(t)

	for _, edit := range []func(*framework.Spec){
		func(s *framework.Spec) { s.Extra = chained },
		func(s *framework.Spec) { s.Parallelism = 2 },
		func(s *framework.Spec) { s.Args = []string{"sales", "filter"} },
		func(s *framework.Spec) { s.Args = []string{"sales", "uids"} },
	} {
		edit(&job.Spec)
		if n := strings.Count(job.check(t), ": keeps its state"); n != 2 {
			t.Fatalf("%d operators keep their state, want the source and the totals", n)
		}
		job.Upgrade(t)
		job.sell(t)
	}

	job.Spec.Args = []string{"sales", "uids", "by-till"}
	refusedChange(t, env, job.Job, "totals (uid totals): cannot keep its state: its key selector has other code or values")

	for topics, want := range map[string]string{
		"sales,sales-eu": "not known: it reads other input",
		"sales.*":        "not known: it reads other input",
		"sales-.*":       "it no longer names sales,",
	} {
		job.Spec.Args = []string{topics, "uids"}
		says(t, job.check(t), want)
	}
	job.Spec.Args = []string{"sales-eu", "uids"}
	job.allow(t, "Source: sales (uid sales), which no longer names sales,", "empty")
	broker.Send(t, "sales", "ann,unnamed,1000")
	job.sell(t)
	job.sell(t)
}

func TestKafkaJarWithoutUIDsFromACheckpoint(t *testing.T) {
	env := setup(t)
	job := newTakings(t, env, startKafka(t, env, kafka.Options{Topics: []string{"sales"}}), "sales", "one-writer")
	job.Spec.UpgradeMode = "last-state"
	job.Spec.Extra += "  flinkConfiguration: {state.backend.type: rocksdb}\n"
	job.Start(t)
	job.sell(t)
	before := job.WaitCheckpoint(t)

	job.Spec.Parallelism = 2
	job.Apply(t)
	job.WaitNewRun(t)
	job.CheckFromCheckpoint(t, before)
	job.sell(t)
}

func TestKafkaJarWithoutUIDsOfAReleasedAgent(t *testing.T) {
	released := t.TempDir()
	framework.Must(t, host.BuildRelease(t.Context(), released, releaseWithoutHistory))
	t.Parallel()
	env := host.New(t, released, flinkVersion)
	job := newTakings(t, env, startKafka(t, env, kafka.Options{Topics: []string{"sales"}}), "sales", "one-writer")
	job.Start(t)
	job.sell(t)
	upgradeHub(t, env)
	upgradeAgents(t, env)
	job.WaitReported(t)

	job.Spec.Parallelism = 2
	says(t, job.check(t), "totals: keeps its state")

	job.Spec.Args = []string{"sales", "uids"}
	job.allow(t, "since no uid links it to one. With keep it gets the state of the old totals", "keep")
	job.sell(t)
}
