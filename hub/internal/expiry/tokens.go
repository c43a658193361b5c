package expiry

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

const (
	idleAfter  = 24 * time.Hour
	dateSuffix = "-20060102"
	maxStem    = 45 - len(dateSuffix) // of a token's name
)

var (
	endsWithDate = regexp.MustCompile(`-\d{8}$`)
	numberSuffix = regexp.MustCompile(`^-\d+$`)
)

// tokenFacts are what the advice for a token depends on.
type tokenFacts struct {
	grant     access.Grant
	successor string // empty: it has none
	freeName  string // for a successor
}

// tokenByHash finds a token of any scope.
type tokenByHash func(hash string) (store.ServiceToken, bool)

// ofToken judges a token among all tokens of its scope.
func ofToken(t store.ServiceToken, scope []store.ServiceToken, find tokenByHash, now time.Time) Credential {
	c := Credential{Kind: Token, Name: t.Name, ExpiresAt: t.ExpiresAt, Expected: isShortLived(t, find)}
	if t.Grant.Scope != access.Hub {
		c.Tenant = t.Grant.Scope
	}
	stem := stemOf(t.Name)
	c.token = tokenFacts{grant: t.Grant, freeName: freeName(stem, t.ExpiresAt, scope)}
	for _, next := range scope {
		outlasts := next.Grant == t.Grant && next.CreatedAt.After(t.CreatedAt) && !expiresSoon(next.ExpiresAt, t.ExpiresAt)
		if outlasts && isNamedAfter(stem, next.Name) {
			c.token.successor = next.Name
			c.Expected = c.Expected || hasTakenOver(next, t, now)
		}
	}

	return c
}

// isShortLived goes by the creator of a token that was cut short: nobody chose that token's lifetime.
func isShortLived(t store.ServiceToken, find tokenByHash) bool {
	if parent, ok := find(t.Parent); ok && parent.ExpiresAt.Equal(t.ExpiresAt) {
		return isShortLived(parent, find)
	}

	return t.ExpiresAt.Sub(t.CreatedAt) <= warnBefore
}

// isNamedAfter tells a successor from another program's token with the same role.
func isNamedAfter(stem, name string) bool {
	suffix, ok := strings.CutPrefix(name, stem)

	return ok && numberSuffix.MatchString(suffix)
}

func hasTakenOver(next, old store.ServiceToken, now time.Time) bool {
	isIdle := old.LastUsedAt.Before(next.CreatedAt) || now.Sub(old.LastUsedAt) > idleAfter

	return isIdle && next.LastUsedAt.After(old.LastUsedAt)
}

// stemOf is the part of a name that successors keep.
func stemOf(name string) string {
	stem := endsWithDate.ReplaceAllString(name, "")

	return stem[:min(len(stem), maxStem)]
}

// freeName does not depend on today's date, so that a warning keeps its text.
func freeName(stem string, day time.Time, scope []store.ServiceToken) string {
	for day = day.UTC(); ; day = day.AddDate(0, 0, 1) {
		name := stem + day.Format(dateSuffix)
		if !slices.ContainsFunc(scope, func(t store.ServiceToken) bool { return t.Name == name }) {
			return name
		}
	}
}
