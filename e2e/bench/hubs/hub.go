package hubs

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/e2e/bench/admin"
	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
	"github.com/waterwheel-io/waterwheel/e2e/bench/process"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// Hub is a waterwheel-hub with its directory and addresses.
type Hub struct {
	*process.Server // nil: not started yet

	Dir    string // the hub's own
	Agents string // address for agents
	Admin  string // address for admins

	program string
}

// New configures a program for the directory of a hub.
func New(ctx context.Context, program, dir string) (*Hub, error) {
	free, err := process.FreePorts(ctx, 3)
	if err != nil {
		return nil, err
	}
	h := &Hub{Dir: dir, Agents: free[0], Admin: free[1], program: program}
	config := fmt.Sprintf("dir: %s\nagents: {listen: %q}\nadmin: {listen: %q}\nmetrics: {listen: %q}\n", dir, h.Agents, h.Admin, free[2])
	return h, os.WriteFile(h.config(), []byte(config), 0o600)
}

func (h *Hub) config() string { return filepath.Join(h.Dir, "hub.yaml") }

// Start starts the hub, also again after it has ended, and waits until it listens.
func (h *Hub) Start(ctx context.Context) (err error) {
	if h.Server, err = process.Start(ctx, h.Dir+".log", h.program, "--config", h.config()); err != nil {
		return err
	}
	_, err = h.Ready(ctx, contest.StartLimit, func() bool { return process.Listens(ctx, h.Admin) && process.Listens(ctx, h.Agents) })
	return err
}

// Close stops the hub if it was started.
func (h *Hub) Close() {
	if h.Server != nil {
		h.Stop()
	}
}

// ReadJob reads one job of a layout, on a new connection.
func (h *Hub) ReadJob(ctx context.Context, l Layout, job int) error {
	c, err := admin.Dial(h.Dir, h.Admin, 1)
	if err != nil {
		return err
	}
	defer c.Close()
	req := adminv1.GetJobRequest_builder{Tenant: tenantName(l.Tenant(job)), Name: jobName(job)}.Build()
	return c.Call(ctx, 0, adminv1connect.JobServiceGetJobProcedure, req, new(adminv1.GetJobResponse))
}
