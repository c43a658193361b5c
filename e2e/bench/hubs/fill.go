package hubs

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/waterwheel-io/waterwheel/e2e/bench/admin"
	"github.com/waterwheel-io/waterwheel/e2e/bench/agents"
	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
	"github.com/waterwheel-io/waterwheel/hub/ca"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// writers is how many callers fill a hub at once.
const writers = 256

// atRest is how long a hub is left alone after its last write: an older version moves its log into its tables every 5 s.
const atRest = 6 * time.Second

// fill creates a hub by its program and fills it as its users do: through its API and with agents that enrol.
func (s *Seeds) fill(ctx context.Context, l Layout, dir string) (uids []string, err error) {
	s.Say("making a hub with %d jobs in %d clusters, once", l.Jobs, l.Clusters)
	if out, err := exec.CommandContext(ctx, s.Program, "init", "--dir", dir).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("init: %w: %s", err, out)
	}
	h, err := New(ctx, s.Program, dir)
	if err != nil {
		return nil, err
	}
	defer h.Close()
	if err := h.Start(ctx); err != nil {
		return nil, err
	}
	api, err := admin.Dial(dir, h.Admin, writers)
	if err != nil {
		return nil, err
	}
	defer api.Close()
	for i := range l.Tenants {
		req := adminv1.CreateTenantRequest_builder{Name: tenantName(i)}.Build()
		if err := api.Call(ctx, 0, adminv1connect.TenantServiceCreateTenantProcedure, req, new(adminv1.CreateTenantResponse)); err != nil {
			return nil, err
		}
	}
	if uids, err = join(ctx, h, api, l.Clusters); err != nil {
		return nil, err
	}
	if err := showSites(ctx, h, uids); err != nil {
		return nil, err
	}
	if err := s.apply(ctx, api, l); err != nil {
		return nil, err
	}
	select {
	case <-time.After(atRest):
		return uids, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// join invites clusters and enrols an agent for each. It returns their uids.
func join(ctx context.Context, h *Hub, api *admin.Client, clusters int) ([]string, error) {
	authority, err := ca.Open(filepath.Join(h.Dir, "ca"))
	if err != nil {
		return nil, err
	}
	nobody := identity.Client{Source: identity.NewStaticSource(nil, identity.Pool(authority.Roots()...)), TrustDomain: authority.TrustDomain()}
	conn, err := grpc.NewClient("passthrough:///"+h.Agents, grpc.WithTransportCredentials(credentials.NewTLS(identity.ClientTLS(nobody))))
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	key, err := identity.NewKey()
	if err != nil {
		return nil, err
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		return nil, err
	}
	uids := make([]string, clusters)
	err = contest.Each(ctx, writers, clusters, func(ctx context.Context, caller, i int) error {
		req := adminv1.InviteClusterRequest_builder{Name: clusterName(i)}.Build()
		var invited adminv1.InviteClusterResponse
		if err := api.Call(ctx, caller, adminv1connect.ClusterServiceInviteClusterProcedure, req, &invited); err != nil {
			return err
		}
		member, err := agentv1.NewEnrolServiceClient(conn).Enrol(ctx, agentv1.EnrolRequest_builder{Token: invited.GetToken(), Csr: csr, AgentVersion: "bench"}.Build())
		uids[i] = path.Base(member.GetSpiffeId())
		return err
	})
	return uids, err
}

// showSites has each agent connect once, since the hub writes down the site that a cluster's first agent has.
func showSites(ctx context.Context, h *Hub, uids []string) error {
	fleet, err := agents.New(ctx, h.Dir, h.Agents, uids)
	if err != nil {
		return err
	}
	defer fleet.Close()
	for _, a := range fleet.Agents {
		a.Start()
	}
	return contest.Wait(ctx, 10*time.Minute, func() error {
		if n := fleet.InSync(); n < len(uids) {
			return fmt.Errorf("%d of %d agents have connected for the first time; a stream ended last by: %s", n, len(uids), fleet.Trouble())
		}
		return nil
	})
}

// apply creates the jobs, a hundred by each call if the hub has such a call.
func (s *Seeds) apply(ctx context.Context, api *admin.Client, l Layout) error {
	changes, err := NewChanges(l)
	if err != nil {
		return err
	}
	const callers, batch = 32, 100
	began := time.Now()
	return contest.Each(ctx, callers, (l.Jobs+batch-1)/batch, func(ctx context.Context, caller, i int) error {
		if i > 0 && i*batch%20_000 == 0 {
			s.Say("%d of %d jobs after %s", i*batch, l.Jobs, time.Since(began).Round(time.Second))
		}
		var requests [][]byte
		for job := i * batch; job < min((i+1)*batch, l.Jobs); job++ {
			requests = append(requests, changes.Request(job))
		}
		err := api.ApplyAll(ctx, caller, slices.Concat(requests...))
		if !errors.Is(err, errors.ErrUnsupported) {
			return err
		}
		for _, r := range requests {
			if err := api.Apply(ctx, caller, r); err != nil {
				return err
			}
		}
		return nil
	})
}
