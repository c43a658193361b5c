package snapshots

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// atOnce is how many parts one call deletes. Nothing else is done for the job during that call.
const atOnce = 20

// deletion knows the parts whose deletion gets nowhere. They wait for their next try, and hold up nothing else.
type deletion struct {
	unproven []string // The last call has deleted these, so the next listing must lack them.
	stuck    []string // They are in the order of their next try.
	failures int
	retryAt  time.Time
	problem  string
}

// batch returns what the next call deletes of the parts that are to go. The parts that people asked for last are first: a
// damaged checkpoint blocks each call that leaves it, so its deletion must not wait for others.
func (d *deletion) batch(names []string, requests []flink.Request, now time.Time) []string {
	asked := func(name string) int {
		return slices.IndexFunc(requests, func(r flink.Request) bool { return r.Verb == flink.DeleteSnapshot && r.Target == name })
	}
	names = slices.SortedStableFunc(slices.Values(names), func(a, b string) int {
		return cmp.Or(asked(b)-asked(a), slices.Index(d.stuck, a)-slices.Index(d.stuck, b))
	})
	if now.Before(d.retryAt) {
		names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(d.stuck, name) })
	}
	return names[:min(len(names), atOnce)]
}

// fail notes parts that are still there. The first of them goes last, since it may be what stopped the call.
func (d *deletion) fail(names []string, err error, now time.Time) {
	others := slices.DeleteFunc(d.stuck, func(name string) bool { return slices.Contains(names, name) })
	d.stuck = slices.Concat(others, names[1:], names[:1])
	d.retryAt = now.Add(retries.Next(d.failures, 0.5))
	d.failures++
	d.problem = fmt.Sprintf("%s. Next try at %s", sentence(err), d.retryAt.UTC().Format("15:04:05Z"))
}

// noteListing takes a deletion that has changed nothing for a failure.
func (d *deletion) noteListing(stored []flink.Stored, now time.Time) {
	left := slices.DeleteFunc(d.unproven, func(name string) bool {
		return !slices.ContainsFunc(stored, func(s flink.Stored) bool { return s.Name == name })
	})
	d.unproven = nil
	if len(left) > 0 {
		d.fail(left, fmt.Errorf("snapshot %s was deleted, but the state storage still lists it. Check the bucket's rules for versions and locks", left[0]), now)
	}
}

// forgetAllBut forgets the parts that are gone, or that may stay now.
func (d *deletion) forgetAllBut(names []string) {
	d.stuck = slices.DeleteFunc(d.stuck, func(name string) bool { return !slices.Contains(names, name) })
	if len(d.stuck) == 0 {
		*d = deletion{}
	}
}

func (k *Keeper) delete(ctx context.Context, j *job, o flink.Order, endpoint, directory string, names []string) {
	log := k.log.With(telemetry.KeyJob, o.Tenant+"/"+o.Name, "names", names)
	log.Info("deleting snapshots")
	j.readAt = time.Time{}
	switch err := k.deleteAndSweep(ctx, j, endpoint, directory, names); {
	case ctx.Err() != nil:
	case err != nil:
		log.Info("snapshots are not deleted", telemetry.Err(err))
		j.deletion.fail(names, fmt.Errorf("snapshot %s cannot be deleted: %w", names[0], err), time.Now())
	default:
		j.deletion.unproven = slices.Clone(names)
		j.results.deleted(o.Requests, names)
	}
}
