package auth

import (
	"context"
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// RevokeAdmin ends all certificates with an admin's name, and returns the tokens that the admin created. unlisted: also if the
// store does not have the name, so that a misspelt name is an error otherwise. Callers cannot revoke themselves, so one admin stays.
func (s *Service) RevokeAdmin(ctx context.Context, by access.Principal, name string, unlisted bool) ([]store.ServiceToken, error) {
	if _, err := identity.AdminID("any", name); err != nil || len(name) > maxName {
		return nil, &flink.Invalid{Faults: []flink.Fault{{Field: "name", Value: name, Remedy: "must be the last part of an admin's SPIFFE ID"}}}
	}
	if by.AdminName() == name {
		return nil, fmt.Errorf("%w: admin %s would lock itself out: create another admin with `waterwheel admin create NAME`, and revoke as that one",
			ErrConflict, name)
	}
	_, err := s.store.Write(ctx, store.Audit{Who: by.Name, Verb: "admin.revoke", Object: name}, func(t *store.Txn) error {
		if me, _ := t.Admin(by.AdminName()); !me.Revoked.Allows(by.ID) { // two admins revoke each other at once
			return refuse("admin %s was revoked", me.Name)
		}
		a, listed := t.Admin(name)
		if !listed && !unlisted {
			var names []string
			for _, other := range t.Admins() {
				names = append(names, other.Name)
			}

			return fmt.Errorf("admin %q %w%s. The hub does not list admins from waterwheel-hub init or --offline: to revoke one, add --unlisted",
				name, ErrNotFound, flink.Meant(name, names))
		}
		a.Name, a.Revoked = name, &store.Revocation{At: t.Now()}
		t.PutAdmin(a)

		return nil
	})
	if err != nil {
		return nil, err
	}

	return s.createdBy(func(creator string) bool { return access.Principal{Name: creator}.AdminName() == name }), nil
}

// SignOut ends the ID tokens that a person has now, and returns the tokens that the person created.
func (s *Service) SignOut(ctx context.Context, by access.Principal, user string) ([]store.ServiceToken, error) {
	if !isUserName(user) {
		return nil, &flink.Invalid{Faults: []flink.Fault{{Field: "name", Value: user, Remedy: userRemedy}}}
	}
	name := access.UserName(user)
	_, err := s.store.Write(ctx, store.Audit{Who: by.Name, Verb: "user.signout", Object: name}, func(t *store.Txn) error {
		t.PutSignOut(store.SignOut{Name: name, At: t.Now()})

		return nil
	})
	if err != nil {
		return nil, err
	}

	return s.createdBy(func(creator string) bool { return creator == name }), nil
}
