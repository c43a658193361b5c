//go:build e2e && !kind

package suite

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/suite/internal/soak"
)

const tallyRecordsPerSecond = 100

// tally is a job under steady input, with an account of each row. Its manifest has only what a user must write.
type tally struct {
	*framework.Job

	env     *framework.Env
	keys    int
	program func(version int) string // fields of the spec; a negative version fails at each record
	options []string                 // entries of flinkConfiguration
	fields  []string                 // further lines of the spec
	bucket  *bucket                  // has its state; nil: the cluster's storage does
	newRows func(*testing.T) []string
	version int
	earlier *tallyVersion // before the last edit or rollback
	input   *kgo.Client

	mu      sync.Mutex
	account *soak.Account
	sent    int64 // the record n has the offset n / kafka.Partitions in the partition n % kafka.Partitions
	isHeld  bool
}

type tallyVersion struct {
	version    int
	generation int32
}

// newTally reads the topic of its own name.
func newTally(t *testing.T, env *framework.Env, broker *kafka.Broker, name string, stateMiB int) *tally {
	keys := stateMiB * soak.KeysPerMiB
	j := &tally{
		Job: jobWithKafka(t, env, name, ""), env: env, keys: keys, options: []string{"state.backend.type: rocksdb"},
		input: broker.Client(t), account: soak.NewAccount(keys),
	}
	broker.CreateTopics(t, j.Name)
	return j
}

// newSQLTally writes to Kafka.
func newSQLTally(t *testing.T, env *framework.Env, broker *kafka.Broker, stateMiB int) *tally {
	j := newTally(t, env, broker, soak.SQL, stateMiB)
	j.program = func(version int) string { return fmt.Sprintf("sql: %q", tallyStatements(broker, j.Name, version)) }
	broker.CreateTopics(t, j.Name+"-out")
	output := broker.Client(t, kgo.ConsumeTopics(j.Name+"-out"), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	j.newRows = func(t *testing.T) (rows []string) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		for ctx.Err() == nil { // the client retries after errors
			output.PollFetches(ctx).EachRecord(func(r *kgo.Record) { rows = append(rows, string(r.Value)) })
		}
		return rows
	}
	return j
}

// tallyStatements computes the version from the count. Flink would move a constant into the window, where an edit is refused.
func tallyStatements(broker *kafka.Broker, name string, version int) string {
	hashes := make([]string, soak.HashesPerKey)
	for i := range hashes {
		hashes[i] = fmt.Sprintf("SHA512(CAST(k * %d + %d AS STRING))", len(hashes), i)
	}
	failure := ""
	if version < 0 {
		failure = " / (c - c)"
	}
	return fmt.Sprintf(`CREATE TABLE records (n BIGINT, k BIGINT, t AS PROCTIME()) WITH (
  'connector' = 'kafka', 'topic' = '%[1]s', 'format' = 'csv', 'scan.startup.mode' = 'earliest-offset', %[2]s);
CREATE TABLE tallies (n BIGINT, c BIGINT, digest STRING, v BIGINT) WITH (
  'connector' = 'kafka', 'topic' = '%[1]s-out', 'format' = 'csv', 'sink.delivery-guarantee' = 'exactly-once',
  'sink.transactional-id-prefix' = '%[1]s-$(WATERWHEEL_TERM)-tx', 'properties.transaction.timeout.ms' = '900000', %[2]s);
INSERT INTO tallies SELECT n, c, LEFT(SHA256(kept), 16), c + %[3]d%[4]s - c FROM (
  SELECT n, COUNT(*) OVER w AS c, MAX(IF(n = k, CONCAT(%[5]s), '')) OVER w AS kept
  FROM records WINDOW w AS (PARTITION BY k ORDER BY t));`, name, broker.Connection(), version, failure, strings.Join(hashes, ", "))
}

// newJarTally writes to a URI, whose files appear in a directory.
func newJarTally(t *testing.T, env *framework.Env, broker *kafka.Broker, stateMiB int, uri, dir string) *tally {
	j, jar := newTally(t, env, broker, soak.Jar, stateMiB), jarWithKafka(t, "Tally")
	j.program = func(version int) string {
		return fmt.Sprintf(`jar: {file: %q, entryClass: Tally, args: [%q, %q, %q, "%d"]}`, jar, broker.Plain, j.Name, uri, version)
	}
	isRead := map[string]bool{}
	j.newRows = func(t *testing.T) (rows []string) {
		committed, err := fs.Glob(os.DirFS(dir), "part-*")
		framework.Must(t, err)
		for _, name := range committed {
			if !isRead[name] {
				text, err := os.ReadFile(filepath.Join(dir, name))
				framework.Must(t, err)
				rows, isRead[name] = append(rows, strings.Fields(string(text))...), true
			}
		}
		return rows
	}
	return j
}

func (j *tally) apply(t *testing.T, version int) {
	t.Helper()
	storage := "  flinkConfiguration: {" + strings.Join(j.options, ", ") + "}"
	if j.bucket != nil {
		storage = j.bucket.fields(j.options...)
	}
	j.env.RunWith(t, fmt.Sprintf(`apiVersion: waterwheel.dev/v1
kind: Job
metadata: {name: %s}
spec:
  cluster: %s
  flinkVersion: %q
  connectors: [kafka]
%s
  %s
`, j.Name, j.Spec.Cluster, flinkVersion, storage, strings.Join(append(slices.Clone(j.fields), j.program(version)), "\n  ")), "apply", "-f", "-")
}

// start returns when each key has its state.
func (j *tally) start(t *testing.T) {
	j.apply(t, 0)
	j.WaitReady(t)
	j.send(t, j.keys)
	j.catchUp(t)
	var feeding sync.WaitGroup
	t.Cleanup(feeding.Wait)
	feeding.Go(func() {
		for tick := time.Tick(time.Second); t.Context().Err() == nil; <-tick {
			j.mu.Lock()
			if !j.isHeld {
				j.sendLocked(t, tallyRecordsPerSecond, nil)
			}
			j.mu.Unlock()
		}
	})
}

// send returns when Kafka has so many more records. The job owes a row for each that is not to be skipped.
func (j *tally) send(t *testing.T, count int, skipped ...int64) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.sendLocked(t, count, skipped)
}

func (j *tally) sendLocked(t *testing.T, count int, skipped []int64) {
	records := make([]*kgo.Record, count)
	for i := range records {
		n := j.sent + int64(i)
		records[i] = &kgo.Record{Topic: j.Name, Partition: int32(n % kafka.Partitions), Value: fmt.Appendf(nil, "%d,%d", n, n%int64(j.keys))}
		if !slices.Contains(skipped, n) {
			j.account.Expect(n)
		}
	}
	j.sent += int64(count)
	if err := j.input.ProduceSync(t.Context(), records...).FirstErr(); err != nil && t.Context().Err() == nil {
		t.Errorf("send to %s: %v", j.Name, err)
	}
}

func (j *tally) locked(change func()) {
	j.mu.Lock()
	defer j.mu.Unlock()
	change()
}

// hold stops the steady input, and returns when the job has read all of it. Until release, nothing else uses sent and account.
func (j *tally) hold(t *testing.T) (release func()) {
	j.locked(func() { j.isHeld = true })
	j.catchUp(t)
	return func() { j.locked(func() { j.isHeld = false }) }
}

// catchUp waits for the rows of all records so far. The first row that is not owed ends the test.
func (j *tally) catchUp(t *testing.T) {
	t.Helper()
	var goal int64
	j.locked(func() { goal = j.sent })
	err := framework.Poll(framework.Context(t), framework.Timeout, func(context.Context) error {
		rows := j.newRows(t)
		j.mu.Lock()
		defer j.mu.Unlock()
		for _, row := range rows {
			if err := j.account.Receive(row); err != nil {
				t.Fatalf("%s: %v", j.Name, err)
			}
		}
		return j.account.Missing(goal)
	})
	if err != nil {
		t.Fatalf("%s: %v", j.Name, err)
	}
}

// change brings the job to a version by a command. After it, only that version may write.
func (j *tally) change(t *testing.T, version int, command func()) {
	j.Refresh(t)
	j.locked(func() { j.account.Allow(j.version, version) })
	j.earlier, j.version = &tallyVersion{j.version, j.Metadata.Generation}, version
	old := j.Status.Flink.JobID
	command()
	j.Wait(t, "Ready in a new run", func(o framework.Object) bool {
		if o.Status.Situation == "PreflightRefused" {
			t.Fatalf("%s: %s", j.Name, o.Status.Message)
		}
		return o.Ready() && o.Status.Flink.JobID != old
	})
	t.Logf("%s runs version %d from %s", j.Name, version, path.Base(j.Flink(t).Restored))
	j.catchUp(t)
	j.locked(func() { j.account.Allow(version) })
}

func (j *tally) edit(t *testing.T) {
	version := j.version + 1
	j.change(t, version, func() { j.apply(t, version) })
}

// finish reads the state of each key once more. It stops the job, which commits whatever else it has written.
func (j *tally) finish(t *testing.T) {
	j.hold(t)
	j.send(t, j.keys)
	j.catchUp(t)
	j.env.Run(t, "suspend", j.Name, "--wait", timeout)
	j.catchUp(t)
	t.Logf("%s wrote the %d rows that it owed for %d records, each once", j.Name, j.account.Arrived(), j.sent)
}
