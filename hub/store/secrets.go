package store

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Secret is a value that only clusters can open.
type Secret struct {
	Tenant, Name string
	Revision     Revision        // of the write in which a person last set it
	Versions     []SecretVersion // oldest first; never empty
}

// SecretVersion is one value of a secret.
type SecretVersion struct {
	Number      int32
	At          time.Time
	By          string
	Ciphertext  []byte
	WrappedKeys map[string][]byte // by the id of a cluster's sealing key
}

// SealingKey is the public key of a cluster. The zero value is none.
type SealingKey struct {
	ID     string
	Public string // in Base64
}

// Newest is the version that jobs get.
func (s Secret) Newest() SecretVersion { return s.Versions[len(s.Versions)-1] }

// Version by number.
func (s Secret) Version(number int32) (SecretVersion, bool) {
	if i := slices.IndexFunc(s.Versions, func(v SecretVersion) bool { return v.Number == number }); i >= 0 {
		return s.Versions[i], true
	}
	return SecretVersion{}, false
}

// OpensIn reports whether a cluster can open the version.
func (v SecretVersion) OpensIn(c Cluster) bool { return v.WrappedKeys[c.SealingKey.ID] != nil }

// WhyNoSealingKey says why no secret can be sealed for the cluster; empty: one can.
func (c Cluster) WhyNoSealingKey() string {
	switch {
	case c.SealingKey.ID != "":
		return ""
	case c.State == ClusterInvited:
		return "its agent has not joined yet"
	}
	return "its agent is too old for secrets, or jobs.allow of the agent's chart lacks sealed"
}

// Secret by name.
func (r reads) Secret(tenant, name string) (Secret, bool) {
	return get[Secret](r.txn, tableSecrets, key(tenant, name))
}

// Secrets lists those of a tenant by name.
func (r reads) Secrets(tenant string) []Secret {
	return values[Secret](rowsUnder(r.txn, tableSecrets, indexID, prefix(tenant)))
}

// SizeOfSecrets counts the secrets of a tenant, and the bytes of their rows.
func (r reads) SizeOfSecrets(tenant string) (secrets, bytes int) {
	for row := range rowsUnder(r.txn, tableSecrets, indexID, prefix(tenant)) {
		secrets, bytes = secrets+1, bytes+row.size
	}
	return secrets, bytes
}

// CannotOpen says which secret of a tenant's specs a cluster cannot open, why, and what to do; empty: it can open all.
func (r reads) CannotOpen(c Cluster, tenant string, specs ...flink.Spec) string {
	switch name := r.ClosedSecret(c, tenant, specs...); {
	case name == "":
		return ""
	case c.SealingKey.ID == "":
		return fmt.Sprintf("it cannot open secret %s: %s", name, c.WhyNoSealingKey())
	default:
		return fmt.Sprintf("it cannot open secret %s, which was not sealed for its key: run `waterwheel secret set %[1]s` again", name)
	}
}

// ClosedSecret is the first secret of a tenant's specs that a cluster cannot open; empty: there is none.
func (r reads) ClosedSecret(c Cluster, tenant string, specs ...flink.Spec) string {
	for _, s := range specs {
		for _, name := range s.SecretNames() {
			secret, _ := r.Secret(tenant, name)
			if v, _ := secret.Version(s.SecretVersions[name]); !v.OpensIn(c) {
				return name
			}
		}
	}
	return ""
}

// PutSecret adds or replaces a secret.
func (t *Txn) PutSecret(v Secret) { t.put(tableSecrets, key(v.Tenant, v.Name), v, nil) }

// DeleteSecret drops a secret; an unknown one is no change.
func (t *Txn) DeleteSecret(tenant, name string) { t.delete(tableSecrets, key(tenant, name)) }
