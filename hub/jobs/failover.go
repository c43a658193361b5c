package jobs

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// checkCorrection is check for a job that awaits the target of its failover. It changes c to the cluster that the job goes to.
func (s *Service) checkCorrection(t *store.Txn, c *change, have store.Job) (outcome, error) {
	o, want := outcome{have: have, exists: true, moves: true, corrects: true}, &c.want.Spec
	o.home, _ = t.Cluster(have.Move.To)
	var faults []flink.Fault
	switch name := want.Cluster; {
	case want.Placed() && placedAt(o.home, want.Placement):
	case want.Placed():
		var against string
		if o.home, against = s.choose(t, c.want, ""); against != "" {
			faults = []flink.Fault{{Field: "spec.placement", Remedy: against}}
		}
	case name == "": // Validate says that it is required
	case name == o.home.Name, name == have.Spec.Cluster, name == clusterName(t, have.Move.From), s.unavailable(seenBy(t, have.Tenant), name) != "":
		want.Cluster = o.home.Name
	default:
		o.home, faults = s.home(t, c.want, have)
	}
	if len(faults) == 0 && o.home.UID != have.Move.To {
		_, hasOrder := t.Order(o.home.UID, have.UID)
		if err := command.WorldOf(t, s.store, have).MayRedirect(command.Target{Cluster: o.home, HasOrder: hasOrder}, false); err != nil {
			return o, err
		}
	} else if len(faults) == 0 && sameNotes(have.Job, c.want) && flink.SpecEqual(destined(t, have), *want) {
		return outcome{have: have, exists: true, same: true}, nil
	}
	return o, s.refusal(t, o, *c, faults)
}

// correct gives a failover another spec. As in any move, the job has it once it starts at the target.
func (s *Service) correct(t *store.Txn, o outcome, want flink.Job, who string) (store.Job, error) {
	j := o.have
	j.Labels, j.Annotations = want.Labels, want.Annotations
	t.Note(fmt.Sprintf("corrected for its failover: %v", flink.Diff(j.Spec, want.Spec)) + allowedText(j.Spec, want.Spec, flink.Status{}))
	err := s.decide(t, &j, move.Correct{To: o.home.UID, By: who, Spec: &want.Spec}, o.home.UID)
	return j, err
}
