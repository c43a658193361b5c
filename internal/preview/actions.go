package preview

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// RestartRequest is a restart that the hub would accept.
type RestartRequest struct {
	From        string // a snapshot, or flink.FromNothing; empty: the newest one
	NoSavepoint bool
	AsFailover  bool   // a failover that the hub does not know has fenced the job
	Forbidden   string // by the owner of the cluster
}

// OfRestart is what a restart would do.
func OfRestart(j *Job, c Cluster, r RestartRequest) Outcome {
	o := Outcome{Action: Restart, Check: Check{State: NotNeeded}, Warnings: SourcesAtOlderSnapshot(j.Status, r.From)}
	o.Warnings = append(o.Warnings, j.Requests.After(j.restarted(r).History)...)
	switch {
	case r.AsFailover && r.Forbidden == "":
		o.Action = FailOver
		o.addDelays(j, c)
		o.warn("This restart is a failover, since another failover has fenced the job. It fences each other run of the job, also in another cluster.")
		if o.sayNamedStart(j, r.From); r.From == "" {
			o.say("The job continues in %s from the newest snapshot in the state storage.", c.Name)
		}
		return o
	case j.isSuspended():
		o.Action = Nothing
		o.warn("The job is suspended, and a restart does not start it. Resume it to start it.")
		o.sayNamedStart(j, r.From)
		return o
	case j.hasEnded() || j.isFenced() || !j.MayHaveRun:
		o.Action = Start
	}
	o.addDelays(j, c)
	if r.Forbidden != "" {
		o.refuse(c, r.Forbidden)
		return o
	}
	if j.Fallback.IsRefused() {
		o.Check.State = NotChecked
		o.warn("Generation %d is refused, and a restart tries it again. If it is refused again, generation %d remains.", j.Generation, j.Fallback.Running.Generation)
	}
	if o.Action == Start {
		o.say("Cluster %s tries to start the job again.", c.Name)
	} else {
		o.say("The job restarts.")
	}
	o.sayStateAtRestart(j, r)
	o.sayOutage(j)
	return o
}

// OfPendingStart is what a plain restart does to a job that has yet to report its start from a snapshot.
func OfPendingStart(c Cluster, from string) Outcome {
	o := Outcome{Action: Nothing, Check: Check{State: NotNeeded}}
	o.warn("The job already has a request to start %s, and cluster %s has not reported that start. "+
		"The hub adds no restart, since that could repeat the job's work. Try again when the job runs or has failed.", startWords(from), c.Name)
	return o
}

// OfPendingResume is OfPendingStart for a suspended job.
func OfPendingResume(from string) Outcome {
	o := Outcome{Action: Nothing, Check: Check{State: NotNeeded}}
	o.warn("The hub adds no restart: the job is suspended, and its first run in this cluster starts %s.", startWords(from))
	return o
}

func startWords(from string) string {
	if from == "" || flink.IsNothing(from) {
		return "without any state"
	}
	return "from " + from
}

func (o *Outcome) sayStateAtRestart(j *Job, r RestartRequest) {
	switch start := history.NextOf(j.restarted(r)); {
	case r.From != "":
		o.sayNamedStart(j, r.From)
	case o.Action == Start:
		o.sayStart(start)
	case r.NoSavepoint:
		o.say("It takes no savepoint, and repeats its work since the newest checkpoint.")
	case !j.Spec.Stateful():
		o.sayStart(start)
	default:
		if !o.saySwitch(j, j.Spec) {
			o.sayStop(j, j.Spec)
		}
		o.sayStartAfterStop(j, j.Spec, start)
	}
}

func (o *Outcome) sayNamedStart(j *Job, from string) {
	switch {
	case from == flink.FromNothing:
		o.warn("Its next run starts without any state.")
	case from != "":
		o.warn("Its next run starts from the named snapshot and repeats all work after it, so output can be written twice.")
	}
	o.Warnings = append(o.Warnings, SinksAtRestart(j.Status, from)...)
}

// OfDelete is what a deletion would do. policy is the one that applies, never empty.
func OfDelete(j *Job, c Cluster, policy flink.DeletePolicy) Outcome {
	o := Outcome{Action: Stop, Check: Check{State: NotNeeded}}
	switch c.Absence {
	case NotJoined:
		o.Action = Nothing
		o.say("The job is deleted at once. It never ran.")
		return o
	case Removed:
		o.Action = Nothing
		o.warn("Cluster %s was removed. The hub forgets the job at once, and stops nothing there.", c.Name)
		return o
	default:
		o.addDelays(j, c)
	}
	switch state := j.Status.State; {
	case policy == flink.DeleteOrphan:
		o.Action = Nothing
		o.warn("Flink keeps running, and is no longer managed.")
	case policy == flink.DeleteSavepoint && j.lacksLastSavepoint():
		o.warn("The job has failed and can take no savepoint, so the deletion may wait. The policy cancel deletes it without one.")
	case state == flink.Suspended || j.hasEnded() || !j.MayHaveRun:
		o.Action = Nothing
		o.say("The job does not run, so it takes no savepoint. Its snapshots stay in the storage.")
	case policy == flink.DeleteCancel:
		o.say("The job is canceled without a savepoint.")
	case state == flink.Running:
		o.say("The job stops with a savepoint, which stays in the storage.")
	default:
		o.warn("A savepoint needs all tasks to run, so the deletion may wait. The policy cancel deletes the job without one.")
	}
	if policy != flink.DeleteOrphan {
		o.Warnings = append(o.Warnings, SourcesAtStop(j.Status, true)...)
	}
	return o
}

func (j *Job) lacksLastSavepoint() bool {
	return j.Status.State == flink.Failed && j.Status.Snapshot.Kind == flink.KindCheckpoint
}

// OfMove is what a move would do. forbidden is why the owner of the target does not allow the job.
func OfMove(j *Job, from, to Cluster, forbidden string) Outcome {
	o := Outcome{Action: Move, Check: Check{State: NotChecked}}
	if forbidden != "" {
		o.refuse(to, forbidden)
		return o
	}
	o.addShortages(j.RunningSpec(), to)
	o.sayMove(j.RunningSpec(), from, to)
	o.saySwitch(j, j.RunningSpec())
	o.Warnings = append(o.Warnings, j.Requests.After(j.History)...)
	o.say("Not checked yet: whether %s can run the job.", to.Name)
	o.sayOutage(j)
	return o
}

func (o *Outcome) sayMove(spec flink.Spec, from, to Cluster) {
	o.waitFor(to.Delay())
	switch {
	case from.Absence == NotJoined:
		o.say("The job goes to %s at once: cluster %s never joined.", to.Name, from.Name)
	case from.Absence == Removed:
		o.say("The job continues in %s from its newest snapshot.", to.Name)
	case spec.State == flink.StateSuspended:
		o.say("The job moves from %s to %s, and is suspended there.", from.Name, to.Name)
	case !spec.Stateful():
		o.say("The job moves from %s to %s, and starts without state there.", from.Name, to.Name)
	default:
		o.say("The job moves from %s to %s with its state: %[2]s first checks whether it can run the job, and the job stops only then.", from.Name, to.Name)
	}
	if from.Absence == Disconnected {
		o.waitFor(MoveDelay(from.Name))
	}
}
