package hub

import (
	"crypto/tls"

	"github.com/waterwheel-io/waterwheel/hub/auth"
	"github.com/waterwheel-io/waterwheel/hub/console"
	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// addConsole puts the console in front of all else on the admin port.
func (h *Hub) addConsole(callers *auth.Service, source identity.Source) {
	h.people.Handler = console.Handler(console.Config{
		Sessions: callers, Authenticate: callers.Authenticate, PublicAddress: h.cfg.Access.PublicAddress, Logger: h.log,
	}, h.people.Handler)
	if h.cfg.Access.CertFile == "" { // no browser connects directly
		return
	}
	// The handshake names the hub's present roots, so a browser does not offer the certificates that its user has for other sites.
	base := h.people.TLSConfig
	base.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		config := base.Clone()
		config.ClientCAs = source.Roots()

		return config, nil
	}
}
