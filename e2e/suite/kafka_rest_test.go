//go:build e2e && !kind

package suite

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

func TestKafkaCheckpointsRestUntilSomethingHappens(t *testing.T) {
	j := newQuietJob(t)
	j.Spec.Extra += "  flinkConfiguration: {execution.checkpointing.timeout: 10s}\n" // the agent would soon miss a checkpoint
	j.Start(t)
	j.copiesARow(t)
	before := j.WaitRest(t, restInterval)
	framework.Pause(t, 15*time.Second)
	if j.Refresh(t); j.Flink(t).Latest != before.Latest || j.Status.Situation != "InSync" {
		t.Fatalf("the job does not rest in peace: %+v, %s", j.Flink(t), j.Status.Message)
	}
	if described := j.env.Run(t, "describe", "job", j.Name); !strings.Contains(described, "checkpoints rest for up to 5 minutes") {
		t.Errorf("describe does not tell of the rest:\n%s", described)
	}
	j.copiesARow(t)

	before = j.WaitRest(t, restInterval)
	j.Kill(t, framework.TaskManager, 1)
	j.WaitFlink(t, "a restore", func(f framework.FlinkJob) bool { return f.Running && f.Restores > before.Restores })
	j.copiesARow(t)

	j.WaitRest(t, restInterval)
	j.Spec.Extra += "  optimize: never\n"
	j.Upgrade(t)
	j.copiesARow(t)
	if _, rules, err := j.Speed(t.Context()); len(rules) > 0 || err != nil {
		t.Fatalf("with optimize: never, the job has the rules %v: %v", rules, err)
	}
	from := j.Flink(t).Checkpoints
	j.WaitFlink(t, "checkpoints without a row", func(f framework.FlinkJob) bool { return f.Checkpoints > from+10 })
}

func TestKafkaWhatEndsByTheClockIsCommittedInARest(t *testing.T) {
	j := newQuietJob(t)
	sessions := j.broker.Consume(t, "sessions")
	tables := j.broker.Tables(j.Name+"-sessions", "in", "sessions")
	_, sink, _ := strings.Cut(tables, "CREATE TABLE dst")
	j.Spec.SQL += "\nCREATE TABLE sessions" + sink + `CREATE TABLE closed (n BIGINT) WITH (
  'connector' = 'filesystem', 'path' = '` + j.Output + `/closed', 'format' = 'csv',
  'sink.rolling-policy.rollover-interval' = '25s', 'sink.rolling-policy.check-interval' = '1s');
CREATE VIEW ended AS SELECT MAX(n) AS n, COUNT(*) AS c FROM src GROUP BY k, SESSION(t, INTERVAL '45' SECOND);
INSERT INTO sessions SELECT n, c FROM ended;
INSERT INTO closed SELECT n FROM ended;`
	j.Start(t)
	j.copiesARow(t)
	j.WaitRest(t, restInterval)
	if rows := sessions.Rows(); len(rows) > 0 {
		t.Fatalf("the window has closed before the rest, so this proves nothing: %+v", rows)
	}
	framework.Eventually(t, "the window's row", func(context.Context) error {
		return framework.Unless(len(sessions.Rows()) == 1, nil, "the consumer has %+v", sessions.Rows())
	})
	framework.Eventually(t, "the file that rolls by time", func(context.Context) error {
		files, err := filepath.Glob(filepath.Join(j.env.Path(t, j.Output), "closed", "part-*"))
		return framework.Unless(len(files) == 1, err, "the table has %v", files)
	})
	j.WaitRest(t, restInterval)
}

// A witness must not take the rest of a job for a lack of checkpoints.
func TestKafkaFailoverDuringARest(t *testing.T) {
	j := newQuietJob(t)
	j.Start(t)
	j.copiesARow(t)
	before := j.WaitRest(t, restInterval)
	heal := j.env.Partition(t, j.env.Clusters[0])
	framework.Pause(t, silence)
	waitWitness(t, j.env, j.Job, "still running, last sign ")
	if now := j.Flink(t); now.Latest != before.Latest {
		t.Fatalf("the rest has ended: %+v", now)
	}
	uncordon := failOver(t, j.env, j.Job, before)
	j.copiesARow(t)
	heal()
	uncordon()

	j.WaitRest(t, restInterval)
	j.Spec.Parallelism = 2
	j.Apply(t)
	j.Wait(t, "rescaled", func(o framework.Object) bool { return o.Ready() && o.Status.Flink.Parallelism == 2 })
	j.copiesARow(t)
}
