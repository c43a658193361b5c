package move

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// handover is what a move and a failover have in common: the job changes its cluster.
type handover struct {
	journey
	Spec            *flink.Spec // that the job has at the end where it is not; nil: the same
	Chosen          string      // a person's choice instead of Snapshot, or flink.FromNothing
	Wish            Wish        // that was open when the source was last asked or heard
	StopsAt, RunsAt time.Time   // the job does not work between these
}

func (h *handover) startsFrom() string { return cmp.Or(h.Chosen, h.Snapshot) }

// hasArrived reports whether the target has proven that the job is as its spec says.
func (h *handover) hasArrived(f Facts) bool {
	t := f.Target
	if f.Suspended {
		return t.Term == h.Arrival && t.State == flink.Suspended && t.Situation != string(plan.Standby)
	}
	// A refused edit takes the place of Unstable in the status of tasks that run again after a failure.
	runsAgain := t.Situation == string(plan.Unstable) || t.State == flink.Failing && t.Situation == string(plan.PreflightRefused)
	hasRun := t.State == flink.Running || t.State == flink.Finished || runsAgain
	return t.Term == h.Arrival && hasRun && t.Restored.Proven
}

// takeReports adds to the job what its clusters have reported since the last phase, in the phases that write an order from it.
func (h *handover) takeReports(d *draft) {
	switch h.Phase {
	case Preparing, Starting:
		d.job.Fallback = d.reported().Fallback
		h.noteOldState(d)
	case Releasing, Returning, Undoing:
		d.job.Fallback = d.reported().Fallback
	case Moved, Failed:
		d.job.SourceFallback = flink.Fallback{}
	case Tidying:
	}
	if staysAtSource := h.Phase == Undoing && d.job.Holder.ClusterUID != h.To; !staysAtSource {
		d.job.UpdatedAt = d.now
	}
}

// noteOldState saves the last snapshot of an earlier major version of Flink. If the job still runs on that version, this is the
// snapshot that it leaves with: its next run may be the upgrade.
func (h *handover) noteOldState(d *draft) {
	j, heard := &d.job, d.said(h.From, h.Term).Status
	ran, _ := d.history(j.Job)(heard.ObservedGeneration)
	if old := heard.OldState(); old != nil {
		head := j.History.Head
		hadHead, _ := d.history(j.Job)(head.Generation)
		writer := partOf(head.Snapshot).Writer("")
		switch {
		case heard.Run > 0 && flink.Newer(ran.FlinkVersion, old.Version):
			old.Later = flink.LaterRun{Version: ran.FlinkVersion, Term: h.Term, Run: heard.Run}
		case writer.Term == h.Term && flink.Newer(hadHead.FlinkVersion, old.Version): // a run of the earlier Flink has failed since
			old.Later = flink.LaterRun{Version: hadHead.FlinkVersion, Term: writer.Term, Run: writer.Run}
		case j.OldState != nil && j.OldState.Path == old.Path:
			old.Later = j.OldState.Later
		}
		j.OldState = old
		return
	}
	if heard.Run == 0 {
		return
	}
	upgradable := slices.ContainsFunc(flink.FlinkVersions(), func(v string) bool { return flink.Newer(v, ran.FlinkVersion) })
	keptByAgent := func(s flink.Stored) bool {
		return s.InUse && sameSnapshot(s.Path, j.OldState.Path)
	}
	switch {
	case h.Snapshot != "" && ran.Stateful() && upgradable:
		j.OldState = &flink.OldState{Version: ran.FlinkVersion, Path: h.Snapshot, At: d.now}
	case j.OldState != nil && !slices.ContainsFunc(heard.Inventory.Stored, keptByAgent):
		j.OldState = nil // an older agent has no condition for it, but lists it as in use
	}
}

// arrive gives the job to the target.
func (h *handover) arrive(d *draft, how certainty) {
	j := &d.job
	h.switchSpec(d, h.To)
	j.Requests = slices.DeleteFunc(slices.Clone(j.Requests), func(r flink.Request) bool { return r.Verb != flink.HoldTuning })
	from := h.Snapshot
	if how == stateIsChosen {
		from = h.Chosen
	}
	switch {
	case j.RunningSpec().Stateful():
	case !d.keepsHeads(h.To):
		from = ""
	case from == "" && how == stateIsOwn:
		from, how = d.findOwnState()
	}
	h.TargetRestart = d.unusedRestart(h.TargetRestart)
	d.bringState(h.Arrival, h.TargetRestart, from, how)
	d.assign(h.To, h.Arrival, "moved here")
}

// switchSpec gives the job the spec that it has in a cluster, as a new generation.
func (h *handover) switchSpec(d *draft, cluster string) {
	j := &d.job
	j.Generation++
	j.Fallback = interrupted(j.Job)
	switch {
	case h.Spec == nil && j.Spec.Cluster != "":
		j.Spec.Cluster = d.clusters[cluster].Name
	case h.Spec == nil:
	case cluster == h.To:
		j.SourceFallback, j.Fallback = j.Fallback, fallbackAtTarget(j.Job, *h.Spec)
		h.Spec, j.Spec = new(j.Spec), *h.Spec
	default:
		j.Fallback = j.SourceFallback
		h.Spec, j.Spec = new(j.Spec), *h.Spec
	}
	j.History = history.Follow(j.History, history.Edit{Generation: j.Generation, Spec: j.Spec, Who: h.By, At: d.now})
}

// stayAtSource ends a handover whose target never got the job.
func (h *handover) stayAtSource(d *draft) {
	if choice := d.open().Restart; choice.ID.Restart > d.job.Restart { // it was for the target
		d.close(choice, flink.IntentOvertaken)
	}
	d.orderAtHolder()
	d.order(tombstone(d.job.Job), h.To, h.Arrival)
}

// interrupted is the fallback of a job that a move stops and starts.
func interrupted(j flink.Job) flink.Fallback {
	j.Fallback.Resume = j.Spec.State != flink.StateSuspended || j.Fallback.IsRefused()
	return j.Fallback
}

// fallbackAtTarget is the fallback of a job that has a spec in the cluster that it moves to. If that is an edit, the target starts it.
func fallbackAtTarget(j flink.Job, spec flink.Spec) flink.Fallback {
	if flink.SpecEqual(j.Spec.At(spec), spec) {
		return interrupted(j)
	}
	return flink.Fallback{Good: j.Fallback.Good}.WithSpecs(func(s flink.Spec) flink.Spec {
		s.StateStorage = spec.StateStorage
		return s
	})
}
