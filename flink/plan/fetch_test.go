package plan_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

const fetchedPerSecond = 100 << 20

// largeState is the state of the small world's job. Zero: it is small.
type largeState struct {
	bytes   int64
	files   flink.SwitchObstacle
	trouble string // of the next fetches

	into  flink.Run // that fetches,
	since time.Time // and since when
	extra int64     // that compactions have added
}

// setLarge reads a size, "files OBSTACLE", or a trouble: "none", "disk-full", "stalls", "compacts", "other-sinks", "unreachable",
// "checkpoint-fails", "checkpoint-hangs", "read-fails".
func (s *script) setLarge(rest string) error {
	l := &s.w.large
	if obstacle, ok := strings.CutPrefix(rest, "files "); ok {
		l.files = flink.SwitchObstacle(obstacle)
		return nil
	}
	bytes, err := flink.ParseMemory(rest)
	if err != nil {
		l.trouble = rest
		return nil //nolint:nilerr // it is no size
	}
	if l.bytes = bytes; s.w.rescaler.fence.Known() {
		return nil
	}
	return s.setRescaler("exact")
}

// annotate gives the order one annotation of a move, or none.
func (s *script) annotate(rest string) error {
	key, value, _ := strings.Cut(rest, " ")
	names := map[string]string{
		"fetch": flink.FetchAnnotation, "borrow": flink.BorrowAnnotation,
		"native": flink.NativeSavepointAnnotation, "canonical": flink.CanonicalSavepointAnnotation,
	}
	s.w.order.Annotations = map[string]string{names[key]: cmp.Or(value, "true")}
	return nil
}

func (w *world) seeLargeState(j *flink.JobObserved) {
	if j.Latest.Kind == flink.KindCheckpoint {
		j.LargeState = w.large.bytes
	}
	j.Files = w.large.files
	if c := w.mem.Current; c != nil {
		j.Layout = w.layoutOf(c.Spec)
	}
}

func (w *world) fetchAhead(a plan.FetchAhead) plan.Outcome {
	l, got := &w.large, flink.Fetched{Checkpoint: true}
	out := w.at(cmp.Or(a.From, a.Into), func(r *run) error {
		switch {
		case l.trouble == "unreachable":
			return errors.New("the TaskManager does not answer")
		case a.Ask == flink.FetchNewest:
		case r.job == nil || r.job.state != flink.JobRunning, l.trouble == "checkpoint-fails":
			got = flink.Fetched{Obstacle: flink.SwitchCheckpointFailed}
		case l.trouble == "checkpoint-hangs":
			got.Checkpoint = false
		default:
			w.checkpoint(r, r.job)
			got.Verified = w.verified(r.job.latest.Path)
			if l.trouble == "compacts" {
				l.extra += l.bytes / 4
			}
		}
		return nil
	})
	if out.Err != "" {
		return out
	}
	if !a.Into.IsZero() && got.Checkpoint {
		if l.into != a.Into {
			l.into, l.since, l.extra = a.Into, w.now, 0
		}
		fetched := int64(w.now.Sub(l.since).Seconds() * fetchedPerSecond)
		if l.trouble == "stalls" {
			fetched = min(fetched, l.bytes/2)
		}
		got.Bytes, got.Missing = l.bytes, min(max(l.bytes+l.extra-fetched, 0), l.bytes)
		got.DiskFull, got.OtherSinks = l.trouble == "disk-full", l.trouble == "other-sinks"
		if got.DiskFull {
			got.Shortage = flink.DiskShortage{Needs: l.bytes, Has: l.bytes / 2}
		}
		if got.Failing = l.trouble == "read-fails"; got.Failing {
			got.Missing = max(got.Missing, 1<<20)
		}
		if got.Failing && w.now.Sub(l.since) > 5*time.Second {
			got.Verified = flink.Verified{Damage: flink.Damage{File: "file:/s/0a1b", Kind: flink.DamageUnreadable, Files: 1}}
		}
	}
	out.Fetched = &got
	return out
}

// checkBorrow holds a start against what makes borrowing safe: no Flink can delete the files, and they are the job's own.
func (w *world) checkBorrow(a plan.Submit) {
	from := a.Submission.SnapshotPath
	if a.Submission.Files != flink.FilesBorrow || flink.SamePath(from, w.order.Annotations[flink.BorrowAnnotation]) {
		return
	}
	if s, ok := w.disk[from]; ok && (s.kind != flink.KindCheckpoint || s.run.Term != a.Run.Term) {
		w.sin("%s borrows from %s, which is no checkpoint of its term", a.Run, from)
	} else if r := w.find(s.run); ok && r != nil && r.job != nil && !flink.JobTerminal(r.job.state) {
		w.sin("%s borrows from %s, whose job is %s", a.Run, from, r.job.state)
	}
}

func targetOfFetch(a plan.FetchAhead) string {
	name := func(r flink.Run) string {
		if r.IsZero() {
			return "elsewhere"
		}
		return r.String()
	}
	return fmt.Sprintf("%s from %s into %s", a.Ask, name(a.From), name(a.Into))
}

var largeLines = []string{
	"order class=com.example.A", "order class=com.example.B", "order parallelism=2", "order parallelism=1", "restart",
	"order switch=savepoint", "order switch=warm", "order switch=warm", "large 300Mi", "large 4Gi", "large none", "large none",
	"large disk-full", "large stalls", "large compacts", "large other-sinks", "large unreachable", "large checkpoint-fails",
	"large checkpoint-hangs", "fault crash before", "fault crash after",
}

func TestWhateverHappensToAFetchTheLawsHoldAndTheJobGetsItsVersion(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s, faults, end := newScript(), lines, heal
		if rapid.Bool().Draw(t, "kubernetes") {
			faults, end = kubeLines, healKubernetes
			must(t, s.do("kubernetes"))
		}
		must(t, s.do("large 1Gi"))
		all := faults
		for len(all) < 2*len(faults) {
			all = append(slices.Clip(all), largeLines...)
		}
		playLines(t, s, all)
		end(t, s)
		must(t, s.do("run 45m"))
		lawful(t, s)
		if err := settled(s, s.w.pass()); err != nil {
			t.Fatalf("%v\n%s", err, s.out.String())
		}
	})
}
