package hub

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// ports are all that a process listens on.
type ports struct {
	agentsPort net.Listener
	peoplePort net.Listener
	watch      []*telemetry.Server // metrics and probes
}

// bind takes all ports, so that a process that cannot serve ends before it serves in part.
func (p *ports) bind(ctx context.Context, cfg Config, deps Deps, whyNotReady func() error) error {
	listen := deps.Listen
	if listen == nil {
		listen = func(network, addr string) (net.Listener, error) {
			return new(net.ListenConfig).Listen(ctx, network, addr)
		}
	}
	var err error
	if p.agentsPort, err = listen("tcp", cfg.Agents.Listen); err != nil {
		return fmt.Errorf("listening for agents: %w", err)
	}
	if p.peoplePort, err = listen("tcp", cfg.Admin.Listen); err != nil {
		return fmt.Errorf("listening for admins: %w", err)
	}
	for _, watch := range []telemetry.Config{
		{
			Addr: cfg.Metrics.Listen, AllowExternal: cfg.Metrics.Public,
			Registry: deps.Registry, Ready: whyNotReady, Logger: deps.Logger,
		},
		telemetry.Probes(cfg.Health.Listen, whyNotReady, deps.Logger),
	} {
		if watch.Addr == "" {
			continue
		}
		watch.Listen = listen
		s, err := telemetry.Listen(ctx, watch)
		if err != nil {
			return err
		}
		p.watch = append(p.watch, s)
	}

	return nil
}

// unbind closes the ports that are still open.
func (p *ports) unbind() error {
	var errs []error
	for _, lis := range []net.Listener{p.agentsPort, p.peoplePort} {
		if lis != nil {
			errs = append(errs, lis.Close())
		}
	}
	for _, s := range p.watch {
		errs = append(errs, s.Close())
	}

	return errors.Join(slices.DeleteFunc(errs, func(err error) bool { return errors.Is(err, net.ErrClosed) })...)
}
