package snapshots

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/retain"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// never is later than any other plan.
const never = 24 * time.Hour

// Rhythms of a run that stands by.
const (
	watchEvery = 2 * time.Second // the heartbeat of another term
	stopEvery  = 5 * time.Second // the savepoint of its stop
)

// Witness is a Flink whose JobManagers can watch an earlier term of a job in its directory, and fence it.
type Witness interface {
	Witness(ctx context.Context, endpoint, directory string, watched, own int32, fence bool) (failover.Look, error)
}

// survey reads what another cluster leaves of a job that may continue here. The run that stands by does that.
func (k *Keeper) survey(ctx context.Context, o flink.Order, m plan.Memory, seen flink.Observed) time.Time {
	j, run, now := k.job(o.UID), m.Next.Run, time.Now()
	i := slices.IndexFunc(o.Requests, func(r flink.Request) bool {
		return r.Verb == flink.StandBy && r.Below != "" && now.Before(r.NotAfter) && !slices.Contains(j.copied, r.ID)
	})
	endpoint := endpointOf(seen, run)
	if i < 0 || endpoint == "" {
		return now.Add(never)
	}
	r := o.Requests[i]
	if checked := m.Trial != nil && m.Trial.ID == r.ID && m.Trial.Passed; r.Watch > 0 && !checked {
		return now.Add(never) // a marker stops a job that may still work, and only the check knows the program's Kafka prefixes
	}
	if j.surveyed != r.ID {
		j.surveyed, j.nextAt, j.failures, j.stored, j.more, j.size = r.ID, now, 0, nil, 0, size{}
	}
	if now.Before(j.nextAt) {
		return j.nextAt
	}
	pause, trouble := k.inspect(ctx, j, r, run, endpoint)
	if trouble != "" {
		k.log.Info("the state storage of another cluster cannot be used", telemetry.KeyJob, o.Tenant+"/"+o.Name, telemetry.KeyError, trouble)
		if j.failures++; r.Fence || r.Watch == 0 {
			pause = retries.Next(j.failures-1, 0.5)
		}
	}
	j.readAt, j.nextAt = time.Now(), time.Now().Add(pause)
	j.tell(trouble)
	j.readAt = time.Time{} // the next run reads it again
	return time.Now()      // the hub waits for it
}

// inspect does what a request asks for: it watches a term, or fences it and then lists the snapshots.
func (k *Keeper) inspect(ctx context.Context, j *job, r flink.Request, run flink.Run, endpoint string) (pause time.Duration, trouble string) {
	if w, ok := k.flink.(Witness); ok && r.Watch > 0 {
		if flink.AddressOf(r.Below).Name() != run.UID {
			return never, r.Below + " is not a directory of this job"
		}
		look, err := w.Witness(ctx, endpoint, r.Below, r.Watch, run.Term, r.Fence)
		if j.watch = j.watch.For(r.ID); err != nil {
			j.watch = j.watch.Failed()
			return watchEvery, "The state storage of the lost cluster cannot be written: " + err.Error()
		}
		if j.watch = j.watch.Saw(look, time.Now()); !r.Fence {
			return watchEvery, ""
		}
	}
	stopping := j.watch.Sign.Stopping && j.watch.Sign.Request == r.ID
	if stopping && j.stored != nil {
		return stopEvery, ""
	}
	if err := k.list(ctx, j, endpoint, r.Below); err != nil {
		return 0, "The state storage of the lost cluster cannot be read: " + err.Error()
	}
	j.stored, j.failures = newestFirst(j.stored), 0
	if stopping {
		return stopEvery, ""
	}
	k.examineCandidate(ctx, j, run, endpoint)
	j.done(r.ID)
	return 0, ""
}

// newestFirst puts the snapshots that a job can continue from before the others, since the hub gets only the first ones.
func newestFirst(stored []flink.Stored) []flink.Stored {
	candidates := retain.Candidates(stored)
	var first []flink.Stored
	for _, term := range slices.Backward(slices.Sorted(maps.Keys(candidates))) {
		first = append(first, candidates[term]...)
	}
	return append(first, slices.DeleteFunc(stored, func(s flink.Stored) bool { return slices.Contains(candidates[s.Term()], s) })...)
}

// done notes a request whose result is not to be seen in the storage.
func (j *job) done(id string) {
	j.copied = append(j.copied[max(0, len(j.copied)-flink.MaxStored+1):], id)
}
