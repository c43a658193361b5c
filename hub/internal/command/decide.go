package command

import (
	"cmp"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Command is what somebody asks of a job.
type Command struct {
	Verb    Verb
	By      string
	To      *Target            // of Move, FailOver, and a Request that concerns another cluster
	From    string             // of Restart: a snapshot, or flink.FromNothing; empty: the newest
	Unsaved bool               // of Restart
	Policy  flink.DeletePolicy // of Delete; empty: the default
}

// Target is the cluster that a command names.
type Target struct {
	store.Cluster // zero: none has that name

	Unfit    error // why the job cannot move there
	HasOrder bool  // for the job
}

// World is what the hub knows of a job when it decides.
type World struct {
	Job     store.Job
	Stage   Stage
	Holder  store.Cluster
	Heard   flink.Status // the newest report
	Restore error        // the refusal of a job that a restore holds up

	targetMayRun bool // a failover has told its target to start, and that has not confirmed the later order not to
	isUnread     bool // a failover has yet to list what the job has saved at its holder
}

// Reports are what agents last said of jobs.
type Reports interface {
	Status(jobUID string) (store.StatusRow, bool)
	StatusOf(clusterUID, jobUID string) (store.StatusRow, bool)
}

// WorldOf gathers all but World.Restore.
func WorldOf(r Clusters, reports Reports, j store.Job) World {
	a, _ := r.Assignment(j.UID)
	holder, _ := r.Cluster(a.ClusterUID)
	newest, _ := reports.Status(j.UID)
	own, _ := reports.StatusOf(a.ClusterUID, j.UID)
	w := World{Job: j, Stage: StageOf(r, j, own), Holder: holder, Heard: newest.Status}
	w.targetMayRun = w.Stage == AwaitsTarget && holder.UID == j.Move.To && !IsRemoved(holder) && own.Term <= a.Term
	w.isUnread = w.Stage == AwaitsTarget && HolderHas(r, j, own, move.TermUnread)
	return w
}

// Decision is what a command comes to.
type Decision struct {
	Action Action
	Event  move.Event         // that the job's moves get; nil: none
	Policy flink.DeletePolicy // of a deletion
}

// Decide accepts a command, or says why not and what to do. The faults of a spec are not its concern.
func Decide(w World, c Command) (d Decision, err error) {
	if d.Action = Admit(w.Stage, c.Verb); d.Action == Refused {
		return d, w.refusal(c.Verb)
	}
	switch c.Verb {
	case Restart:
		d.Event, err = w.restart(d.Action, c)
	case Move, FailOver:
		d.Event, err = w.leave(d.Action, c)
	case CancelMove:
		d.Event, err = move.Cancel{}, w.mayCancel()
	case Delete:
		d.Policy = w.policy(c.Policy)
		d.Event = move.Delete{Policy: d.Policy}
	case Renew:
		err = w.mayRenew(d.Action)
	case Request:
		if c.To != nil {
			err = c.To.Unfit
		}
	case Edit, Upkeep:
	}
	return d, err
}

// Accepted says which remedies the job takes now, if they name a cluster or a snapshot that fits.
func (w World) Accepted() *report.Commands {
	takes := func(v Verb) bool {
		_, err := Decide(w, Command{Verb: v, To: &Target{}, From: flink.FromNothing})
		return err == nil
	}
	return &report.Commands{
		Edit: takes(Edit), Restart: takes(Restart), Move: takes(Move), FailOver: takes(FailOver), CancelMove: takes(CancelMove), Delete: takes(Delete),
	}
}

func (w World) restart(action Action, c Command) (move.Event, error) {
	j, heard := w.Job, w.Heard
	leftNoState := heard.Condition(flink.ConditionReady).Reason == flink.ReasonNoStateLeft &&
		heard.RecordedGeneration == j.Generation && heard.RecordedRestart >= j.Restart
	switch {
	case action == CorrectsFailover:
		return move.Correct{From: &c.From, Who: c.By}, nil
	case action == BecomesFailover:
		return move.FailOver{To: w.Holder.UID, By: c.By, From: c.From, IsRestart: true}, nil
	case c.From == "" && leftNoState:
		return nil, finishedConflict(j.Name, heard.State)
	}
	return move.Restarted{Named: c.From != ""}, nil
}

func (w World) leave(action Action, c Command) (move.Event, error) {
	switch to := c.To; {
	case action == CorrectsFailover:
		return move.Correct{To: to.UID, By: c.By}, w.MayRedirect(*to, c.Verb == FailOver)
	case c.Verb == Move && action == Accepted:
		return move.Depart{To: to.UID, By: c.By}, cmp.Or(w.MayLeave(), to.Unfit)
	case to.UID == w.Holder.UID: // its agent was replaced
		return move.FailOver{To: to.UID, By: c.By}, nil
	default:
		return move.FailOver{To: to.UID, By: c.By}, to.Unfit
	}
}

// MayLeave refuses to move a job that the owner of its cluster holds: nobody would stop it there.
func (w World) MayLeave() error {
	if held := w.Heard.Condition(flink.ConditionHeld); held.Status == flink.True {
		return heldConflict(w.Job, held)
	}
	return nil
}

// MayRedirect refuses a target for a failover that waits. isDown: a person says that the present target is lost too.
func (w World) MayRedirect(to Target, isDown bool) error {
	switch m := w.Job.Move; {
	case w.targetMayRun && !isDown:
		return mayRunConflict(w.Job, w.Holder)
	case to.UID == m.To:
		return nil
	case to.Unfit == nil && to.HasOrder && to.UID == m.From: // the lost cluster may still run the job
		return &flink.Invalid{Faults: []flink.Fault{{Field: "cluster", Value: to.Name, Remedy: CleansUp}}}
	}
	return to.Unfit
}

// mayCancel refuses to end a failover that has nowhere to go back to.
func (w World) mayCancel() error {
	m := w.Job.Move
	switch {
	case !m.CanBeCanceled(), w.isUnread:
		return movingConflict(w.Job)
	case w.Stage == AwaitsTarget && w.Holder.State == store.ClusterRemoved:
		return noWayBackConflict(w.Job, w.Holder)
	}
	return nil
}

func (w World) mayRenew(action Action) error {
	switch {
	case action == Accepted && w.Heard.State == flink.Finished:
		return errFinished
	case action == CorrectsFailover && w.Job.Move.Canceled: // to ask the target again would withdraw that
		return movingConflict(w.Job)
	}
	return nil
}

// policy is the one that a deletion gets. Asked again without one, it keeps the one that stands.
func (w World) policy(asked flink.DeletePolicy) flink.DeletePolicy {
	switch {
	case w.Stage == AwaitsTarget && asked != flink.DeleteOrphan:
		return flink.DeleteCancel // nothing runs that could take a savepoint
	case asked != "":
		return asked
	case w.Job.Deleting:
		return w.Job.Policy
	}
	return UsualPolicy(w.Job.RunningSpec())
}

// UsualPolicy is that of a deletion which names none.
func UsualPolicy(running flink.Spec) flink.DeletePolicy {
	if running.Stateful() {
		return flink.DeleteSavepoint
	}
	return flink.DeleteCancel
}
