package store

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/failures"
	features "github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/timeline"
)

// Activity is what the reports of agents told of a job's past. It is saved with the job's status, but only when it has changed,
// and is in memory only until then.
type Activity struct {
	Failures failures.Archive `json:",omitzero"`
	Timeline timeline.Log     `json:",omitzero"`
}

// activityKey is in tableHistory, where a hub of an earlier release passes over it.
func activityKey(jobUID string) string { return key("activity", jobUID) }

// Activity is that of a job, up to its newest status.
func (s *Store) Activity(jobUID string) (Activity, error) {
	a, _, err := s.readActivity(jobUID)
	if row, ok := s.Status(jobUID); ok && err == nil { // a job that was at rest ever since an earlier release has none
		a.Timeline = a.Timeline.With(row.ClusterUID, row.Status, row.ReceivedAt)
	}
	return a, err
}

// readActivity also says how often the activity had changed.
func (s *Store) readActivity(jobUID string) (a Activity, changes uint64, err error) {
	sh, w := s.recall(jobUID)
	unsaved, changes := w.unsavedActivity, w.activityChanges
	sh.mu.Unlock()
	if unsaved != nil {
		return *unsaved, changes, nil
	}
	if a, _, err = readValue[Activity](s.backend, tableHistory, activityKey(jobUID)); err != nil {
		return a, changes, fmt.Errorf("read the activity of job %s: %w", jobUID, err)
	}
	return a, changes, nil
}

// putWithActivity keeps a status, and adds what is new in it to the job's activity.
func (s *Store) putWithActivity(r StatusRow) {
	log := r.Failures
	r.Failures = nil
	var isKept, hasNews bool
	s.say(r.JobUID, func(w *said) *StatusRow {
		before := cmp.Or(w.newest, &StatusRow{})
		if r.Features&features.Failures != 0 {
			r.FailuresSince = cmp.Or(before.FailuresSince, r.ReceivedAt)
		}
		row := s.status(w, &r)
		isKept, hasNews = row != nil, before.ClusterUID != r.ClusterUID || timeline.HasNews(before.Status, r.Status)
		return row
	})
	if !isKept || !hasNews && log == nil {
		return
	}
	a, assigned := s.View().Assignment(r.JobUID)
	isHolder := assigned && a.ClusterUID == r.ClusterUID && r.Term >= a.Term
	if !isHolder && log == nil {
		return
	}
	s.changeActivity(r.JobUID, func(a Activity) (next Activity, changed bool) {
		next = a
		if isHolder {
			next.Timeline = a.Timeline.With(r.ClusterUID, r.Status, r.ReceivedAt)
		}
		if log != nil {
			var failed []flink.FailureGroup
			next.Failures, failed = a.Failures.With(r.ClusterUID, *log)
			next.Timeline = next.Timeline.WithCauses(failed)
		}
		return next, hasNews || !slices.Equal(a.Failures.Groups, next.Failures.Groups)
	})
}

// changeActivity reads the disk without the shard's lock, and begins again if another report came between.
func (s *Store) changeActivity(jobUID string, change func(Activity) (next Activity, changed bool)) {
	for done := false; !done; {
		before, changes, err := s.readActivity(jobUID)
		if err != nil {
			s.logger.Error("a report is not added to the job's timeline and failures", "uid", jobUID, "error", err)
			return
		}
		next, changed := change(before)
		if !changed {
			return
		}
		sh, w := s.recall(jobUID)
		if done = w.activityChanges == changes || sh.jobs[jobUID] != w; done && sh.jobs[jobUID] == w {
			w.unsavedActivity = &next
			w.activityChanges++
			if w.newest != nil {
				sh.dirty[jobUID] = struct{}{}
			}
		}
		sh.mu.Unlock()
	}
}

// unsavedActivities are those of some jobs that are not on disk, and the changes that save them.
func (s *Store) unsavedActivities(jobs map[string]*said) (activities map[string]*Activity, changes []change) {
	activities = map[string]*Activity{}
	for uid, w := range jobs {
		sh := s.observed.shard(uid)
		sh.mu.Lock()
		a := w.unsavedActivity
		sh.mu.Unlock()
		if a == nil {
			continue
		}
		activities[uid] = a
		header, err := json.Marshal(a)
		if err != nil {
			s.logger.Error("the job's timeline and failures cannot be encoded and are not kept on disk", "uid", uid, "error", err)
			continue
		}
		changes = append(changes, changesOf(0, Row{Table: tableHistory, Key: activityKey(uid), Header: header}, *a)...)
	}
	return activities, changes
}

// activitiesSaved drops activities from memory, unless they have changed again.
func (o *observed) activitiesSaved(activities map[string]*Activity) {
	for uid, a := range activities {
		sh := o.shard(uid)
		sh.mu.Lock()
		if w := sh.jobs[uid]; w != nil && w.unsavedActivity == a {
			w.unsavedActivity = nil
		}
		sh.mu.Unlock()
	}
}
