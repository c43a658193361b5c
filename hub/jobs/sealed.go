package jobs

import (
	"fmt"
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/seal"
)

// pinSecrets gives a change the version of each secret that it names: the one that it says, or else the newest.
func pinSecrets(t *store.Txn, c *change, have store.Job) (faults []flink.Fault) {
	spec := &c.want.Spec
	asked := spec.SecretVersions
	spec.SecretVersions = have.Spec.SecretVersions
	if len(asked) == 0 && c.heard.State == flink.Finished && flink.SameRun(have.Spec, *spec) {
		return nil // a new version would run the job again
	}
	spec.SecretVersions = nil
	for _, name := range spec.SecretNames() {
		secret, exists := t.Secret(c.want.Tenant, name)
		version, had := asked[name], have.Spec.SecretVersions[name]
		_, known := secret.Version(version)
		switch {
		case exists && version == 0:
			version = secret.Newest().Number
		case known, version < 0: // Validate refuses the second
		case had != 0 && (version == 0 || version == had): // a restore has lost it, and the job must stay free to be changed
			version = had
		case exists:
			remedy := fmt.Sprintf("the secret has no such version any more, and its newest is %d: remove spec.secretVersions", secret.Newest().Number)
			faults = append(faults, flink.Fault{Field: flink.SecretVersionField(name), Value: fmt.Sprint(version), Remedy: remedy})
		case len(flink.ValidateSecretName("", name)) == 0:
			remedy := fmt.Sprintf("no such secret%s: create it with `waterwheel secret set %s`", flink.Meant(name, secretNames(t, c.want.Tenant)), name)
			faults = append(faults, flink.Fault{Field: spec.SecretField(name), Value: name, Remedy: remedy})
		}
		if spec.SecretVersions == nil {
			spec.SecretVersions = map[string]int32{}
		}
		spec.SecretVersions[name] = version
	}
	return faults
}

func secretNames(t *store.Txn, tenant string) (names []string) {
	for _, secret := range t.Secrets(tenant) {
		names = append(names, secret.Name)
	}
	return names
}

// unopenable refuses a spec whose secrets are too large, or closed to its cluster, as is one that a restore has lost.
func unopenable(t *store.Txn, c store.Cluster, tenant string, spec flink.Spec) []flink.Fault {
	size := 0
	for _, name := range spec.SecretNames() {
		secret, _ := t.Secret(tenant, name)
		if v, exists := secret.Version(spec.SecretVersions[name]); exists {
			size += len(v.Ciphertext) - seal.Overhead
		}
	}
	if size > flink.MaxJobSecretBytes {
		return []flink.Fault{{Field: "spec", Remedy: fmt.Sprintf("its secrets have %d bytes, must have at most %d together", size, flink.MaxJobSecretBytes)}}
	}
	if why := t.CannotOpen(c, tenant, spec); why != "" {
		return []flink.Fault{{Field: "spec.cluster", Value: c.Name, Remedy: why}}
	}
	return nil
}

// withSealed adds to an order the values of its secrets that a cluster can open.
func withSealed(t *store.Txn, clusterUID string, o flink.Order) flink.Order {
	var values []flink.SealedValue
	for _, spec := range o.Specs() {
		for _, name := range spec.SecretNames() {
			c, _ := t.Cluster(clusterUID)
			secret, _ := t.Secret(o.Tenant, name)
			if v, _ := secret.Version(spec.SecretVersions[name]); v.OpensIn(c) && !o.Deleted {
				id := c.SealingKey.ID
				values = append(values, flink.SealedValue{Name: name, Version: v.Number, KeyID: id, WrappedKey: v.WrappedKeys[id], Ciphertext: v.Ciphertext})
			}
		}
	}
	return o.WithSealed(values)
}

// adoptSealed saves the values of an offered order that a restore has lost, and returns the order without any.
func adoptSealed(t *store.Txn, o flink.Order) flink.Order {
	for _, offered := range o.SealedValues() {
		secret, _ := t.Secret(o.Tenant, offered.Name)
		v, known := secret.Version(offered.Version)
		if !known {
			v = store.SecretVersion{Number: offered.Version, At: t.Now(), By: "restore", Ciphertext: offered.Ciphertext}
		}
		if v.WrappedKeys[offered.KeyID] != nil || !slices.Equal(v.Ciphertext, offered.Ciphertext) {
			continue
		}
		keys := map[string][]byte{offered.KeyID: offered.WrappedKey}
		maps.Copy(keys, v.WrappedKeys)
		v.WrappedKeys = keys
		others := slices.DeleteFunc(slices.Clone(secret.Versions), func(other store.SecretVersion) bool { return other.Number == v.Number })
		others = append(others, v)
		secret.Tenant, secret.Name, secret.Versions = o.Tenant, offered.Name, others
		slices.SortFunc(secret.Versions, func(a, b store.SecretVersion) int { return int(a.Number - b.Number) })
		t.PutSecret(secret)
	}
	return o.WithSealed(nil)
}

// plainPasswords refuses those that a job does not have yet, if the hub is set so.
func (s *Service) plainPasswords(have, want flink.Spec) (faults []flink.Fault) {
	if !s.RefusePlainPasswords {
		return nil
	}
	taken := have.PlainPasswords()
	for _, v := range want.PlainPasswords() {
		if !slices.Contains(taken, v) {
			faults = append(faults, flink.Fault{
				Field:  fmt.Sprintf("spec.env[%d].value", slices.Index(want.Env, v)),
				Remedy: fmt.Sprintf("%s is used as a password, and this hub stores none that it can read. %s", v.Name, flink.PlainPasswordRemedy(v.Name)),
			})
		}
	}
	return faults
}

// secretNotes name the secrets of which a job does not have the newest version.
func (s *Service) secretNotes(j store.Job) (notes []string) {
	view := s.store.View()
	for _, name := range j.Spec.SecretNames() {
		if secret, ok := view.Secret(j.Tenant, name); ok && secret.Newest().Number != j.Spec.SecretVersions[name] {
			notes = append(notes, fmt.Sprintf("The job has version %d of secret %s, and the newest is %d. A manifest without spec.secretVersions gets that.",
				j.Spec.SecretVersions[name], name, secret.Newest().Number))
		}
	}
	return notes
}
