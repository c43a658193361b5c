package preview

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// Edit is a spec that would be applied.
type Edit struct {
	Job     *Job // nil: it is new
	Want    flink.Spec
	Cluster Cluster  // where the job is then
	From    *Cluster // where it moves from; nil: it does not move

	RestartsAnyway string // why a running job restarts although the spec needs no new run; empty: it does not
	Forbidden      string // why the owner of Cluster allows no run of Want; empty: it is allowed, or that is not known
	OlderAgent     bool   // the agent of Cluster cannot rescale in place
}

// Action is what the edit does if the cluster accepts it.
func (e Edit) Action() Action {
	j, wantsRun := e.Job, e.Want.State != flink.StateSuspended
	switch {
	case e.From != nil:
		return Move
	case j == nil || j.isSuspended():
		if wantsRun {
			return Start
		}
		return Nothing
	case !wantsRun:
		return Stop
	case j.isFenced(), j.Status.State == flink.Finished, e.staysRefused():
		return Nothing
	case j.Status.State == flink.Failed, e.replacesUnstarted():
		if flink.SpecEqual(j.Spec, e.Want) {
			return Nothing
		}
		return Start
	case e.withdrawsRefused():
		return Nothing
	case e.RestartsAnyway != "" || !j.sameRun(j.Spec, e.Want):
		return Restart
	}
	return Nothing
}

// replacesUnstarted reports whether the edit is a new version of a job that waits for its first run.
func (e Edit) replacesUnstarted() bool {
	return !e.Job.MayHaveRun && !e.Job.sameRun(e.Job.Spec, e.Want)
}

// staysRefused reports whether the job's spec is refused, and the edit changes only where or whether it runs.
func (e Edit) staysRefused() bool {
	return e.Job.Fallback.IsRefused() && flink.SpecEqual(e.Job.Spec.At(e.Want), e.Want)
}

// withdrawsRefused reports whether the edit asks for the version that runs in place of a refused one.
func (e Edit) withdrawsRefused() bool {
	j := e.Job
	return j.Fallback.IsRefused() && j.sameRun(j.stateOwner(), e.Want) && !j.sameRun(j.Spec, e.Want)
}

// NeedsCheck reports whether the edit brings a version that has not shown that it works.
func (e Edit) NeedsCheck() bool {
	j, action := e.Job, e.Action()
	switch {
	case j == nil:
		return true
	case e.staysRefused():
		return false
	case action == Restart, action == Start && (!j.MayHaveRun || j.hasEnded()):
		return true
	case action == Start, !j.sameRun(j.Spec, e.Want):
		return !j.sameRun(j.stateOwner(), e.Want)
	}
	return false
}

// ChecksBeside reports whether the edit can be checked beside a run of the job, and so against its state.
func (e Edit) ChecksBeside() bool {
	return e.Action() == Restart && e.Job.Status.State == flink.Running
}

// Outcome is what the edit would do. check is what is known of a check of exactly this spec; its State is empty if there is none.
func (e Edit) Outcome(check Check) Outcome {
	o := e.foresee(check)
	o.Verdict = e.judge(o)
	return o
}

func (e Edit) foresee(check Check) Outcome {
	o := Outcome{Action: e.Action(), Check: check}
	switch {
	case !e.NeedsCheck():
		o.Check = Check{State: NotNeeded}
	case e.Want.Check == flink.CheckNever:
		o.Check.State = Off
	case check.State == Passed && e.startsWithState() && !check.Result.StateProven:
		o.Check.State = PartlyPassed
	default:
		o.Check.State = cmp.Or(check.State, NotChecked)
	}
	if e.From == nil {
		o.addDelays(e.Job, e.Cluster)
	}
	e.warnOfRequests(&o)
	needsRun := o.Action == Start || o.Action == Restart || o.Action == Move
	if needsRun && e.Forbidden != "" {
		o.refuse(e.Cluster, e.Forbidden)
		return o
	}
	if e.rescalesInPlace() {
		e.sayRescale(&o)
		return o
	}
	if needsRun {
		o.addShortages(e.Want, e.Cluster)
	}
	e.sayAction(&o)
	e.sayNextRun(&o)
	e.sayDelay(&o)
	if o.Action == Restart {
		e.sayRollback(&o)
	}
	e.sayCheck(&o)
	if j := e.Job; j != nil {
		e.sayOfJob(&o, j)
		o.Effects = append(o.Effects, SourcesAtEdit(j.Status, j.Spec, e.Want, j.Now)...)
		o.Warnings = append(o.Warnings, SinksAtEdit(j.Status, j.Job, e.Want)...)
	}
	return o
}

func (e Edit) warnOfRequests(o *Outcome) {
	j := cmp.Or(e.Job, &Job{})
	o.Warnings = slices.Concat(o.Warnings, j.Requests.After(j.edited(e.Want).History), j.Requests.OfSpec(e.Want))
}

func (e Edit) sayAction(o *Outcome) {
	j := e.Job
	switch {
	case o.Action == Move:
		o.sayMove(e.Want, *e.From, e.Cluster)
		e.saySwitchOfMove(o)
	case o.Action == Restart:
		e.sayRestart(o)
	case o.Action == Stop && (j.hasEnded() || !j.MayHaveRun):
		o.say("The job does not run now, and is marked as suspended.")
	case o.Action == Stop:
		o.say("The job stops.")
		o.sayStop(j, e.Want)
	case o.Action == Start && j == nil && e.Want.Placed():
		o.say("Cluster %s starts the job, by spec.placement.", e.Cluster.Name)
	case o.Action == Start && (j == nil || !j.MayHaveRun):
		o.say("Cluster %s starts the job.", e.Cluster.Name)
	case o.Action == Start:
		o.say("The job starts again.")
	default:
		e.sayNoAction(o)
	}
}

func (e Edit) sayNoAction(o *Outcome) {
	switch j := e.Job; {
	case e.Want.State == flink.StateSuspended:
		o.say("The job stays suspended.")
	case j.isFenced():
		o.warn("The job is fenced here, and an edit does not start it.")
	case j.Status.State == flink.Finished:
		o.warn("The job has finished, and an edit does not start it again. Restart it after the edit.")
	case j.Status.State == flink.Failed:
		o.warn("The job has failed, and this does not start it again.")
	case history.NextOf(j.edited(e.Want)).Restart.IsOpen():
		o.say("The edit needs no new run, but the job restarts for its open request.")
	case e.withdrawsRefused() && j.mayOweRestart():
		o.say("Generation %d runs this version already. The job restarts only if a restart was requested since that run began.", j.Fallback.Running.Generation)
	case e.withdrawsRefused():
		o.say("The job does not restart. Generation %d runs this version already.", j.Fallback.Running.Generation)
	default:
		o.say("The job does not restart.")
	}
}

func (e Edit) sayRestart(o *Outcome) {
	if e.RestartsAnyway != "" {
		o.say("%s", e.RestartsAnyway)
	}
	isNewConsent := e.Want.StateChange.ID != e.Job.stateOwner().StateChange.ID && !e.Job.Requests.IsUsedUp(e.Want.StateChange)
	if isNewConsent && e.Want.RequestsReplay() {
		o.say("spec.stateChange requests a replay: sources read again, and readers see earlier values until the job has caught up.")
	}
	e.sayWhyNewRun(o)
	switch {
	case e.Want.Switch == flink.SwitchCold:
		o.say("The job restarts: the old run stops before the new one starts.")
	case e.Want.Check == flink.CheckNever:
		o.say("The job restarts: the new run comes up beside the old one, then takes over.")
	default:
		o.say("The job restarts: the new run comes up and is checked beside the old one, then takes over.")
	}
	e.saySwitchOfEdit(o)
}

func (e Edit) sayRollback(o *Outcome) {
	if e.Want.ReturnsWhenFailing() && e.Job.Fallback.Good != nil {
		o.say("If the new version fails twice within %s, the job returns to the last good one.", e.Want.SettleTime())
	}
}

// TakesState reports whether the version has to take the state of an earlier one.
func (e Edit) TakesState() bool { return e.Job != nil && e.Job.MayHaveState && e.Want.Stateful() }

// SavedState is the snapshot that a version of a job which does not run would start from; empty: none is known.
func (e Edit) SavedState() string {
	if !e.TakesState() || e.Job.Status.State == flink.Finished {
		return ""
	}
	next := history.NextOf(e.Job.edited(e.Want))
	switch {
	case flink.IsNothing(next.From):
		return ""
	case next.Basis == history.ByIntent:
		return next.From
	case next.Basis == history.FromHead:
		return cmp.Or(e.Job.Status.Snapshot.Path, next.From)
	}
	return ""
}

func (e Edit) startsWithState() bool {
	return e.TakesState() || e.Want.Stateful() && e.Want.StartFrom.Snapshot != ""
}

func (e Edit) sayCheck(o *Outcome) {
	question := "whether its program can start"
	if e.TakesState() {
		question = "whether the new version can start, and can take the job's state"
	}
	switch o.Check.State {
	case NotChecked, Checking:
		o.say("Not checked yet: %s.", question)
	case Off:
		o.say("Not known, because spec.check is never: %s.", question)
	case PartlyPassed:
		o.say("The check does not prove that this version takes all of the state.")
	case NotPassed:
		o.warn("The check in %s did not pass. The rest holds only if this version can start.", e.Cluster.Name)
	default:
	}
}

func (e Edit) sayOfJob(o *Outcome, j *Job) {
	if e.staysRefused() {
		o.warn("Generation %d stays refused. The job keeps the version of generation %d.", j.Generation, j.Fallback.Running.Generation)
	}
	if e.From == nil {
		o.Effects = append(o.Effects, flink.ReplacedValues(j.Spec, e.Want, j.Status)...)
	}
	o.sayOutage(j)
}

func (o *Outcome) sayOutage(j *Job) {
	if took := j.Status.Outage; took > 0 && (o.Action == Move || o.Action == Restart) {
		o.say("The last change stopped the job for %s.", took.Round(100*time.Millisecond))
	}
}
