package sim_test

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/internal/summary"
)

// This file keeps the oracle's requests: it opens them by what the user types, and ends them by what the user reads.

const (
	stillOpen = "is still open"
	withdraw  = "withdraw clicks"
)

// requests are copies of those that match.
func (s *scenario) requests(match func(*request) bool) (found []request) {
	s.oracle.with(func() {
		for _, r := range s.oracle.requests {
			if match(r) {
				found = append(found, *r)
			}
		}
	})
	return found
}

func (s *scenario) hasOpen(match func(*request) bool) bool {
	return len(s.requests(func(r *request) bool { return r.isOpen() && match(r) })) > 0
}

func (s *scenario) open(r request) *request {
	r.askedAt, r.restartsBefore = time.Now(), s.job.GetMetadata().GetRestart()
	s.oracle.with(func() { s.oracle.requests = append(s.oracle.requests, &r) })
	return &r
}

func (s *scenario) endRequests(why string, match func(*request) bool) {
	s.oracle.with(func() {
		for _, r := range s.oracle.requests {
			if r.isOpen() && match(r) {
				r.end = &requestEnd{why: why, uid: s.uid(), generation: s.job.GetMetadata().GetGeneration(), knownAt: map[string]time.Time{}}
				s.oracle.log(time.Now(), "    oracle: the request for %s %s", r.allows, why)
			}
		}
	})
}

// deliverEnds notes which clusters can know by now that a request has ended.
func (s *scenario) deliverEnds() {
	for _, cluster := range clusterNames {
		unknown := s.requests(func(r *request) bool { return !r.isUsed && r.end != nil && r.end.knownAt[cluster].IsZero() })
		if len(unknown) == 0 || !s.connected(cluster) {
			continue
		}
		s.oracle.with(func() {
			for _, r := range unknown {
				r.end.knownAt[cluster] = time.Now().Add(delivery)
			}
		})
	}
}

// interruptDelivery is called when a cluster loses its connection.
func (s *scenario) interruptDelivery(cluster string) {
	leftAt := time.Now()
	if isBeforeItsReturn := time.Since(s.hubStartedAt) < 90*time.Second && !s.connected(cluster); isBeforeItsReturn {
		leftAt = s.hubStoppedAt
	}
	s.oracle.with(func() {
		s.oracle.leftAt[cluster] = leftAt
		for _, r := range s.oracle.requests {
			if r.end != nil {
				maps.DeleteFunc(r.end.knownAt, func(c string, at time.Time) bool { return c == cluster && at.After(time.Now()) })
			}
		}
	})
}

func valueOf(args []string, flag string) string {
	if i := slices.Index(args, flag); i >= 0 {
		return args[i+1]
	}
	return ""
}

// askByCommand opens the requests of a command line before it runs, since they can act while it waits.
func (s *scenario) askByCommand(args []string) []*request {
	switch {
	case args[0] == "allow-change":
		return s.askForChange(flink.StateChange{ID: valueOf(args, "--id"), State: valueOf(args, "--state")})
	case args[0] == "rollback": // as the manual says, it brings back upgradeMode: stateless if that version runs
		if running, _ := s.running(); isStateless(running) {
			return []*request{s.open(request{allows: emptyStart, setting: isStateless})}
		}
	case args[0] != "restart", slices.Contains(args, "--dry-run"):
	case slices.Contains(args, "--empty"):
		return []*request{s.open(request{allows: emptyStart})}
	case slices.Contains(args, "--from"):
		return []*request{s.open(request{allows: otherSnapshot, path: valueOf(args, "--from")})}
	}
	return nil
}

// askForChange also repeats the last restart from a snapshot if that has ended. readAnswer keeps this only if the command says so.
func (s *scenario) askForChange(consent flink.StateChange) []*request {
	asked := []*request{s.open(request{allows: changedState, consent: consent})}
	if restarts := s.requests((*request).isRestart); len(restarts) > 0 {
		if last := restarts[len(restarts)-1]; last.path != "" && !last.isUsed && !last.isUnderWay() {
			again := s.open(request{allows: otherSnapshot, path: last.path})
			s.oracle.with(func() { again.restartsBefore = last.restartsBefore }) // a consent does not raise metadata.restart
			asked = append(asked, again)
		}
	}
	return asked
}

// askByManifest opens the requests of a spec. A consent that the user has given before is none, unless the status asks for it now.
func (s *scenario) askByManifest(spec flink.Spec) (asked []*request) {
	if isStateless(spec) {
		asked = append(asked, s.open(request{allows: emptyStart, setting: isStateless}))
	}
	if dropsOperators(spec) {
		asked = append(asked, s.open(request{allows: droppedOperators, setting: dropsOperators}))
	}
	consent := consentOf(spec)
	isNew := len(s.requests(func(r *request) bool { return r.consent == consent })) == 0
	if consent.ID != "" && (isNew || consent.ID == s.refusedID()) {
		asked = append(asked, s.askForChange(consent)...)
	}
	return asked
}

func consentOf(spec flink.Spec) flink.StateChange {
	return flink.StateChange{ID: spec.StateChange.ID, State: spec.StateChange.State}
}

func (s *scenario) refusedID() string { return s.job.GetStatus().GetRefusedChange().GetId() }

// readAnswer ends the requests that a command has ended by its own words.
func (s *scenario) readAnswer(args []string, asked []*request, out string, code int) {
	isOwn := func(r *request) bool { return slices.Contains(asked, r) }
	if isAccepted := code == 0 || strings.HasPrefix(out, "job/"+jobName); !isAccepted {
		s.forget(isOwn)
		return
	}
	if args[0] != "restart" && !strings.Contains(out, "opens the refused restart anew") {
		s.forget(func(r *request) bool { return isOwn(r) && r.isRestart() })
	}
	switch {
	case slices.Contains(args, "--dry-run"):
	case args[0] == "restart" && !strings.Contains(out, "The hub adds no restart"):
		s.endRequests("was overtaken", func(r *request) bool { return r.isRestart() && !isOwn(r) })
	case args[0] == "allow-change" && valueOf(args, "--id") == "": // the hub has chosen it
		s.oracle.with(func() { asked[0].consent.ID = s.spec().StateChange.ID })
	}
	s.endRequests("was withdrawn", func(r *request) bool { return r.isIn(out, "It was withdrawn") && !r.isIn(out, stillOpen+": ") })
	if hasFailed := code != 0 && !strings.Contains(out, stillOpen); hasFailed && args[0] != "apply" {
		s.endRequests("has failed with its command", isOwn)
	}
	saysDone := args[0] == "restart" && code == 0 && strings.HasSuffix(out, "is up to date")
	isPending := s.hasOpen(func(r *request) bool { return isOwn(r) && !r.hasActed() })
	if saysDone && isPending && s.spec().State != flink.StateSuspended {
		s.breaks(countsOnce, "the restart has succeeded, and no run has started by it")
	}
	s.deliverEnds()
}

// forget drops requests that the hub has not taken.
func (s *scenario) forget(match func(*request) bool) {
	s.oracle.with(func() {
		for _, r := range s.oracle.requests {
			allowsSameRun := func(taken *request) bool { return !match(taken) && taken.setsTheSameFor(r) }
			if match(r) && r.hasActed() && !r.lostNothing && !slices.ContainsFunc(s.oracle.requests, allowsSameRun) {
				s.oracle.breaks(countsOnce, "%s: the command has not said so", r.allows)
			}
		}
		s.oracle.requests = slices.DeleteFunc(s.oracle.requests, match)
	})
}

// readStatus ends the requests that the job, as a user sees it, no longer has.
func (s *scenario) readStatus() {
	st := s.job.GetStatus()
	isOfBackup := st.GetSituation() == string(recovery.Missing) || s.isRecovering && st.GetFreshness() != "live"
	if isOfBackup { // it ends nothing that came later
		return
	}
	if !summary.Moving(st) { // a move has a spec of its own
		s.readSpec()
	}
	if st.GetSummary().GetStuck() && st.GetState() == string(flink.Running) && !summary.Moving(st) {
		running := s.shownRun() // if a restart has started it, what is stuck is a later edit
		s.endRequests("was refused", func(r *request) bool { return r.isRestart() && r.startedBy != running })
	}
	isPending := func(r *request) bool { return !r.hasActed() && (r.isRestart() || r.wasInSpec) }
	isNewFailover := s.isLost() && !st.GetMove().GetBeganAt().AsTime().Equal(s.lastMoveAt)
	failoverStarts := s.isLost() && st.GetMove().GetPhase() == "Starting" // the status names its snapshot
	s.oracle.with(func() {
		for _, r := range s.oracle.requests {
			r.metFailover = r.metFailover || r.isRestart() && s.isLost()
			isOpenToHub := r.isRestart() && (!r.isUsed || s.oracle.wasUsedWhileAway(r))
			r.wasOpenAtLoss = r.wasOpenAtLoss || isOpenToHub && isNewFailover
		}
	})
	s.lastMoveAt = st.GetMove().GetBeganAt().AsTime()
	if s.hasOpen(isPending) && !failoverStarts {
		s.noteChoiceOfFailover()
		why, _ := s.world.Command(s.t.Context(), "", "why", jobName)
		s.endRequests("is not shown as open", func(r *request) bool { return isPending(r) && !r.isIn(why, stillOpen) })
	}
	s.deliverEnds()
}

// noteChoiceOfFailover follows a failover whose target has made a run from the user's choice. The user reads that the request is done,
// so that is the job's state, also if the run could not restore it, or was lost before Flink ran it.
func (s *scenario) noteChoiceOfFailover() {
	run, outcomes := s.shownRun(), map[string]string{}
	for _, shown := range s.job.GetStatus().GetRequests() {
		outcomes[shown.GetAsks()] = shown.GetOutcome() // the newest is last
	}
	s.oracle.with(func() {
		for _, r := range s.oracle.requests {
			if isPendingChoice := r.metFailover && r.isOpen() && !r.hasActed(); isPendingChoice && outcomes[r.name()] == "Done" {
				r.startedBy, r.from = run, r.path
			}
		}
	})
}

func (r *request) name() string {
	names := map[loss]string{emptyStart: "restart without state", otherSnapshot: "restart from " + r.path, changedState: "allow change " + r.consent.ID}
	return names[r.allows]
}

// isIn reports whether a line of a text names the request, and says some words of it.
func (r *request) isIn(text, words string) bool {
	return r.setting == nil && slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool {
		return strings.Contains(line, r.name()) && strings.Contains(line, words)
	})
}

// hasLeft reports whether a spec has dropped a consent. A replay outlasts its field.
func (r *request) hasLeft(spec flink.Spec) bool {
	outlasts := r.consent.State == flink.StateReplay && spec.StateChange.ID == ""
	return r.wasInSpec && r.consent != consentOf(spec) && !outlasts
}

func (s *scenario) readSpec() {
	st, spec := s.job.GetStatus(), s.spec()
	s.oracle.with(func() {
		if change := st.GetRefusedChange(); change.GetGeneration() == s.job.GetMetadata().GetGeneration() {
			s.oracle.refused[change.GetId()] = spec
		}
		for _, r := range s.oracle.requests {
			r.wasInSpec = r.wasInSpec || r.consent.ID != "" && r.consent == consentOf(spec)
		}
	})
	s.endRequests("has left the spec", func(r *request) bool {
		if r.setting == nil {
			return r.hasLeft(spec)
		}
		isDeclared := r.setting(spec) || s.git != nil && r.setting(s.git.spec)
		mayStillRun := r.allows == emptyStart && !st.GetSummary().GetUpToDate() // a stateless version runs until the next one does
		return !isDeclared && !mayStillRun
	})
}
