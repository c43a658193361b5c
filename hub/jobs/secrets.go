package jobs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/seal"
)

// Limits of the secrets of a tenant.
const (
	maxSecrets          = 1000
	maxBytesOfSecrets   = 16 << 20 // as saved
	keptSecretVersions  = 10       // besides those that jobs use
	namedJobsOfConflict = 10
)

// ErrNoSecret says that no secret has this name.
var ErrNoSecret = errors.New("no such secret")

// sealingReader is a view, or a write under way.
type sealingReader interface {
	Clusters() []store.Cluster
	JobNamesOf(clusterUID, tenant string) []string
}

// SealingClusters are those that the secrets of a tenant are for: its own. withOpen adds the open clusters that have its jobs, or all
// of them if it has no own.
func (s *Service) SealingClusters(r sealingReader, tenant string, withOpen bool) []store.Cluster {
	all := r.Clusters()
	return slices.DeleteFunc(slices.Clone(all), func(c store.Cluster) bool {
		isUsedOpenOne := withOpen && c.Open() && (command.MayName(all, c, tenant) || len(r.JobNamesOf(c.UID, tenant)) > 0)
		return command.IsRemoved(c) || s.unserved(c, tenant) != "" || !c.OwnedBy(tenant) && !isUsedOpenOne
	})
}

// SetSecret saves a new version of a secret. It must be sealed for exactly the SealingClusters that have a key. RenewSecrets gives it
// to the jobs.
func (s *Service) SetSecret(ctx context.Context, who, tenant, name string, value seal.Sealed, withOpen bool) error {
	if faults := slices.Concat(flink.ValidateSecretName("name", name), faultsOfSealed(value)); len(faults) > 0 {
		return &Invalid{Faults: faults}
	}
	_, err := s.store.Write(ctx, store.Audit{Who: who, Verb: "secret.set", Object: object(tenant, name), Tenant: tenant}, func(t *store.Txn) error {
		if _, ok := t.Tenant(tenant); !ok {
			return ErrNoTenant
		}
		names, err := sealedFor(s.SealingClusters(t, tenant, withOpen), value)
		if err != nil {
			return err
		}
		_, before := t.SizeOfSecrets(tenant)
		secret, exists := t.Secret(tenant, name)
		v := store.SecretVersion{Number: 1, At: t.Now(), By: who, Ciphertext: value.Ciphertext, WrappedKeys: value.WrappedKeys}
		if exists {
			v.Number = secret.Newest().Number + 1
		}
		t.PutSecret(store.Secret{Tenant: tenant, Name: name, Revision: t.Revision(), Versions: append(versionsToKeep(secret, t.Supplied(tenant)), v)})
		if count, bytes := t.SizeOfSecrets(tenant); count > maxSecrets || bytes > max(maxBytesOfSecrets, before) {
			return OverQuota(fmt.Sprintf("tenant %s may have %d secrets, with %d MiB in all their versions: delete one with `waterwheel secret delete NAME`",
				tenant, maxSecrets, maxBytesOfSecrets>>20))
		}
		t.Note(fmt.Sprintf("version %d for %s", v.Number, strings.Join(names, ", ")))
		return nil
	})
	s.secretsAreRenewed.Store(false) // also after an error: the write may have been saved
	if err != nil {
		return fmt.Errorf("set secret %s: %w", object(tenant, name), err)
	}
	return nil
}

func faultsOfSealed(value seal.Sealed) (faults []flink.Fault) {
	if n := len(value.Ciphertext) - seal.Overhead; n < 1 || n > flink.MaxSecretBytes {
		remedy := fmt.Sprintf("must be a sealed value of 1 to %d bytes", flink.MaxSecretBytes)
		faults = append(faults, flink.Fault{Field: "ciphertext", Value: fmt.Sprintf("%d bytes", len(value.Ciphertext)), Remedy: remedy})
	}
	if slices.ContainsFunc(slices.Collect(maps.Values(value.WrappedKeys)), func(key []byte) bool { return len(key) != seal.WrappedKeySize }) {
		faults = append(faults, flink.Fault{Field: "wrappedKeys", Remedy: fmt.Sprintf("each must have %d bytes", seal.WrappedKeySize)})
	}
	return faults
}

// sealedFor names the clusters that have a key, each with its id. It refuses a value that is sealed for other keys.
func sealedFor(clusters []store.Cluster, value seal.Sealed) (names []string, err error) {
	ids := map[string][]byte{}
	for _, c := range clusters {
		if err := notAwaited(c); err != nil { // it may have a later version of that number
			return nil, err
		}
		if id := c.SealingKey.ID; id != "" {
			ids[id], names = nil, append(names, fmt.Sprintf("%s (key %s)", c.Name, id))
		}
	}
	if len(ids) == 0 || !maps.EqualFunc(ids, value.WrappedKeys, func(_, _ []byte) bool { return true }) {
		return nil, &Conflict{
			Field: "wrappedKeys", Want: "for the keys of the tenant's clusters", Have: "for other keys", Remedy: "get the keys again, and seal the value anew",
		}
	}
	return names, nil
}

// versionsToKeep are those of a secret that stay beside a new one.
func versionsToKeep(secret store.Secret, jobs []store.Job) (kept []store.SecretVersion) {
	used := map[int32]bool{}
	for _, j := range jobs {
		for _, spec := range j.Specs() {
			used[spec.SecretVersions[secret.Name]] = true
		}
	}
	for i, v := range secret.Versions {
		if used[v.Number] || len(secret.Versions)-i < keptSecretVersions {
			kept = append(kept, v)
		}
	}
	return kept
}

// DeleteSecret deletes a secret that no job uses or may fall back to.
func (s *Service) DeleteSecret(ctx context.Context, who, tenant, name string) error {
	_, err := s.store.Write(ctx, store.Audit{Who: who, Verb: "secret.delete", Object: object(tenant, name), Tenant: tenant}, func(t *store.Txn) error {
		if _, ok := t.Secret(tenant, name); !ok {
			return fmt.Errorf("%w%s", ErrNoSecret, flink.Meant(name, secretNames(t, tenant)))
		}
		var users []string
		for _, j := range t.Supplied(tenant) {
			j.Requests = due(j.Requests, t.Now())
			j = s.store.Reported(j, holderOf(t, j).UID)
			if slices.ContainsFunc(j.Specs(), func(spec flink.Spec) bool { return spec.SecretVersions[name] != 0 }) {
				users = append(users, j.Name)
			}
		}
		if len(users) > 0 {
			return &Conflict{
				Field: "secret " + name, Want: "unused", Have: "used by job " + strings.Join(users[:min(len(users), namedJobsOfConflict)], ", "),
				Remedy: "remove it from their specs, and wait until those versions have settled",
			}
		}
		t.DeleteSecret(tenant, name)
		return nil
	})
	if err != nil {
		return fmt.Errorf("delete secret %s: %w", object(tenant, name), err)
	}
	return nil
}
