package snapshots

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// never is later than any other plan.
const never = 24 * time.Hour

// survey lists what a lost cluster left of a job that is to continue here. The run that stands by reads it.
func (k *Keeper) survey(ctx context.Context, o flink.Order, run flink.Run, seen flink.Observed) time.Time {
	j, now := k.job(o.UID), time.Now()
	i := slices.IndexFunc(o.Requests, func(r flink.Request) bool {
		return r.Verb == flink.StandBy && r.Below != "" && now.Before(r.NotAfter) && !slices.Contains(j.copied, r.ID)
	})
	endpoint := endpointOf(seen, run)
	if i < 0 || endpoint == "" {
		return now.Add(never)
	}
	if now.Before(j.nextAt) {
		return j.nextAt
	}
	r := o.Requests[i]
	stored, more, err := k.flink.Stored(ctx, endpoint, r.Below)
	if err != nil {
		j.nextAt = now.Add(retries.Next(j.failures, 0.5))
		j.failures++
		k.log.Info("the state storage of a lost cluster cannot be read", telemetry.KeyJob, o.Tenant+"/"+o.Name, telemetry.Err(err))
		j.tell("The state storage of the lost cluster cannot be read: " + err.Error())
		return j.nextAt
	}
	j.readAt, j.stored, j.more, j.failures, j.nextAt = now, newestFirst(stored), more, 0, time.Time{}
	j.done(r.ID)
	j.tell("")
	j.readAt = time.Time{} // the next run reads it again
	return now             // the hub waits for it
}

// newestFirst puts the snapshots that a job can continue from before the others, since the hub gets only the first ones.
func newestFirst(stored []flink.Stored) []flink.Stored {
	newest := retain.Newest(stored)
	first := slices.SortedFunc(maps.Values(newest), func(a, b flink.Stored) int { return cmp.Compare(b.Term(), a.Term()) })
	return append(first, slices.DeleteFunc(stored, func(s flink.Stored) bool { return s.Name == newest[s.Term()].Name })...)
}

// done notes a request whose result is not to be seen in the storage.
func (j *job) done(id string) {
	j.copied = append(j.copied[max(0, len(j.copied)-flink.MaxStored+1):], id)
}
