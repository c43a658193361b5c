package recovery

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// StoppedAnnotation is on an order that suspends a running job for a move. It tells that order from a user's suspension.
const StoppedAnnotation = "waterwheel.dev/stopped-for-move"

// FailoverAnnotation is on an order whose job has spec.failover, or had one. Agents only keep it.
const FailoverAnnotation = "waterwheel.dev/failover"

// NoFallbackAnnotation is on an order that is too large for the earlier versions of its job. Agents only keep it.
const NoFallbackAnnotation = "waterwheel.dev/fallback-left-out"

// FailoverText is the value of FailoverAnnotation.
func FailoverText(f flink.Failover) string { return f.Mode + "," + f.After }

// StandsBy reports whether an order only prepares a move to its cluster.
func StandsBy(o flink.Order) bool {
	return slices.ContainsFunc(o.Requests, func(r flink.Request) bool { return r.Verb == flink.StandBy })
}

// Searches reports whether an order prepares a failover to its cluster.
func Searches(o flink.Order) bool {
	return slices.ContainsFunc(o.Requests, func(r flink.Request) bool { return r.Verb == flink.StandBy && r.Below != "" })
}

// Rebuild is the job that an order was written for. have is the job as the backup has it; zero: it is newer than the backup.
// stopped: the job is to run, and the order suspends it for a move.
func Rebuild(o flink.Order, have flink.Job) (j flink.Job, stopped bool) {
	j = flink.Job{
		UID: o.UID, Tenant: o.Tenant, Name: o.Name, Labels: o.Labels, Annotations: maps.Clone(o.Annotations),
		Generation: o.Generation, Spec: o.Spec, Restart: o.Restart, RestartFrom: o.RestartFrom, Unsaved: o.Unsaved,
		Requests: o.Requests, Overrides: o.Overrides, Fallback: o.Fallback, CreatedAt: have.CreatedAt,
	}
	if o.History != nil { // without one, what the backup knows of intents is out of date
		j.History = history.Merge(have.History, flink.History{Versions: o.History.Versions, Intents: o.History.Intents})
	}
	maps.DeleteFunc(j.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, "waterwheel.dev/") })
	j.Fallback.Resume = j.Fallback.Running != nil && !j.Fallback.IsRefused()
	j.Fallback.Good = cmp.Or(j.Fallback.Good, ownSettledVersion(o))

	// An order's spec says neither where the job may run, nor its priority. Not all say who fails it over.
	j.Spec.Priority, j.Spec.Failover = have.Spec.Priority, have.Spec.Failover
	j.Spec.MinCPU = cmp.Or(o.Annotations[flink.MinCPUAnnotation], have.Spec.MinCPU)
	if mode, after, says := strings.Cut(o.Annotations[FailoverAnnotation], ","); says {
		j.Spec.Failover = flink.Failover{Mode: mode, After: after}
	}
	if have.Spec.Placed() {
		j.Spec.Cluster, j.Spec.Placement = "", have.Spec.Placement
	}

	// A user's suspension is a new generation.
	unasked := o.Generation == have.Generation && have.Spec.State != flink.StateSuspended
	if stopped = o.Spec.State == flink.StateSuspended && (unasked || o.Annotations[StoppedAnnotation] != ""); stopped {
		j.Spec.State = flink.StateRunning
	}
	return j, stopped
}

// ownSettledVersion is the last good version of an order that has none to return to; nil: the order does not tell. An order leaves
// that version out if it runs as the order's own spec does.
func ownSettledVersion(o flink.Order) *flink.Version {
	if o.History == nil || o.Annotations[NoFallbackAnnotation] != "" {
		return nil
	}
	var last int32
	for _, v := range o.History.Versions {
		if v.Kind == flink.VersionSettled {
			last = max(last, v.Generation)
		}
	}
	if last == 0 {
		return nil
	}
	return &flink.Version{Generation: last, Spec: o.Spec, Overrides: o.Overrides}
}
