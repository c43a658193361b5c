package jobs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// unpinEvery is how often pins are released that no job needs any more.
const unpinEvery = 10 * time.Second

// pin protects the snapshots of other jobs that a job starts from, in the write that names them.
func (s *Service) pin(t *store.Txn, j store.Job) error {
	for _, path := range startingPoints(j) {
		uid, name, ok := flink.PartOf(path)
		if !ok || uid == j.UID {
			continue
		}
		pin := store.Pin{Name: name, For: j.UID}
		if owner, ok := t.Job(uid); ok && !slices.Contains(owner.Pins, pin) {
			s.pinned.Store(uid, nil)
			if err := s.savePins(t, owner, append(slices.Clip(owner.Pins), pin)); err != nil {
				return err
			}
		}
	}
	return nil
}

// startingPoints are the snapshots that a job's spec and its requests name.
func startingPoints(j store.Job) []string {
	return append(history.NamedByJob(j.Job), j.Spec.StartFrom.Snapshot)
}

func (s *Service) savePins(t *store.Txn, owner store.Job, pins []store.Pin) error {
	owner.Pins = pins
	t.PutJob(owner)
	if owner.AwaitsTarget() {
		return nil // the next phase writes the order
	}
	_, err := s.tellAgain(t, owner)
	return err
}

// pinHolders finds the jobs that pins are for.
type pinHolders interface {
	Job(uid string) (store.Job, bool)
	DeletedJob(uid string) (store.DeletedJob, bool)
	NamingSnapshots() []store.Job
	Clusters() []store.Cluster
	Loss() recovery.Loss
}

// neededPins are the pins of a job whose snapshot the other job still names, would recover from, or would be undeleted with.
func (s *Service) neededPins(holders pinHolders, owner store.Job) []store.Pin {
	return slices.DeleteFunc(slices.Clone(owner.Pins), func(pin store.Pin) bool {
		if pin.For == "" {
			return !awaitsItsJob(holders, owner, pin, time.Now())
		}
		j, ok := holders.Job(pin.For)
		if !ok {
			deleted, _ := holders.DeletedJob(pin.For)
			return !isPinned(owner, pin, deleted.Snapshot)
		}
		if j.Moving() {
			return false
		}
		row, _ := s.store.Status(j.UID)
		paths := append(startingPoints(j), row.LastWords().Snapshot.Path, row.Status.Restored.Intended)
		if old := row.Status.OldState(); old != nil {
			paths = append(paths, old.Path)
		}
		return !slices.ContainsFunc(paths, func(path string) bool { return isPinned(owner, pin, path) })
	})
}

// isPinned reports whether a snapshot lies in the part that a pin protects.
func isPinned(owner store.Job, pin store.Pin, path string) bool {
	uid, name, _ := flink.PartOf(path)
	return uid == owner.UID && name == pin.Name
}

// RestorePins finds the pins in the store, and adds those that an older hub did not write.
func (s *Service) RestorePins(ctx context.Context) error {
	view := s.store.View()
	for _, j := range view.Pinned() {
		s.pinned.Store(j.UID, nil)
	}
	var errs []error
	for _, j := range view.NamingSnapshots() {
		audit := store.Audit{Who: "hub", Verb: "job.pin-snapshots", Object: object(j.Tenant, j.Name)}
		if _, err := s.store.Write(ctx, audit, func(t *store.Txn) error { return s.pin(t, j) }); err != nil {
			errs = append(errs, fmt.Errorf("pin the snapshots that job %s starts from: %w", audit.Object, err))
		}
	}
	return errors.Join(errs...)
}

// ReleasePins releases the pins that no job needs any more.
func (s *Service) ReleasePins(ctx context.Context) error {
	var errs []error
	for key := range s.pinned.Range {
		uid, view := key.(string), s.store.View()
		j, _ := view.Job(uid)
		if n := len(j.Pins); n > 0 && len(s.neededPins(view, j)) == n {
			continue
		}
		audit := store.Audit{Who: "hub", Verb: "job.unpin-snapshots", Object: object(j.Tenant, j.Name)}
		_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
			owner, _ := t.Job(uid)
			if len(owner.Pins) == 0 {
				s.pinned.Delete(uid) // inside the write, so that no new pin comes between
				return nil
			}
			return s.savePins(t, owner, s.neededPins(t, owner))
		})
		if err != nil {
			errs = append(errs, fmt.Errorf("release snapshots of job %s: %w", audit.Object, err))
		}
	}
	return errors.Join(errs...)
}

// Pins keeps the pins up to date until ctx ends. failed is told of a write that failed; it is tried again.
func (s *Service) Pins(ctx context.Context, failed func(error)) {
	tick := time.NewTicker(unpinEvery)
	defer tick.Stop()
	for step := s.RestorePins; ; {
		if s.repin.Swap(false) {
			step = s.RestorePins
		}
		if err := step(ctx); err == nil {
			step = s.ReleasePins
		} else if ctx.Err() == nil {
			failed(err)
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// annotatePins adds to an order which snapshots must stay.
func (s *Service) annotatePins(t *store.Txn, o *flink.Order) error {
	j, _ := t.Job(o.UID)
	added := map[string]string{}
	if len(j.Pins) > 0 && (o.Spec.Snapshots.Keep > 0 || s.mayDelete(j)) {
		var parts []string
		for _, pin := range j.Pins {
			parts = append(parts, "/"+j.UID+"/"+pin.Name+"/")
		}
		slices.Sort(parts)
		added[flink.PinnedAnnotation] = strings.Join(slices.Compact(parts), " ")
	}
	upgraded := func(from string) bool { // a spec may name the old version again, while the job falls back to the new one
		fallsBackToNewer := j.Fallback.Good != nil && flink.Newer(j.Fallback.Good.Spec.FlinkVersion, from)
		return fallsBackToNewer || flink.Newer(o.Spec.FlinkVersion, from) || flink.Newer(j.RunningSpec().FlinkVersion, from)
	}
	hasStateOfLaterFlink := j.OldState.LaterFlinkThatWrote(j.History.Head.Snapshot) != ""
	if old := j.OldState; old != nil && (upgraded(old.Version) || hasStateOfLaterFlink) {
		text, err := json.Marshal(old)
		if err != nil {
			return fmt.Errorf("encode the last snapshot of Flink %s: %w", old.Version, err)
		}
		added[flink.OldStateAnnotation] = string(text)
	}
	if o.RestartFrom != "" && movable(t, j).StartsFromReplaceable() {
		added[move.ReplaceableAnnotation] = "true"
	}
	if len(added) > 0 {
		maps.Copy(added, o.Annotations)
		o.Annotations = added
	}
	return nil
}

// mayDelete reports whether a job's agent may delete snapshots. One that is too old for that would refuse annotations.
func (s *Service) mayDelete(j store.Job) bool {
	row, _ := s.store.Status(j.UID)
	return j.Spec.Snapshots != flink.Snapshots{} || len(j.Requests) > 0 || j.Move != nil || !row.Status.Inventory.At.IsZero()
}
