package auth

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

func linkOf(t *testing.T, s *Service, life time.Duration) string {
	t.Helper()
	link, err := s.NewLink(t.Context(), access.Principal{
		Name: "spiffe://td/admin/jo", Kind: access.ByCertificate, Grants: []access.Grant{{Role: access.Admin, Scope: access.Hub}}, ExpiresAt: time.Now().Add(life),
	})
	if err != nil {
		t.Fatal(err)
	}

	return link
}

func begin(t *testing.T, s *Service, secret string, life time.Duration) {
	t.Helper()
	if _, err := s.BeginSession(t.Context(), linkOf(t, s, life), secret); err != nil {
		t.Fatal(err)
	}
}

func works(t *testing.T, s *Service, secret string) bool {
	t.Helper()
	_, err := s.Authenticate(t.Context(), "Session "+secret, nil)
	if err != nil && !errors.Is(err, access.ErrUnauthenticated) {
		t.Fatal(err)
	}

	return err == nil
}

func TestLinksAndSessionsExpire(t *testing.T) {
	withService(t, func(t *testing.T, s *Service) {
		begin(t, s, "short", time.Hour)
		begin(t, s, "long", 24*time.Hour)
		open, _ := s.Authenticate(t.Context(), "Session long", nil)
		late := linkOf(t, s, time.Hour)
		if works(t, s, late) {
			t.Error("a link works as a session")
		}
		if _, err := s.BeginSession(t.Context(), "long", "longer"); err == nil {
			t.Error("a session works as a link")
		}
		time.Sleep(LinkLife)
		if _, err := s.BeginSession(t.Context(), late, "late"); err == nil || !works(t, s, "short") {
			t.Errorf("after the life of a link: %v", err)
		}
		time.Sleep(time.Hour)
		if works(t, s, "short") || !works(t, s, "long") || s.Check(open) != nil {
			t.Error("only the session of the expired certificate should have ended")
		}
		time.Sleep(SessionLife)
		if works(t, s, "long") || s.Check(open) == nil {
			t.Error("a session or its stream outlasts its life")
		}
		begin(t, s, "next", time.Hour)
		synctest.Wait()
		if rows := s.store.View().Browsers(); len(rows) != 1 {
			t.Errorf("the store keeps %d rows", len(rows))
		}
	})
}

func TestTheOldestSessionGivesWay(t *testing.T) {
	withService(t, func(t *testing.T, s *Service) {
		for i := range MaxSessions + 1 {
			begin(t, s, fmt.Sprint(i), time.Hour)
			time.Sleep(time.Second)
		}
		if works(t, s, "0") || !works(t, s, "1") || len(s.store.View().Browsers()) != MaxSessions {
			t.Errorf("%d sessions", len(s.store.View().Browsers()))
		}
	})
}

func TestTheStoreRevealsNoSecretOfASession(t *testing.T) {
	withService(t, func(t *testing.T, s *Service) {
		if _, err := s.store.Write(t.Context(), store.Audit{Who: "test", Verb: "role.grant"}, func(txn *store.Txn) error {
			txn.PutRoleBinding(store.RoleBinding{Tenant: "acme", Subject: "user/jo", Role: access.Viewer})
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		person := access.Principal{Name: "user/jo", Kind: access.ByLogin, Grants: []access.Grant{{Role: access.Viewer, Scope: "acme"}}, ExpiresAt: time.Now().Add(time.Hour)}
		link, err := s.newLink(t.Context(), person, "refresh-me")
		if err == nil {
			_, err = s.BeginSession(t.Context(), link, "my-secret")
		}
		if err != nil {
			t.Fatal(err)
		}
		row := s.store.View().Browsers()[0]
		if saved := row.Hash + string(row.Refresh); strings.Contains(saved, "my-secret") || strings.Contains(saved, "refresh-me") {
			t.Errorf("saved: %q", saved)
		}
		if unseal("my-secret", row.Refresh) != "refresh-me" || unseal(row.Hash, row.Refresh) != "" {
			t.Error("the session's secret, and only that, should open the refresh token")
		}
	})
}
