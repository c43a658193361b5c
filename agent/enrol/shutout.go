package enrol

import (
	"crypto/x509"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// patience is how long an agent whose certificate lasts goes without being let in before it looks for a join token, and again
// each time after that.
const patience = time.Minute

// shutOut reports whether it is time to look for a token though the certificate lasts: the hub has not let this agent in for a
// while. It may be another hub than the one that gave the certificate, or refuse the place.
func (a *Agent) shutOut(now time.Time) bool {
	if a.welcome() || a.lookAt.IsZero() {
		a.lookAt = now.Add(patience)
	}

	return !now.Before(a.lookAt)
}

func (a *Agent) welcome() bool { return a.cfg.Welcomed == nil || a.cfg.Welcomed() }

// isOutdated reports whether the hub has refused the current SVID as no longer valid, as after the retirement of its root.
func (a *Agent) isOutdated() bool {
	if a.cfg.Outdated != nil {
		a.outdated = !a.welcome() && (a.outdated || a.cfg.Outdated().After(a.takenAt))
	}

	return a.outdated
}

// roots are the hub's trusted roots, and the retired ones, which follow the leaf in the chain.
func (s *svid) roots() []*x509.Certificate { return slices.Concat(s.bundle, s.chain[1:]) }

// stray says that an SVID was given by another hub than the one that the configuration names; "" if it was not.
func (a *Agent) stray(s *svid) string {
	if a.cfg.Pin != "" {
		if _, err := identity.VerifyPin(a.cfg.Pin, s.roots()); err == nil {
			return ""
		}
	} else if roots, err := readBundle(a.cfg.BundleFile); err != nil || sameHub(roots, s.roots()) {
		return ""
	}

	return fmt.Sprintf("the identity in %s belongs to another hub than the one in this agent's configuration. "+
		"Run `waterwheel cluster invite %s` at the configured hub and put the token into %s. Jobs keep running", a.cfg.Keeper, s.cluster, a.cfg.Token)
}

// sameHub reports whether two bundles have a root in common.
func sameHub(a, b []*x509.Certificate) bool {
	return slices.ContainsFunc(a, func(c *x509.Certificate) bool { return slices.ContainsFunc(b, c.Equal) })
}

// newcomer is how the hub is known to which a token is shown: by the roots of before only if it is the hub of before.
type newcomer struct {
	anonymous
	a *Agent
}

// Roots implements identity.Source. Nil has the pin count.
func (n newcomer) Roots() *x509.CertPool {
	if s := n.a.current(); s != nil && n.a.cfg.Pin != "" && n.a.stray(s) != "" {
		return nil
	}

	return n.anonymous.Roots()
}
