package session

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// BenchmarkReport takes reports of 50 statuses each, as agents send them of running jobs, until the store has them.
func BenchmarkReport(b *testing.B) {
	st, err := store.Open(b.Context(), store.Options{Dir: b.TempDir(), Init: true})
	if err != nil {
		b.Fatal(err)
	}
	ctx, stop := context.WithCancel(b.Context())
	ended := make(chan error, 1)
	go func() { ended <- st.Run(ctx) }()
	defer func() {
		stop()
		if err := <-ended; err != nil {
			b.Error(err)
		}
		if err := st.Close(); err != nil {
			b.Error(err)
		}
	}()
	const jobs = 50
	var all []*agentv1.JobReport
	_, err = st.Write(b.Context(), store.Audit{Who: "a", Verb: "set up"}, func(txn *store.Txn) error {
		for k := range jobs {
			uid := fmt.Sprintf("%032x", k)
			txn.PutJob(store.Job{UID: uid, Tenant: "default", Name: uid, Generation: 1})
			txn.PutAssignment(flink.Assignment{JobUID: uid, ClusterUID: "c", Term: 1})
			txn.PutOrder(store.FeedRow{ClusterUID: "c", UID: uid, Generation: 1, Term: 1})
			all = append(all, agentv1.JobReport_builder{Uid: uid, Term: 1, Status: wire.StatusToProto(runs(uid))}.Build())
		}
		return nil
	})
	if err != nil {
		b.Fatal(err)
	}
	s := &Server{sites: map[string]*site{}, cfg: Config{Store: st, Decode: wire.StatusFromProto}}
	sn := &session{srv: s, peer: Peer{ClusterUID: "c"}, hello: agentv1.Hello_builder{Features: feed.LooksAgain}.Build()}
	b.ReportAllocs()
	for seq := int64(1); b.Loop(); seq++ {
		if err := sn.report(agentv1.Report_builder{Seq: seq, Statuses: all}.Build(), time.Now()); err != nil {
			b.Fatal(err)
		}
	}
}

func runs(uid string) flink.Status {
	now := time.Now()
	st := flink.Status{
		State: flink.Running, Situation: "Running", Message: "Running since 2026-11-24 12:11:38Z", ObservedGeneration: 1, RecordedGeneration: 1,
		Term: 1, Run: 1, AsOf: now,
		Flink:       flink.FlinkStatus{JobID: uid, State: "RUNNING", TasksRunning: 4, TasksTotal: 4, Version: "2.3.0", StartTime: now, Parallelism: 2},
		Snapshot:    flink.Snapshot{Path: "s3://state/default/clicks/t1/r2/checkpoints/5f0c/chk-4", Kind: "checkpoint", CompletedAt: now},
		Transitions: []flink.Transition{{At: now, Situation: "Starting", State: flink.Starting, Run: 1}, {At: now, Situation: "Running", State: flink.Running, Run: 1}},
	}
	for _, kind := range []string{flink.ConditionReady, flink.ConditionStalled} {
		st.Conditions = append(st.Conditions, flink.Condition{Type: kind, Status: flink.True, Reason: "Running", LastTransitionTime: now})
	}
	return st
}
