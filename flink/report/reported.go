package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// agentReported is what follows from the agent's own report.
func agentReported(f *Facts, e *flink.Explanation) (finding, bool) {
	ready := f.Status.Condition(flink.ConditionReady)
	if ready.Reason == notReportedReason {
		return finding{says: ready.Message}, true
	}
	found := finding{says: headline(f.reported, e), detail: e.Detail, quote: e.Quote}
	if f.Status.RefusedChange.ID != "" && f.Status.Verdict.HasParts() {
		found.quoteKind = QuoteIsVerdict
	}
	found.reason, found.since = reasonOfReport(f, e)
	found.remedies = f.allowed(e.Remedies)
	if slices.Contains([]string{Failed, Failing, NotApplied}, found.reason) {
		found.remedies = withChangesOfSpec(f, found.remedies)
	}
	if wayBackIsStalled(f.reported, e) { // the explanation has the cause of the edit, which is not what keeps the job down
		found.quote = flink.Quote{Text: e.Detail}
		if f.isChangeable() {
			found.remedies = append(found.remedies, flink.Remedy{Kind: flink.RemedyEdit})
		}
	}
	found.remedies = append(waysOfChange(f), found.remedies...)
	if f.isDownForDamage() {
		found = blamingDamage(f, found)
	}

	var frame string
	switch {
	case f.Job.Deleting && f.reported.State != flink.Deleting:
		frame = fmt.Sprintf("Waiting for cluster %s to delete the job. Last report: ", f.Cluster.Name)
	case f.Move.awaitsTarget():
		return finding{reason: found.reason, since: found.since, remedies: found.remedies}, true // the report is of the lost cluster
	case f.Cluster.Freshness != Live:
		isAdviceRefused := f.Cluster.Freshness == Frozen && f.Move.isUnderWay() // the spec cannot change until a person ends the move
		if frame = "Last report: "; holds(f.reported, flink.ConditionReady) || isAdviceRefused {
			found.says = string(f.reported.State)
		}
	case f.Move.isUndecided() && f.reported.State == flink.Suspended:
		found.says = "" // the hub has suspended the job for the move, and its owner has not
	case !f.knowsNewestOrder() && f.Nack == nil:
		found.says = sentences(found.says, "The agent has not confirmed the last change yet")
	}
	found.says, found.detail = frame+found.says, frame+found.detail
	return found, true
}

// reasonOfReport is why the agent's report calls for a person, and since when. One failure of a version that has settled does not.
func reasonOfReport(f *Facts, e *flink.Explanation) (reason string, since time.Time) {
	s := f.Status
	stalled := s.Condition(flink.ConditionStalled)
	meantToRun := !f.Job.Suspended && !f.Job.Deleting
	switch {
	case s.State == flink.Failed:
		return Failed, stalled.LastTransitionTime
	case s.State == flink.Failing && stalled.Status == flink.True:
		return Failing, cmp.Or(e.FailingSince, stalled.LastTransitionTime)
	case s.Situation == preflightRefused:
		return NotApplied, stalled.LastTransitionTime
	case stalled.Status == flink.True:
		return Stalled, stalled.LastTransitionTime
	case progress(f).Stuck:
		return NotApplied, time.Time{}
	case !meantToRun:
	case e.Failures > 1, e.Failures > 0 && e.AfterEdit:
		return Failing, e.FailingSince
	case e.AfterEdit:
		return NotApplied, e.FailingSince
	}
	return "", time.Time{}
}

// wayBackIsStalled reports whether an edit has failed, and the starts of the version before it keep failing too.
func wayBackIsStalled(s flink.Status, e *flink.Explanation) bool {
	stalled := s.Condition(flink.ConditionStalled)
	isOnWayBack := e.AfterEdit && e.Failures == 0 && s.State == flink.Starting
	return isOnWayBack && stalled.Status == flink.True && stalled.Reason == "StartFailed"
}

// withChangesOfSpec adds the remedies that go without saying for a version that does not work.
func withChangesOfSpec(f *Facts, others []flink.Remedy) []flink.Remedy {
	if !f.isChangeable() {
		return others
	}
	var all []flink.Remedy
	if f.Status.RefusedChange.ID == "" && hasBetterVersion(f) && !lacksKnownState(f) {
		all = flink.Remedies(flink.RemedyRollBack)
	}
	return slices.Concat(all, others, flink.Remedies(flink.RemedyEdit))
}

// hasBetterVersion reports whether an earlier generation worked, and the newest has not.
func hasBetterVersion(f *Facts) bool {
	s, newest := f.Status, f.Job.Generation
	if earlierRuns := s.ObservedGeneration > 0 && s.ObservedGeneration < newest; earlierRuns && s.State == flink.Running {
		return !f.Job.RunsEqualSpec
	}
	newestNeverWorked := f.Job.EditedSinceUndelete || len(s.Settled) > 0 && !slices.Contains(s.Settled, newest)
	return newestNeverWorked && f.Job.HasOtherVersion && s.State != flink.Finished
}

// lacksKnownState reports whether the job only waits for a person to name its state. An earlier version with state would wait too.
func lacksKnownState(f *Facts) bool {
	h, e := f.Status.History, f.Status.Explained()
	asksForState := e.Quote.ID == "" && slices.Contains(e.Remedies, flink.Remedy{Kind: flink.RemedyRestartEmpty})
	return asksForState && h != nil && history.Next(*h, flink.Order{Generation: f.Job.Generation}).Basis == history.AskPerson
}

// waysOfChange decide about a change that is refused because of the job's state: to replay exactly, to undo it, and then each other way to
// allow it.
func waysOfChange(f *Facts) (ways []flink.Remedy) {
	refused := f.Status.RefusedChange
	if refused.ID == "" {
		return nil
	}
	canUndo := f.Job.HasOtherVersion
	if f.Status.Situation == preflightRefused {
		canUndo = f.Status.ObservedGeneration < f.Job.Generation && !f.Job.RunsEqualSpec
	}
	if canUndo && refused.Generation == f.Job.Generation && !hasGivenUpEarlierVersions(f) {
		ways = flink.Remedies(flink.RemedyRollBack)
	}
	for _, way := range refused.Ways() {
		remedy := flink.Remedy{Kind: flink.RemedyAllowChange, Change: way}
		if isExact := way.State == flink.StateReplay && way.LoseHistory == ""; isExact {
			ways = slices.Insert(ways, 0, remedy)
		} else {
			ways = append(ways, remedy)
		}
	}
	return ways
}

// hasGivenUpEarlierVersions reports whether the version that has the job's state was given up, and no other one has worked.
func hasGivenUpEarlierVersions(f *Facts) bool {
	h := f.Status.History
	if h == nil || len(f.Status.Settled) > 0 {
		return false
	}
	next := history.Next(*h, flink.Order{Generation: f.Job.Generation, Restart: f.Job.Restart})
	isJudged := slices.ContainsFunc(h.Versions, func(v flink.Verdict) bool { return v.Generation == next.Ran })
	return next.Worked == 0 && isJudged
}

// Headline says to a job's owner what an agent's status means for the stream, and why.
func Headline(s flink.Status) string { return headline(s, new(s.Explained())) }

func headline(s flink.Status, e *flink.Explanation) string {
	row := situationNamed(s.Situation)
	why := cmp.Or(e.Why, row.Says)
	if s.State == flink.Running {
		why = cmp.Or(e.Why, row.SaysWhileRunning, row.Says)
	}
	editIsRefused := s.Situation == preflightRefused && s.ObservedGeneration < s.RecordedGeneration
	switch {
	case editIsRefused:
		why = refusedEditWords(s, e.Why)
	case wayBackIsStalled(s, e):
		why = "The last edit has failed, and the version before it does not start"
	case e.AfterEdit && e.Failures == 0:
		why = sentences(strings.TrimSuffix("The last edit has failed: "+e.Why, ": "), "The version before it takes its place")
	case e.Why == "" && e.Failures > 0 && isStep(s.Situation):
		why = "It is being started again" // the steps of that would only flicker
	}
	retry := ""
	if !e.RetryAt.IsZero() {
		retry = "The agent tries again at " + moment(e.RetryAt)
	}
	return sentences(effect(s, e), capitalized(why), retry)
}

// effect is what a status means for the stream.
func effect(s flink.Status, e *flink.Explanation) string {
	switch {
	case e.Failures > 0 && e.AfterEdit:
		return "Failing since the last edit, " + Times(int(e.Failures))
	case e.Failures > 0 && e.FailingSince.IsZero():
		return "Failing, " + Times(int(e.Failures))
	case e.Failures > 0:
		return fmt.Sprintf("Failing since %s, %s", moment(e.FailingSince), Times(int(e.Failures)))
	case s.State == flink.Running && holds(s, flink.ConditionReady) && !s.Flink.StartTime.IsZero():
		return "Running since " + moment(s.Flink.StartTime)
	case s.State == flink.Running && s.Situation == preflightRefused:
		return "Running, but without the last change"
	}
	return cmp.Or(effects[s.State], string(s.State))
}

var effects = map[flink.JobState]string{
	flink.Pending:   "Not running yet",
	flink.Upgrading: "Restarting",
	flink.Failed:    "Stopped",
	flink.Unknown:   "Whether the job runs is not known",
}

func refusedEditWords(s flink.Status, why string) string {
	outcome, instead := "refused", "keeps running"
	if s.Condition(flink.ConditionStalled).Reason == "RolledBack" {
		outcome, instead = "rolled back", "runs again"
	}
	words := fmt.Sprintf("Generation %d was %s", s.RecordedGeneration, outcome)
	if why != "" {
		words += ": " + why
	}
	return sentences(words, fmt.Sprintf("Generation %d %s", s.ObservedGeneration, instead))
}

// Times is a count for people.
func Times(n int) string {
	switch n {
	case 1:
		return "once"
	case 2:
		return "twice"
	}
	return fmt.Sprintf("%d times", n)
}

func moment(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05Z") }

// capitalized leaves the name of a field as it is.
func capitalized(words string) string {
	word, _, _ := strings.Cut(words, " ")
	letter, size := utf8.DecodeRuneInString(word)
	if size == 0 || strings.ContainsAny(word, ".(") || strings.ContainsFunc(word, unicode.IsUpper) {
		return words
	}
	return string(unicode.ToUpper(letter)) + words[size:]
}
