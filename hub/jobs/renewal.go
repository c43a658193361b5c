package jobs

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

const renewEvery = 10 * time.Second

// secretReader is a view, or a write under way.
type secretReader interface {
	command.Clusters
	Secret(tenant, name string) (store.Secret, bool)
}

// renewed is a spec of a job with the newest version of each secret that was set since the job's versions were last chosen, and who
// set one of them; empty: none was.
func renewed(r secretReader, j store.Job, spec flink.Spec) (_ flink.Spec, by string) {
	spec.SecretVersions = maps.Clone(spec.SecretVersions)
	for _, name := range spec.SecretNames() {
		secret, ok := r.Secret(j.Tenant, name)
		if ok && secret.Revision > j.SecretsChosen && secret.Newest().Number > spec.SecretVersions[name] {
			spec.SecretVersions[name], by = secret.Newest().Number, secret.Newest().By
		}
	}
	return spec, by
}

// renewedBy is who has set a value that a job waits for, also in the spec that corrects its failover; empty: it waits for none.
func renewedBy(r secretReader, j store.Job) (by string) {
	if other := j.OtherSpec(); other != nil {
		_, by = renewed(r, j, *other)
	}
	_, own := renewed(r, j, j.Spec)
	return cmp.Or(own, by, reopenedBy(r, j))
}

// reopenedBy is who has set a secret again that only an earlier version of a job has, and that its cluster could not open; empty:
// there is none. The job can go back to that version once it has a new order.
func reopenedBy(r secretReader, j store.Job) string {
	a, _ := r.Assignment(j.UID)
	if command.StageOf(r, j, store.StatusRow{}) == command.AwaitsTarget {
		a.ClusterUID = j.Move.To
	}
	c, _ := r.Cluster(a.ClusterUID)
	for _, spec := range (flink.Order{Fallback: j.Fallback}).Specs() {
		for _, name := range spec.SecretNames() {
			secret, _ := r.Secret(j.Tenant, name)
			had, _ := secret.Version(spec.SecretVersions[name])
			isSetSince := j.Spec.SecretVersions[name] == 0 && secret.Revision > j.SecretsChosen
			if isSetSince && !had.OpensIn(c) && secret.Newest().OpensIn(c) {
				return secret.Newest().By
			}
		}
	}
	return ""
}

// RenewSecrets edits a job whose secrets have new values, in the name of whoever set them. An error says why it cannot be edited now.
func (s *Service) RenewSecrets(ctx context.Context, j store.Job) error {
	by := renewedBy(s.store.View(), j)
	if by == "" || j.Deleting {
		return nil
	}
	_, err := s.store.Write(ctx, store.Audit{Who: by, Verb: "job.apply", Object: object(j.Tenant, j.Name)}, func(t *store.Txn) error {
		j, ok := t.Job(j.UID)
		if !ok || renewedBy(t, j) == "" || j.Deleting {
			return nil
		}
		d, err := s.admit(t, j, command.Command{Verb: command.Renew})
		if err != nil {
			return err
		}
		return s.saveRenewal(t, d)
	})
	return err
}

func (s *Service) saveRenewal(t *store.Txn, d decided) error {
	j, want, runsIn := d.Job, d.Job.Job, d.Holder
	want.Spec, _ = renewed(t, j, j.Spec)
	var correction move.Correct
	if d.Action == command.CorrectsFailover {
		runsIn, _ = t.Cluster(j.Move.To)
		if other := j.OtherSpec(); other != nil {
			spec, _ := renewed(t, j, *other)
			correction.Spec = &spec
		}
	}
	if faults := unopenable(t, runsIn, j.Tenant, *cmp.Or(correction.Spec, &want.Spec)); len(faults) > 0 && !command.IsRemoved(runsIn) {
		return &Invalid{Faults: faults}
	}
	if j = s.configured(t, j, want, d.Heard); j.Generation == d.Job.Generation {
		t.Note("new values of secrets for other versions than its spec")
	}
	j.SecretsChosen = t.Revision()
	if d.Action == command.CorrectsFailover { // the lost cluster gets no order
		return s.decide(t, &j, correction)
	}
	_, err := s.rewrite(t, j)
	return err
}

// RenewalNotes say what a new value of a secret does not do for a job.
func (s *Service) RenewalNotes(before store.Job) []string {
	a, _ := s.store.View().Assignment(before.UID)
	before = s.store.Reported(before, a.ClusterUID)
	f := before.Fallback
	if !f.IsRefused() || before.RefusesOnlyValues() {
		return nil
	}
	return []string{fmt.Sprintf("Its spec was refused, and is tried again with the new value. If it is refused again, generation %d keeps running with the old value. "+
		"To give it the new one, run `waterwheel rollback %s`.", f.Running.Generation, before.Name)}
}

// KeepRenewing edits the jobs that could not take a new value at once, until ctx ends.
func (s *Service) KeepRenewing(ctx context.Context) {
	tick := time.NewTicker(renewEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if s.secretsAreRenewed.Swap(true) {
			continue
		}
		view := s.store.View()
		for _, tenant := range view.Tenants() {
			for _, j := range view.Supplied(tenant.Name) {
				if s.RenewSecrets(ctx, j) != nil {
					s.secretsAreRenewed.Store(false)
				}
			}
		}
	}
}
