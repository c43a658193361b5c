package snapshots

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// toCopy is the request for a copy that is to be done next; nil: none is.
func (k *Keeper) toCopy(j *job, o flink.Order, now time.Time) *flink.Request {
	for i, r := range o.Requests {
		if r.Verb == flink.CopySnapshot && now.Before(r.NotAfter) && !j.over(r) {
			return &o.Requests[i]
		}
	}
	return nil
}

// copy continues an export. It is tried again after an error, but not after a refusal.
func (k *Keeper) copy(ctx context.Context, j *job, name string, r flink.Request, c *plan.RunRecord, seen flink.Observed) error {
	refuse := func(why string) { j.results.refuse(r.ID, fmt.Sprintf("Snapshot %s is not copied: %s", r.Target, why)) }
	if why := seen.ForbidsPath("--to", r.To); why != "" {
		refuse(why)
		return nil
	}
	i := slices.IndexFunc(j.stored, func(s flink.Stored) bool { return s.Name == r.Target && s.Path != "" })
	if i < 0 {
		refuse("the state storage has no complete savepoint of that name, and no checkpoint of such a run that is over")
		return nil
	}
	if d := j.stored[i].Damage; !d.IsZero() {
		refuse(d.Sentence("it") + ": " + d.File)
		return nil
	}
	if config.DirsOf(c.Spec, "", c.Run, c.Entropy) != config.Dirs(c.Spec.StateStorage.Root, "", c.Run) {
		refuse("with s3.entropy.key, its files have no directory of their own")
		return nil
	}
	switch done, err := k.flink.Copy(ctx, endpointOf(seen, c.Run), j.stored[i].Path, r.To); {
	case errors.Is(err, flink.ErrOccupied):
		refuse(r.To + " already holds a snapshot. Export to a new directory")
	case errors.Is(err, errors.ErrUnsupported):
		refuse(forJob(err.Error(), name))
	case err != nil:
		return fmt.Errorf("snapshot %s cannot be copied: %w", r.Target, err)
	case done:
		j.done(r.ID)
	}
	return nil
}
