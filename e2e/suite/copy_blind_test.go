//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// copyEvents are what happens to a copy. Each job meets all of them, in a drawn order.
var copyEvents = map[string]func(*blindCopy, *testing.T){
	"edit":             (*blindCopy).edit,
	"restart":          (*blindCopy).restart,
	"suspension":       (*blindCopy).suspend,
	"rescale":          (*blindCopy).rescale,
	"move":             (*blindCopy).move,
	"failover":         (*blindCopy).failOver,
	"kill-jobmanager":  func(c *blindCopy, t *testing.T) { c.Kill(t, framework.JobManager, 1) },
	"kill-taskmanager": (*blindCopy).killTaskManagers,
}

// A table that keeps changing is copied into PostgreSQL, Paimon and Iceberg. Whatever happens to the job, each copy ends equal to it.
func TestBlindCopy(t *testing.T) {
	jobs := max(*rounds/len(copyEvents), 1)
	for i := range uint64(jobs) {
		source := copySources[(*seed+i)%uint64(len(copySources))]
		t.Run(fmt.Sprintf("seed-%d-%s", *seed+i, source.name), func(t *testing.T) { playCopy(t, source, *seed+i) })
	}
}

func playCopy(t *testing.T, source copySource, seed uint64) {
	c := startBlindCopy(t, source)
	stopWriting := c.write(t, seed)
	events := slices.Sorted(maps.Keys(copyEvents))
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })

	c.Apply(t)
	framework.Eventually(t, "the first rows", func(context.Context) error { return framework.Unless(c.countCopied(t) > 0, nil, "none came") })
	if copied := c.countCopied(t); copied >= firstRows {
		t.Fatalf("the first read has ended before the first event: %d rows are copied", copied)
	}
	c.Refresh(t)
	for i, event := range events {
		began := time.Now()
		c.round.Store(int32(i + 1))
		copyEvents[event](c, t)
		c.catchUp(t)
		t.Logf("round %d  %s  %.0f s", i+1, event, time.Since(began).Seconds())
	}
	stopWriting()
	c.catchUp(t)
	c.WaitCheckpoint(t)
	c.WaitCheckpoint(t) // The first may have begun before the last row came.
	c.checkNoFalseAlarm(t)
	c.Suspend(t)
	c.checkNothingIsLeft(t)
	c.checkCopies(t)
}

func (c *blindCopy) edit(t *testing.T) {
	c.Spec.SQL = strings.Replace(c.Spec.SQL, "'sink.max-retries' = '3'", "'sink.max-retries' = '4'", 1)
	c.env.RunWith(t, c.Manifest(), "apply", "-f", "-", "--wait", timeout)
}

func (c *blindCopy) restart(t *testing.T) { c.env.Run(t, "restart", c.Name, "--wait", timeout) }

func (c *blindCopy) suspend(t *testing.T) {
	c.Suspend(t)
	c.checkNothingIsLeft(t)
	c.Spec.State = "running"
	c.env.RunWith(t, c.Manifest(), "apply", "-f", "-", "--wait", timeout)
}

// rescale gives no second task to a job with the default source of PostgreSQL, which has only one.
func (c *blindCopy) rescale(t *testing.T) {
	c.Spec.Parallelism = 2
	c.env.RunWith(t, c.Manifest(), "apply", "-f", "-", "--wait", timeout)
}

func (c *blindCopy) killTaskManagers(t *testing.T) {
	if c.env.KillFlink(t, c.Spec.Cluster, c.FlinkUID, framework.TaskManager) == 0 {
		t.Fatal("the job has no TaskManager")
	}
}

func (c *blindCopy) otherCluster() string {
	return c.env.Clusters[1-slices.Index(c.env.Clusters[:], c.Spec.Cluster)]
}

func (c *blindCopy) move(t *testing.T) {
	c.Spec.Cluster = c.otherCluster()
	applyAfterPartition(t, c.env, c.Job)
	c.Wait(t, "moved", func(o framework.Object) bool {
		return o.Ready() && o.Status.Cluster == c.Spec.Cluster && o.Status.Move.Phase == "Moved"
	})
}

// failOver leaves the old run alive, so the next one finds its slot or its server id in use.
func (c *blindCopy) failOver(t *testing.T) {
	lost := c.Spec.Cluster
	waitFenced(t, c.Job)
	c.WaitReportedCheckpoint(t)
	heal := c.env.Partition(t, lost)
	framework.Eventually(t, "the hub to take the failover", func(ctx context.Context) error {
		_, err := c.env.Client.Run(ctx, "", "failover", lost, "--to", c.otherCluster(), "--confirm-it-is-down", "--wait=false")
		return err
	})
	waitFailedOver(t, c.Job, c.otherCluster())
	heal()
	c.env.Run(t, "uncordon", lost)
}

func (c *blindCopy) checkNoFalseAlarm(t *testing.T) {
	t.Helper()
	described := c.env.Run(t, "get", "job", c.Name, "-o", "json")
	for _, kind := range []string{"RowsSkipped", "RowsMayBeSkipped"} {
		if strings.Contains(described, `"`+kind+`"`) {
			t.Errorf("the job has the finding %s: %s", kind, c.env.Run(t, "why", c.Name))
		}
	}
}

// checkNothingIsLeft takes a job that rests. It must have no connection, and `why` must name each slot.
func (c *blindCopy) checkNothingIsLeft(t *testing.T) {
	t.Helper()
	err := framework.Poll(framework.Context(t), 30*time.Second, func(ctx context.Context) error {
		connections, err := c.shop.Query(ctx, c.source.listConnections)
		return framework.Unless(connections == "", err, "the job has these connections:\n%s", connections)
	})
	if err != nil {
		t.Error(err)
	}
	why := c.env.Run(t, "why", c.Name)
	for slot := range strings.FieldsSeq(c.copy.Run(t, "SELECT slot_name FROM pg_replication_slots")) {
		if !strings.Contains(why, slot) {
			t.Errorf("slot %s is left, and `why` says:\n%s", slot, why)
		}
	}
}

// checkCopies reads each copy with its own system's code. The value of a row is 100 plus the round of its change.
func (c *blindCopy) checkCopies(t *testing.T) {
	t.Helper()
	const all = "SELECT concat(id, ',', round) FROM "
	rowsOf := func(text string) []string { return strings.Fields(strings.ReplaceAll(text, `"`, "")) }
	copies := c.readLakes(t)
	copies["JDBC"] = rowsOf(c.copy.Run(t, all+"orders_copy"))
	want := rowsOf(c.shop.Run(t, all+"orders"))
	for _, sink := range []string{"JDBC", "Paimon", "Iceberg"} {
		missing, extra := subtractRows(want, copies[sink]), subtractRows(copies[sink], want)
		if len(missing)+len(extra) > 0 {
			t.Errorf("%s lacks %d rows %v, and has %d others %v", sink, len(missing), missing[:min(len(missing), 20)], len(extra), extra[:min(len(extra), 20)])
		}
	}
	t.Logf("the table has %d rows after %d transactions", len(want), c.transactions.Load())
}

// subtractRows counts a row that is there twice as two.
func subtractRows(from, others []string) (rest []string) {
	count := map[string]int{}
	for _, row := range others {
		count[row]++
	}
	for _, row := range from {
		count[row]--
		if count[row] < 0 {
			rest = append(rest, row)
		}
	}
	return rest
}

func (c *blindCopy) readLakes(t *testing.T) map[string][]string {
	t.Helper()
	root, classPath := repository(t, "paimon", "iceberg"), []string{filepath.Join(flinkLib, "*")}
	for _, jar := range connector.Jars([]string{"paimon", "iceberg"}, flinkVersion, true) {
		classPath = append(classPath, filepath.Join(root, jar.Path()))
	}
	jdk, err := flinkdist.FindJDK(t.Context(), flinkdist.Compiler, nil)
	framework.Must(t, err)
	java := exec.CommandContext(t.Context(), jdk.Java, "-XX:TieredStopAtLevel=1", "-cp", strings.Join(classPath, ":"), "testdata/ReadLakes.java", c.Output)
	out, err := java.CombinedOutput()
	if err != nil {
		t.Fatalf("read the lakes: %v\n%s", err, out)
	}
	rows := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		lake, row, _ := strings.Cut(strings.TrimSpace(line), " ")
		rows[lake] = append(rows[lake], row)
	}
	return rows
}
