package agent

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/doctor"
	"github.com/waterwheel-io/waterwheel/agent/enrol"
	"github.com/waterwheel-io/waterwheel/agent/session"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/workload"
)

// member keeps the agent in the fleet, with certificates from the hub or from a Workload API.
type member interface {
	Run(context.Context) error
	Wait(context.Context) error
	TLS() *tls.Config
	Rotated() <-chan struct{}
	Receipt() []byte
	KeepReceipt([]byte) error
	Status() enrol.Status
}

func (a *Agent) newMember(cfg enrol.Config) (member, error) {
	if a.cfg.SPIFFE.Enabled() {
		return enrol.NewWorkload(cfg, a.cfg.SPIFFE, a.cfg.Hub.SPIFFEID)
	}
	cfg.Outdated = func() time.Time {
		if st := a.session.State(); st.State == session.Waiting && st.Reason == session.ReasonExpired {
			return st.Since
		}
		return time.Time{}
	}
	return enrol.New(cfg)
}

// validateTrust names the faults in how the agent and its hub know each other.
func (c Config) validateTrust() error {
	errs := []error{c.SPIFFE.Validate()}
	switch {
	case c.SPIFFE.Enabled() && c.Hub.SPIFFEID == "":
		errs = append(errs, errors.New("hub.spiffeID: is required with spiffe.socket: `waterwheel cluster invite NAME --spiffe-id ID` prints it"))
	case c.SPIFFE.Enabled():
		if err := identity.CheckWorkloadID(c.Hub.SPIFFEID); err != nil {
			errs = append(errs, fmt.Errorf("hub.spiffeID: %w", err))
		}
	case c.Hub.SPIFFEID != "":
		errs = append(errs, errors.New("spiffe.socket: is required with hub.spiffeID: the Workload API, such as unix:///run/spire/agent.sock"))
	default:
		if c.Hub.TrustDomain == "" {
			errs = append(errs, errors.New("hub.trustDomain: is required: `waterwheel cluster invite` prints it"))
		}
		if c.Hub.CAFile == "" && c.Hub.CAPin == "" {
			errs = append(errs, errors.New("hub.caFile: is required: the file with the hub's root certificate; or set hub.caPin"))
		}
	}
	return errors.Join(errs...)
}

// workloadChecks stand in for the checks of hub and identity where the SVID comes from a Workload API.
func workloadChecks(ctx context.Context, cfg Config) []doctor.Check {
	source := workload.New(cfg.SPIFFE, slog.New(slog.DiscardHandler))
	once, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	source.Fetch(once)
	hub := doctor.Hub{Address: cfg.Hub.Address, Workload: &doctor.Workload{HubID: cfg.Hub.SPIFFEID}}
	if source.Valid() {
		hub.Workload.TLS = source.Client(cfg.Hub.SPIFFEID)
	}
	return []doctor.Check{doctor.HubCheck(hub), {What: "identity", Look: func(ctx context.Context) []doctor.Finding {
		id, notAfter := source.Current()
		found := doctor.Finding{Level: doctor.OK, What: "identity"}
		if found.Finding = cmp.Or(source.Trouble(), runningSays(ctx, cfg)); found.Finding != "" {
			found.Level = doctor.Fail
		} else {
			found.Finding = fmt.Sprintf("%s from the Workload API, valid until %s", id, notAfter.UTC().Format(time.RFC3339))
		}
		return []doctor.Finding{found}
	}}}
}
