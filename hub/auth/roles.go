package auth

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

// MaxRoleBindings is how many roles the admins of one tenant can give.
const MaxRoleBindings = 500

// SubjectOf is the name of either a person or a group in the store.
func SubjectOf(user, group string) (string, error) {
	invalid := func(field, value, remedy string) (string, error) {
		return "", &flink.Invalid{Faults: []flink.Fault{{Field: field, Value: fmt.Sprintf("%.100s", value), Remedy: remedy}}}
	}
	switch {
	case (user == "") == (group == ""):
		return invalid("user", user, "set either user or group")
	case user != "" && !isUserName(user):
		return invalid("user", user, userRemedy)
	case user != "":
		return access.UserName(user), nil
	case !isUserName(group):
		return invalid("group", group, userRemedy)
	}

	return access.GroupName(group), nil
}

// GrantRole gives a subject a role in a tenant, in place of the one that it had.
func (s *Service) GrantRole(ctx context.Context, by access.Principal, tenant, subject string, role access.Role) (store.RoleBinding, error) {
	if !role.Valid() {
		return store.RoleBinding{}, &flink.Invalid{Faults: []flink.Fault{{Field: "role", Value: fmt.Sprintf("%.100s", role), Remedy: roleRemedy(role)}}}
	}
	if s.provider == nil {
		return store.RoleBinding{}, fmt.Errorf("%w: the hub has no OpenID Connect provider, so nobody can sign in: use `waterwheel token create`", ErrConflict)
	}
	var binding store.RoleBinding // written in the committer's turn: read only after a nil error
	audit := store.Audit{Who: by.Name, Verb: "role.grant", Object: subject, Detail: string(role), Tenant: tenant}
	_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
		if _, ok := t.Tenant(tenant); !ok {
			return fmt.Errorf("tenant %q %w", tenant, ErrNotFound)
		}
		var known bool
		if binding, known = t.RoleBinding(tenant, subject); binding.Role == role {
			return nil
		}
		if !known && len(t.RoleBindingsIn(tenant)) >= MaxRoleBindings {
			return fmt.Errorf("%w: tenant %s has %d roles, which is the limit: revoke one, or give a role to a group", ErrConflict, tenant, MaxRoleBindings)
		}
		binding = store.RoleBinding{Tenant: tenant, Subject: subject, Role: role, GrantedAt: t.Now(), GrantedBy: by.Name}
		t.PutRoleBinding(binding)

		return nil
	})
	if err != nil {
		return store.RoleBinding{}, err
	}

	return binding, nil
}

// RevokeRole takes the role of a subject away, and returns the tokens that it created in the tenant.
func (s *Service) RevokeRole(ctx context.Context, by access.Principal, tenant, subject string) ([]store.ServiceToken, error) {
	_, err := s.store.Write(ctx, store.Audit{Who: by.Name, Verb: "role.revoke", Object: subject, Tenant: tenant}, func(t *store.Txn) error {
		binding, ok := t.RoleBinding(tenant, subject)
		if !ok {
			return fmt.Errorf("a role of %s is %w in tenant %s: see `waterwheel role list`. Only an admin of the hub changes those in access.oidc.roles",
				subject, ErrNotFound, tenant)
		}
		t.Note("was " + string(binding.Role))
		t.DeleteRoleBinding(tenant, subject)

		return nil
	})
	if err != nil {
		return nil, err
	}
	created := s.createdBy(func(creator string) bool { return creator == subject })

	return slices.DeleteFunc(created, func(t store.ServiceToken) bool { return t.Grant.Scope != tenant }), nil
}

// grantsOf are the roles that a person has now: those of the configuration first.
func (s *Service) grantsOf(p access.Principal) []access.Grant {
	grants, view := s.configuredGrants(p), s.store.View()
	subjects := make([]string, 0, 1+len(p.Groups))
	if !p.NameIsUnverified {
		subjects = append(subjects, p.Name)
	}
	for _, group := range p.Groups {
		subjects = append(subjects, access.GroupName(group))
	}
	for _, subject := range subjects {
		for _, b := range view.RoleBindingsOf(subject) {
			if g := (access.Grant{Role: b.Role, Scope: b.Tenant}); !slices.Contains(grants, g) {
				grants = append(grants, g)
			}
		}
	}

	return grants
}

func (s *Service) configuredGrants(p access.Principal) []access.Grant {
	if s.provider == nil {
		return nil
	}

	return s.provider.cfg.grants(strings.TrimPrefix(p.Name, access.UserName("")), p.Groups)
}

// hasLostRole reports whether a person no longer has all the roles with which its call began.
func (s *Service) hasLostRole(p access.Principal) bool {
	now := access.Principal{Grants: s.grantsOf(p)}

	return slices.ContainsFunc(p.Grants, func(g access.Grant) bool { return !now.Holds(g.Role, g.Scope) })
}

// UsualTenant is the tenant for a caller that names none; empty: it has a role in the hub, or must choose. Any tenant can give a
// person a role, so that never decides between several.
func (s *Service) UsualTenant(p access.Principal) string {
	if configured := s.configuredGrants(p); p.Kind == access.ByLogin && len(configured) > 0 && !p.Holds(access.Viewer, access.Hub) {
		return configured[0].Scope
	}

	return p.OnlyTenant()
}

// RoleNotes say why a person may lack a role that it expects.
func RoleNotes(p access.Principal) (notes []string) {
	if p.GroupsAreOmitted {
		notes = append(notes, "The provider left your groups out of the token, since they are too many. "+
			"Its admin can send only the groups that are assigned to the application, or app roles.")
	}
	if p.NameIsUnverified {
		notes = append(notes, "The provider does not say that your address is verified, so roles that a tenant has given to it do not count. Those of groups do.")
	}

	return notes
}
