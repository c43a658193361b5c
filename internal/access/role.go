package access

import (
	"crypto/x509"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// Role is a set of rights. Each role includes those before it.
type Role string

// The roles.
const (
	Viewer   Role = "viewer"
	Operator Role = "operator"
	Admin    Role = "admin"
)

// Roles are the names of all roles, the weakest first.
func Roles() []string { return []string{string(Viewer), string(Operator), string(Admin)} }

// Valid reports whether r is one of the roles.
func (r Role) Valid() bool { return slices.Contains(Roles(), string(r)) }

// Includes reports whether r has all rights of another role. An unknown role includes none, and none includes it.
func (r Role) Includes(other Role) bool {
	return other.Valid() && slices.Index(Roles(), string(r)) >= slices.Index(Roles(), string(other))
}

// Hub stands in the place of a tenant for the hub itself, with all tenants. No tenant can have this name.
const Hub = "*"

// Grant is a role in a scope: a tenant, or Hub.
type Grant struct {
	Role  Role
	Scope string
}

// String is a grant for people, such as "operator of tenant acme".
func (g Grant) String() string { return string(g.Role) + " of " + ScopeText(g.Scope) }

// ScopeText is a scope for people.
func ScopeText(scope string) string {
	if scope == Hub {
		return "the hub"
	}

	return "tenant " + scope
}

// Kind is how a caller proved who it is.
type Kind string

// The kinds of callers.
const (
	ByCertificate Kind = "certificate"
	ByToken       Kind = "token"
	ByLogin       Kind = "login"
)

// Principal is a caller whose credential was verified. The zero value holds no role.
type Principal struct {
	Name      string // in audit records
	Kind      Kind
	Grants    []Grant
	Groups    []string  // ByLogin only
	ID        string    // of the credential: the serial of a certificate, or the hash of a token
	IssuedAt  time.Time // ByLogin only
	ExpiresAt time.Time
	Session   string `json:",omitempty"` // hash of the console's session that it calls with

	NameIsUnverified bool `json:",omitempty"` // it is an address of which the provider does not say that it is the person's
	GroupsAreOmitted bool `json:",omitempty"` // the provider says that they are too many for a token
}

// OnlyTenant is the tenant in which the caller has all of its roles; empty: it has none, or also others.
func (p Principal) OnlyTenant() string {
	if len(p.Grants) == 0 || slices.ContainsFunc(p.Grants, func(g Grant) bool { return g.Scope == Hub || g.Scope != p.Grants[0].Scope }) {
		return ""
	}

	return p.Grants[0].Scope
}

// AdminName is the name in the caller's certificate; empty if the caller is no admin with a certificate.
func (p Principal) AdminName() string {
	id, err := identity.ParseID(p.Name)
	if err != nil || id.Role() != identity.RoleAdmin {
		return ""
	}

	return id.Name()
}

// Account is whose limits the caller's calls count against: its tenant's, or else its own.
func (p Principal) Account() string {
	if tenant := p.OnlyTenant(); tenant != "" {
		return ScopeText(tenant)
	}

	return p.Name
}

// Holds reports whether the caller has a role in a scope. A role in the hub counts in every tenant.
func (p Principal) Holds(role Role, scope string) bool {
	return slices.ContainsFunc(p.Grants, func(g Grant) bool { return (g.Scope == Hub || g.Scope == scope) && g.Role.Includes(role) })
}

// HoldsAnywhere reports whether the caller has a role in any scope.
func (p Principal) HoldsAnywhere(role Role) bool {
	return slices.ContainsFunc(p.Grants, func(g Grant) bool { return g.Role.Includes(role) })
}

// Roles are the caller's grants for people.
func (p Principal) Roles() string {
	if len(p.Grants) == 0 {
		return "no role"
	}
	all := make([]string, len(p.Grants))
	for i, g := range p.Grants {
		all[i] = g.String()
	}

	return strings.Join(all, ", ")
}

// OfCertificate is the holder of a verified certificate. An admin's certificate makes an admin of the hub; others give no role.
func OfCertificate(cert *x509.Certificate) (Principal, error) {
	peer, err := identity.PeerOfCertificate(cert)
	if err != nil {
		return Principal{}, err
	}
	p := Principal{Name: peer.ID.String(), Kind: ByCertificate, ID: peer.Serial, ExpiresAt: peer.NotAfter}
	if peer.ID.Role() == identity.RoleAdmin {
		p.Grants = []Grant{{Admin, Hub}}
	}

	return p, nil
}

// TokenName is the name of a token in audit records.
func TokenName(scope, name string) string {
	if scope == Hub {
		return "token/" + name
	}

	return "token/" + scope + "/" + name
}

// UserName is the name of a person in audit records.
func UserName(name string) string { return "user/" + name }

// GroupName is the name of a provider's group in audit records.
func GroupName(name string) string { return "group/" + name }

// Kinds of refusal that hub/auth wraps, and that hub/admin turns into codes.
var (
	ErrUnauthenticated = errors.New("not signed in")
	ErrProviderDown    = errors.New("the hub cannot reach its OpenID Connect provider")
	ErrTooManyCalls    = errors.New("too many calls")
)

// ExpectsSVID is an ALPN name that is never chosen. A client offers it to get the hub's own certificate at a host name that
// also has a public one.
const ExpectsSVID = "waterwheel-svid"
