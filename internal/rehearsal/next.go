package rehearsal

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Facts are what the hub knows beside a rehearsal.
type Facts struct {
	Status     flink.Status // of its job; zero: none is reported
	Refusal    string       // why the agent refuses the order; empty: it does not
	HasOrder   bool         // the hub has its order, or the tombstone of it
	IsDeleted  bool         // that is a tombstone
	Connected  bool
	HubStarted time.Time
	Now        time.Time
}

// phases has for each phase the generation of its order, the step that it proves, and how long it may take without an obstacle.
var phases = map[Phase]struct {
	generation int32
	step       StepName
	limit      time.Duration
}{
	Starting:      {1, Start, 5 * time.Minute},
	Checkpointing: {1, Checkpoint, 2 * time.Minute},
	Saving:        {2, Savepoint, 2 * time.Minute},
	Restoring:     {3, Restore, 5 * time.Minute},
	Cleaning:      {3, Cleanup, 2 * time.Minute},
}

// Next is the rehearsal after some facts. It is equal to r while nothing is to be saved.
func Next(r Rehearsal, f Facts) Rehearsal {
	r.Steps = slices.Clone(r.Steps)
	switch {
	case !r.IsUnderWay():
	case r.Phase == Cleaning:
		r.awaitCleanup(f)
	case !f.HasOrder || f.IsDeleted:
		r.fail(sight{cause: Interrupted}, f.Now)
	case f.Refusal != "":
		r.fail(sight{RunRefused, bounded(f.Refusal)}, f.Now)
	case f.Status.Flink.FeaturesOff.RefusesEdits():
		r.noteProofs(f.Status)
		r.fail(sight{LauncherMisfit, featuresOff(f.Status)}, f.Now)
	case !f.Connected:
		r.failIfLate(f, sight{cause: AgentAway})
	case f.Status.RecordedGeneration != phases[r.Phase].generation:
		r.failIfLate(f, sight{cause: TimedOut})
	default:
		r.noteProofs(f.Status)
		if !r.advance(f) {
			r.judgeObstacle(f)
		}
	}
	return r
}

// step finds a step by its name. A rehearsal that another release began may lack it.
func (r *Rehearsal) step(name StepName) *Step {
	i := slices.IndexFunc(r.Steps, func(s Step) bool { return s.Name == name })
	if i < 0 {
		i, r.Steps = len(r.Steps), append(r.Steps, Step{Name: name, Outcome: Pending})
	}
	return &r.Steps[i]
}

func (r *Rehearsal) set(name StepName, outcome Outcome, s sight) {
	*r.step(name) = Step{Name: name, Outcome: outcome, Cause: s.cause, Quote: s.quote}
}

func (r *Rehearsal) pass(names ...StepName) {
	for _, name := range names {
		if r.step(name).Outcome == Pending {
			r.set(name, Passed, sight{})
		}
	}
}

func (r *Rehearsal) enter(phase Phase, now time.Time) {
	r.Phase, r.PhaseSince, r.Obstacles = phase, now, nil
}

// noteProofs takes the steps that the agent sees proven.
func (r *Rehearsal) noteProofs(st flink.Status) {
	r.Directory = cmp.Or(r.Directory, bounded(strings.TrimSuffix(st.Links.SavepointsDir, "/savepoints")))
	if st.Flink.FeaturesOff != "" {
		r.set(Image, Warning, sight{FeaturesOff, featuresOff(st)})
	}
	for _, name := range []StepName{Admission, Quota, Image, HighAvailability, Connection} {
		note, isProven := sightIn(st, provenType(name))
		switch {
		case !isProven || r.step(name).Outcome != Pending:
		case note.cause == OnHost:
			r.set(name, NotApplicable, sight{cause: OnHost})
		case note.cause == OrdinarySidecar:
			r.set(name, Warning, note)
		default:
			r.set(name, Passed, note)
		}
	}
}

func featuresOff(st flink.Status) string {
	return bounded("features off: " + strings.Join(st.Flink.FeaturesOff.Names(), ", "))
}

// advance enters the next phase if the status proves the step of this one.
func (r *Rehearsal) advance(f Facts) bool {
	st := f.Status
	runs := st.State == flink.Running
	hasCheckpoint := st.Flink.Checkpoints > 0 && r.step(HighAvailability).Outcome != Pending
	isSaved := st.State == flink.Suspended && st.Snapshot.Kind == flink.KindSavepoint
	isRestored := st.Restored.Proven && flink.SamePath(st.Restored.Actual, r.Savepoint)
	switch {
	case r.Phase == Starting && runs:
		r.pass(Admission, Quota, Image, Connection, Start)
		r.enter(Checkpointing, f.Now)
	case r.Phase == Checkpointing && runs && hasCheckpoint:
		r.pass(Storage, Checkpoint)
		r.enter(Saving, f.Now)
	case r.Phase == Saving && isSaved:
		r.Savepoint = st.Snapshot.Path
		r.pass(Savepoint)
		r.enter(Restoring, f.Now)
	case r.Phase == Restoring && runs && isRestored:
		r.pass(Restore)
		r.enter(Cleaning, f.Now)
	default:
		return false
	}
	return true
}

// judgeObstacle fails a rehearsal whose obstacle has lasted too long. The time goes on while an obstacle comes and goes, as a
// crash does.
func (r *Rehearsal) judgeObstacle(f Facts) {
	obstacle, isBlocked := sightIn(f.Status, obstacleCondition)
	if _, isKnown := meanings[obstacle.cause]; isBlocked && !isKnown { // the agent is newer
		obstacle.cause = JobFails
	}
	if !isBlocked {
		r.failIfLate(f, sight{TimedOut, bounded(f.Status.Explained().Detail)})
		return
	}
	since, wasReported := r.Obstacles[obstacle.cause]
	if !wasReported {
		obstacles := map[Cause]time.Time{obstacle.cause: f.Now}
		maps.Copy(obstacles, r.Obstacles)
		since, r.Obstacles = f.Now, obstacles
	}
	hasLasted := f.Now.Sub(since) >= meanings[obstacle.cause].patience
	switch {
	case hasLasted || f.Status.State == flink.Failed:
		r.fail(obstacle, f.Now)
	case obstacle.cause == ImagePulling:
		if f.Now.Sub(r.PhaseSince) >= time.Minute { // a pull does not use up the time of the phase
			r.PhaseSince = f.Now
		}
	default:
		r.failIfLate(f, obstacle)
	}
}

// isLate does not count the time in which no hub ran.
func (r *Rehearsal) isLate(f Facts) bool {
	return min(f.Now.Sub(r.PhaseSince), f.Now.Sub(f.HubStarted)) >= phases[r.Phase].limit
}

func (r *Rehearsal) failIfLate(f Facts, why sight) {
	if r.isLate(f) {
		r.fail(why, f.Now)
	}
}

func (r *Rehearsal) fail(why sight, now time.Time) {
	r.set(cmp.Or(meanings[why.cause].step, phases[r.Phase].step), Failed, why)
	for i, s := range r.Steps {
		if s.Outcome == Pending && s.Name != Cleanup {
			r.Steps[i].Outcome = NotReached
		}
	}
	r.enter(Cleaning, now)
}

// awaitCleanup ends the rehearsal. The tombstone of a job that is not gone by then stands.
func (r *Rehearsal) awaitCleanup(f Facts) {
	isGone := f.Status.Gone || !f.HasOrder
	if !isGone && !r.isLate(f) {
		return
	}
	deletion, wasTried := sightIn(f.Status, provenType(Cleanup))
	isStateDeleted := wasTried && deletion.cause == ""
	hasWrittenNothing := r.step(Start).Outcome != Passed && (!wasTried || r.step(Storage).Outcome == Failed)
	switch {
	case !isGone:
		r.set(Cleanup, Warning, sight{JobLeft, bounded(f.Status.Explained().Detail)})
	case isStateDeleted || hasWrittenNothing:
		r.pass(Cleanup)
	default:
		r.set(Cleanup, Warning, sight{StateLeft, cmp.Or(deletion.quote, r.Directory)})
	}
	r.enter(Ended, f.Now)
	r.EndedAt = f.Now
}
