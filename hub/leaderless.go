package hub

import (
	"context"
	"net/http"

	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// startRefusing answers each call of the admin API with the reason. Agents need none: they try again.
func (r *Replica) startRefusing(ctx context.Context) {
	r.agents.Refuse()
	srv, err := r.refusingServer()
	if err != nil {
		r.deps.Logger.Error("cannot tell callers that the database is away", telemetry.Err(err))
		r.people.Refuse()
		r.refusing = func() {}

		return
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	lis := r.people.Local()
	go serveAdmins(ctx, srv, lis) //nolint:errcheck // it fails only when the port gets another route
	r.refusing = cancel
}

func (r *Replica) refusingServer() (*http.Server, error) {
	authority, err := openAuthority(r.cfg)
	if err != nil {
		return nil, err
	}
	if view, loaded := r.rows.View(); loaded { // admins may know only a later root
		roots := view.Authority()
		if authority, err = authority.Follow(func() store.Authority { return roots }); err != nil {
			return nil, err
		}
	}
	source, err := authority.HubSource(r.cfg.certificateNames(), r.deps.Logger)
	if err != nil {
		return nil, err
	}
	refuse := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		admin.Unavailable(r.outage.Load().Message()).ServeHTTP(w, req)
	})
	srv := newAdminServer(source, authority.TrustDomain(), refuse, r.deps.Logger)

	return srv, r.cfg.Access.ShowPublicCertificate(srv.TLSConfig, r.deps.Logger)
}

func (r *Replica) stopRefusing() {
	if r.refusing != nil {
		r.refusing()
		r.refusing = nil
	}
}
