package jobs

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// noteOldState saves with a job that leaves its cluster the last snapshot of an earlier major version of Flink. If the job
// still runs on that version, this is the snapshot that it leaves with: its next run may be the upgrade.
func (s *Service) noteOldState(t *store.Txn, j *store.Job) {
	m := j.Move
	heard := s.said(m.From, j.UID, m.Term).Status
	if old := heard.OldState(); old != nil {
		j.OldState = old
		return
	}
	if heard.Run == 0 {
		return
	}
	ran, _ := s.store.History(*j)(heard.ObservedGeneration)
	switch version := ran.FlinkVersion; {
	case m.Snapshot != "" && ran.Stateful() && slices.ContainsFunc(flink.FlinkVersions(), func(v string) bool { return flink.Newer(v, version) }):
		j.OldState = &flink.OldState{Version: version, Path: m.Snapshot, At: t.Now()}
	case !slices.ContainsFunc(heard.Inventory.Stored, func(p flink.Stored) bool { return p.InUse && j.OldState != nil && p.Path == j.OldState.Path }):
		j.OldState = nil // an older agent has no condition for it, but lists it as in use
	}
}
