package notify

import (
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/internal/expiry"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

const (
	tokenExpiring         = "token.expiring"          //nolint:gosec // a type of event
	hubCredentialExpiring = "hub.credential.expiring" //nolint:gosec // a type of event
)

// IsHubEvent reports whether a type of event tells of the hub and not of a tenant. A webhook gets it only if it names it, and only
// an admin of the hub may create such a webhook.
func IsHubEvent(typ string) bool {
	return typ == hubCredentialExpiring || typ == typePrefix+hubCredentialExpiring
}

// dueCredentials are those that a webhook of the tenant asks for. So the first such webhook also hears of those that are due already.
func (s *Service) dueCredentials(view *store.View, tenant string, now time.Time) []expiry.Credential {
	if s.deps.Expiry == nil {
		return nil
	}
	var scopes []string
	for scope, typ := range map[string]string{tenant: tokenExpiring, access.Hub: hubCredentialExpiring} {
		if slices.ContainsFunc(view.WebhooksOf(tenant), func(w store.Webhook) bool { return wants(w, typ) }) {
			scopes = append(scopes, scope)
		}
	}

	return s.deps.Expiry.Due(now, scopes...)
}

// credentialID is the key of a credential among the notices of a tenant.
func credentialID(c expiry.Credential) string {
	return fmt.Sprintf("%s/%d", c.FullName(), c.ExpiresAt.Unix())
}

// credentialEvents is jobEvents for a credential that is due.
func credentialEvents(told store.Notice, c expiry.Credential, tenant string, now time.Time) (store.Notice, []store.Event) {
	if told.Expires != 0 || c.Expected || c.HasExpired(now) {
		return told, nil
	}
	e := store.Event{
		ID: digest(tenant, credentialID(c)), Type: tokenExpiring, At: now, Credential: c.FullName(), Message: c.Warning(access.Principal{}, now),
	}
	if c.Tenant == "" {
		e.Type = hubCredentialExpiring
	}

	return store.Notice{Expires: c.ExpiresAt.Unix()}, []store.Event{e}
}
