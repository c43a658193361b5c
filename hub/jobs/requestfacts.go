package jobs

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/requests"
)

// requestReader is a view, or a write under way. Its methods are part of the released API, so it can get no more.
type requestReader interface {
	Job(uid string) (store.Job, bool)
	Assignment(jobUID string) (flink.Assignment, bool)
	Cluster(uid string) (store.Cluster, bool)
}

// withAllClusters adds the list of clusters as it is committed.
type withAllClusters struct {
	requestReader
	store *store.Store
}

func (r withAllClusters) Clusters() []store.Cluster { return r.store.View().Clusters() }

// RequestsOf gathers what people are told of a job's requests.
func (s *Service) RequestsOf(r requestReader, j store.Job) requests.Facts {
	holder, _ := r.Assignment(j.UID)
	row, _ := s.store.StatusOf(holder.ClusterUID, j.UID) // first, so that the history knows all that this report does
	keepsHistory, _ := s.offers(holder.ClusterUID, j.UID, feed.Histories)
	j = s.store.WithHistory(r, j)
	return requests.Facts{
		Job: j.Job, Reported: row.Status, Waiting: waitingConsent(j), Withdrawable: s.Withdrawable(j, holder.ClusterUID),
		OlderAgent: !keepsHistory, TakesNoEdit: !command.Takes(withAllClusters{r, s.store}, j, command.Edit),
	}
}

// waitingConsent needs a job from store.WithHistory.
func waitingConsent(j store.Job) flink.Intent {
	return move.Job{Job: j.Job, Move: j.Move}.WaitingConsent()
}
