package flink

import "slices"

// Values of Spec.Rescale: how a change of nothing but the parallelism is carried out.
const (
	RescaleAuto      = "auto"       // in place if no sink writes rows again; empty means this too
	RescaleMayRepeat = "may-repeat" // in place, also if sinks write rows again
	RescaleNewRun    = "new-run"    // like any other edit
)

// RescaleObstacle is why a job gets another parallelism by a new run, and not in place. Empty: none is known.
type RescaleObstacle string

// Obstacles that the spec and the fence show.
const (
	RescaleSwitchedOff       RescaleObstacle = "SwitchedOff"
	RescaleShared            RescaleObstacle = "Shared"
	RescaleStateless         RescaleObstacle = "Stateless"
	RescaleUnchecked         RescaleObstacle = "Unchecked"
	RescalePython            RescaleObstacle = "Python"
	RescaleFewerTaskManagers RescaleObstacle = "FewerTaskManagers"
	RescaleNoCheckpoints     RescaleObstacle = "NoCheckpoints"
	RescaleSinksRepeat       RescaleObstacle = "SinksRepeat"
	RescaleSinksUnknown      RescaleObstacle = "SinksUnknown"
	RescaleRunUnknown        RescaleObstacle = "RunUnknown"
	rescaleUnknownSource     RescaleObstacle = "UnknownSource"
	rescaleAsyncIO           RescaleObstacle = "AsyncIO"
)

// Obstacles that only the agent finds. The launcher's CheckRescale has the same words.
const (
	RescaleOlderRun       RescaleObstacle = "OlderRun"
	RescaleUnsteady       RescaleObstacle = "Unsteady"
	RescaleUnaligned      RescaleObstacle = "Unaligned"
	RescalePooledIDs      RescaleObstacle = "PooledIDs"
	RescaleOtherGraph     RescaleObstacle = "OtherGraph"
	RescaleOtherCode      RescaleObstacle = "OtherCode"
	RescaleMaxParallelism RescaleObstacle = "MaxParallelism"
	RescaleMetaspace      RescaleObstacle = "Metaspace"
	RescaleCheckFailed    RescaleObstacle = "CheckFailed"
	RescaleNotApplied     RescaleObstacle = "NotApplied"
)

const allowRepeats = " (spec.rescale: " + RescaleMayRepeat + " allows that)"

var rescaleReasons = map[RescaleObstacle]string{
	RescaleSwitchedOff:       "spec.rescale is " + RescaleNewRun,
	RescaleShared:            "the job shares its Flink",
	RescaleStateless:         "an edit with upgradeMode stateless starts without state",
	RescaleUnchecked:         "spec.check is never, so it is not known what the program does at that parallelism",
	RescalePython:            "a program in Python cannot be checked in the JobManager that runs it",
	RescaleFewerTaskManagers: "the job needs fewer TaskManagers, and only a new run gives them back without a failure",
	RescaleNoCheckpoints:     "the job takes no checkpoints",
	RescaleSinksRepeat:       "its sinks would write rows again" + allowRepeats,
	RescaleSinksUnknown:      "it is not known whether a sink would write rows again" + allowRepeats,
	rescaleUnknownSource:     sourceUnknown + allowRepeats,
	rescaleAsyncIO:           repeatsAsyncIO + allowRepeats,
	RescaleRunUnknown:        "its run has not reported what its sinks do",
	RescaleOlderRun:          "an older agent started its run",
	RescaleUnsteady:          "its run is not healthy",
	RescaleUnaligned:         "its checkpoints are unaligned, and only a savepoint has no rows in flight",
	RescalePooledIDs:         "it is not known whether a Kafka sink that pools its transaction ids stays exact" + allowRepeats,
	RescaleOtherGraph:        "the program connects its operators differently at that parallelism",
	RescaleOtherCode:         "the program's operators differ each time or by the parallelism",
	RescaleMaxParallelism:    "the running job has too few key groups or slots for it",
	RescaleMetaspace:         "its JobManager has too little free metaspace to check the program",
	RescaleCheckFailed:       "the program could not be checked in the JobManager that runs it",
	RescaleNotApplied:        "Flink did not change the parallelism of the running job",
}

// Reason says why, as the end of a sentence.
func (o RescaleObstacle) Reason() string {
	if reason, ok := rescaleReasons[o]; ok {
		return reason
	}
	if reason, ok := switchReasons[SwitchObstacle(o)]; ok { // ProveStop has found it
		return reason
	}
	return rescaleReasons[RescaleCheckFailed]
}

// OnlyRescales reports whether the runs of two specs differ in nothing but their parallelism.
func OnlyRescales(before, after Spec) bool {
	if before.Parallelism == after.Parallelism {
		return false
	}
	before.Parallelism = after.Parallelism
	return !NeedsNewRun(before, after)
}

// ObstacleToRescale is what the specs and the fence of a run show against a rescale in place. Without one, the program still has
// to pass a check.
func ObstacleToRescale(before, after Spec, f Fence) RescaleObstacle {
	switch {
	case after.Rescale == RescaleNewRun:
		return RescaleSwitchedOff
	case after.ShareWith != "":
		return RescaleShared
	case !after.Stateful():
		return RescaleStateless
	case after.Check == CheckNever:
		return RescaleUnchecked
	case after.inPython():
		return RescalePython
	case after.TaskManagers() < before.TaskManagers():
		return RescaleFewerTaskManagers
	}
	return f.obstacleToRescale(after.Rescale == RescaleMayRepeat)
}

// AllowsRestartInRun reports whether the agent may choose to restart a job's tasks from a checkpoint, with a value of Spec.Rescale.
func (f Fence) AllowsRestartInRun(rescale string) bool {
	return rescale != RescaleNewRun && f.obstacleToRescale(rescale == RescaleMayRepeat) == ""
}

// obstacleToRescale judges a restore from the newest checkpoint. Limits that need a second cluster do not count.
func (f Fence) obstacleToRescale(mayRepeat bool) RescaleObstacle {
	has := func(l Limit) bool { return slices.Contains(f.Limits, l) }
	switch {
	case !f.Known(), has(LimitFlinkBuild), has(LimitSwitchedOff):
		return RescaleRunUnknown
	case !f.SinksChecked:
		return RescaleOlderRun
	case has(LimitNoCheckpoints):
		return RescaleNoCheckpoints
	case mayRepeat:
		return ""
	case len(f.Repeating) > 0, has(LimitAtLeastOnce):
		return RescaleSinksRepeat
	case has(LimitUnknownSink):
		return RescaleSinksUnknown
	}
	return RescaleObstacle(f.Reprocessing)
}

// RescaleCheck is what a JobManager says about another parallelism for its running job.
type RescaleCheck struct {
	Obstacle RescaleObstacle
	// Parallelism is what a new run would give each operator, by its id. A vertex has the id of its first operator.
	Parallelism map[string]int32
}

// Rescaling changes the parallelism of a running job right after a checkpoint.
type Rescaling struct {
	JobID     string
	TriggerID string           // of the checkpoint
	Vertices  map[string]int32 // the parallelism of all vertices; nil: Flink has them, and only the checkpoint is taken
	// CheckpointFirst is for a Flink that restarts the tasks at once. Later ones wait for the next checkpoint.
	CheckpointFirst bool
}
