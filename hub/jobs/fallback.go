package jobs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// Heard notes a report about a job for SaveFallbacks. It does not block.
func (s *Service) Heard(uid string) {
	row, _ := s.store.Status(uid)
	if isFirstOrder := row.Status.RecordedGeneration == 1 && row.Status.RecordedRestart == 0; isFirstOrder && row.Term == 1 && !move.IsFenced(row.Status) {
		return // it has no earlier version
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reported[uid] = true
}

// SaveFallbacks saves, until ctx ends, which version runs in place of a refused spec. An agent that loses its records then learns
// it from its order. An edit that works causes no write. It also repeats a failover whose snapshot is reported missing, and
// resumes a job that a canceled one has stopped.
// failed is told of a write that failed; it is tried again.
func (s *Service) SaveFallbacks(ctx context.Context, failed func(error)) {
	timer := time.NewTimer(time.Second)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		timer.Reset(time.Second)
		s.mu.Lock()
		uids := s.reported
		s.reported = map[string]bool{}
		s.mu.Unlock()
		for _, uid := range slices.Sorted(maps.Keys(uids)) {
			if err := errors.Join(s.saveEndedRestart(ctx, uid), s.saveFallback(ctx, uid), s.followUpFailover(ctx, uid)); err != nil && ctx.Err() == nil {
				failed(err)
				s.Heard(uid)
				timer.Reset(movesRetry)
			}
		}
	}
}

func (s *Service) saveFallback(ctx context.Context, uid string) error {
	view := s.store.View()
	j, changed := s.newFallback(&view, uid)
	if !changed {
		return nil
	}
	audit := store.Audit{Who: "hub", Verb: "job.fallback", Object: object(j.Tenant, j.Name)}
	_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
		j, changed := s.newFallback(t, uid)
		if !changed {
			return nil
		}
		t.Note(fallbackText(j))
		_, err := s.rewrite(t, j)
		return err
	})
	if err != nil {
		return fmt.Errorf("job %s: %w", audit.Object, err)
	}
	return nil
}

// jobReader is a view, or a write under way.
type jobReader interface {
	Job(uid string) (store.Job, bool)
	command.Clusters
}

// newFallback is a job with the fallback that its last report shows, and whether its order has to say so.
func (s *Service) newFallback(r jobReader, uid string) (j store.Job, changed bool) {
	j, ok := r.Job(uid)
	if !ok || !command.Takes(r, j, command.Upkeep) { // the phases of a move write its orders
		return j, false
	}
	a, _ := r.Assignment(uid)
	before := fallbackText(j)
	j.Fallback = s.store.Reported(j, a.ClusterUID).Fallback
	return j, fallbackText(j) != before
}

// fallbackText says which version the order of a job has it start.
func fallbackText(j store.Job) string {
	switch f := j.Fallback.For(j.Spec); {
	case f.IsRefused():
		return fmt.Sprintf("generation %d is refused (%s); %d runs", j.Generation, f.Refused.Reason, f.Running.Generation)
	case f.Running != nil:
		return fmt.Sprintf("generation %d starts before %d", f.Running.Generation, j.Generation)
	}
	return fmt.Sprintf("generation %d applies", j.Generation)
}

// edited is the fallback of a job that gets another spec. A refused spec stays refused if only where or whether it runs changes.
func (s *Service) edited(j store.Job, spec flink.Spec, heard flink.Status) flink.Fallback {
	history := s.store.History(j)
	j.Fallback = fallback.Next(j.Job, heard, history)
	if !sameVersion(j.Spec, spec) {
		j.Fallback = j.Fallback.Retry()
	}
	j.Generation = recovery.CountOn(j.Generation, heard.RecordedGeneration)
	return fallback.Next(j.Job, heard, history)
}

func sameVersion(a, b flink.Spec) bool { return flink.SpecEqual(a.At(b), b) }

// restarted is the fallback of a job after a restart, which tries a refused spec again. Not so if the restart only tells an
// interrupted job where its state is.
func restarted(f flink.Fallback, from string, heard flink.Status) flink.Fallback {
	lost := heard.Condition(flink.ConditionStalled).Reason == flink.ReasonRecordLost
	if lost || f.Resume && from != "" && !flink.IsNothing(from) && !heard.Restored.Proven {
		f.Resume = true
		return f
	}
	return f.Retry()
}

// maxWithFallback bounds an order that has several specs, so that it fits a frame beside others.
const maxWithFallback = store.MaxFrameBytes - rulesAtOnce

// encodeFor encodes an order for the agent of a cluster. If that cannot get the fallback, an interrupted job is ordered as the
// version that ran.
func (s *Service) encodeFor(cluster string, o *flink.Order, resume bool) ([]byte, error) {
	f := o.Fallback
	if takes, _ := s.takesFallback(cluster, o.UID); takes && !o.Deleted {
		if body, err := s.encode(*o); err != nil || len(body) <= maxWithFallback {
			return body, err
		}
	}
	o.Fallback = flink.Fallback{}
	if f.Good != nil && o.History != nil { // or a restored hub would take the order's spec for the last good version
		annotate(o, recovery.NoFallbackAnnotation, "true")
	}
	if v := f.Running; v != nil && resume && !o.Deleted {
		o.Generation, o.Spec, o.Overrides = v.Generation, v.Spec, v.Overrides
	}
	return s.encode(*o)
}

// takesFallback reports whether a cluster's agent knows fallbacks; older ones refuse such an order.
func (s *Service) takesFallback(cluster, uid string) (takes, known bool) {
	return s.offers(cluster, uid, feed.Fallbacks)
}

// offers reports whether a cluster's agent has a feature. Without a connection since the hub's start, the agent's saved report of a
// job tells.
func (s *Service) offers(cluster, uid string, feature uint64) (has, known bool) {
	if s.Features == nil {
		return true, true
	}
	features, known := s.Features(cluster)
	if !known {
		var row store.StatusRow
		row, known = s.store.StatusOf(cluster, uid)
		features = row.Features
	}
	return !known || features&feature != 0, known
}
