package preview

import "github.com/waterwheel-io/waterwheel/flink"

// saySwitch says how the state gets from the run that works to one of another spec, if that is not the usual way of a small state.
// It reports whether it has said anything.
func (o *Outcome) saySwitch(j *Job, next flink.Spec) bool {
	st := j.Status
	if st.State != flink.Running || !next.Stateful() {
		return false
	}
	size := flink.Size(st.Files.Bytes)
	switch proof := flink.ForecastStop(j.stateOwner(), next, st); {
	case proof.Obstacle == flink.SwitchSmall:
		return false
	case proof.Way == "":
		o.warn("The agent will refuse this, and the job keeps running: %s.", proof.Reason())
	case proof.Fetches:
		o.say("The new run fetches about %s of state while the old one works. The job then stops at a checkpoint, and copies only what has changed.", size)
		o.sayRepeats(next)
	case proof.Way == flink.StopAtCheckpoint:
		o.say("It stops at its newest checkpoint. About %s of state are downloaded while it stands still, because %s.", size, proof.Reason())
		o.sayRepeats(next)
	case st.Files.Bytes == 0:
		o.say("It stops with a savepoint, because %s.", proof.Reason())
	default:
		o.say("It stops with a savepoint. About %s of state are uploaded and downloaded while it stands still, because %s.", size, proof.Reason())
	}
	return true
}

const rowsRepeat = "The rows since that checkpoint are processed again, so functions repeat their calls to other systems. %s avoids that."

// sayRepeats is for a stop at a checkpoint.
func (o *Outcome) sayRepeats(next flink.Spec) {
	if next.UpgradeMode == flink.UpgradeLastState {
		o.say(rowsRepeat, "spec.upgradeMode: savepoint with spec.switch: savepoint")
	} else {
		o.say(rowsRepeat, "spec.switch: savepoint")
	}
}

// saySwitchOfEdit adds what only the agent can find out.
func (e Edit) saySwitchOfEdit(o *Outcome) {
	running, next := e.runSpecs()
	switch {
	case e.warnOfSmallDisk(o):
	case !o.saySwitch(e.Job, e.Want):
		o.sayStop(e.Job, e.Want)
	case flink.ForecastStop(running, next, e.Job.Status).Fetches && e.Want.UpgradeMode != flink.UpgradeLastState:
		o.say("It takes a savepoint instead if a file of the checkpoint is damaged, or if the new version drops state or commits to other sinks.")
	}
}

// warnOfSmallDisk reports whether the edit names a disk that cannot hold the state. The hub does not know a cluster's default.
func (e Edit) warnOfSmallDisk(o *Outcome) bool {
	running, next := e.runSpecs()
	isJudged := !e.Cluster.IsHost && next.Stateful() && e.Job.Status.State == flink.Running
	if !isJudged || next.TaskManager.Disk == "" {
		return false
	}
	proof := flink.ProveStop(flink.StopFacts{Running: running, Next: next, Files: e.Job.Status.Files, Disks: flink.Disks{Kind: flink.DiskOfNode}})
	if proof.Obstacle != flink.SwitchDiskTooSmall {
		return false
	}
	o.warn("The state does not fit: %s.", proof.Reason())
	return true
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
