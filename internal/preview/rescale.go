package preview

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// runSpecs are the spec that the job runs with, and the one that it would run with after the edit.
func (e Edit) runSpecs() (before, after flink.Spec) {
	st := e.Job.Status
	return e.Job.stateOwner().Tuned(st.RunningOverrides()), e.Want.Tuned(st.Overrides)
}

// onlyRescales reports whether the edit gives a job that runs another parallelism, and changes nothing else of its run.
func (e Edit) onlyRescales() bool {
	return e.Action() == Restart && flink.OnlyRescales(e.runSpecs()) && !history.OpenIn(e.Job.History).Restart.IsOpen()
}

// obstacleToRescale is what the hub knows against a rescale in place.
func (e Edit) obstacleToRescale() flink.RescaleObstacle {
	before, after := e.runSpecs()
	why := flink.ObstacleToRescale(before, after, e.Job.Status.Fence)
	if why == "" && e.Job.Status.State != flink.Running {
		return flink.RescaleUnsteady
	}
	return why
}

func (e Edit) rescalesInPlace() bool {
	return e.onlyRescales() && !e.OlderAgent && e.obstacleToRescale() == ""
}

// sayWhyNewRun is for an edit that is no rescale in place.
func (e Edit) sayWhyNewRun(o *Outcome) {
	switch {
	case !e.onlyRescales():
	case e.OlderAgent:
		o.say("It is not rescaled in place, because the agent of %s is older.", e.Cluster.Name)
	case e.Job.Status.Fence.Known():
		o.say("It is not rescaled in place, because %s.", e.obstacleToRescale().Reason())
	default:
		o.say("Not known whether it is rescaled in place: %s.", flink.RescaleRunUnknown.Reason())
	}
}

// sayRescale promises no rescale in place: only the job's JobManager can compare the program with what runs.
func (e Edit) sayRescale(o *Outcome) {
	before, after := e.runSpecs()
	added, c := after.MemoryBytes()-before.MemoryBytes(), e.Cluster
	if c.MemoryTotal > 0 && added > max(c.MemoryTotal-c.MemoryUsed, 0) {
		o.warn("Cluster %s has too little free memory for the added TaskManagers now.", c.Name)
	}
	o.say("The job is rescaled in place: its tasks restart right after a checkpoint, without a second Flink.")
	o.say(rowsRepeat, "spec.rescale: new-run with spec.switch: savepoint")
	e.sayFetchOfRescale(o)
	if after.Rescale == flink.RescaleMayRepeat {
		o.say("Sinks without transactions write the rows since that checkpoint again.")
	}
	o.say("Not known yet: whether the program stays the same at that parallelism. If not, a new run takes over, as at any edit.")
	e.sayRollback(o)
	if o.Check.State == NotPassed {
		e.sayCheck(o)
	}
	o.Effects = append(o.Effects, flink.ReplacedValues(e.Job.Spec, e.Want, e.Job.Status)...)
}
