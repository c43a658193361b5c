package store

import "github.com/waterwheel-io/waterwheel/flink"

// Cost is what a job takes in a cluster, by the last report. A cluster that is not connected keeps its jobs running.
func (s *Store) Cost(j Job, clusterUID string) flink.Cost {
	row, _ := s.StatusOf(clusterUID, j.UID)
	return flink.CostOf(s.Reported(j, clusterUID).RunningSpec(), row.Status)
}
