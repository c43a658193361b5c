package expiry

import (
	"path"
	"time"
)

// The alerts of the hub's chart have the first two periods too.
const (
	warnBefore     = 14 * 24 * time.Hour
	warnBeforeRoot = 90 * 24 * time.Hour // each customer may have a file to replace
	warnAfter      = 3 * 24 * time.Hour  // so that an alert does not end just when the harm begins
)

// Kind is what sort of credential expires.
type Kind string

// The kinds, as the gauge and the API name them.
const (
	Token Kind = "token"
	Admin Kind = "admin"
	Root  Kind = "root"
)

// Credential is a token, the newest certificate of an admin, or the oldest root that the hub trusts.
type Credential struct {
	Kind      Kind
	Tenant    string // empty: it belongs to the hub
	Name      string // as commands take it; a root has none
	ExpiresAt time.Time
	// Expected is set if its end should alert nobody: it was created for a short time, or its successor has taken over.
	Expected bool

	token   tokenFacts
	rotated bool // a newer root signs
}

// FullName is token/TENANT/NAME, token/NAME, admin/NAME or root.
func (c Credential) FullName() string { return path.Join(string(c.Kind), c.Tenant, c.Name) }

// HasExpired reports whether the hub refuses it.
func (c Credential) HasExpired(now time.Time) bool { return !now.Before(c.ExpiresAt) }

func (c Credential) isDue(now time.Time) bool {
	if c.Kind == Root {
		return c.ExpiresAt.Sub(now) < warnBeforeRoot
	}

	return expiresSoon(c.ExpiresAt, now)
}

func expiresSoon(end, now time.Time) bool { return end.Sub(now) < warnBefore }

func (c Credential) isPast(now time.Time) bool {
	return c.Expected && c.HasExpired(now) || now.Sub(c.ExpiresAt) > warnAfter
}
