package report

import (
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
)

// The situations that rules ask for. Package plan has all names, and tests that the table below lists them.
const (
	preflightRefused = "PreflightRefused"
	jobFinished      = "Finished"
)

// Situation describes one named state of a job, for headlines and for the manual.
type Situation struct {
	Name             string
	Says             string // why, unless the agent knows better
	SaysWhileRunning string // the same while the job works; empty: Says
	Means            string // for the manual; empty: Says
	Helps            string // for the manual: what a person can do beside the remedies
	Remedies         []flink.RemedyKind
}

// Situations are all that an agent reports.
func Situations() []Situation { return slices.Clone(situations) }

// situationNamed is zero for the situation of a later release.
func situationNamed(name string) Situation {
	if i := slices.IndexFunc(situations, func(s Situation) bool { return s.Name == name }); i >= 0 {
		return situations[i]
	}
	return Situation{}
}

var situations = slices.Concat(steps, troubles)

func isStep(name string) bool {
	return slices.ContainsFunc(steps, func(s Situation) bool { return s.Name == name })
}

// steps are the situations of a job's ordinary life.
var steps = []Situation{
	{Name: "InSync", Means: "The job runs its newest spec"},
	{Name: "Trying", Says: "A new spec is being checked beside it"},
	{
		Name: "NoRoom", Says: "It waits for memory in its cluster",
		SaysWhileRunning: "The edit waits for memory in its cluster",
		Helps:            "Lower the job's memory, or ask the cluster's owner for more",
	},
	{Name: "AwaitingTurn", Says: "It waits while other jobs start on its host"},
	{Name: "CheckingSnapshot", Says: "The agent looks for the snapshot to start from"},
	{
		Name: "Warming", Says: "Its Flink is starting",
		SaysWhileRunning: "A new version is being prepared beside it",
		Helps:            "If it lasts, the cause says what a process waits for",
	},
	{Name: "Checking", Says: "Its program is being checked", SaysWhileRunning: "A new version is being checked beside it"},
	{Name: "Submitting", Says: "Its program is starting"},
	{Name: "Starting", Says: "Its tasks are starting"},
	{Name: "SpecChanged", Says: "The agent applies an edit", SaysWhileRunning: "A new version is being prepared beside it"},
	{Name: "RestartAsked", Says: "The agent carries out a restart", SaysWhileRunning: "A restart is being prepared beside it"},
	{
		Name: "Tuning", Says: "The agent changes its settings",
		SaysWhileRunning: "The agent prepares other settings beside it",
		Helps:            "`waterwheel describe job` lists the decision",
	},
	{
		Name: "Evicted", Says: "It is being moved off a node",
		Means: "Kubernetes has told its pods to leave, for example for a drain. That is no failure",
		Helps: "If its new pods cannot start, the cluster's owner must correct what the cause names, before the time in the status",
	},
	{Name: "Rescaling", Says: "It gets another parallelism inside its run"},
	{
		Name: "FetchingState", Says: "Its state is fetched ahead of the switch", SaysWhileRunning: "Its state is fetched ahead of a switch",
		Means: "The job keeps running meanwhile, and then stops at a checkpoint",
	},
	{Name: "TakingSavepoint", Says: "It stops with a savepoint", Remedies: []flink.RemedyKind{flink.RemedyRestartUnsaved}},
	{Name: "Canceling", Says: "It is being canceled"},
	{Name: "Switching", Says: "The next version takes over", SaysWhileRunning: "A new version is being prepared beside it"},
	{Name: "Ended", Says: "Its last start has ended"},
	{Name: "OldRunNotEnded", Says: "Its old processes are being stopped"},
	{
		Name: "Leftovers", Says: "Processes of an earlier start are being stopped",
		Helps: "If it lasts, the cluster's owner must look at their node",
	},
	{Name: "ReadingSnapshots", Says: "The agent looks for its newest checkpoint"},
	{Name: "Standby", Says: "It is ready to take the job over from another cluster"},
	{Name: "Suspending", Says: "It stops and keeps its state"},
	{Name: "Suspended", Means: "The job is stopped as its spec asks, and keeps its state", Remedies: []flink.RemedyKind{flink.RemedyResume}},
	{Name: "ProgramAtWork", Says: "Its job has finished, and its program is still running", Remedies: []flink.RemedyKind{flink.RemedyRestart}},
	{
		Name: jobFinished, Says: "An edit does not run it again", Means: "The job has read all its input",
		Remedies: []flink.RemedyKind{flink.RemedyRestart, flink.RemedyRestartEmpty},
	},
	{Name: "Deleting", Says: "Its processes are being stopped"},
	{Name: "Gone", Says: "Nothing of it is left in its cluster"},
}

var troubles = []Situation{
	{
		Name: preflightRefused, Says: "The last change was refused",
		Means:    "The last change was refused or rolled back, and the version before it keeps running",
		Remedies: []flink.RemedyKind{flink.RemedyRollBack, flink.RemedyAllowChange, flink.RemedyEdit, flink.RemedyRestart, flink.RemedyRestartFromPath, flink.RemedyRestartEmpty},
	},
	{
		Name: "StartImpossible", Says: "It cannot start",
		Remedies: []flink.RemedyKind{flink.RemedyRollBack, flink.RemedyAllowChange, flink.RemedyEdit, flink.RemedyRestart, flink.RemedyRestartFromSnapshot, flink.RemedyRestartFromPath, flink.RemedyRestartEmpty},
	},
	{
		Name: "TasksNotRunning", Says: "Flink restarts its tasks",
		SaysWhileRunning: "It has fewer tasks than it should",
		Helps:            "Correct what the cause names",
		Remedies:         []flink.RemedyKind{flink.RemedyRollBack, flink.RemedySkipRecord, flink.RemedySkipFailing, flink.RemedyEdit},
	},
	{
		Name: "Unstable", Says: "Its tasks run again, but not yet for long enough",
		Remedies: []flink.RemedyKind{flink.RemedyRollBack, flink.RemedySkipRecord, flink.RemedySkipFailing, flink.RemedyEdit},
	},
	{
		Name: "BackingOff", Says: "It waits before its next start",
		SaysWhileRunning: "The new version has failed to start",
		Helps:            "Correct what the cause names",
		Remedies:         []flink.RemedyKind{flink.RemedyRollBack, flink.RemedyEdit, flink.RemedyRestartFromPath},
	},
	{Name: "JobFailed", Says: "Flink has given it up, and the agent starts it again"},
	{Name: "JobLost", Says: "Its JobManager has lost it, and the agent starts it again"},
	{Name: "JobManagerLost", Says: "Its JobManager is lost, and the agent starts it again"},
	{Name: "TaskManagerLost", Says: "A TaskManager is lost, and the agent replaces it"},
	{Name: "TaskManagerHung", Says: "A TaskManager hangs, and the agent replaces the job's Flink"},
	{Name: "TooFewSlots", Says: "It needs more slots, and the agent replaces the job's Flink"},
	{Name: "Recovering", Says: "Its JobManager has restarted, and recovers it from its newest checkpoint"},
	{Name: "Silent", Says: "Its JobManager does not answer", Helps: "The agent replaces a JobManager that stays silent"},
	{
		Name: "NodeLost", Says: "A node with some of its processes stopped answering",
		Helps: "Kubernetes replaces them, or the agent starts a new run after three minutes. If it lasts, the cluster's owner must mark the node out of service",
	},
	{Name: "NoCheckpoints", Says: "Its checkpoints do not complete", Helps: "Check the state storage and the logs of the TaskManagers"},
	{
		Name: "SavepointFailed", Says: "Its savepoint has failed, so the change waits", Helps: "Check the state storage",
		Remedies: []flink.RemedyKind{flink.RemedyRestartUnsaved, flink.RemedyDeleteUnsaved},
	},
	{Name: "NothingToSave", Says: "A savepoint must wait until its tasks run"},
	{Name: "DeleteBlocked", Says: "No savepoint is possible, so the deletion waits", Remedies: []flink.RemedyKind{flink.RemedyDeleteUnsaved}},
	{Name: "SeveralJobs", Says: "Its JobManager runs other jobs too", Helps: "Cancel the other jobs in Flink"},
	{
		Name: "ProgramFailed", Says: "Its program has failed after its job had finished",
		Remedies: []flink.RemedyKind{flink.RemedyRestart, flink.RemedyRestartEmpty},
	},
	{
		Name: "SnapshotsUnread", Says: "Its state storage cannot be read, or its newest snapshot is not certain",
		Helps:    "Repair the state storage, or name the snapshot",
		Remedies: []flink.RemedyKind{flink.RemedyRestartFromPath, flink.RemedyRestartEmpty},
	},
	{
		Name: "SnapshotMissing", Says: "Its newest snapshot is missing or damaged", Helps: "Bring the snapshot back, or name another one",
		Remedies: []flink.RemedyKind{flink.RemedyRestartFromSnapshot, flink.RemedyRestartFromPath, flink.RemedyRestartEmpty},
	},
	{
		Name: "RestoredWrong", Says: "It has started from another snapshot than it should, and is stopped",
		Helps:    "Find its newest snapshot, and name it",
		Remedies: []flink.RemedyKind{flink.RemedyRestartFromPath, flink.RemedyRestartEmpty},
	},
	{
		Name: "HADataDamaged", Says: "Flink's record of its checkpoints was deleted or damaged",
		Helps:    "While the job runs, the agent replaces its Flink. Otherwise name its newest snapshot",
		Remedies: []flink.RemedyKind{flink.RemedyRestartFromPath, flink.RemedyRestartEmpty},
	},
	{Name: "ObjectsMissing", Says: "Some of its Kubernetes objects were deleted, and the agent restores them"},
	{
		Name: "Drifted", Says: "Some of its Kubernetes objects were changed, and the agent restores them",
		Helps: "If it repeats, the cluster's owner must find what changes them",
	},
	{Name: "Held", Says: "The cluster's owner holds the job, so the agent changes nothing", Helps: "Ask the cluster's owner to remove the hold"},
	{
		Name: "Fenced", Says: "A failover to another cluster has stopped it here", Helps: "Restart it only if it does not run there",
		Remedies: []flink.RemedyKind{flink.RemedyRestart},
	},
	{Name: "StaleObservation", Says: "What the agent last saw of it is too old to act on"},
	{
		Name: "Unseen", Says: "The agent cannot see its processes, and changes nothing meanwhile",
		Helps: "The cluster's owner must correct what the cause names",
	},
	{Name: "Unheard", Says: "The agent has found processes of it without a record, and asks them which one has the job"},
}
