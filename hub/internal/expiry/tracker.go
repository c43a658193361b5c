package expiry

import (
	"cmp"
	"crypto/x509"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

// Authority has the hub's roots: see ca.Authority.
type Authority interface {
	// Roots are the trusted ones, oldest first.
	Roots() []*x509.Certificate
	Retired(number int) bool
}

// Tracker knows the credentials of a hub, and their use. It is safe for concurrent use.
type Tracker struct {
	store     *store.Store
	authority Authority

	mu          sync.Mutex           // guards those below
	unsavedUses map[string]time.Time // by the hash of a token
	// seenAdmins are the newest certificates that have called, by name. The store lacks those that waterwheel-hub itself created.
	seenAdmins map[string]store.Admin
}

// New makes a Tracker. It saves uses while SaveUses runs.
func New(s *store.Store, authority Authority) *Tracker {
	return &Tracker{store: s, authority: authority, unsavedUses: map[string]time.Time{}, seenAdmins: map[string]store.Admin{}}
}

// Due lists the credentials of scopes that expire soon or have just expired. The unexpected come first, then the earliest.
func (t *Tracker) Due(now time.Time, scopes ...string) []Credential {
	var due []Credential
	for _, scope := range scopes {
		due = append(due, slices.DeleteFunc(t.credentials(scope, now), func(c Credential) bool { return !c.isDue(now) })...)
	}
	slices.SortFunc(due, byUrgency)

	return due
}

func byUrgency(a, b Credential) int {
	switch {
	case a.Expected == b.Expected:
		return cmp.Or(a.ExpiresAt.Compare(b.ExpiresAt), cmp.Compare(a.FullName(), b.FullName()))
	case a.Expected:
		return 1
	}

	return -1
}

// WarningFor tells a caller of its own credential, and an admin of the hub also of the root; empty: neither expires soon.
func (t *Tracker) WarningFor(caller access.Principal, now time.Time) string {
	var sentences []string
	if root, ok := t.oldestRoot(); ok && root.isDue(now) && caller.Holds(access.Admin, access.Hub) {
		sentences = append(sentences, root.Warning(caller, now))
	}
	if expiresSoon(caller.ExpiresAt, now) {
		if own, ok := t.credentialOf(caller, now); ok {
			sentences = append(sentences, own.Warning(caller, now))
		}
	}

	return strings.Join(sentences, " ")
}

// credentialOf finds none for a login, which its client renews.
func (t *Tracker) credentialOf(caller access.Principal, now time.Time) (Credential, bool) {
	if name := caller.AdminName(); name != "" {
		return Credential{Kind: Admin, Name: name, ExpiresAt: caller.ExpiresAt}, true
	}
	view := t.store.View()
	token, ok := view.ServiceToken(caller.ID)
	if !ok {
		return Credential{}, false
	}

	return ofToken(token, view.ServiceTokensOf(token.Grant.Scope), view.ServiceToken, now), true
}

func (t *Tracker) credentials(scope string, now time.Time) []Credential {
	view := t.store.View()
	var all []Credential
	tokens := t.WithLastUse(view.ServiceTokensOf(scope))
	for _, token := range tokens {
		all = append(all, ofToken(token, tokens, view.ServiceToken, now))
	}
	if scope == access.Hub {
		all = append(all, t.admins(&view)...)
		if root, ok := t.oldestRoot(); ok {
			all = append(all, root)
		}
	}

	return slices.DeleteFunc(all, func(c Credential) bool { return c.isPast(now) })
}

// admins leaves out those whom the hub refuses already.
func (t *Tracker) admins(view *store.View) []Credential {
	t.mu.Lock()
	newest := maps.Clone(t.seenAdmins)
	t.mu.Unlock()
	for _, listed := range view.Admins() {
		seen := newest[listed.Name]
		switch {
		case seen.NotAfter.After(listed.NotAfter) && listed.Revoked.Allows(seen.Serial): // renewed on the hub's machine
		case listed.Revoked.Allows(listed.Serial) && !t.authority.Retired(max(listed.Root, 1)):
			newest[listed.Name] = listed
		default:
			delete(newest, listed.Name)
		}
	}
	var all []Credential
	for name, a := range newest {
		all = append(all, Credential{Kind: Admin, Name: name, ExpiresAt: a.NotAfter})
	}

	return all
}

func (t *Tracker) oldestRoot() (Credential, bool) {
	roots := t.authority.Roots()
	if len(roots) == 0 {
		return Credential{}, false
	}

	return Credential{Kind: Root, ExpiresAt: roots[0].NotAfter, rotated: len(roots) > 1}, true
}
