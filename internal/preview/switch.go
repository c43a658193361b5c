package preview

import "github.com/waterwheel-io/waterwheel/flink"

// saySwitch says how a large state gets from the run that works to one of another spec. It reports whether it has said anything.
func (o *Outcome) saySwitch(j *Job, next flink.Spec) bool {
	st := j.Status
	why := flink.ObstacleToSwitch(j.stateOwner(), next, st.Files, st.Fence)
	if why == flink.SwitchSmall || st.State != flink.Running || !next.Stateful() {
		return false
	}
	size := flink.Size(st.Files.Bytes)
	switch {
	case why == "":
		o.say("The new run fetches about %s of state while the old one works. The job then stops at a checkpoint, and copies only what has changed.", size)
	case next.UpgradeMode == flink.UpgradeLastState:
		o.say("It stops at its newest checkpoint. About %s of state are downloaded while it stands still, because %s.", size, why.Reason())
	default:
		o.say("It stops with a savepoint. About %s of state are uploaded and downloaded while it stands still, because %s.", size, why.Reason())
	}
	return true
}

// saySwitchOfEdit adds what only the check of a new version can show.
func (e Edit) saySwitchOfEdit(o *Outcome) {
	switch st := e.Job.Status; {
	case !o.saySwitch(e.Job, e.Want):
		o.sayStop(e.Job, e.Want)
	case flink.ObstacleToSwitch(e.Job.stateOwner(), e.Want, st.Files, st.Fence) == "" && e.Want.UpgradeMode != flink.UpgradeLastState:
		o.say("It takes a savepoint instead if the new version drops state, or commits to other sinks.")
	}
}

// saySwitchOfMove is for a spec that names another cluster.
func (e Edit) saySwitchOfMove(o *Outcome) {
	switch j := e.Job; {
	case j == nil || j.Status.Files.Bytes == 0 || !e.Want.Stateful():
	case flink.SpecEqual(j.Spec.At(e.Want), e.Want):
		o.saySwitch(j, e.Want)
	default:
		o.say("About %s of state are copied while it stands still, because the job is edited in the same step.", flink.Size(j.Status.Files.Bytes))
	}
}

// sayFetchOfRescale is for a rescale in place.
func (e Edit) sayFetchOfRescale(o *Outcome) {
	files := e.Job.Status.Files
	if e.Want.Switch == flink.SwitchSavepoint {
		files.Obstacle = flink.SwitchSwitchedOff
	}
	switch {
	case files.Bytes == 0:
	case files.Obstacle == "":
		o.say("Its TaskManagers first fetch their part of about %s of state, while the job works.", flink.Size(files.Bytes))
	default:
		o.say("About %s of state are downloaded while it stands still, because %s.", flink.Size(files.Bytes), files.Obstacle.Reason())
	}
}
