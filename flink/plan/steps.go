package plan

// step looks whether it is its turn, and if so decides. nil: it is not, and the next step of the list is asked.
// again: it changed what is remembered, and the list for what is true now is read from its top.
//
// r is the run that the list is about, nil where there is none yet.
type step func(p *pass, r *RunRecord) *Plan

var again = new(Plan)

// decide says what is done about what was seen. Precedence is the order of what follows, from here to the end of the file.
func (p *pass) decide() *Plan {
	if pl := p.first(urgent, p.m.Current); pl != nil {
		return pl
	}
	if p.order.Deleted {
		return p.first(deleting, p.m.Current)
	}
	if pl := p.endRivals(); pl != nil { // there must not be two jobs
		return pl
	}
	p.arrives()
	p.resetForOrder()
	return p.endLeftovers(p.decideForJob())
}

// Before anything is done for the job it has to be known whether its run is over, and what it left.
var urgent = []step{
	waitForLastWord, // its JobManager may still tell, and goes once the end is on record
	endDeadRun,      // a run that heals itself is over only once it cannot
	endStuckRun,     // or once Kubernetes does not bring back what it needs
	letMainGoOn,     // the job is done, and its program is not
}

// A deleted job is stopped as its policy says. Then what is left of it is ended.
var deleting = []step{
	leaveRunning,
	forgetUnmade,
	healToSave, // a run that comes back by itself can be stopped with a savepoint then
	giveUpUnstarted,
	giveUpUnasked,
	waitForJobManager,
	waitForSavepoint,
	waitForCancel,
	waitForTasksToSave,
	stopToDelete,
	endDeleted,
	findLastSavepoint,
	findLastCheckpoint,
	refuseWithoutSavepoint,
	reportGone,
}

// decideForJob is what is done for the job itself, by how far its run has come.
func (p *pass) decideForJob() *Plan {
	for range rereads {
		c, list := p.m.Current, running
		switch {
		case c == nil:
			list = unmade
		case c.End != nil:
			list = over
		case c.Phase == PhaseWarming, c.Phase == PhaseChecked:
			list = comingUp
		case c.Phase == PhaseSubmitted:
			list = starting
		}
		if pl := p.first(list, c); pl != again {
			return pl
		}
	}
	return p.undecided()
}

// No run of the job was ever made.
var unmade = []step{
	standBy,    // for a job that comes from another cluster
	restUnmade, // suspended
	tellImpossible,
	takeOver,
	startNext,
}

// The run is over, and its end is on record.
var over = []step{
	keepStableSnapshot,
	returnFromStateless,
	tidyUp,
	handOverAtOnce, // its successor is warm: what is left of the old run is ended later
	endRemains,     // nobody may write any more when its directory is read
	restFenced,
	readStorage,
	findNewest,
	forgetLeftBehind,
	restFinished,
	restSuspended,
	countTheFailure, // it may show that the order cannot start
	refuseFailing,
	giveUpAttempt,
	returnAtOnce, // to the last good version
	restHopeless,
	tellImpossible,
	dropOutdatedReader,
	handOver,
	backOff,
	startNext,
}

// The current run comes up; no job runs.
var comingUp = []step{
	abandonUnwanted,
	obeyRefusal,
	giveRoom, // what the run before still has may be what this one waits for
	giveUpLate,
	giveUpStuck,
	warm,
	checkReturn,
	submit, // main() runs once, for the job itself: there is nothing that a check could protect
}

// The job was handed in. It counts once all its tasks run and it has proven where it came from.
var starting = []step{
	giveRoom,
	heal,
	refuseSeveralJobs,
	refuseHalfProgram,
	refuseStartForState,
	failOnDamage,
	waitForJob,
	hearProgram,
	waitForProof,
	checkProof,
	waitForCancel,
	waitForSavepoint,
	endUnwanted,
	giveUpFailing,
	stopHopeless,
	deploy,
	prove,
}

// The job runs, or ran.
var running = []step{
	orderDeparture, // before heal: withheld replacements are not missing
	heal,
	waitForJobManager,
	waitForCancel,
	settleVersion, // before whatever replaces the run: that may take longer than it needs to settle
	waitForSavepoint,
	giveUpFailing,       // a new version that keeps failing makes room for the one before
	stopHopeless,        // no restart helps, and each may do harm
	replaceTaskManagers, // whatever else is wanted: what runs is healed first, so that it can be stopped with its state
	stopToSuspend,
	saveEvictedState,
	rescaleInPlace,
	edit,
	replaceEvicted,
	replaceDamaged,
	replaceHung,
	replaceNarrow,
	replaceTooSmall,
	waitForRescale,
	recordSize,
	tryOut,
	dropSuccessor,
	waitForTaskManagers,
	putBackDrifted,
	waitForListing,
	tellBlockedEviction,
	tellRefused,
	tellSeveralJobs,
	waitForTasks,
	tellHandover,
	tellTooNarrow,
	tellNoCheckpoints,
	tellUnstable,
	tellLostNode,
	tellInSync,
}

// Only another parallelism is wanted. The run gets it in place, or the change is left to an edit.
var rescaling = []step{
	beginRescale,
	waitUntilSteady,
	checkRescale,
	addTaskManagers,
	warmAddedSlots,
	proveRescale,
	beginAsking,
}

// Something else is wanted than runs. It comes up beside the old run where there is room for two, and nothing stops for what
// cannot start.
var editing = []step{
	dropOutdated,
	bringUpBeside,
	refuseForbidden,
	findNamedSnapshot,
	refuseOlderFlink,
	endLeftoversFirst,
	switchCold,
	waitAfterFailures,
	refuseTooLarge,
	switchColdForRoom,
	switchColdForPods,
	startBeside,
}

// The successor comes up while the old run works.
var beside = []step{
	obeyRefusal,
	warmAgain,
	giveUpLate,
	warm,
	check,
	refuseLostState,
	refuseUnproven,
	switchOver,
}

// The pods of the run are evicted, and work on until a successor of the same version has come up.
var (
	beforeReplacingEvicted = []step{
		endLeftoversFirst,
		waitForTurn,
	}
	replacingEvicted = []step{
		warmAgain,
		warm,
		loadProgram,
		switchFromEvicted,
	}
)

// first is the answer of the first step that has one.
func (p *pass) first(list []step, r *RunRecord) *Plan {
	for _, s := range list {
		if pl := s(p, r); pl != nil {
			return pl
		}
	}
	return nil
}
