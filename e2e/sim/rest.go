package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// REST is the fake at an agent's Flink port, over the clusters of its place.
type REST struct{ place *Place }

// call runs f on the cluster behind an endpoint, if that is up.
func (r REST) call(endpoint string, f func(*cluster) error) error {
	defer r.place.Storage.lock()()
	for _, c := range r.place.runs {
		if c.endpoint == endpoint && !c.ended && time.Since(c.started) >= warmTakes {
			return f(c)
		}
	}
	return errors.New("connection refused")
}

// callStorage is call for work in the state storage.
func (r REST) callStorage(endpoint string, f func(*cluster) error) error {
	return r.call(endpoint, func(c *cluster) error {
		if r.place.Storage.down {
			return errStorageDown
		}
		return f(c)
	})
}

// callJob runs f on a job of the cluster behind an endpoint.
func (r REST) callJob(endpoint, jobID string, f func(*job)) error {
	return r.call(endpoint, func(c *cluster) error {
		if c = r.place.of(c, jobID); c.job == nil || c.launch.Run.JobID() != jobID {
			return fmt.Errorf("job %s not found", jobID)
		}
		f(c.job)
		return nil
	})
}

// Observe implements reconcile.Flink.
func (r REST) Observe(_ context.Context, endpoint string, q flink.RESTQuery) (out flink.REST) {
	err := r.call(endpoint, func(c *cluster) error {
		tms := c.launch.Spec.TaskManagers()
		out = flink.REST{
			Reachable: true, JobsListed: true, FlinkVersion: c.launch.Spec.FlinkVersion + ".0",
			TaskManagers: tms, SlotsTotal: tms * max(c.launch.Spec.TaskManager.Slots, 1),
		}
		if c = r.place.of(c, q.JobID); c.job != nil {
			out.Job, out.Trigger = c.job.observe(), c.job.triggered(q.TriggerID)
			c.job.tellFence(q, out.Job)
			c.job.tellVertices(out.Job)
			c.job.tellSources(q, out.Job)
			c.job.sql.tellReplay(q.Replay, out.Job)
			out.TriggerGone = q.TriggerID != "" && out.Trigger == nil
		}
		return nil
	})
	if err != nil {
		out.Err = err.Error()
	}
	return out
}

// Archived implements reconcile.Flink: nothing outlives a JobManager here.
func (r REST) Archived(context.Context, string, string, flink.RESTQuery) flink.REST {
	return flink.REST{}
}

// ReadNewest implements reconcile.Flink. The agent of this world reads its storage itself.
func (r REST) ReadNewest(context.Context, string, string, string) (flink.Snapshot, error) {
	return flink.Snapshot{}, errors.New("there is no such tool here")
}

// Verify answers for a snapshot, which is one file here.
func (r REST) Verify(_ context.Context, endpoint, snapshot string, _ bool) (flink.Verified, error) {
	err := r.call(endpoint, func(*cluster) error {
		if _, exists := r.place.Storage.files[flink.NormalizePath(snapshot)]; !exists {
			return errors.New("no such directory")
		}
		return nil
	})
	return flink.Verified{Whole: err == nil}, err
}

// Plan implements reconcile.Flink.
func (r REST) Plan(_ context.Context, endpoint string, p flink.Program, snapshot string) (g flink.Graph, err error) {
	err = r.call(endpoint, func(c *cluster) error {
		g.Vertices = []flink.Vertex{{ID: "count", Name: "count", Parallelism: p.Parallelism}}
		f, ok := r.place.Storage.files[flink.NormalizePath(snapshot)]
		if _, checkpoint := flink.CheckpointID(snapshot); checkpoint && !ok { // the launcher takes the newest beside it
			if beside := r.place.Storage.below(flink.AddressOf(snapshot).Dir().String()); len(beside) > 0 {
				f, ok = beside[0], true
			}
		}
		switch {
		case snapshot != "" && !ok:
			g.Unread = "no such directory"
		case f.Operators > operators(c.launch.Spec):
			g.Lost = []flink.LostState{{Name: "count", Bytes: 1024}}
		case unproven(c.launch.Spec, f).ID != "":
			g.Lost, g.Change = []flink.LostState{{Name: unprovenReason}}, unproven(c.launch.Spec, f)
			if p.StateChange.ID == g.Change.ID {
				g.Accepted = p.StateChange.State
			}
			g.Verdict = verdictOn(c.launch.Spec, g.Accepted)
		}
		if ok && c.launch.Spec.SQL != "" {
			f.sql.tellCheck(c.launch.Spec, p, &g)
		}
		if p.Claims != "" {
			g.Claims = claimsOf(c.launch.Spec)
		}
		return cmp.Or(r.place.fault.Main, runMain(c.launch.Spec))
	})
	return g, err
}

// Submit implements reconcile.Flink. A snapshot that cannot be restored fails the job, as it does in Flink.
func (r REST) Submit(_ context.Context, endpoint string, s flink.Submission) error {
	return r.call(endpoint, func(c *cluster) error {
		fences := c.fences
		c = r.place.of(c, s.JobID)
		if err := cmp.Or(r.place.fault.Main, runMain(c.launch.Spec)); err != nil || c.job != nil {
			return err
		}
		if open := claimsOf(c.launch.Spec); open != nil && s.Claims != "" {
			return &flink.OpenClaimsError{Claims: *open}
		}
		storage, path, now := r.place.Storage, flink.NormalizePath(s.SnapshotPath), time.Now()
		from := storage.files[path]
		from.Path = path
		if change := unproven(c.launch.Spec, from); change.ID != "" && change.ID != s.StateChange.ID {
			return &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{Message: unprovenReason}, Change: change, Verdict: verdictOn(c.launch.Spec, "")}
		}
		for _, f := range storage.files {
			if f.Run.UID == c.launch.Run.UID && !f.Intermediate && f.CompletedAt.After(from.CompletedAt) {
				r.place.stale++
				break
			}
		}
		j := &job{place: r.place, launch: c.launch, submitted: now, number: from.Number, on: fences, beatAt: now}
		j.launch.Spec.AllowNonRestoredState, j.launch.Spec.StateChange = s.AllowNonRestoredState, s.StateChange
		j.sql = from.sql.started(c.launch.Spec, s.Program, unproven(c.launch.Spec, from).ID, now)
		c.job, storage.jobs = j, append(storage.jobs, j)
		storage.watch(Event{Kind: Started, At: now, Place: r.place, Launch: j.launch, File: from, Replays: j.sql.replayID != from.sql.replayID})
		if cause := RestoreError(j.launch.Spec, from); path != "" && cause != nil {
			cause.At, j.tasks.cause = now, cause
			j.end(flink.JobFailed, now)
			return nil
		}
		if j.on && !storage.down {
			j.leaves(footprint{origin: cmp.Or(path, flink.FromNothing)})
			j.continuesFrom(from)
		}
		if !j.passes(now) {
			return nil
		}
		j.restored, j.skipped = from, !from.IsZero() && from.CompletedAt.Before(storage.expired)
		j.deploy(now)
		return nil
	})
}

// Stop implements reconcile.Flink.
func (r REST) Stop(_ context.Context, endpoint, jobID, triggerID, directory string) error {
	return r.callJob(endpoint, jobID, func(j *job) {
		r.place.acts++
		j.trigger(triggerID, directory, true)
	})
}

// Fetching implements reconcile.Flink.
func (r REST) Fetching(context.Context, string) string { return "" }

// Cancel implements reconcile.Flink.
func (r REST) Cancel(_ context.Context, endpoint, jobID string) error {
	return r.callJob(endpoint, jobID, func(j *job) {
		r.place.acts++
		j.end(flink.JobCanceled, time.Now())
	})
}
