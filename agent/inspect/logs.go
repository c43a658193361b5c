package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/joblog"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// logsOf lists the logs of a job's own Flinks, and of the one that it shares.
func (in *Inspector) logsOf(ctx context.Context, j job) ([]joblog.Log, error) {
	all, err := in.cfg.Logs(ctx, j.uid)
	if err == nil && j.shared != "" {
		var more []joblog.Log
		more, err = in.cfg.Logs(ctx, j.shared)
		all = append(all, more...)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot list the job's processes: %w", err)
	}
	return all, nil
}

func (in *Inspector) logs(ctx context.Context, j job, q *agentv1.LogQuery, send sender) error {
	all, err := in.logsOf(ctx, j)
	if err != nil {
		return err
	}
	current := in.current(j)
	if q.GetRun() != "" {
		if all, err = ofRun(all, j.uid, q.GetRun()); err != nil {
			return err
		}
	}
	if id := q.GetProcessId(); id != "" {
		if all = only(all, func(l joblog.Log) bool { return l.ID == id }); len(all) == 0 {
			return refuse("the log of that process is gone")
		}
	}
	logs, taskManagers, err := choose(all, flinkOf(current), int(q.GetTaskManager()), q.GetPrevious())
	if err != nil {
		return err
	}
	m, err := in.maskOf(ctx, j, logs[0].Run)
	if err != nil {
		return err
	}
	head := in.headOf(j, logs, taskManagers)
	if logs[0].Run == flinkOf(current) {
		head.Run = current.Run.String() // a shared Flink counts its own runs
	}
	if err := send(agentv1.AnswerRequest_builder{Log: head.Build()}); err != nil {
		return err
	}
	turn := make(chan struct{}, 1)
	r := reading{
		tail: min(max(int(q.GetTailLines()), 0), joblog.MaxTail), follow: q.GetFollow(), mask: m,
		named: q.GetTaskManager() == joblog.All && !q.GetPrevious(),
		emit: func(data []byte) error {
			turn <- struct{}{}
			defer func() { <-turn }()
			if err := in.pace.WaitN(ctx, len(data)); err != nil {
				return err
			}
			return send(agentv1.AnswerRequest_builder{Data: data})
		},
	}
	if err := r.all(ctx, logs); err != nil || !r.follow {
		return err
	}
	return send(agentv1.AnswerRequest_builder{End: new("its process has ended; run the command again for the next one")})
}

func (in *Inspector) headOf(j job, logs []joblog.Log, taskManagers int) agentv1.LogHead_builder {
	head := agentv1.LogHead_builder{Run: logs[0].Run.String(), Process: logs[0].Process(), TaskManagers: int32(min(taskManagers, 1<<20))}
	var notes []string
	if len(logs) > 1 {
		head.Process = "All processes"
		if taskManagers > maxTaskManagers {
			notes = append(notes, fmt.Sprintf("These are the first %d of its %d TaskManagers: choose another with --taskmanager.", maxTaskManagers, taskManagers))
		}
	}
	for _, l := range logs {
		if l.End != nil {
			notes = append(notes, fmt.Sprintf("%s %s at %s.", l.Process(), l.End.How, l.End.At.UTC().Format(time.DateTime+"Z")))
		}
	}
	if len(logs) > 1 && !slices.ContainsFunc(logs, lives) {
		notes = []string{"They have all ended."}
	}
	if logs[0].Run.UID != j.uid {
		notes = append(notes, "This Flink is shared: other jobs of the tenant write to the same log.")
	}
	head.Note = strings.Join(notes, " ")
	return head
}

// reading is how the logs of one call are read.
type reading struct {
	tail   int
	follow bool
	named  bool // each line begins with its process
	mask   mask
	emit   func(lines []byte) error
}

// all reads the logs one after the other, or follows them all at once.
func (r reading) all(ctx context.Context, logs []joblog.Log) error {
	errs := make([]error, len(logs))
	var followed sync.WaitGroup
	for i, l := range logs {
		if r.follow {
			followed.Go(func() { errs[i] = r.one(ctx, l) })
		} else {
			errs[i] = r.one(ctx, l)
		}
	}
	followed.Wait()
	return errors.Join(errs...)
}

func (r reading) one(ctx context.Context, l joblog.Log) error {
	w := &lines{mask: r.mask, emit: r.emit}
	if r.named {
		w.prefix = "[jm] "
		if l.TaskManager > 0 {
			w.prefix = fmt.Sprintf("[tm%d] ", l.TaskManager)
		}
	}
	err := l.Read(ctx, r.tail, r.follow && lives(l), w)
	if err != nil {
		err = fmt.Errorf("cannot read the log of %s: %w", l.Process(), err)
		if !r.named || ctx.Err() != nil {
			return err
		}
		w.rest, w.skips = []byte("("+err.Error()+")"), false // a pod that still starts must not hide the others
	}
	return w.Close()
}
