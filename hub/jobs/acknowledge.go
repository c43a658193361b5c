package jobs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

const acknowledgedLayout = "2006-01-02 15:04:05Z07:00"

var errNothingSkipped = errors.New("no rows were skipped")

// AcknowledgeSkips saves that a person knows of the rows that a job has skipped, and returns these findings. A possible loss of
// output counts as one, of the kind PossibleLoss. So does each slot that the job or a deleted job of its name does not read.
func (s *Service) AcknowledgeSkips(ctx context.Context, who, tenant, name string) (skips []flink.Finding, err error) {
	_, err = s.store.Write(ctx, store.Audit{Who: who, Verb: "job.acknowledge", Object: object(tenant, name)}, func(t *store.Txn) error {
		j, exists := t.JobByName(tenant, name)
		deleted := t.DeletedJobs(tenant, name)
		if !exists && len(deleted) == 0 {
			return ErrNotFound
		}
		var accepted []string
		skips = nil
		if exists {
			skips, accepted = s.acknowledgeIn(t, j)
		}
		for _, d := range deleted {
			if d.Slots != nil {
				skips = append(skips, findingsOfSlots(flink.SlotLeft, *d.Slots)...)
				accepted = append(accepted, "the slots of deleted job "+d.UID)
				t.ForgetSlotsOf(d)
			}
		}
		if len(accepted) == 0 {
			return errNothingSkipped
		}
		t.Note("acknowledged " + strings.Join(accepted, ", and "))
		return nil
	})
	if err != nil && !errors.Is(err, errNothingSkipped) {
		return nil, fmt.Errorf("acknowledge skipped rows of job %s: %w", object(tenant, name), err)
	}
	return skips, nil
}

// acknowledgeIn returns the findings of a job that it has saved as known, and the words for the audit record.
func (s *Service) acknowledgeIn(t *store.Txn, j store.Job) (known []flink.Finding, accepted []string) {
	row, _ := s.store.Status(j.UID)
	before := j.Acknowledged
	known = slices.DeleteFunc(slices.Clone(row.Status.Findings), func(f flink.Finding) bool { return !f.IsSkipAfter(before) })
	if len(known) > 0 {
		j.Acknowledged = slices.MaxFunc(known, func(a, b flink.Finding) int { return a.Since.Compare(b.Since) }).Since
		accepted = append(accepted, "the rows that were skipped until "+j.Acknowledged.Format(acknowledgedLayout))
	}
	for _, f := range row.Status.SlotFindings(before) {
		slots, words := row.Status.AllSlots().LeftAfter(before), "the slots that were left until "
		if f.Kind == flink.SlotRests {
			slots, words = row.Status.AllSlots().Used(), "the slots that rest since "
		}
		if f.Since.After(j.Acknowledged) {
			j.Acknowledged = f.Since
		}
		known = append(known, findingsOfSlots(f.Kind, slots)...)
		accepted = append(accepted, words+f.Since.Format(acknowledgedLayout))
	}
	if found, isOpen := row.Status.OpenLoss(j.AcknowledgedLoss); isOpen {
		j.AcknowledgedLoss = found
		known = append(known, flink.Finding{Kind: flink.ConditionPossibleLoss, Since: found, Origin: "a sink"})
		accepted = append(accepted, "the possible loss of output that was found at "+found.Format(acknowledgedLayout))
	}
	if len(accepted) > 0 {
		t.PutJob(j)
	}
	return known, accepted
}

func findingsOfSlots(kind flink.FindingKind, slots flink.Slots) (all []flink.Finding) {
	for _, slot := range slots {
		all = append(all, flink.Finding{Kind: kind, Origin: slot.Name, Count: 1})
	}
	return all
}
