package kafka

import (
	"context"
	"crypto/sha512"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// A value of the ballast is so many hashes of its key in hex, which RocksDB's compression does not shorten.
const (
	hashesPerValue = 16
	keysPerMiB     = 1 << 20 / (hashesPerValue * 2 * sha512.Size)
)

// BallastOptions describe the state.
type BallastOptions struct {
	MiB int
	// Updates is how many times a second a key changes after Fill. The changes go to a hundredth of the keys.
	Updates int
	// Settings are further entries of the job's flinkConfiguration.
	Settings map[string]string
}

// Ballast is state of a chosen size in RocksDB. Each key holds a value that the job computes once, and a count of its records.
type Ballast struct {
	broker  *Broker
	env     *framework.Env
	job     *framework.Job
	options BallastOptions
	client  *kgo.Client
	in, out string // topics; the first is also the consumer group

	mu     sync.Mutex
	counts []int64 // of the records that each key was sent
	reads  int
}

// AddBallast adds a statement and flinkConfiguration to a job from NewJob that is not applied yet. Its sink is exactly once.
func (b *Broker) AddBallast(t *testing.T, env *framework.Env, job *framework.Job, o BallastOptions) *Ballast {
	t.Helper()
	s := &Ballast{
		broker: b, env: env, job: job, options: o, client: b.Client(t),
		in: job.Name + "-ballast", out: job.Name + "-ballast-read", counts: make([]int64, o.MiB*keysPerMiB),
	}
	b.CreateTopics(t, s.in, s.out)
	settings := map[string]string{"state.backend.type": "rocksdb"}
	maps.Copy(settings, o.Settings)
	text, err := json.Marshal(settings)
	must(t, err)
	job.Spec.SQL = s.tables() + job.Spec.SQL + ballastInsert()
	job.Spec.Extra += fmt.Sprintf("  flinkConfiguration: %s\n", text)
	return s
}

// tables are touches, with the nth record of a key, and answers, with what the state held for a touch that is part of a read.
func (s *Ballast) tables() string {
	return fmt.Sprintf(`CREATE TABLE touches (id INT, nth BIGINT, readId INT, t AS PROCTIME()) WITH (
  'connector' = 'kafka', 'topic' = '%[1]s', 'format' = 'json',
  'scan.startup.mode' = 'earliest-offset', 'properties.group.id' = '%[1]s',
  %[3]s);
CREATE TABLE answers (id INT, nth BIGINT, readId INT, touched BIGINT, digest STRING) WITH (
  'connector' = 'kafka', 'topic' = '%[2]s', 'format' = 'json',
  'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = '%[1]s-$(WATERWHEEL_TERM)-tx',
  'properties.transaction.timeout.ms' = '900000',
  %[3]s);
`, s.in, s.out, s.broker.Connection())
}

// ballastInsert computes a value only for the first record of a key. So a later one can have it only from the state.
func ballastInsert() string {
	hashes := make([]string, hashesPerValue)
	for i := range hashes {
		hashes[i] = fmt.Sprintf("SHA512(CAST(id * %d + %d AS STRING))", hashesPerValue, i)
	}
	return fmt.Sprintf(`
INSERT INTO answers SELECT id, nth, readId, touched, SHA256(kept) FROM (
  SELECT id, nth, readId, COUNT(*) OVER w AS touched, MAX(IF(nth = 1, CONCAT(%s), '')) OVER w AS kept
  FROM touches WINDOW w AS (PARTITION BY id ORDER BY t)
) WHERE readId > 0;`, strings.Join(hashes, ", "))
}

// Fill gives a started job its state, waits until a checkpoint has all of it, and starts the updates.
func (s *Ballast) Fill(t *testing.T) {
	t.Helper()
	s.touchAll(t, 0)
	// Each step has its own time limit.
	for left := s.broker.Lag(t, s.in, s.in); left > 0; {
		goal := max(left-256*keysPerMiB, 0)
		must(t, framework.Poll(framework.Context(t), framework.Timeout, func(context.Context) error {
			left = s.broker.Lag(t, s.in, s.in)
			return framework.Unless(left <= goal, nil, "no checkpoint has the last %d MiB of the ballast", left/keysPerMiB)
		}))
		t.Logf("%d of %d MiB of state", s.options.MiB-int(left/keysPerMiB), s.options.MiB)
	}
	s.job.WaitReady(t)
	s.job.WaitFlink(t, "a checkpoint of the whole state", func(f framework.FlinkJob) bool { return f.StateBytes >= int64(s.options.MiB)<<20*9/10 })
	if s.options.Updates > 0 && len(s.counts) > 0 {
		var done sync.WaitGroup
		t.Cleanup(done.Wait)
		done.Go(func() { s.update(t) })
	}
}

func (s *Ballast) update(t *testing.T) {
	tick, sent := time.Tick(50*time.Millisecond), 0
	for began := time.Now(); t.Context().Err() == nil; <-tick {
		for due := int(time.Since(began).Seconds() * float64(s.options.Updates)); sent < due; sent++ {
			s.touch(t, sent%(len(s.counts)/100), 0)
		}
	}
}

func (s *Ballast) touchAll(t *testing.T, readID int) {
	for id := range s.counts {
		s.touch(t, id, readID)
	}
	must(t, s.client.Flush(framework.Context(t)))
}

// touch sends the next record of a key. All of them go to one partition, so they arrive in order.
func (s *Ballast) touch(t *testing.T, id, readID int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.counts[id]++
	value, test := fmt.Appendf(nil, `{"id":%d,"nth":%d,"readId":%d}`, id, s.counts[id], readID), t.Context()
	s.client.Produce(test, &kgo.Record{Topic: s.in, Partition: int32(id % Partitions), Value: value}, func(r *kgo.Record, err error) {
		if err != nil && test.Err() == nil {
			t.Errorf("send %s to %s: %v", r.Value, s.in, err)
		}
	})
}

// Check prunes the job's snapshots to one, kills its processes, and reads every key of what it restores.
func (s *Ballast) Check(t *testing.T) Report {
	t.Helper()
	s.Prune(t)
	s.Kill(t)
	return s.Read(t)
}

// Prune runs `snapshot prune --keep 1` when the job's newest spec has settled, so that no later fault is held against it.
func (s *Ballast) Prune(t *testing.T) {
	t.Helper()
	s.job.Wait(t, "settled", func(o framework.Object) bool {
		return o.Ready() && slices.Contains(o.Status.SettledGenerations, o.Metadata.Generation)
	})
	s.job.WaitCheckpoint(t)
	t.Log(strings.TrimSpace(s.env.Run(t, "snapshot", "prune", s.job.Name, "--keep", "1", "--timeout", framework.Timeout.String())))
}

// Kill kills all processes of the job, and waits until it continues from its newest checkpoint.
func (s *Ballast) Kill(t *testing.T) {
	t.Helper()
	before := s.job.WaitCheckpoint(t)
	if n := s.env.KillFlink(t, s.job.Spec.Cluster, s.job.FlinkUID, framework.AllRoles); n < 2 {
		t.Fatalf("killed %d processes of %s, want its JobManager and its TaskManagers", n, s.job.Name)
	}
	s.job.WaitRecovered(t, before)
	s.job.WaitReported(t)
}

// Read touches every key. It fails the test unless the job answers once for each, with the right value and count.
func (s *Ballast) Read(t *testing.T) Report {
	t.Helper()
	s.reads++
	client := s.broker.Client(t, kgo.ConsumeTopics(s.out), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	defer client.Close()
	s.touchAll(t, s.reads)
	all, test := newAnswers(s.reads, len(s.counts)), framework.Context(t)
	for all.Missing > 0 {
		ctx, cancel := context.WithTimeout(test, framework.Timeout)
		fetches := client.PollFetches(ctx) // the client retries after errors
		isLate := ctx.Err() != nil
		cancel()
		fetches.EachRecord(func(r *kgo.Record) { all.add(r.Value) })
		if isLate {
			break
		}
	}
	if all.Report != (Report{Sent: all.Sent}) {
		t.Errorf("the state of %s is not whole: %s; the first wrong answer: %s", s.job.Name, all.Report, all.firstWrong)
	}
	return all.Report
}
