package jobs

import (
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// An order says which snapshots are pinned, but not for which job. That job can be in a cluster that reaches a restored hub later.

// unknownClustersReturnWithin is how long a restored hub expects clusters that joined after its backup.
const unknownClustersReturnWithin = 24 * time.Hour

// adoptPins gives a job the pins of the order that it was rebuilt from.
func adoptPins(j *store.Job, o flink.Order) {
	for part := range strings.FieldsSeq(o.Annotations[flink.PinnedAnnotation]) {
		_, name, ok := flink.PartOf(part)
		if pin := (store.Pin{Name: name}); ok && !slices.Contains(j.Pins, pin) {
			j.Pins = append(slices.Clip(j.Pins), pin)
		}
	}
}

// awaitsItsJob reports whether the job of an adopted pin may still lack a pin of its own.
func awaitsItsJob(r pinHolders, owner store.Job, pin store.Pin, now time.Time) bool {
	mayOfferJobs := func(c store.Cluster) bool { return c.Recovery.Unconfirmed && !command.IsRemoved(c) }
	lacksItsPin := func(j store.Job) bool {
		isNamed := slices.ContainsFunc(startingPoints(j), func(path string) bool { return isPinned(owner, pin, path) })
		return isNamed && j.UID != owner.UID && !slices.Contains(owner.Pins, store.Pin{Name: pin.Name, For: j.UID})
	}
	return now.Sub(r.Loss().FoundAt) < unknownClustersReturnWithin ||
		slices.ContainsFunc(r.Clusters(), mayOfferJobs) ||
		slices.ContainsFunc(r.NamingSnapshots(), lacksItsPin)
}
