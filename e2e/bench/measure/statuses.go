package measure

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/e2e/bench/agents"
	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
	"github.com/waterwheel-io/waterwheel/e2e/bench/stream"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

const (
	// perReport is how many statuses the product's agent puts into one frame.
	perReport = 50
	// paced is a number of statuses per second that leaves time for other work.
	paced = 10_000
)

// reporter is an agent with two encoded reports about all its jobs, which it sends in turn: no status is like the one before.
type reporter struct {
	*agents.Agent
	reports [2][][]byte // frames
	turn    atomic.Int64
	jobs    int
}

func (r *reporter) next() [][]byte { return r.reports[r.turn.Add(1)%2] }

// statuses has the agents report a fixed number of statuses per second while one writer changes jobs.
func (c Config) statuses(ctx context.Context, f *fleet) error {
	var all []*reporter
	for _, a := range f.agents.Agents[:f.clients] {
		uids := a.Jobs()
		one := &reporter{Agent: a, jobs: len(uids)}
		for i := range one.reports {
			var err error
			if one.reports[i], err = encode(uids, int64(i)); err != nil {
				return err
			}
		}
		all = append(all, one)
	}
	if err := report(ctx, all, func(sent int64) bool { return sent < int64(c.Layout.Jobs) }); err != nil { // the first report of a job costs more
		return err
	}
	var changed atomic.Bool
	reported := make(chan error, 1)
	go func() { reported <- report(ctx, all, func(int64) bool { return !changed.Load() }) }()
	after, err := contest.Changes(ctx, f, c.Effort)
	changed.Store(true)
	if err := errors.Join(err, <-reported); err != nil {
		return err
	}
	c.Report("statuses change p99", contest.Quantile(after, .99))
	return nil
}

// report sends paced statuses per second while more says so, and waits until the hub has taken them.
func report(ctx context.Context, all []*reporter, more func(sent int64) bool) error {
	const senders = 32
	var next, sent atomic.Int64
	began := time.Now()
	err := contest.Parallel(ctx, senders, func(ctx context.Context, _ int) error {
		for more(sent.Load()) && ctx.Err() == nil {
			if float64(sent.Load()) > time.Since(began).Seconds()*paced {
				time.Sleep(time.Millisecond)
				continue
			}
			one := all[int(next.Add(1))%len(all)]
			if err := one.Report(one.next()); err != nil {
				return err
			}
			sent.Add(int64(one.jobs))
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, one := range all {
		if err := one.AskTaken(); err != nil {
			return err
		}
	}
	return contest.Wait(ctx, 2*time.Minute, func() error {
		for _, one := range all {
			if !one.Taken() {
				return errors.New("the hub has not taken all reports")
			}
		}
		return nil
	})
}

// encode makes the frames with the statuses of an agent's jobs.
func encode(uids []string, checkpoints int64) (frames [][]byte, err error) {
	for group := range slices.Chunk(uids, perReport) {
		var statuses []byte
		for _, uid := range group {
			b, err := proto.Marshal(agentv1.JobReport_builder{Uid: uid, Term: 1, Status: wire.StatusToProto(running(uid, checkpoints))}.Build())
			if err != nil {
				return nil, err
			}
			statuses = stream.AppendStatus(statuses, b)
		}
		frames = append(frames, statuses)
	}
	return frames, nil
}

// running is the status of a job that runs.
func running(uid string, checkpoints int64) flink.Status {
	const checkpoint = "s3://state/default/j0000000/t1/r2/checkpoints/5f0c/chk-4"
	now := time.Now()
	return flink.Status{
		State: flink.Running, Situation: "Running", Message: "Running from " + checkpoint,
		ObservedGeneration: 1, RecordedGeneration: 1, Term: 1, Run: 1, AsOf: now,
		Flink:    flink.FlinkStatus{JobID: uid, State: "RUNNING", TasksRunning: 4, TasksTotal: 4, Version: "2.3.0", StartTime: now, Parallelism: 2, Checkpoints: checkpoints},
		Snapshot: flink.Snapshot{Path: checkpoint, Kind: "checkpoint", CompletedAt: now},
		Conditions: []flink.Condition{
			{Type: "Ready", Status: "True", Reason: "Running", Message: "Running", LastTransitionTime: now},
			{Type: "Reconciling", Status: "False", Reason: "Running", LastTransitionTime: now},
			{Type: "Stalled", Status: "False", Reason: "Running", LastTransitionTime: now},
		},
		Transitions: []flink.Transition{{At: now, Situation: "Starting", State: flink.Starting, Run: 1}, {At: now, Situation: "Running", State: flink.Running, Run: 1}},
	}
}
