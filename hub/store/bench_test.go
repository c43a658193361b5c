package store

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/waterwheel-io/waterwheel/flink"
)

// BenchmarkWrite is a job, its assignment and a 1 KiB order per write, from 64 writers, answered when durable and
// visible. Its peer, measured in the same run, is the least that durability costs on this disk: bbolt alone, one
// appended kilobyte a transaction. ratio is writes a second against the peer's.
func BenchmarkWrite(b *testing.B) {
	peer := rawAppends(b)
	s := start(b, Options{Dir: b.TempDir(), Init: true})
	defer s.stop(b)
	body := make([]byte, 1024)
	var n atomic.Int64
	b.SetParallelism(32) // 64 writers on two cores
	b.ResetTimer()
	began := time.Now()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			i := n.Add(1)
			_, err := s.Write(b.Context(), who, func(txn *Txn) error {
				uid, cluster := fmt.Sprintf("j%d", i%5000), fmt.Sprintf("c%d", i%100)
				txn.PutJob(Job{UID: uid, Tenant: "default", Name: uid, Generation: 1, Spec: flink.Spec{Cluster: cluster}})
				txn.PutAssignment(flink.Assignment{JobUID: uid, ClusterUID: cluster, Term: 1})
				txn.PutOrder(FeedRow{ClusterUID: cluster, UID: uid, Generation: 1, Term: 1, Body: body})
				return nil
			})
			if err != nil {
				b.Error(err)
			}
		}
	})
	writes := float64(b.N) / time.Since(began).Seconds()
	b.ReportMetric(writes, "writes/s")
	b.ReportMetric(peer, "peer-appends/s")
	b.ReportMetric(writes/peer, "ratio")
}

// BenchmarkWriteAlone is one writer that waits for each answer.
func BenchmarkWriteAlone(b *testing.B) {
	peer := rawAppends(b)
	s := start(b, Options{Dir: b.TempDir(), Init: true})
	defer s.stop(b)
	b.ResetTimer()
	for i := 0; b.Loop(); i++ {
		uid := fmt.Sprintf("j%d", i%5000)
		s.write(b, func(txn *Txn) { putJob(txn, "c1", uid, uid, 1) })
	}
	writes := float64(b.N) / b.Elapsed().Seconds()
	b.ReportMetric(writes, "writes/s")
	b.ReportMetric(writes/peer, "ratio")
}

// rawAppends measures how many single durable appends a second bbolt does here.
func rawAppends(b *testing.B) float64 {
	b.Helper()
	db, err := bbolt.Open(filepath.Join(b.TempDir(), "peer.db"), 0o600, boltOptions())
	if err != nil {
		b.Fatal(err)
	}
	defer db.Close()
	value := make([]byte, 1024)
	began, n := time.Now(), int64(0)
	for ; time.Since(began) < 500*time.Millisecond; n++ {
		err := db.Update(func(tx *bbolt.Tx) error {
			bucket, err := tx.CreateBucketIfNotExists([]byte("log"))
			if err != nil {
				return err
			}
			bucket.FillPercent = 1
			return bucket.Put(be8(n), value)
		})
		if err != nil {
			b.Fatal(err)
		}
	}
	return float64(n) / time.Since(began).Seconds()
}

// BenchmarkOpen is the start of a hub with so many jobs, each with its order, its history and a status. Its peer, measured in
// the same run, is the least that a whole check costs: the file read once, with a CRC-32C. ratio is the time against the peer's.
func BenchmarkOpen(b *testing.B) {
	for _, jobs := range []int{2_000, 20_000} {
		b.Run(fmt.Sprint(jobs), func(b *testing.B) {
			dir := b.TempDir()
			fill(b, dir, jobs)
			var opened, peer time.Duration
			for b.Loop() {
				began := time.Now()
				content, err := os.ReadFile(filepath.Join(dir, rowsFile))
				if err != nil || crc32.Checksum(content, castagnoli) == 0 {
					b.Fatal(err)
				}
				peer += time.Since(began)
				began = time.Now()
				s := mustOpen(b, Options{Dir: dir})
				opened += time.Since(began)
				if _, ok := s.View().Job(fmt.Sprintf("job-%08d", jobs-1)); !ok {
					b.Fatal("the last job is missing")
				}
				if err := s.Close(); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(opened.Microseconds())/float64(b.N)/float64(jobs), "µs/job")
			b.ReportMetric(float64(opened)/float64(peer), "ratio")
		})
	}
}

// fill makes a store with jobs as people have them, a hundred to a write, in clusters of a hundred.
func fill(t tester, dir string, jobs int) {
	t.Helper()
	s := start(t, Options{Dir: dir, Init: true})
	for first := 0; first < jobs; first += 100 {
		cluster := fmt.Sprintf("cluster-%06d", first/100)
		var told []StatusRow
		s.write(t, func(txn *Txn) {
			txn.PutCluster(Cluster{UID: cluster, Name: cluster, State: ClusterJoined})
			for i := first; i < min(first+100, jobs); i++ {
				uid := fmt.Sprintf("job-%08d", i)
				spec := flink.Spec{
					Cluster: cluster, FlinkVersion: "2.3", Parallelism: 4,
					Jar:                flink.Jar{URI: "local:///opt/flink/usrlib/clicks.jar", EntryClass: "com.example.Clicks", Args: []string{"--topic", uid}},
					FlinkConfiguration: map[string]string{"execution.checkpointing.timeout": "10 min", "state.backend.type": "rocksdb"},
				}
				txn.PutJob(Job{UID: uid, Tenant: "default", Name: fmt.Sprintf("clicks-%d", i), Generation: 1, Spec: spec, UpdatedAt: txn.Now()})
				txn.PutAssignment(flink.Assignment{JobUID: uid, ClusterUID: cluster, Term: 1})
				txn.PutOrder(FeedRow{ClusterUID: cluster, UID: uid, Generation: 1, Term: 1, Body: bytes.Repeat([]byte(uid), 50)})
				status := statusOf(1)
				told = append(told, StatusRow{JobUID: uid, Status: status})
			}
		})
		if err := s.PutStatuses(t.Context(), cluster, told, false); err != nil {
			t.Fatalf("statuses: %v", err)
		}
	}
	s.stop(t)
}
