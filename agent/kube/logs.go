package kube

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
)

// Limits of what is kept of deleted pods.
const (
	keptLogs  = 256 // of all jobs together
	keptLines = 500
	keptBytes = 64 << 10
	keepers   = 16 // pods that are read at once
	keepLimit = time.Minute
)

// Logs lists the logs of the pods of a job or of a shared Flink, and the ends of those of its deleted pods.
func (r *Runtime) Logs(_ context.Context, uid string) ([]joblog.Log, error) {
	_, spaces, err := r.settled(uid)
	if err != nil {
		return nil, err
	}
	logs := r.kept.of(uid)
	for _, s := range spaces {
		for _, x := range s.seen(uid) {
			for _, p := range x.leaderFirst() {
				logs = append(logs, r.logsOf(p, x.pods)...)
			}
		}
	}
	return logs, nil
}

// logsOf are the logs that a node has of a pod: of Flink's container, and before it of the container's last start.
func (r *Runtime) logsOf(p *corev1.Pod, run []*corev1.Pod) []joblog.Log {
	now := joblog.Log{ID: p.Name, Read: r.reader(p, false)}
	now.Run, _ = runOf(p)
	switch p.Labels[render.LabelComponent] {
	case render.JobManager:
	case render.TaskManager:
		now.TaskManager = number(p, run)
	default:
		return nil
	}
	s := mainStatus(p)
	if t := s.State.Terminated; t != nil {
		now.End = endOf(t)
	} else if ended(p) {
		now.End = joblog.Exited(p.CreationTimestamp.Time, -1)
	}
	t := s.LastTerminationState.Terminated
	if t == nil {
		return []joblog.Log{now}
	}
	before := now
	before.End, before.Read = endOf(t), r.reader(p, true)
	return []joblog.Log{before, now}
}

func endOf(t *corev1.ContainerStateTerminated) *joblog.End {
	end := joblog.Exited(t.FinishedAt.Time, int(t.ExitCode))
	if t.Reason == "OOMKilled" {
		end.How += " (OOMKilled)"
	}
	return end
}

// number counts the TaskManagers of a run by their age, from 1.
func number(p *corev1.Pod, run []*corev1.Pod) int {
	n := 1
	for _, other := range run {
		older := other.CreationTimestamp.Before(&p.CreationTimestamp) || other.CreationTimestamp.Equal(&p.CreationTimestamp) && other.Name < p.Name
		if older && !ended(other) && other.Labels[render.LabelComponent] == render.TaskManager {
			n++
		}
	}
	return n
}

func (r *Runtime) reader(p *corev1.Pod, previous bool) func(context.Context, int, bool, io.Writer) error {
	pods, name, container := r.client.CoreV1().Pods(p.Namespace), p.Name, mainContainer(p)
	return func(ctx context.Context, tail int, follow bool, w io.Writer) error {
		options := corev1.PodLogOptions{Container: container, Previous: previous, Follow: follow && !previous, TailLines: new(int64(tail))}
		text, err := pods.GetLogs(name, &options).Stream(ctx)
		if apierrors.IsForbidden(err) {
			return errors.New("the agent's Role lacks get on pods/log: set inspect.logs: true in the values of its chart")
		}
		if err != nil {
			return err
		}
		defer text.Close()
		_, err = io.Copy(w, text)
		return err
	}
}

// lastLogs keeps the end of each pod's log in memory, since Kubernetes deletes a log with its pod.
type lastLogs struct {
	mu   sync.Mutex // guards what follows
	logs []joblog.Log
}

func (k *lastLogs) of(uid string) []joblog.Log {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(k.logs), func(l joblog.Log) bool { return l.Run.UID != uid })
}

func (k *lastLogs) put(l joblog.Log) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.logs = append(slices.Delete(k.logs, 0, max(len(k.logs)+1-keptLogs, 0)), l)
}

// noteDeletion has the logs of a pod read when its deletion begins. It does not wait, and delays no deletion.
func (r *Runtime) noteDeletion(before, now metav1.Object) {
	p, ok := now.(*corev1.Pod)
	if !ok || !r.cfg.KeepLogs || p.DeletionTimestamp == nil || before != nil && before.GetDeletionTimestamp() != nil {
		return
	}
	run, ok := runOf(p)
	s := r.spaces[p.Namespace]
	if !ok || s == nil {
		return
	}
	pods := slices.DeleteFunc(each[*corev1.Pod](s.pods, run.UID), func(other *corev1.Pod) bool {
		of, _ := runOf(other)
		return of != run
	})
	for _, l := range r.logsOf(p, pods) {
		select {
		case r.dying <- l:
		default:
		}
	}
}

// keepLogs reads the logs of pods that are being deleted, until ctx ends.
func (r *Runtime) keepLogs(ctx context.Context) {
	if !r.cfg.KeepLogs {
		return
	}
	var all sync.WaitGroup
	for range keepers {
		all.Go(func() {
			for {
				select {
				case <-ctx.Done():
					return
				case l := <-r.dying:
					r.keep(ctx, l)
				}
			}
		})
	}
	all.Wait()
}

func (r *Runtime) keep(ctx context.Context, l joblog.Log) {
	ctx, cancel := context.WithTimeout(ctx, keepLimit)
	defer cancel()
	var end lastBytes
	if err := l.Read(ctx, keptLines, l.End == nil, &end); err != nil {
		r.log.Debug("the log of a deleted pod was not read to its end", "pod", l.ID, "err", err)
	}
	if len(end) == 0 {
		return
	}
	text := slices.Clone([]byte(end))
	if l.End == nil {
		l.End = &joblog.End{At: time.Now(), How: fmt.Sprintf("ended when pod %s was deleted", l.ID)}
	}
	l.Read = func(_ context.Context, tail int, _ bool, w io.Writer) error {
		_, err := w.Write(joblog.Tail(text, tail))
		return err
	}
	r.kept.put(l)
}

// lastBytes keeps the last whole lines that fit keptBytes.
type lastBytes []byte

// Write implements io.Writer.
func (b *lastBytes) Write(p []byte) (int, error) {
	if *b = append(*b, p...); len(*b) > keptBytes {
		*b = joblog.WithoutFirstLine((*b)[len(*b)-keptBytes:])
	}
	return len(p), nil
}
