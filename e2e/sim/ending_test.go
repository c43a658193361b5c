package sim_test

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/summary"
)

// patience is how long a job may take to come to rest: longer than each phase of a move may take.
const patience = 35 * time.Minute

// end ends the faults and checks that the job runs, can be changed, and can be deleted. A cluster that is still away stays lost
// until the job runs.
func (s *scenario) end() {
	s.log("The faults end.")
	s.needMemory(0)
	s.withdrawBadImage()
	s.wait(0)
	for _, name := range clusterNames {
		if !s.away(name) {
			s.run("uncordon %s", name)
		}
	}
	ok := s.recovers()
	s.stopController() // a commit that waits for the lost cluster would replace the next edit
	for _, name := range clusterNames {
		s.repair(name)
	}
	if ok && s.takesEdit() {
		s.deleteJob()
		s.leavesNothing()
	}
}

// until waits for ok, and looks the less often the longer that takes.
func (s *scenario) until(ok func() bool) bool {
	for began := time.Now(); !ok(); s.wait(5*time.Second + time.Since(began)/2) {
		if time.Since(began) > patience {
			return false
		}
	}
	return true
}

// running is the spec of the run that the hub shows as running, if that is true and the run has settled.
func (s *scenario) running() (spec flink.Spec, ok bool) {
	st, run := s.job.GetStatus(), s.shownRun()
	s.oracle.with(func() {
		e, works := s.oracle.working[run]
		_, settled := s.oracle.settled[run]
		spec, ok = e.Launch.Spec, works && settled
	})
	return spec, ok && s.current() && st.GetState() == string(flink.Running) && slices.Contains([]string{"InSync", "PreflightRefused"}, st.GetSituation())
}

// current reports whether the status speaks of what was asked for last.
func (s *scenario) current() bool {
	st := s.job.GetStatus()
	moving := slices.Contains([]string{"Preparing", "Releasing", "Returning"}, st.GetMove().GetPhase())
	return !moving && !s.away(s.holder()) && time.Since(st.GetAsOf().AsTime()) < 2*time.Minute && st.GetFreshness() == "live" &&
		st.GetRecordedGeneration() == s.job.GetMetadata().GetGeneration()
}

// comesToRun waits for the job to run. The user only resumes it, and fails a lost cluster over.
func (s *scenario) comesToRun() (runs bool) {
	hopeful := time.Now()
	s.until(func() bool {
		up := slices.DeleteFunc(slices.Clone(clusterNames), s.away)
		switch move := s.job.GetStatus().GetMove(); {
		case s.away(s.holder()) && (move.GetPhase() != "Preparing" || s.away(move.GetTo()) || !s.isLost()):
			s.failOver(strings.Join(up, ","))
		case move.GetPhase() == "Preparing" && s.isLost() && s.away(move.GetTo()):
			s.run("move clicks --to %s", s.spareCluster())
		case s.spec().State == flink.StateSuspended:
			s.setState(flink.StateRunning)
		}
		if !s.stuck() {
			hopeful = time.Now()
		}
		_, runs = s.running()
		return runs || time.Since(hopeful) > 2*time.Minute || s.hasBroken(wayOut)
	})
	return runs
}

var targetCannotRun = regexp.MustCompile(`cannot run the job yet|The failover is blocked: [^.]*, and \w+ was removed`)

// stuck reports whether the status says that waiting does not help.
func (s *scenario) stuck() bool {
	st := s.job.GetStatus()
	triesAgain := strings.Contains(st.GetMessage(), "The agent tries again at") && !s.needsPerson()
	return s.current() && st.GetState() == string(flink.Failed) && !triesAgain || targetCannotRun.MatchString(st.GetMessage())
}

func (s *scenario) isLost() bool {
	return s.job.GetStatus().GetMove().GetFailover() && summary.Moving(s.job.GetStatus())
}

// recovers checks that the last good version runs: by itself, or by the printed remedies where only a person may choose the state.
func (s *scenario) recovers() bool {
	runs := s.comesToRun()
	if !runs && !s.needsPerson() {
		s.breaks(lastGoodRuns, "%s could run", version(s.good[0]))
	}
	for try := 0; !runs; try++ {
		if try == triesInTurn+triesForTwoRefusals || s.hasBroken(wayOut) || !s.followRemedy(try) {
			s.breaks(wayOut, "the printed remedies do not make the job run")
			return false
		}
		s.wait(5 * time.Second)
		runs = s.comesToRun()
	}
	s.repeatLostUpload()
	if spec, _ := s.running(); s.goodIndex(spec) < 0 {
		s.breaks(lastGoodRuns, "%s runs instead of %s", version(spec), version(s.good[0]))
	}
	return true
}

// needsPerson reports whether the last good version cannot take the state that the job has, or nobody else can know that state: a
// lost cluster has announced a stop, and only a person knows that it will never come.
func (s *scenario) needsPerson() bool {
	if s.isLost() && s.storage.Stopping(s.uid()) {
		return true
	}
	return s.choiceIsOpen() || s.lacksPassword() || s.lacksGoodVersion() || s.cameToBadImage || !s.takesState(s.good[0]) ||
		!s.takesState(s.settledLast()) || s.wasNeverReported() || s.emptyStartIsInDoubt() || s.hasLostItsUndelete()
}

// hasLostItsUndelete reports whether a restored hub fails over the job from before its deletion, whose list lacks the newest state.
func (s *scenario) hasLostItsUndelete() (hasLost bool) {
	uid := s.uid()
	s.oracle.with(func() {
		hasLost = slices.Index(s.oracle.uids, uid) < len(s.oracle.uids)-1 && slices.Contains(s.oracle.uids, uid)
	})
	return hasLost && s.isLost()
}

// emptyStartIsInDoubt reports whether a failover finds only the state that a restart has given up. That restart has ended, and the
// lost cluster could not tell whether its run had saved.
func (s *scenario) emptyStartIsInDoubt() bool {
	emptied := s.requests(func(r *request) bool {
		return r.isRestart() && r.allows == emptyStart && r.hasActed() && !r.isUsed && r.end != nil
	})
	return s.isLost() && len(emptied) > 0
}

// wasNeverReported reports whether a failover waits because the lost cluster went silent before its first word about the job.
func (s *scenario) wasNeverReported() bool {
	return s.isLost() && s.job.GetStatus().GetRecordedGeneration() == 0
}

// settledLast is the last good version as its agent knows it. The user may not have looked at the job while it ran.
func (s *scenario) settledLast() flink.Spec {
	var last sim.Event
	s.oracle.with(func() {
		last = s.oracle.lasted
		for run, e := range s.oracle.settled {
			lostAt, isLost := s.oracle.lostAt[run.Term]
			if e.At.After(last.At) && (!isLost || e.At.Before(lostAt)) {
				last = e
			}
		}
	})
	return last.Launch.Spec
}

// takesState reports whether a version can continue from the job's newest state without a person.
func (s *scenario) takesState(spec flink.Spec) bool {
	var state sim.File
	term := s.shownRun().Term
	s.oracle.with(func() {
		lastSaved := s.oracle.newest(anyTerm).Run.Term // a restored hub can lack that term
		state = s.oracle.newest(max(term, lastSaved))
	})
	isDiscarded := state.Run.Term < term && len(s.storage.Files(state.Path)) == 0 // by a lost cluster without a fence
	if isDiscarded && s.hasOpen(func(r *request) bool { return r.isRestart() && r.hasActed() }) {
		return false // the restart that had replaced it is taken back
	}
	for _, r := range s.requests(func(r *request) bool { return r.isOpen() && r.path != "" }) {
		if named := s.storage.Files(r.path); s.isLost() && len(named) > 0 {
			state = named[0] // a failover does not arrive before the job can start from what a person has chosen
		}
	}
	isNewest := version(spec) == version(s.spec()) // a return to an earlier version brings no consent along
	spec.AllowNonRestoredState = isNewest && s.spec().AllowNonRestoredState
	hasConsent := isNewest && s.hasOpen(func(r *request) bool { return r.wasInSpec && !r.hasLeft(s.spec()) })
	return sim.RestoreError(spec, state) == nil && (hasConsent || !needsConsent(spec, state))
}

// choiceIsOpen reports whether the user has named a snapshot that was deleted before a run took it, or in a cluster that went silent
// before it could report the start. So it is if the choice has ended for a job whose own state is in doubt.
func (s *scenario) choiceIsOpen() bool {
	leavesNoOrigin := s.oracle.output == nil // only a run with a fence records what it has started from
	mayHaveActedUnseen := len(s.requests(func(r *request) bool { return r.wasOpenAtLoss && (!r.isUsed || leavesNoOrigin) })) > 0
	if (mayHaveActedUnseen || s.hasLostOutcome) && s.isLost() {
		return true
	}
	isInDoubt := mayHaveActedUnseen || s.doubted != "" && s.doubted == s.newestPath()
	for _, r := range s.requests((*request).isRestart) {
		deleted := r.path != "" && !r.isUsed && len(s.storage.Files(r.path)) == 0
		hasEndedUnused := r.end != nil && !r.hasActed()
		if deleted || isInDoubt && hasEndedUnused {
			return true
		}
	}
	return false
}

func (s *scenario) takesEdit() bool {
	runs, _ := s.running()
	// The end of the faults can bring a new image, with which the agent tries a refused version again.
	if isBetweenRuns := runs.FlinkVersion == ""; isBetweenRuns {
		if !s.recovers() {
			return false
		}
		runs, _ = s.running()
	}
	want := s.spec()
	s.setProgram(&want, sim.Works)
	if runs.Jar.EntryClass == sim.OtherMeaning {
		want.Jar.EntryClass = sim.OtherMeaning
	}
	want.FlinkVersion, want.AllowMajorUpgrade = runs.FlinkVersion, true
	ok := s.until(func() bool { _, code := s.apply(want); return code == 0 }) &&
		s.until(func() bool { spec, _ := s.running(); return sim.Ready(s.job) && version(spec) == version(want) })
	if !ok {
		s.breaks(wayOut, "the good version %s does not come to run", version(want))
		return false
	}
	s.checkPassword()
	return true
}

func (s *scenario) deleteJob() {
	s.deleted = s.until(func() bool { _, code := s.run("delete job clicks"); return code == 0 })
}

func (s *scenario) leavesNothing() {
	for began := time.Now(); ; sleep(5*time.Second + time.Since(began)/2) {
		var left []string
		for _, m := range s.world.Agents {
			left = append(left, m.Place.Alive()...)
		}
		left = slices.DeleteFunc(left, func(run string) bool { return !strings.HasPrefix(run, s.uid()) })
		j, err := s.world.Job(s.t.Context(), jobName)
		switch {
		case err != nil && len(left) == 0:
			return
		case time.Since(began) > patience:
			s.breaks(leavesNoRuns, "runs %v; status: %s", left, j.GetStatus().GetMessage())
			return
		}
	}
}
