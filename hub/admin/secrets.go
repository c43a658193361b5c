package admin

import (
	"cmp"
	"context"
	"encoding/base64"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/seal"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// renewWithin is for how long SetSecret edits jobs before it answers. The hub edits the others afterwards.
const renewWithin = 5 * time.Second

// mayUseOpenClusters reports whether a caller's jobs and secrets may go to clusters that no tenant owns.
func mayUseOpenClusters(ctx context.Context) bool {
	return callerIn(ctx).Holds(access.Admin, access.Hub)
}

func (s *service) ownerOfSecrets(view *store.View, tenant string) (string, error) {
	if s.cfg.Jobs == nil {
		return "", Refusal{Kind: State, Text: "this hub keeps no secrets"}
	}

	return tenantOf(view, tenant)
}

// GetSealingKeys implements SecretService.
func (s *service) GetSealingKeys(ctx context.Context, req *adminv1.GetSealingKeysRequest) (*adminv1.GetSealingKeysResponse, error) {
	view := s.cfg.Store.View()
	tenant, err := s.ownerOfSecrets(&view, req.GetTenant())
	if err != nil {
		return nil, err
	}
	var resp adminv1.GetSealingKeysResponse_builder
	for _, c := range s.cfg.Jobs.SealingClusters(view, tenant, mayUseOpenClusters(ctx)) {
		public, err := base64.StdEncoding.DecodeString(c.SealingKey.Public)
		if err != nil {
			return nil, err
		}
		resp.Items = append(resp.Items, adminv1.SealingKey_builder{Cluster: c.Name, PublicKey: public, Id: c.SealingKey.ID, WhyNone: c.WhyNoSealingKey()}.Build())
	}

	return resp.Build(), nil
}

// SetSecret implements SecretService.
func (s *service) SetSecret(ctx context.Context, req *adminv1.SetSecretRequest) (*adminv1.SetSecretResponse, error) {
	tenant, err := s.ownerOfSecrets(new(s.cfg.Store.View()), req.GetTenant())
	if err != nil {
		return nil, err
	}
	value := seal.Sealed{Ciphertext: req.GetCiphertext(), WrappedKeys: req.GetWrappedKeys()}
	if err := s.cfg.Jobs.SetSecret(ctx, whoIs(ctx), tenant, req.GetName(), value, mayUseOpenClusters(ctx)); err != nil {
		return nil, err
	}
	resp, end := adminv1.SetSecretResponse_builder{}, time.Now().Add(renewWithin)
	for _, j := range s.cfg.Store.View().Supplied(tenant) {
		if other := cmp.Or(j.OtherSpec(), &j.Spec); j.Spec.SecretVersions[req.GetName()]+other.SecretVersions[req.GetName()] == 0 || j.Deleting {
			continue
		}
		edit := adminv1.SecretEdit_builder{Job: j.Name, Notes: s.cfg.Jobs.RenewalNotes(j)}
		if time.Now().After(end) {
			edit.Waits = "other jobs are edited first"
		} else if err := s.cfg.Jobs.RenewSecrets(ctx, j); err != nil {
			edit.Waits = s.wireError(err).Message()
		}
		resp.Edits = append(resp.Edits, edit.Build())
	}
	view := s.cfg.Store.View()
	if secret, ok := view.Secret(tenant, req.GetName()); ok {
		resp.Secret = s.showSecrets(ctx, view, tenant, []store.Secret{secret})[0]
	}

	return resp.Build(), nil
}

// ListSecrets implements SecretService.
func (s *service) ListSecrets(ctx context.Context, req *adminv1.ListSecretsRequest) (*adminv1.ListSecretsResponse, error) {
	view := s.cfg.Store.View()
	tenant, err := s.ownerOfSecrets(&view, req.GetTenant())
	if err != nil {
		return nil, err
	}

	return adminv1.ListSecretsResponse_builder{
		Items: s.showSecrets(ctx, view, tenant, view.Secrets(tenant)), FailoverObstacles: s.failoverObstacles(ctx, &view, tenant, false),
	}.Build(), nil
}

// DeleteSecret implements SecretService.
func (s *service) DeleteSecret(ctx context.Context, req *adminv1.DeleteSecretRequest) (*adminv1.DeleteSecretResponse, error) {
	tenant, err := s.ownerOfSecrets(new(s.cfg.Store.View()), req.GetTenant())
	if err != nil {
		return nil, err
	}

	return new(adminv1.DeleteSecretResponse), s.cfg.Jobs.DeleteSecret(ctx, whoIs(ctx), tenant, req.GetName())
}

func (s *service) showSecrets(ctx context.Context, view store.View, tenant string, secrets []store.Secret) (shown []*adminv1.Secret) {
	users, running := map[string]map[string]int32{}, map[string]map[string]int32{}
	add := func(to map[string]map[string]int32, job string, spec flink.Spec) {
		for name, version := range spec.SecretVersions {
			if to[name] == nil {
				to[name] = map[string]int32{}
			}
			to[name][job] = version
		}
	}
	for _, j := range view.Supplied(tenant) {
		a, _ := view.Assignment(j.UID)
		holder, _ := view.Cluster(a.ClusterUID)
		add(users, j.Name, j.Spec)
		add(running, j.Name, view.JobIn(holder, s.cfg.Store.Reported(j, holder.UID)).RunningSpec())
	}
	clusters := s.cfg.Jobs.SealingClusters(view, tenant, mayUseOpenClusters(ctx))
	for _, secret := range secrets {
		v := secret.Newest()
		p := adminv1.Secret_builder{Name: secret.Name, Version: v.Number, SetAt: stamp(v.At), SetBy: v.By, Jobs: users[secret.Name], Running: running[secret.Name]}
		for _, c := range clusters {
			if v.OpensIn(c) {
				p.Clusters = append(p.Clusters, c.Name)
			} else {
				p.CannotOpen = append(p.CannotOpen, c.Name)
			}
		}
		shown = append(shown, p.Build())
	}

	return shown
}
