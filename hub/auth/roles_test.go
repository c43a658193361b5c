package auth

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

func TestAPersonIsToldWhyItLacksARole(t *testing.T) {
	withService(t, func(t *testing.T, s *Service) {
		s.provider = &provider{}
		_, err := s.store.Write(t.Context(), store.Audit{Who: "test", Verb: "test"}, func(txn *store.Txn) error {
			txn.PutTenant(store.Tenant{Name: "acme"})

			return nil
		})
		if err == nil {
			_, err = s.GrantRole(t.Context(), access.Principal{Name: "jo"}, "acme", access.UserName("ann@acme.example"), access.Admin)
		}
		if err != nil {
			t.Fatal(err)
		}
		for want, claims := range map[string]map[string]any{
			"admin of tenant acme":                     {"email": "ann@acme.example", "email_verified": true},
			"no role: The provider does not say":       {"email": "ann@acme.example"},
			"no role: The provider left your groups o": {"email": "bob@acme.example", "email_verified": true, "_claim_names": map[string]any{"groups": "src1"}},
		} {
			p, err := s.provider.cfg.person(claims)
			p.Grants = s.grantsOf(p)
			if got := p.Roles() + ": " + strings.Join(RoleNotes(p), " "); err != nil || !strings.HasPrefix(got, want) {
				t.Errorf("%v: got %q, %v; want %q", claims, got, err, want)
			}
		}
	})
}

func TestAnOpenCallEndsWithTheRoleThatItBeganWith(t *testing.T) {
	withService(t, func(t *testing.T, s *Service) {
		put := func(role access.Role) {
			if _, err := s.store.Write(t.Context(), store.Audit{Who: "test", Verb: "test"}, func(txn *store.Txn) error {
				txn.PutRoleBinding(store.RoleBinding{Tenant: "acme", Subject: access.GroupName("ops"), Role: role})

				return nil
			}); err != nil {
				t.Fatal(err)
			}
		}
		put(access.Operator)
		p := access.Principal{Name: "user/ann", Kind: access.ByLogin, Groups: []string{"ops"}, ExpiresAt: time.Now().Add(time.Hour)}
		p.Grants = s.grantsOf(p)
		if put(access.Admin); s.Check(p) != nil {
			t.Error("a higher role has ended the call")
		}
		if put(access.Viewer); s.Check(p) == nil {
			t.Error("the call goes on with a role that is revoked")
		}
	})
}
