//go:build e2e && !kind

package suite

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/e2e/suite/internal/pairs"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// pairSystems writes the sources of a job, and reads its sinks with each system's own client.
type pairSystems struct {
	plan      pairs.Job
	input     *pairs.Input
	addresses pairs.Systems
	dir       string
	broker    *kafka.Broker
	database  *postgres.Server
	readLake  func() (string, error)

	// client reads the topics of the sinks into copies and totals.
	client *kgo.Client
	copies []pairs.Copy
	totals map[string]pairs.Total
}

func startPairSystems(t *testing.T, env *framework.Env, plan pairs.Job, uri string) *pairSystems {
	s := &pairSystems{plan: plan, input: pairs.NewInput(plan), dir: env.Path(t, uri), totals: map[string]pairs.Total{}}
	written := []string{pairs.ToTransactions.Table(), pairs.ToUpserts.Table()}
	s.broker = startKafka(t, env, kafka.Options{Topics: append([]string{pairs.FromKafka.Table(), pairs.FromChanges.Table(), pairs.FromUpserts.Table()}, written...)})
	s.client = s.broker.Client(t, kgo.ConsumeTopics(written...), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.FetchMaxWait(500*time.Millisecond))
	s.addresses = pairs.Systems{Kafka: s.broker.Plain, Dir: uri}
	framework.Must(t, os.MkdirAll(filepath.Join(s.dir, pairs.FromFiles.Table()), 0o755))
	if plan.Has(pairs.FromCapture) || plan.Has(pairs.ToJDBC) {
		s.database = postgres.Start(t)
		s.addresses.PostgresPort = s.database.Port
		env.RunWith(t, postgres.Password, "secret", "set", "db-password")
		s.database.Run(t, `CREATE TABLE from_capture (id BIGINT PRIMARY KEY, k TEXT, v BIGINT); ALTER TABLE from_capture REPLICA IDENTITY FULL;
CREATE PUBLICATION dbz_publication FOR TABLE from_capture; CREATE TABLE to_jdbc (k TEXT PRIMARY KEY, c BIGINT, s BIGINT, m BIGINT)`)
	}
	if plan.Has(pairs.ToLake) {
		s.readLake = startLakeReader(t, uri+"/lake")
	}
	return s
}

// startLakeReader keeps one JVM for all reads, since its start takes longer than they do.
func startLakeReader(t *testing.T, warehouse string) (read func() (string, error)) {
	jdk, err := flinkdist.FindJDK(t.Context(), flinkdist.Compiler, nil)
	framework.Must(t, err)
	classPath := strings.Join(append(connectorJars(t, true, "paimon"), filepath.Join(flinkLib, "*")), ":")
	java := exec.CommandContext(t.Context(), jdk.Java, "-XX:TieredStopAtLevel=1", "-Xmx256m", "-cp", classPath, "testdata/ReadTotals.java", warehouse)
	java.Stderr = t.Output()
	names, err := java.StdinPipe()
	framework.Must(t, err)
	out, err := java.StdoutPipe()
	framework.Must(t, errors.Join(err, java.Start()))
	t.Cleanup(func() { _ = java.Wait() }) // The end of the test kills it.
	lines := bufio.NewReader(out)
	return func() (string, error) {
		if _, err := fmt.Fprintln(names, pairs.ToLake.Table()); err != nil {
			return "", err
		}
		return lines.ReadString('\n')
	}
}

// keepWriting writes a batch every two seconds until stop.
func (s *pairSystems) keepWriting(t *testing.T) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var done sync.WaitGroup
	done.Go(func() {
		for ctx.Err() == nil {
			if err := s.writeBatch(context.WithoutCancel(ctx)); err != nil {
				t.Error(err)
				return
			}
			select {
			case <-time.After(2 * time.Second):
			case <-ctx.Done():
			}
		}
	})
	return framework.Undo(t, func() { cancel(); done.Wait() })
}

func (s *pairSystems) writeBatch(ctx context.Context) error {
	var records []*kgo.Record
	var lines []byte
	var statements []string
	batch := s.input.Next()
	for _, c := range batch {
		switch c.Source {
		case pairs.FromFiles:
			lines = fmt.Appendf(lines, "%s\n", encodeRow(c.After))
		case pairs.FromCapture:
			statements = append(statements, writeAsSQL(c))
		default:
			records = append(records, writeAsRecord(c))
		}
	}
	err := s.client.ProduceSync(ctx, records...).FirstErr()
	if err == nil && statements != nil {
		_, err = s.database.Query(ctx, strings.Join(statements, ";"))
	}
	if err != nil || lines == nil {
		return err
	}
	draft := filepath.Join(s.dir, "draft")
	return errors.Join(os.WriteFile(draft, lines, 0o644), os.Rename(draft, filepath.Join(s.dir, pairs.FromFiles.Table(), fmt.Sprint(batch[0].ID()))))
}

func encodeRow(row *pairs.Row) []byte {
	text, _ := json.Marshal(row)
	return text
}

func writeAsSQL(c pairs.Change) string {
	switch {
	case c.Before == nil:
		return fmt.Sprintf("INSERT INTO from_capture VALUES (%d, '%s', %d)", c.ID(), c.After.Key, c.After.Value)
	case c.After == nil:
		return fmt.Sprintf("DELETE FROM from_capture WHERE id = %d", c.ID())
	default:
		return fmt.Sprintf("UPDATE from_capture SET k = '%s', v = %d WHERE id = %d", c.After.Key, c.After.Value, c.ID())
	}
}

func writeAsRecord(c pairs.Change) *kgo.Record {
	record := &kgo.Record{Topic: c.Source.Table(), Partition: c.Partition(), Key: fmt.Appendf(nil, `{"id":%d}`, c.ID())}
	operation := "u"
	if c.Before == nil {
		operation = "c"
	}
	if c.After == nil {
		operation = "d"
	} else {
		record.Value = encodeRow(c.After)
	}
	if c.Source == pairs.FromChanges {
		record.Value = fmt.Appendf(nil, `{"op":%q,"before":%s,"after":%s}`, operation, encodeRow(c.Before), encodeRow(c.After))
	}
	return record
}

// compareWith returns a check of all sinks. It ends the test if plain Flink ends.
func (s *pairSystems) compareWith(t *testing.T, v pairs.Version, plainEnded <-chan struct{}) func(context.Context) error {
	return func(context.Context) error {
		select {
		case <-plainEnded:
			t.Fatal("plain Flink has ended")
		default:
		}
		s.readTopics(t)
		var wrong []error
		for _, sink := range s.plan.CopySinks() {
			if err := s.input.CheckCopies(s.readCopies(t, sink), v); err != nil {
				wrong = append(wrong, fmt.Errorf("%s: %w", sink, err))
			}
		}
		for _, sink := range s.plan.TotalsSinks() {
			if err := s.input.CheckTotals(s.readTotals(t, sink), v); err != nil {
				wrong = append(wrong, fmt.Errorf("%s: %w", sink, err))
			}
		}
		return errors.Join(wrong...)
	}
}

func (s *pairSystems) readTopics(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	for ctx.Err() == nil {
		for _, record := range s.client.PollFetches(ctx).Records() {
			if record.Topic == pairs.ToTransactions.Table() {
				s.copies = append(s.copies, decodeAs[pairs.Copy](t, record.Value))
				continue
			}
			key := decodeAs[pairs.Row](t, record.Key).Key
			delete(s.totals, key)
			if record.Value != nil {
				s.totals[key] = decodeAs[pairs.Total](t, record.Value)
			}
		}
	}
}

func decodeAs[T any](t *testing.T, text []byte) (value T) {
	if err := json.Unmarshal(text, &value); err != nil {
		t.Fatalf("a sink has the row %q: %v", text, err)
	}
	return value
}

func (s *pairSystems) readCopies(t *testing.T, sink pairs.Item) (rows []pairs.Copy) {
	if sink == pairs.ToTransactions {
		return s.copies
	}
	files, err := filepath.Glob(filepath.Join(s.dir, sink.Table(), "part-*"))
	framework.Must(t, err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		framework.Must(t, err)
		for line := range bytes.Lines(text) {
			rows = append(rows, decodeAs[pairs.Copy](t, line))
		}
	}
	return rows
}

func (s *pairSystems) readTotals(t *testing.T, sink pairs.Item) map[string]pairs.Total {
	var text string
	var err error
	switch sink {
	case pairs.ToUpserts:
		return s.totals
	case pairs.ToJDBC:
		text, err = s.database.Query(t.Context(), "SELECT k, c, s, m FROM to_jdbc")
	default:
		text, err = s.readLake()
	}
	framework.Must(t, err)
	table := map[string]pairs.Total{}
	for row := range strings.FieldsSeq(text) {
		var key string
		var total pairs.Total
		_, err := fmt.Sscan(strings.ReplaceAll(row, ",", " "), &key, &total.Count, &total.Sum, &total.Extreme)
		if _, isTwice := table[key]; err != nil || isTwice {
			t.Fatalf("%s has the row %q, which is not whole or has the key of another one", sink, row)
		}
		table[key] = total
	}
	return table
}
