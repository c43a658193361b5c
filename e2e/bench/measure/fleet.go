package measure

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/bench/agents"
	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
	"github.com/waterwheel-io/waterwheel/e2e/bench/hubs"
)

// connectLimit is how long all agents together may take to connect.
const connectLimit = 10 * time.Minute

// fleet is a hub with its agents, as a contest.System.
type fleet struct {
	hub     *hubs.Hub
	agents  *agents.Fleet
	changes *hubs.Changes
	layout  hubs.Layout
	clients int
	running bool    // the agents are
	away    *writer // for the jobs of the agent that is away; nil: not joined yet
}

func newFleet(ctx context.Context, c Config, dir string, uids []string) (*fleet, error) {
	f := &fleet{layout: c.Layout, clients: c.Agents}
	var err error
	if f.changes, err = hubs.NewChanges(c.Layout); err != nil {
		return nil, err
	}
	if f.hub, err = hubs.New(ctx, c.Seeds.Program, dir); err != nil {
		return nil, err
	}
	f.agents, err = agents.New(ctx, dir, f.hub.Agents, uids)
	return f, err
}

func (f *fleet) close() {
	if f.away != nil {
		f.away.Close()
	}
	f.agents.Close()
	f.hub.Close()
}

// Start implements contest.System.
func (f *fleet) Start(ctx context.Context) error { return f.hub.Start(ctx) }

// Connect implements contest.System. The agent of the last cluster stays away.
func (f *fleet) Connect(ctx context.Context) error {
	if !f.running {
		f.running = true
		for _, a := range f.agents.Agents[:f.clients] {
			a.Start()
		}
	}
	return f.inSync(ctx, f.clients)
}

func (f *fleet) inSync(ctx context.Context, want int) error {
	return contest.Wait(ctx, connectLimit, func() error {
		if got := f.agents.InSync(); got != want {
			return fmt.Errorf("%d agents are in sync, want %d; a stream ended last by: %s", got, want, f.agents.Trouble())
		}
		return nil
	})
}

// Kill implements contest.System.
func (f *fleet) Kill(ctx context.Context) error {
	for _, a := range f.agents.Agents {
		a.Prepare()
	}
	f.hub.Kill()
	return contest.Wait(ctx, time.Minute, func() error {
		if n := f.agents.Streams(); n > 0 {
			return fmt.Errorf("%d agents have a stream to a hub that was killed", n)
		}
		return nil
	})
}

// Clients implements contest.System.
func (f *fleet) Clients() int { return f.clients }

// Told implements contest.System.
func (f *fleet) Told() *contest.Told { return &f.agents.Told }

// large is the agent of the last cluster.
func (f *fleet) large() *agents.Agent { return f.agents.Agents[len(f.agents.Agents)-1] }

// Join implements contest.Resumer.
func (f *fleet) Join(ctx context.Context) (err error) {
	if f.away, err = f.writers(1); err != nil {
		return err
	}
	f.large().Start()
	if err := f.inSync(ctx, f.clients+1); err != nil {
		return err
	}
	_, err = f.Told().Settle(ctx)
	return err
}

// Leave implements contest.Resumer.
func (f *fleet) Leave(ctx context.Context) error {
	f.large().Stop()
	return f.inSync(ctx, f.clients)
}

// ChangeAway implements contest.Resumer.
func (f *fleet) ChangeAway(ctx context.Context, i int) error {
	return f.away.apply(ctx, 0, f.layout.OfLarge(i))
}

// Return implements contest.Resumer.
func (f *fleet) Return(ctx context.Context, changes int) (took time.Duration, bytes int64, err error) {
	before := f.Told().Count()
	f.large().Prepare()
	f.large().Start()
	if err := f.Told().Until(ctx, before+int64(changes)); err != nil {
		return 0, 0, err
	}
	took = f.Told().Newest().Sub(f.large().Dialed())
	time.Sleep(agents.AckAfter + 30*time.Millisecond) // the bytes of the ack count
	if f.Told().Count() != before+int64(changes) {
		err = errors.New("the agent got more rows than had changed")
	}
	return took, f.large().Wire(), err
}
