package admin

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (s *service) noteUse(caller access.Principal) {
	if s.cfg.Expiry != nil {
		s.cfg.Expiry.NoteUse(caller, time.Now())
	}
}

func (s *service) withLastUse(tokens []store.ServiceToken) []store.ServiceToken {
	if s.cfg.Expiry == nil {
		return tokens
	}

	return s.cfg.Expiry.WithLastUse(tokens)
}

// expiringCredentials are the most urgent ones of those scopes in which the caller is an admin, and the number of all.
func (s *service) expiringCredentials(caller access.Principal, scopes []string) (first []*adminv1.ExpiringCredential, total int32) {
	if s.cfg.Expiry == nil {
		return nil, 0
	}
	now := time.Now()
	due := s.cfg.Expiry.Due(now, slices.DeleteFunc(scopes, func(scope string) bool { return !caller.Holds(access.Admin, scope) })...)
	for _, c := range due[:min(len(due), overviewCredentials)] {
		first = append(first, adminv1.ExpiringCredential_builder{
			Name: c.FullName(), ExpiresAt: stamp(c.ExpiresAt), Expected: c.Expected, Message: c.Warning(caller, now),
		}.Build())
	}

	return first, clamp(len(due))
}
