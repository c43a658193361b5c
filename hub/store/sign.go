package store

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// signLasts is how old a sign may be. A witness looks every few seconds.
const signLasts = 15 * time.Second

// CopyIn reports whether a cluster was found to read a copy of a job's state storage.
func (j Job) CopyIn(clusterUID string) bool {
	if j.Watched() && j.Trial.To == clusterUID && j.Trial.Storage != "" {
		return j.Trial.Storage == flink.StorageCopy
	}
	return slices.ContainsFunc(j.Homes, func(h Home) bool { return h.ClusterUID == clusterUID && h.Copy })
}

// Sign is what the run that stands by for a job has seen of it lately; zero: nothing. Each age is taken from one clock.
func (s *Store) Sign(j Job, now time.Time) flink.LifeSign {
	if !j.Watched() {
		return flink.LifeSign{}
	}
	row, _ := s.StatusOf(j.Trial.To, j.UID)
	if now.Sub(row.ReceivedAt) > signLasts || row.Status.AsOf.Sub(row.Status.Inventory.At) > signLasts {
		return flink.LifeSign{}
	}
	return j.Trial.Sign(row.Status)
}
