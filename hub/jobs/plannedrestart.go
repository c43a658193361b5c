package jobs

import (
	"maps"
	"strconv"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/rollout"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// annotateVersion tells an agent that an order is a rollback, or that its last restart is planned.
func (s *Service) annotateVersion(t *store.Txn, clusterUID string, o *flink.Order) {
	saved, _ := t.Job(o.UID)
	annotations := map[string]string{}
	if has, known := s.offers(clusterUID, o.UID, feed.Rollouts); saved.ReturnsTo > 0 && has && known {
		annotations[flink.ReturnsToAnnotation] = strconv.Itoa(int(saved.ReturnsTo))
	}
	if saved.Planned.Is(o.Term, o.Restart) {
		annotations[flink.PlannedRestartAnnotation] = saved.Planned.String()
	}
	if len(annotations) > 0 {
		maps.Copy(annotations, o.Annotations)
		o.Annotations = annotations
	}
}

// restartInForce is the restart count of a job without a restart that was withdrawn.
func restartInForce(j store.Job, term int32) int32 {
	if j.Planned.Is(term, j.Restart) && j.Planned.Withdrawn {
		return j.Planned.Before
	}
	return j.Restart
}

// restartPlanned asks for the restart of a step, unless its job has changed since the step was decided.
func (s *Service) restartPlanned(t *store.Txn, step rollout.Step) error {
	j, exists := t.Job(step.UID)
	a, _ := t.Assignment(step.UID)
	if !exists || !command.Takes(t, j, command.Upkeep) || a.Term != step.Term || j.Generation != step.Generation || j.Restart+1 != step.Restart {
		return errOvertaken
	}
	j.Planned = flink.PlannedRestart{Term: a.Term, Restart: step.Restart, Before: restartInForce(j, a.Term)}
	d, err := s.admit(t, j, command.Command{Verb: command.Restart})
	if err == nil && d.Action != command.Accepted { // only a person begins a failover
		return errOvertaken
	}
	if err != nil {
		return err
	}
	return s.restartInPlace(t, &d)
}

// withdraw takes back the restart of a step, if that is still the job's last.
func (s *Service) withdraw(t *store.Txn, step rollout.Step) error {
	j, exists := t.Job(step.UID)
	a, _ := t.Assignment(step.UID)
	if !exists || !command.Takes(t, j, command.Upkeep) || j.Restart != step.Restart || !j.Planned.Is(a.Term, j.Restart) {
		return nil
	}
	j.Planned.Withdrawn = true
	_, err := s.rewrite(t, j)
	return err
}
