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
