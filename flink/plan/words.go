package plan

import "github.com/waterwheel-io/waterwheel/flink/internal/explain"

// What the steps say stands here, so that it is read, and changed, in one go. A message says what happens and why.
// It has no command: those are remedies. No program reads these sentences, except released hubs that of editRefused.

// Deleting a job.
const (
	deletedOrphan          = "Deleted. Flink keeps running and is no longer managed"
	deletedUnmade          = "Deleted. The job never ran"
	deletedOnArrival       = "Deleted. The job has not run since it came to this cluster"
	itsSavepointIs         = ". Its savepoint is "
	deletedBeforeJob       = "deleted before the job started"
	deletingWaitsForTasks  = "Deleting: waiting for the tasks of run %s to run, to take a savepoint"
	deletingWithoutTasks   = "Cannot delete with a savepoint: the tasks of run %s are not running (Flink says %s)"
	deletingTasksEnded     = "Cannot delete with a savepoint: the tasks of run %s ended while it was taken"
	toDelete               = "to delete the job"
	deletingProcesses      = "Deleting: run %s has ended (%s); stopping its remaining processes"
	deletingFindsSavepoint = "Deleting: run %s has ended (%s); looking for its savepoint"
	deletingNotSaved       = "Cannot delete with a savepoint: run %s has ended (%s). Its newest snapshot is %s"
	deletingRemains        = "Deleting: stopping the remaining processes of run %s"
	deletingObjects        = "Deleting: the job has ended; not removed yet: %s"
)

// Rescaling in place.
const (
	rescalingRun            = "Rescaling run %s in place to parallelism %d: %s"
	rescalingWhy            = "it is being rescaled in place to parallelism %d: %s"
	rescaleChecks           = "checking the program, so it is not known yet whether it needs a new run"
	rescaleWaitsForTasks    = "waiting for its tasks to run"
	rescaleAdds             = "%d of %d TaskManagers are ready"
	rescaleWarms            = "warming up the added TaskManagers"
	rescaleTakesCheckpoint  = "its tasks restart after the next checkpoint"
	rescaleRestarts         = "its tasks restart"
	rescaleDone             = "all its tasks run"
	rescaleRecords          = "Setting the TaskManagers of run %s to %d after a rescale in place"
	rescaleRecordsWhy       = "a rescale in place is ending"
	rescaleNotReady         = "the TaskManagers for the new parallelism were not ready within %s"
	rescaleByNewRun         = "A new run brings the new parallelism, because "
	rescaledAt              = ". Rescaled in place to parallelism %d at %s"
	rescaleLeftTaskManagers = ". A rescale that was given up has left it more TaskManagers than it needs (%d); its next run has none of them"
)

// Bringing a run up.
const (
	startingFlink        = "Starting Flink %s for run %s, %s"
	startingRegistered   = "Starting Flink %s for run %s, %d of %d TaskManagers are ready, %s%s"
	startingFailed       = "Starting run %s failed: %s; trying again"
	taskManagersEnd      = "The TaskManagers of run %s do not stay up%s; starting them again at %s"
	checkingProgram      = "Checking the program of run %s, %s%s"
	programUnchecked     = "its program could not be checked: "
	startingJob          = "Starting the job of run %s, %s%s"
	toReadStorage        = "to find the newest checkpoint of run %s in the state storage"
	forTuning            = "with %s, as the agent decided; run %s keeps running meanwhile"
	forGeneration        = "for generation %d; run %s keeps running meanwhile"
	mainAtWork           = "; its main() has run for "
	notReadyWithin       = "it was not ready within "
	taskManagersDown     = ": its TaskManagers do not stay up"
	failedUnsettled      = "it failed %s within %s"
	endsFailing          = "Canceling run %s, which keeps failing, to return to generation %d"
	endsOnNewImage       = "Canceling run %s, which keeps failing since its restart, to return to the image before"
	endsTuned            = "Canceling run %s, which keeps failing since the agent changed settings, to return to the settings before"
	endsHopeless         = "Canceling run %s, which would fail again and again; its newest snapshot is kept"
	returnLosesState     = "Generation %d cannot take the job's newest state"
	returnWays           = "%sTo continue from before the change, set the spec back and restart the job from the earlier snapshot. A plain restart tries the change again"
	returnWithoutState   = "To continue without that state, set the spec back with allowNonRestoredState: true. "
	returnToWriter       = "To keep that state, apply the version that has written it. "
	returnLost           = "it cannot take the newest state: "
	earlierVersionFails  = "What fails is generation %d, since generation %d was refused"
	startsFailed         = "%d starts failed"
	gaveUpRun            = "Gave up run %s: %s"
	specChangedMeanwhile = "the spec changed before it was ready"
	mayNotStartEmpty     = "it was to start without state, and upgradeMode is no longer stateless"
	noRoomNow            = "there is no room for it now: "
	noRoomForTwo         = "there is no room for two runs"
	noRoomForTwoSince    = "there is no room for two runs: "
)

// Where a run starts from.
const (
	fromNothingYet    = "without state, since there was no snapshot"
	fromNothingByMode = "without state, since upgradeMode is stateless"
	fromNothingLeft   = "without state, since upgradeMode is stateless and no snapshot is left"
	asRestartAsks     = ", as the restart asks"
	fromSpec          = "from spec.startFrom.snapshot"
	startedEmpty      = "started without state"
	findingSnapshot   = "Looking for the snapshot of %s %s"
	noSnapshotThere   = "%s %s: there is no complete snapshot at that path"
	noSnapshotKnown   = "the job had state, and no snapshot of it is known"
	restartFromOwn    = "A restart without --from continues from the job's own newest snapshot, %s"
	savepointStays    = ", and the savepoint is kept"
	nextStartsNamed   = "; the next one starts %s%s"
)

// Why a job cannot start, and memory.
const (
	cannotStart        = "Cannot start: %s"
	startsOnceItFits   = "It starts as soon as it fits: lower its memory, or raise the limit"
	cannotStartChange  = "Cannot start: %s. The job is stopped. Change %s restart it"
	stoppedForNow      = "Stopped: %s. The agent tries again at %s"
	specOrAgent        = "the spec or the agent's configuration, or"
	agentCapacity      = "the agent's capacity.memory"
	runTooLarge        = "one run needs %s of memory, more than %s of %s"
	noRoomAfterThis    = "one run needs %s of memory, and without this one %s would be free"
	waitsForMemory     = "Waiting for memory: one run needs %s, and of %s of %s only %s is free"
	editWaitsForMemory = "Waiting for memory for generation %d: it needs %s, and without run %s only %s would be free; run %s keeps running"
	editNeedsMemory    = "generation %d waits for memory: it needs %s, and only %s would be free"
	twoExceedLimit     = "two runs do not fit into %s"
	twoDoNotFit        = "there is no memory for two runs: the next one needs %s, and %s is free"
	noSecondTry        = "it could not start before, and another try would stop the job first"
	ownSnapshotIsGone  = "But the job's own snapshot is gone"
	ownSnapshotUnread  = "But the job's own snapshot %s cannot be read"
	noWayBackSince     = "There is no way back"
	recordLost         = "the agent lost its record of this job and found nothing running"
)

// A change that is refused because of the job's state. The hub adds the ways to allow it, from Status.RefusedChange.
const (
	savepointFailedWith   = "that failed"
	savepointUnwanted     = "the restart asks for none"
	savepointWithoutTasks = "the tasks are not running"
	savepointNotTaken     = "the old run ended without one"
)

// Waiting for a job that was started.
const (
	waitsForAnswer      = "Waiting for the JobManager of run %s to answer"
	waitsForSavedJob    = "Waiting for the JobManager of run %s to start the job, which it has saved"
	waitsForJob         = "Waiting for the job of run %s to appear"
	unwantedBeforeJob   = "something else is wanted now, and its job had not started"
	mayNotStartEmptyJob = "it was to start without state, and upgradeMode is no longer stateless; its job had not started"
	jobEndedUnseen      = "its JobManager accepted the job and does not have it: it ended between two looks"
	jobNotAccepted      = "its JobManager does not accept the job: "
	jobDoesNotAppear    = "it does not appear"
	severalExecutes     = "the program starts more than one job; one execute() per program is supported"
	severalJobsEnd      = "its program starts more than one job"
	waitsForOrigin      = "Run %s is running; waiting for Flink to confirm where its state came from, %s%s"
	checkpointsUntold   = "; its JobManager does not list the checkpoints: "
	endsUnwanted        = "Stopping run %s before it is up: something else is wanted now"
	endsInVain          = "Stopping run %s, whose job has not come up for %s, to try again with new processes: %s"
	endsTooSmall        = "Stopping run %s, which waits for slots, to start one with more slots: %s"
	deploying           = "Run %s is %s, %d of %d tasks running, %s"
	waitsForSlots       = "Run %s has waited for slots for %s: %d of %d are free"
	lastFailure         = ". Last failure: "
	earlierFailure      = ". Before that: "
	runWasStopped       = "run %s was stopped: %s"
	restoredWrong       = "it has started from another snapshot than it should"
	stopsSince          = "Stopping run %s: %s"
	startedFrom         = "started from "
	lifeFromElsewhere   = "its JobManager restarted and the job %s, although checkpoint %d was completed"
	meantEmpty          = "it should have started without state and %s"
	meantFrom           = "it should have started from %s and %s"
	needsSlots          = "its job has %d slot sharing groups and needs %d slots"
)

// A job that runs.
const (
	runningSince         = "Running since %s, %s"
	continuedFrom        = "it continued from "
	recoveredAt          = ". Its JobManager restarted it at %s from %s"
	tasksRestarted       = ". Flink restarted its tasks %s, the last time at %s: %s%s"
	taskManagerRestarted = ". TaskManager %s was restarted %s, the last time at %s: it %s"
	withNewImage         = "That version has the cluster's new image %s"
	restartRefused       = "The requested restart is not possible"
	keepsRunning         = "%s. Run %s keeps running"
	tuningRefused        = "A change of settings by the agent failed"
	editRefused          = explain.EditRefused
	otherJobs            = "%s. Its JobManager runs %d more jobs, which its program did not start: cancel them, a run is for one job"
	runsWithoutBroker    = "The tasks of run %s run, but %s. The job continues by itself"
	runsAgain            = "The tasks of run %s run again, but the job failed %s since %s. It is ready after %s with checkpoints and no failure"
	tasksNotRunning      = "Run %s: %d of %d tasks are running, Flink says %s"
	parallelismInProgram = "Its parallelism is %d instead of %d: the program sets %d itself, and spec.parallelism is %d. Set spec.parallelism to %d, or leave it out of the program"
	slotsMissing         = "Its parallelism is %d instead of %d, since slots are missing"
	jobsNotListedNow     = "The JobManager of run %s does not list its jobs at the moment"
	jobsNotListed        = "The JobManager of run %s has been unable to list its jobs for %s; after %s a new run replaces it"
	taskManagersMissing  = "%d of %d TaskManagers of run %s are running; starting the others%s"
	sharedMissing        = "A TaskManager of the Flink that the job shares is missing and is started again"
)

// A JobManager that does not answer, or has no job.
const (
	silentRestarts     = "The JobManager of run %s has not answered for %s; the job restarts as soon as it does"
	silentUntil        = "The JobManager of run %s has not answered for %s; the limit is %s"
	silentFor          = "The JobManager of run %s has not answered for %s%s"
	restartedTimes     = ", restarted "
	silentOtherKeys    = "; it has other keys than the agent, whose Secret of keys was deleted or replaced. If that lasts %s, a run with new keys replaces it, from the newest checkpoint"
	continuesOnceWorks = "; as soon as it works, the job continues from "
	haUnread           = "; its high availability data cannot be read: "
	silentWithLease    = "; the agent cannot reach its REST API. It renews its lease, so the run is not replaced"
	silentNoLease      = "; it holds no lease, and counts as hung after %s"
	silentOldLease     = "; it last renewed its lease %s ago, and counts as hung after %s"
	noJobUnread        = "The JobManager of run %s has had no job for %s, and its high availability data cannot be read: %s"
	noJobSaved         = "The JobManager of run %s has had no job for %s, and Flink has no saved job to recover"
	recovering         = "The JobManager of run %s restarted and has been recovering the job for %s, from %s"
	recoveringTasks    = "The JobManager of run %s is recovering the job: Flink says %s, %d of %d tasks running; waiting for Flink to confirm where the state came from%s"
	noCheckpointSeen   = "the beginning, since it has no checkpoint yet"
	crashLoop          = "The JobManager of run %s %s. As soon as it stays up, the job continues from %s. Otherwise a new run replaces it at %s"
)

// How a run ended.
const (
	jobManagerGone     = "its JobManager is gone"
	jobGone            = "its JobManager is running without the job"
	jobManagerSilent   = "its JobManager has not answered for "
	jobsUnlisted       = "its JobManager has been unable to list its jobs for "
	andUnwanted        = ", and something else is wanted now"
	andNoLease         = " and does not renew its lease"
	canceledByUnknown  = "the job was canceled, and it is not known by whom"
	canceledElsewhere  = "the job was canceled, and not by Waterwheel"
	noCause            = "Flink gave no cause"
	taskManagersHung   = "its TaskManagers are running but not registered, and its tasks have not run for "
	keysReplaced       = "it has other keys than the agent, whose Secret of keys was deleted or replaced, so the agent can no longer manage it"
	haDamagedJobGone   = "its high availability data was deleted or damaged, and its JobManager no longer has the job"
	haGone             = "its JobManager and its high availability data are gone"
	jobGoneUnsaved     = "its JobManager is running without the job, and Flink has no saved job: it ended between two looks, or its high availability data was deleted"
	notRecoveredWithin = "its JobManager did not recover the job within "
	notEndedWithin     = "it did not end by itself within "
	mainFailed         = "main() of the program failed"
	lostWhileMainRan   = " was lost while its program was running"
	endedToKeepState   = "its processes were stopped, since its program has Flink delete the checkpoints of a canceled job"
)

// After the end of a run.
const (
	cannotStartAfter     = "Run %s has ended (%s), and %s%s"
	hasEnded             = "Run %s has ended (%s). %s%s"
	endUnread            = "The job of run %s has ended; waiting for its JobManager to tell what it saved"
	endsProcesses        = "Run %s has ended (%s); stopping its remaining processes"
	readsStorage         = "Run %s has ended (%s); the JobManager of run %s looks for its newest checkpoint in the state storage"
	findsNewest          = "Run %s has ended (%s); looking for its newest checkpoint"
	storageUnread        = "Run %s has ended (%s), and its state storage cannot be read: %s; trying again%s"
	storageUnreadWhy     = "its state storage cannot be read, and the agent tries again"
	newestMissing        = "Its newest snapshot, %s, is missing or damaged; newest found: %s. The job starts from it as soon as it is readable"
	nextStartsAt         = "Run %s has ended (%s); the next one starts at %s, try %d"
	needsPerson          = "Run %s has ended (%s), and %s: %s. %s%s"
	findNewer            = "There may be a newer snapshot: find it, and restart the job from it"
	newestUnknown        = "its newest checkpoint is not known for certain"
	savepointUnknown     = "the path of its savepoint is not known"
	snapshotUnknown      = "its newest snapshot is not known for certain"
	checkpointsElsewhere = "its JobManager never told where it wrote checkpoints, and there are none in the expected directory"
	checkpointsDropped   = "its program had Flink delete its checkpoints when its JobManager, which did not answer, was stopped"
	newestTooOld         = "the newest checkpoint found is older than the newest seen: "
	noneSeen             = "no checkpoint of it was seen"
	lastSeenIs           = "the last one seen is "
	mayBeDamaged         = ", which may be damaged, and the one before it is "
	wasBeingSaved        = ", and it was being stopped with a savepoint in "
	notStarted           = ". Not started: "
)

// A job that is done or suspended.
const (
	neverRan           = "The job never ran"
	mustNameState      = "Its state is not known, so it resumes only after a restart that names one"
	notRunHere         = "The job has not run since it came to this cluster"
	resumes            = "it resumes "
	finishedAt         = "Finished at %s. %s"
	restartFromStop    = "a restart continues from %s, with which it was stopped"
	restartDoes        = "a restart does"
	restartEmptyDoes   = "only a restart without state does"
	editDoesNotRun     = "An edit does not run it again, "
	programFailedAfter = "The program failed after its job had finished"
	runsMainAgain      = "The job of run %s has finished. Its JobManager was restarted, so the agent runs main() again for what follows the job"
	programUntold      = "The job of run %s has finished; its JobManager does not tell whether its program has"
	programRunning     = "The job of run %s has finished, and its program is still running"
	editAfterJob       = "; the new spec does not apply to it, a restart ends it"
)

// Stopping a run.
const (
	stopWaitsForJobManager = "Waiting for the JobManager of run %s, to stop the run"
	stopWaitsForTasks      = "Waiting for the tasks of run %s to run, to take a savepoint, %s"
	stopsWithSavepoint     = "Stopping run %s with a savepoint, %s"
	cancels                = "Canceling run %s, %s"
	cancelsUnsaved         = "Canceling run %s without a savepoint, since its tasks are not running; the job continues from its newest checkpoint, %s"
	cancelsToOwn           = "Canceling run %s, whose savepoint failed (%s); the next one starts from its newest checkpoint, as the restart asks"
	cancelsToNamed         = "Canceling run %s, whose savepoint failed (%s); the next one starts %s, as the restart asks"
	cancelsRefused         = "Canceling run %s: %s"
	cancelsAgain           = "Canceling run %s again: Flink says %s"
	canceling              = "Canceling run %s"
	endsUncanceled         = "Stopping the processes of run %s: its job did not end within %s of the cancel"
	stopLosesState         = "%s cannot be stopped without losing its state: its tasks are not running, so no savepoint is possible, and its program has Flink delete the checkpoints when the job ends. "
	stopLosesStateAdvice   = "It is stopped with a savepoint as soon as its tasks run. To give up the state, set upgradeMode to stateless. Remove the retention of checkpoints from the program"
	endsToKeepState        = "Stopping the processes of run %s, since its program has Flink delete the checkpoints of a canceled job; the job continues from the newest checkpoint"
	asksStopAgain          = "Stopping run %s with a savepoint again: its JobManager does not know of the first request"
	cancelsSlowSavepoint   = "Canceling run %s, whose savepoint is not wanted any more; the job continues from its newest checkpoint"
	cancelsStuck           = "Canceling run %s, whose tasks ended while a savepoint was taken; the job continues from its newest snapshot"
	stopSlow               = "Stopping run %s with a savepoint has taken %s, and has neither succeeded nor failed"
	stopping               = "Stopping run %s with a savepoint, for %s now"
	savepointFailedWords   = "Run %s keeps running, since its savepoint failed %s (%s); next try at %s"
	savepointFailedWhy     = "it cannot be stopped, since its savepoint failed %s"
	savepointSlowWhy       = "its savepoint has taken longer than %s, and has neither succeeded nor failed"
)

// Editing, replacing.
const (
	editedAgain      = "The spec changed again; run %s is not needed any more"
	switchIsCold     = "spec.switch is cold"
	nextFailed       = "The next run failed to start %s%s; run %s keeps running; next try at %s"
	nextFailedWhy    = "the new version has failed to start %s"
	coldSince        = "before the next one starts, since "
	nextIsReady      = "since run %s is ready to take over"
	toSuspend        = "to suspend the job"
	toReplace        = "to replace it, since "
	haDamaged        = "its high availability data was deleted or damaged, and a restarted JobManager would start the job without state or not at all"
	taskManagerIdle  = "one of its TaskManagers is running but not registered"
	replacesLater    = "Run %s is to be replaced, like runs before it, since %s; the next one starts at %s"
	replacesWithRoom = "Run %s is to be replaced, since %s. It keeps running until another one fits: %s"

	replacesIfAllowed = "Run %s is to be replaced, since %s. It keeps running until another one is allowed: %s"
	notReplaced       = "its Flink is to be replaced, and cannot be: %s"
)

// Processes and objects.
const (
	aTaskManager      = "a TaskManager"
	theLastOne        = "; the last one "
	lastError         = "; last error: "
	nextTry           = "; next try at "
	nextTryAt         = "%s; next try at %s%s"
	drifted           = "Objects of run %s were changed or deleted: %s; restoring them"
	jobManagerMissing = "its JobManager is missing"
	continuesFrom     = ". The job then continues from "
	restoredBefore    = "; restored "
	driftFights       = ". Something changes them again and again: find out what, or hold the job"
	endsRemains       = "Stopping the remaining processes of run %s"
	remainsStayWhy    = "Processes of an earlier start do not end"
	remainsStay       = "%s; the remaining processes of run %s do not end: %s"
)

// What cannot be seen, and holds.
const (
	staleLook      = "The agent last saw the job %s ago; nothing is changed until it sees it again"
	runsUnseen     = "The agent cannot see the runs of the job: %s. They keep running, and nothing is changed meanwhile"
	otherNamespace = "they are in namespace %s, and tenant %s now has namespace %s. Set %s for it again in tenants[] of the agent chart's values. To move the job, suspend it first"
	runsUnknown    = "The agent found runs of the job that it has no record of; waiting for %s to tell which one has the job"
	jobManagerOf   = "the JobManager of run %s"
	undecidedYet   = "What is wanted and what is running do not fit together yet; looking again"
	forgetJob      = "forget the job"
	heldWould      = "%s. Without the hold, the next step is %s: %s"
)

// A spec that is tried beside the run that works.
const (
	triesSpec        = "%s. A new spec is being checked beside it: %s"
	checkedBeside    = "A new spec is being checked beside it"
	trialFailed      = "The new version does not start: %s"
	trialWithoutRoom = "The new version cannot be checked beforehand: %s"
)

// A job that comes from another cluster.
const (
	toTakeOver      = "to take the job over from another cluster"
	standsReady     = "Run %s is ready to take the job over from another cluster"
	forTries        = "for tries of SQL"
	waitsForTries   = "Run %s is the Flink of `waterwheel try`, and ends by itself"
	cannotTakeOver  = "The job cannot come here"
	noRoomToStandBy = "one run needs %s, and %s leaves %s"
	stateUnreadHere = "its %s cannot be read here: %s"
)

// The fence.
const (
	takenOver      = "a failover has taken the job over"
	stoppedByFence = "A failover to another cluster has stopped the job here. Restart it only if it does not run there"
)

// Of evictions.
const (
	runEvicted     = "Pods of run %s were evicted: %s"
	forEviction    = "to move the job off node %s; run %s keeps running meanwhile"
	loadingProgram = "Loading the program of run %s, %s%s"
	movingInTurn   = "%s, and waits for its turn or for room"

	evictedShared         = "its Flink is shared"
	evictedWithoutStorage = "it has no state storage"
	evictedCold           = "spec.switch is cold"
	evictedNotWorking     = "it does not work as it should"
	evictedAfterSilence   = "its node may have been cut off"
	evictedUnsaved        = "it cannot be stopped with a savepoint"
	evictedWithoutTime    = "there is no time to start a second Flink"
	evictedTooLarge       = "a savepoint of its state would take longer than its pods may stay"
	evictedWithoutRoom    = "there is no room for a second Flink"
	evictedRepeatedly     = "its pods are evicted again and again"
	evictedNextFailed     = "a second Flink did not start"
)
