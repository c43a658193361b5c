package hub

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"

	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/notify"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// newWebhooks makes events of what the admin API shows, so that they tell nothing that their creators cannot see.
func (h *Hub) newWebhooks(deps Deps, api admin.Config) (*notify.Service, error) {
	return notify.New(h.cfg.Webhooks, notify.Deps{
		Store: h.store, Key: h.mac.webhooks(), Hub: h.authority.TrustDomain(), Network: deps.Receivers, Registry: deps.Registry, Logger: h.log,
		Expiry: h.expiry,
		Summaries: func(view *store.View) func(store.Job) notify.Summary {
			of := admin.Summaries(api, view)

			return func(j store.Job) notify.Summary { return notify.Summary(of(j)) }
		},
		Contact: func(clusterUID string) notify.Contact {
			l := h.live(clusterUID)

			return notify.Contact{Connected: isLive(l) || lacksAPIServer(l), LastSeen: l.LastSeen}
		},
	})
}

// webhooks is the key of their secrets and URLs.
func (key macKey) webhooks() notify.Key {
	h := hmac.New(sha256.New, key)
	fmt.Fprint(h, "webhooks")

	return h.Sum(nil)
}
