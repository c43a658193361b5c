package auth

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

// Limits of service tokens.
const (
	DefaultLifetime = 90 * 24 * time.Hour
	MinLifetime     = time.Minute
	MaxLifetime     = 366 * 24 * time.Hour
	MaxTokens       = 100 // of one tenant, and of the hub
)

// Kinds of refusal, beside *flink.Invalid.
var (
	ErrNotFound = errors.New("not found")
	ErrConflict = errors.New("refused")
)

var validName = regexp.MustCompile(`^[a-z]([-a-z0-9]{0,43}[a-z0-9])?$`)

const nameRemedy = "must be 1 to 45 of a-z, 0-9 and -, starting with a letter and not ending with -"

// CreateToken creates a token, and returns its secret. A lifetime of 0 is the default. The access table has checked that the
// caller is an admin of the grant's scope, and so holds every role that it can grant.
func (s *Service) CreateToken(ctx context.Context, by access.Principal, name string, grant access.Grant, lifetime time.Duration) (store.ServiceToken, string, error) {
	if lifetime == 0 {
		lifetime = DefaultLifetime
	}
	if faults := checkToken(name, grant.Role, lifetime); len(faults) > 0 {
		return store.ServiceToken{}, "", &flink.Invalid{Faults: faults}
	}
	secret, hash := access.NewToken()
	now := time.Now()
	token := store.ServiceToken{Hash: hash, Name: name, Grant: grant, CreatedAt: now, CreatedBy: by.Name, ExpiresAt: now.Add(lifetime)}
	if by.Kind == access.ByToken { // a token cannot prolong itself
		token.Parent = by.ID
		if by.ExpiresAt.Before(token.ExpiresAt) {
			token.ExpiresAt = by.ExpiresAt
		}
	}
	audit := auditOf(by, "token.create", grant.Scope, name)
	audit.Detail = fmt.Sprintf("%s, until %s", grant, stamp(token.ExpiresAt))
	_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
		if _, ok := t.ServiceToken(token.Parent); token.Parent != "" && !ok {
			return errNoToken
		}
		if err := makeRoom(t, grant.Scope, name); err != nil {
			return err
		}
		t.PutServiceToken(token)

		return nil
	})
	if err != nil {
		return store.ServiceToken{}, "", err
	}

	return token, secret, nil
}

func auditOf(by access.Principal, verb, scope, name string) store.Audit {
	a := store.Audit{Who: by.Name, Verb: verb, Object: access.TokenName(scope, name)}
	if scope != access.Hub {
		a.Tenant = scope
	}

	return a
}

func checkToken(name string, role access.Role, lifetime time.Duration) (faults []flink.Fault) {
	if !validName.MatchString(name) {
		faults = append(faults, flink.Fault{Field: "name", Value: name, Remedy: nameRemedy})
	}
	if !role.Valid() {
		faults = append(faults, flink.Fault{Field: "role", Value: string(role), Remedy: roleRemedy(role)})
	}
	if lifetime < MinLifetime || lifetime > MaxLifetime {
		faults = append(faults, flink.Fault{Field: "lifetime", Value: lifetime.String(), Remedy: "must be 1 minute to 366 days"})
	}

	return faults
}

// makeRoom refuses a name that is taken, and a full scope. Expired tokens give way.
func makeRoom(t *store.Txn, scope, name string) error {
	all, valid := t.ServiceTokensOf(scope), 0
	for _, old := range all {
		switch expired := !t.Now().Before(old.ExpiresAt); {
		case expired && (old.Name == name || len(all) >= MaxTokens):
			t.DeleteServiceToken(old.Hash)
		case old.Name == name:
			return fmt.Errorf("%w: %s already has a token %q: choose another name, or revoke it first", ErrConflict, access.ScopeText(scope), name)
		case !expired:
			valid++
		}
	}
	if valid >= MaxTokens {
		return fmt.Errorf("%w: %s has %d tokens, which is the limit: revoke one first", ErrConflict, access.ScopeText(scope), MaxTokens)
	}

	return nil
}

// RevokeToken drops a token and all that descend from it, and returns them.
func (s *Service) RevokeToken(ctx context.Context, by access.Principal, scope, name string) ([]store.ServiceToken, error) {
	var revoked []store.ServiceToken // written in the committer's turn: read only after a nil error
	_, err := s.store.Write(ctx, auditOf(by, "token.revoke", scope, name), func(t *store.Txn) error {
		var names []string
		for _, token := range t.ServiceTokensOf(scope) {
			if names = append(names, token.Name); token.Name == name {
				revoked = withDescendants(token, t.ServiceTokens())
			}
		}
		if len(revoked) == 0 {
			return fmt.Errorf("token %q %w in %s%s: see `waterwheel token list`", name, ErrNotFound, access.ScopeText(scope), flink.Meant(name, names))
		}
		for _, token := range revoked {
			t.DeleteServiceToken(token.Hash)
		}
		if n := len(revoked) - 1; n > 0 {
			t.Note(fmt.Sprintf("and the tokens that were created with it: %d", n))
		}

		return nil
	})
	if err != nil {
		return nil, err
	}

	return revoked, nil
}

func withDescendants(first store.ServiceToken, all []store.ServiceToken) []store.ServiceToken {
	children := map[string][]store.ServiceToken{}
	for _, t := range all {
		children[t.Parent] = append(children[t.Parent], t)
	}
	out := []store.ServiceToken{first}
	for i := 0; i < len(out); i++ {
		out = append(out, children[out[i].Hash]...)
	}

	return out
}

// createdBy are the valid tokens whose creator matches.
func (s *Service) createdBy(match func(name string) bool) []store.ServiceToken {
	return slices.DeleteFunc(s.store.View().ServiceTokens(), func(t store.ServiceToken) bool {
		return !match(t.CreatedBy) || !time.Now().Before(t.ExpiresAt)
	})
}
