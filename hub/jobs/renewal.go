package jobs

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

const renewEvery = 10 * time.Second

// secretReader is a view, or a write under way.
type secretReader interface {
	Secret(tenant, name string) (store.Secret, bool)
}

// renewed is the spec of a job with the newest version of each secret that was set since its versions were last chosen, and who set
// one of them; empty: none was.
func renewed(r secretReader, j store.Job) (spec flink.Spec, by string) {
	spec = j.Spec
	spec.SecretVersions = maps.Clone(spec.SecretVersions)
	for _, name := range spec.SecretNames() {
		secret, ok := r.Secret(j.Tenant, name)
		if ok && secret.Revision > j.SecretsChosen && secret.Newest().Number > spec.SecretVersions[name] {
			spec.SecretVersions[name], by = secret.Newest().Number, secret.Newest().By
		}
	}
	return spec, by
}

// RenewSecrets edits a job whose secrets have new values, in the name of whoever set them. An error says why it cannot be edited now.
func (s *Service) RenewSecrets(ctx context.Context, j store.Job) error {
	_, by := renewed(s.store.View(), j)
	if by == "" || j.Deleting {
		return nil
	}
	_, err := s.store.Write(ctx, store.Audit{Who: by, Verb: "job.apply", Object: object(j.Tenant, j.Name)}, func(t *store.Txn) error {
		j, ok := t.Job(j.UID)
		want := j.Job
		if want.Spec, by = renewed(t, j); !ok || by == "" || j.Deleting {
			return nil
		}
		d, err := s.admit(t, j, command.Command{Verb: command.Renew})
		if err != nil {
			return err
		}
		if faults := unopenable(t, holderOf(t, j), j.Tenant, want.Spec); len(faults) > 0 {
			return &Invalid{Faults: faults}
		}
		_, err = s.configure(t, j, want, d.Heard)
		return err
	})
	return err
}

// RenewalNotes say what a new value of a secret does not do for a job.
func (s *Service) RenewalNotes(before store.Job) []string {
	a, _ := s.store.View().Assignment(before.UID)
	f := s.store.Reported(before, a.ClusterUID).Fallback
	if !f.IsRefused() {
		return nil
	}
	ran := f.Running.Spec
	if ran.SecretVersions = before.Spec.SecretVersions; flink.SameRun(ran, before.Spec) {
		return nil // only a value was refused
	}
	return []string{fmt.Sprintf("Its spec was refused, and is tried again with the new value. If it is refused again, generation %d keeps running with the old value.",
		f.Running.Generation)}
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
