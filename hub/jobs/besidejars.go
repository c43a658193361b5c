package jobs

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// keptIn is where a JobManager keeps the uploaded jars, in the directory of its job.
const keptIn = "/jars/uploads"

// besideSnapshots are the directories for jars of the jobs that wrote a job's snapshots. A restored hub may know no others.
func (s *Service) besideSnapshots(j store.Job) (directories []string) {
	row, _ := s.store.Status(j.UID)
	for _, path := range append(history.NamedByJob(j.Job), row.LastWords().Snapshot.Path, j.Spec.StartFrom.Snapshot) {
		uid, _, ok := flink.PartOf(path)
		if dir := flink.AddressOf(path).JobDirectory(uid); ok && !dir.IsZero() && !slices.Contains(directories, dir.String()+keptIn) {
			directories = append(directories, dir.String()+keptIn)
		}
	}
	return directories
}

// mayHaveForgottenJars reports whether a write rolls a job back after a restore, which has lost what agents had said of their jars.
// The job's cluster then looks for them in the state storage, and refuses the version if one is missing.
func (s *Service) mayHaveForgottenJars(t *store.Txn, j store.Job) bool {
	return t.RollsBackTo() > 0 && t.Loss().IsRecent(t.Now()) && len(s.besideSnapshots(j)) > 0
}

// LostJar is an uploaded jar that a job needs, that the hub no longer has, and that no state storage is known to have; empty: none.
func (s *Service) LostJar(j store.Job) (uri string) {
	row, _ := s.store.Status(j.UID)
	for _, jar := range j.RunningSpec().Uploads() {
		if s.HasJar == nil || len(j.DirectoriesOf(jar.SHA256)) > 0 || s.HasJar(j.Tenant, jar.SHA256) {
			continue
		}
		ran, _ := s.store.History(j)(row.Status.ObservedGeneration)
		hasRunWithIt := row.Status.Run > 0 && slices.Contains(flink.UploadChecksums(ran), jar.SHA256)
		isUndeleted := row.Status.Run == 0 && len(history.NamedByJob(j.Job)) > 0
		if isBesideSnapshot := (hasRunWithIt || isUndeleted) && len(s.besideSnapshots(j)) > 0; !isBesideSnapshot {
			return jar.URI
		}
	}
	return ""
}
