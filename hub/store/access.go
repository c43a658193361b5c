package store

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

// ServiceToken lets a program call the admin API. The token itself is never stored.
type ServiceToken struct {
	Hash      string // hex SHA-256
	Name      string // unique in its scope
	Grant     access.Grant
	CreatedAt time.Time
	CreatedBy string
	ExpiresAt time.Time
	Parent    string `json:",omitempty"` // hash of the token that it was created with

	LastUsedAt time.Time `json:",omitzero"` // zero: no use is known
}

// SignOut ends the ID tokens of a person that were issued until At.
type SignOut struct {
	Name string // as in audit records
	At   time.Time
}

// Revocation ends all certificates of an admin, also those that the hub has no record of.
type Revocation struct {
	At     time.Time
	Except []string `json:",omitempty"` // serials of certificates that were issued since, oldest first
}

// maxExcepted bounds Revocation.Except.
const maxExcepted = 20

// Allows reports whether a certificate works. A nil Revocation allows all.
func (r *Revocation) Allows(serial string) bool { return r == nil || slices.Contains(r.Except, serial) }

// Excepting returns a Revocation that also allows a new certificate.
func (r *Revocation) Excepting(serial string) *Revocation {
	if r == nil {
		return nil
	}
	return &Revocation{At: r.At, Except: append(slices.Clone(r.Except[max(0, len(r.Except)+1-maxExcepted):]), serial)}
}

// Admin by name.
func (r reads) Admin(name string) (Admin, bool) { return get[Admin](r.txn, tableAdmins, name) }

// ServiceToken by its hash.
func (r reads) ServiceToken(hash string) (ServiceToken, bool) {
	return get[ServiceToken](r.txn, tableServiceTokens, hash)
}

// ServiceTokens lists all tokens by scope and name.
func (r reads) ServiceTokens() []ServiceToken {
	return values[ServiceToken](rowsUnder(r.txn, tableServiceTokens, indexName, ""))
}

// ServiceTokensOf lists the tokens of a scope by name.
func (r reads) ServiceTokensOf(scope string) []ServiceToken {
	return values[ServiceToken](rowsUnder(r.txn, tableServiceTokens, indexName, prefix(scope)))
}

// SignOut is the last one of a person.
func (r reads) SignOut(name string) (SignOut, bool) { return get[SignOut](r.txn, tableSignOuts, name) }

// PutServiceToken adds a token.
func (t *Txn) PutServiceToken(v ServiceToken) { t.put(tableServiceTokens, v.Hash, v, nil) }

// DeleteServiceToken drops a token; an unknown one is no change.
func (t *Txn) DeleteServiceToken(hash string) { t.delete(tableServiceTokens, hash) }

// PutSignOut adds or replaces the sign-out of a person.
func (t *Txn) PutSignOut(v SignOut) { t.put(tableSignOuts, v.Name, v, nil) }
