package fleet

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// MaxAtOnce is how many jobs may leave a cluster at the same time.
const MaxAtOnce = 50

// ErrNoCluster: no cluster has this name.
var ErrNoCluster = errors.New("no such cluster")

// PlanDrain says what Drain would do. to are names of clusters; none: those that the spec of each job allows.
func (f *Fleet) PlanDrain(name string, to []string, atOnce int32) ([]place.Planned, error) {
	view := f.Store.View()
	c, ok := view.ClusterByName(name)
	if !ok {
		return nil, ErrNoCluster
	}
	if err := errors.Join(checkDrain(name, to, atOnce), known(&view, "to", to)); err != nil {
		return nil, err
	}
	w, all := f.census(&view)
	var out []place.Planned
	for _, s := range w.Leave(c.UID, all, to) {
		out = append(out, f.planned(&view, s, false))
	}
	return out, nil
}

func checkDrain(name string, to []string, atOnce int32) error {
	switch {
	case atOnce < 0 || atOnce > MaxAtOnce:
		return invalid("atOnce", fmt.Sprint(atOnce), fmt.Sprintf("must be 1 to %d", MaxAtOnce))
	case slices.Contains(to, name):
		return invalid("to", name, "must be another cluster than the one to drain")
	}
	return nil
}

func invalid(field, value, remedy string) error {
	return &flink.Invalid{Faults: []flink.Fault{{Field: field, Value: value, Remedy: remedy}}}
}

// Drain cordons a cluster and moves its jobs away, atOnce of them at the same time (0: one). A second call begins anew, also with
// jobs whose move failed.
func (f *Fleet) Drain(ctx context.Context, who, name string, to []string, atOnce int32) ([]place.Planned, error) {
	plan, err := f.PlanDrain(name, to, atOnce)
	if err != nil {
		return nil, err
	}
	_, err = f.change(ctx, store.Audit{Who: who, Verb: "cluster.drain", Object: name, Detail: "to " + list(to)}, name, func(t *store.Txn, c *store.Cluster) error {
		c.Cordoned, c.Drain = true, &store.Drain{By: who, Since: t.Now(), AtOnce: max(atOnce, 1), To: to}
		c.AddEvent(store.ClusterDrainBegan, t.Now(), who)
		return nil
	})
	return plan, err
}

// Pause has a drain begin no further moves, or go on.
func (f *Fleet) Pause(ctx context.Context, who, name string, paused bool) error {
	verb, event := "cluster.drain-resume", store.ClusterDrainWasResumed
	if paused {
		verb, event = "cluster.drain-pause", store.ClusterDrainWasPaused
	}
	_, err := f.change(ctx, store.Audit{Who: who, Verb: verb, Object: name}, name, func(t *store.Txn, c *store.Cluster) error {
		if c.Drain == nil {
			return &flink.Conflict{Field: "drain", Want: "under way", Have: "not", Remedy: fmt.Sprintf("begin one with `waterwheel drain %s`", name)}
		}
		c.Drain = new(*c.Drain)
		c.Drain.Paused = paused
		c.AddEvent(event, t.Now(), who)
		return nil
	})
	return err
}

// Update sets and removes labels of a cluster, and says whether it gets new jobs (nil: as it is). Uncordoned, it is not drained any
// more.
func (f *Fleet) Update(ctx context.Context, who, name string, set map[string]string, remove []string, cordoned *bool) (store.Cluster, error) {
	if faults := flink.ValidateClusterLabels("labels", set); len(faults) > 0 {
		return store.Cluster{}, &flink.Invalid{Faults: faults}
	}
	return f.change(ctx, store.Audit{Who: who, Verb: "cluster.update", Object: name}, name, func(t *store.Txn, c *store.Cluster) error {
		labels := map[string]string{}
		for k, v := range c.Labels {
			if !slices.Contains(remove, k) {
				labels[k] = v
			}
		}
		maps.Copy(labels, set)
		if len(labels) > flink.MaxLabels {
			return invalid("labels", fmt.Sprint(len(labels)), fmt.Sprintf("must be at most %d", flink.MaxLabels))
		}
		if len(labels) == 0 {
			labels = nil
		}
		c.Labels = labels
		if cordoned != nil {
			setCordoned(c, *cordoned, t.Now(), who)
		}
		t.Note(fmt.Sprintf("labels %v, cordoned %t", c.Labels, c.Cordoned))
		return nil
	})
}

// setCordoned also ends a drain.
func setCordoned(c *store.Cluster, cordoned bool, now time.Time, who string) {
	switch {
	case cordoned && (!c.Cordoned || c.Drain != nil):
		c.AddEvent(store.ClusterWasCordoned, now, who)
	case !cordoned && c.Cordoned:
		c.AddEvent(store.ClusterWasUncordoned, now, who)
	}
	c.Cordoned, c.Drain = cordoned, nil
}

// change writes a cluster's row.
func (f *Fleet) change(ctx context.Context, audit store.Audit, name string, edit func(*store.Txn, *store.Cluster) error) (store.Cluster, error) {
	var out store.Cluster
	_, err := f.Store.Write(ctx, audit, func(t *store.Txn) error {
		c, ok := t.ClusterByName(name)
		if !ok {
			return ErrNoCluster
		}
		if err := edit(t, &c); err != nil {
			return err
		}
		t.PutCluster(c)
		out = c
		return nil
	})
	if err != nil {
		return store.Cluster{}, fmt.Errorf("cluster %s: %w", name, err)
	}
	return out, nil
}

// drains begins the next moves of each cluster that is drained.
func (f *Fleet) drains(ctx context.Context) {
	view := f.Store.View()
	for _, c := range view.Clusters() {
		since, looked := f.idle[c.UID]
		waits := looked && time.Since(since) < idleFor && c.Drain != nil && c.Drain.Since.Before(since)
		if c.Drain == nil || c.Drain.Paused || c.State != store.ClusterJoined || c.Banned || c.Awaited() || waits {
			continue
		}
		if f.drain(ctx, &view, c) {
			delete(f.idle, c.UID)
		} else {
			f.idle[c.UID] = time.Now()
		}
	}
}

// idleFor is how long a drain waits in which no job can leave.
const idleFor = 5 * time.Second

// drain begins the next moves of one cluster. It reports whether any job moves.
func (f *Fleet) drain(ctx context.Context, r reader, c store.Cluster) bool {
	w, all := f.census(r)
	free := int(c.Drain.AtOnce)
	for _, p := range all { // a job that starts elsewhere is not in this cluster any more, and still moves
		if j, _ := r.Job(p.UID); j.Moving() && j.Move.From == c.UID {
			free--
		}
	}
	if free <= 0 {
		return true
	}
	all = slices.DeleteFunc(all, func(j place.Job) bool {
		full, _ := r.Job(j.UID)
		return j.At == c.UID && triedSince(full, *c.Drain)
	})
	for _, s := range w.Leave(c.UID, all, c.Drain.To) {
		if s.To == "" || free <= 0 {
			continue
		}
		j, _ := r.Job(s.Job.UID)
		to, _ := r.Cluster(s.To)
		if _, err := f.Jobs.Move(ctx, c.Drain.By, j.Tenant, j.Name, to.Name); err != nil {
			f.failed("drain", j, err)
			continue
		}
		free--
	}
	return free < int(c.Drain.AtOnce)
}

// triedSince reports whether a drain has moved a job in vain: it is not moved again until somebody asks for it.
func triedSince(j store.Job, d store.Drain) bool {
	return j.Move != nil && j.Move.Phase == move.Failed && !j.Move.Began.Before(d.Since)
}
