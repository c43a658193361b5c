package sim

import (
	"context"
	"errors"

	"github.com/waterwheel-io/waterwheel/agent/share"
	"github.com/waterwheel-io/waterwheel/flink"
	sharing "github.com/waterwheel-io/waterwheel/flink/share"
)

// seat is a run in a shared Flink.
type seat struct {
	flink.Member
	cluster // for its launch and job
}

var _ share.Place = new(Place)

// Join implements share.Place.
func (p *Place) Join(_ context.Context, shared flink.Run, l flink.Launch) (flink.Member, error) {
	defer p.Storage.lock()()
	m := flink.Member{Launch: l, Seat: flink.Seat{Flink: shared, Jar: l.Run.Name()}}
	p.seats[l.Run.JobID()] = &seat{m, cluster{launch: l}}
	return m, nil
}

// Leave implements share.Place.
func (p *Place) Leave(_ context.Context, m flink.Member) error {
	defer p.Storage.lock()()
	delete(p.seats, m.Launch.Run.JobID())
	return nil
}

// Members implements share.Place.
func (p *Place) Members(context.Context) (all []flink.Member, _ error) {
	defer p.Storage.lock()()
	for _, s := range p.seats {
		all = append(all, s.Member)
	}
	return all, nil
}

// Shared implements share.Place.
func (p *Place) Shared(context.Context) (all []flink.Run, _ error) {
	defer p.Storage.lock()()
	for r, c := range p.runs {
		if sharing.Is(r.UID) && !c.ended {
			all = append(all, r)
		}
	}
	return all, nil
}

// of is what a job has of a cluster: its seat, or all of it.
func (p *Place) of(c *cluster, jobID string) *cluster {
	if s := p.seats[jobID]; s != nil && s.Seat.Flink == c.launch.Run {
		return &s.cluster
	}
	return c
}

// UseUp implements share.Flink. The id stays as that of a job which was canceled.
func (r REST) UseUp(_ context.Context, endpoint, jobID string) error {
	return r.call(endpoint, func(c *cluster) error {
		if c = r.place.of(c, jobID); c.job != nil {
			return errors.New("the job exists")
		}
		c.job = &job{place: r.place, launch: c.launch, state: flink.JobCanceled}
		return nil
	})
}
