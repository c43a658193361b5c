package jobs

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/condition"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// SetTenantRules replaces the healing rules of a tenant and tells them to the agents of its jobs: none restarts, and none has a new
// generation. told is how many jobs there are. After an error some jobs may have the rules already; the same call again, or the
// next start of the hub, gives them to the others.
func (s *Service) SetTenantRules(ctx context.Context, who, name string, rules []flink.HealingRule) (changed bool, told int, err error) {
	if faults := slices.Concat(flink.ValidateTenantRules("rules", rules), condition.Check("rules", rules)); len(faults) > 0 {
		return false, 0, fmt.Errorf("set the rules of tenant %s: %w", name, &Invalid{Faults: faults})
	}
	audit := store.Audit{Who: who, Verb: "tenant.rules", Object: name}
	_, err = s.store.Write(ctx, audit, func(t *store.Txn) error {
		tenant, ok := t.Tenant(name)
		if !ok {
			return ErrNoTenant
		}
		if faults := s.border(t, name, "").Rules("rules", rules, tenant.HealingRules); len(faults) > 0 {
			return &Invalid{Faults: faults}
		}
		if err := s.rulesWithinQuota(t, tenant, rules); err != nil {
			return err
		}
		if changed = !flink.RulesEqual(tenant.HealingRules, rules); changed {
			t.Note(fmt.Sprintf("%d healing rules, had %d", len(rules), len(tenant.HealingRules)))
			tenant.HealingRules, tenant.Untold = flink.CloneRules(rules), t.Revision()
			t.PutTenant(tenant)
		}
		return nil
	})
	if err == nil {
		told, err = s.tellRules(ctx, name)
	}
	if err != nil {
		return false, 0, fmt.Errorf("set the rules of tenant %s: %w", name, err)
	}
	return changed, told, nil
}

// TellRules gives the agents the rules of tenants that an earlier life of the hub was about to tell them.
func (s *Service) TellRules(ctx context.Context) error {
	var errs []error
	view := s.store.View()
	for _, tenant := range view.Tenants() {
		if _, err := s.tellRules(ctx, tenant.Name); err != nil {
			errs = append(errs, fmt.Errorf("tell the rules of tenant %s: %w", tenant.Name, err))
		}
	}
	return errors.Join(errs...)
}

// rulesAtOnce is how many bytes of orders one write may have before its last one, so that all fit a frame.
const rulesAtOnce = store.MaxFrameBytes / 4

// tellRules writes the orders of a tenant's jobs anew, some at a time, if that was not done since its rules changed.
func (s *Service) tellRules(ctx context.Context, name string) (jobs int, err error) {
	view := s.store.View()
	tenant, _ := view.Tenant(name)
	change := tenant.Untold
	jobs = view.CountJobs(name)
	audit := store.Audit{Who: "hub", Verb: "tenant.rules.tell", Object: name}
	for after := ""; change != 0 && tenant.Untold == change && err == nil; {
		_, err = s.store.Write(ctx, audit, func(t *store.Txn) error {
			if tenant, _ = t.Tenant(name); tenant.Untold != change {
				return nil // another call has told them, or tells them newer ones
			}
			first, size, next := after, 0, t.Jobs(name, after, 100)
			for _, j := range next {
				if size > rulesAtOnce {
					break
				}
				after = j.Name
				bytes, err := s.tellAgain(t, j)
				if err != nil {
					return err
				}
				size += bytes
			}
			if len(next) == 0 {
				tenant.Untold = 0
				t.PutTenant(tenant)
				return nil
			}
			t.Note(fmt.Sprintf("jobs after %q to %q", first, after))
			return nil
		})
	}
	return jobs, err
}

// tellAgain writes the order of a job as it is, with what its tenant says now.
// A cluster that is unconfirmed gets it with its confirmation: it may have a newer spec.
func (s *Service) tellAgain(t *store.Txn, j store.Job) (bytes int, err error) {
	c := holderOf(t, j)
	if !c.Recovery.Unconfirmed {
		return s.refreshOrder(t, j)
	}
	if !c.Recovery.Outdated {
		c.Recovery.Outdated = true
		t.PutCluster(c)
	}
	return 0, nil
}

func (s *Service) refreshOrder(t *store.Txn, j store.Job) (bytes int, err error) {
	a, ok := t.Assignment(j.UID)
	if !ok || j.Deleting || j.Unclear != "" || j.Moving() && (j.Move.Phase == move.Releasing || j.Move.Phase == move.Returning) {
		return 0, nil // it needs none, or the next phase of its move writes the order
	}
	err = s.saveOrder(t, j.Job, a)
	row, _ := t.Order(a.ClusterUID, j.UID)
	return len(row.Body), err
}
