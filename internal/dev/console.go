package dev

import (
	"fmt"
	"net"
	"os"

	"github.com/waterwheel-io/waterwheel/internal/forward"
	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// consoleURL is where a browser reaches the hub without a warning about its certificate.
func (w *world) consoleURL() string { return "http://" + address(w.Hub.Console) }

// console forwards consoleURL to the hub, once the hub exists.
func (s *supervisor) console(w world) error {
	if s.forwards || w.Hub.Console == 0 || !isFile(s.at.hubAdmin("ca.pem")) {
		return nil
	}
	text, err := os.ReadFile(s.at.hubAdmin("ca.pem"))
	if err != nil {
		return err
	}
	roots, err := identity.DecodeCertificates(text)
	if err != nil || len(roots) == 0 || len(roots[0].URIs) == 0 {
		return fmt.Errorf("console: %s has no root certificate of a hub", s.at.hubAdmin("ca.pem"))
	}
	config := identity.ClientTLS(identity.Client{Source: identity.NewStaticSource(nil, identity.Pool(roots...)), TrustDomain: roots[0].URIs[0].Host})
	lis, err := new(net.ListenConfig).Listen(s.ctx, "tcp", address(w.Hub.Console))
	if err != nil {
		return fmt.Errorf("console: %w", err)
	}
	s.forwards = true
	s.wg.Go(func() {
		if err := forward.Serve(s.ctx, lis, address(w.Hub.Admin), config); err != nil {
			s.log.ErrorContext(s.ctx, "console ended", "err", err)
		}
	})
	return nil
}
