package report

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// Report is what a caller is told of a job.
type Report struct {
	// Status is the agent's, with the hub's conditions. Its Message has all details, and the advice for the caller.
	Status flink.Status

	Current  bool // the status is live, and knows the newest spec and the last restart
	Ready    bool // the job is known to run its newest spec now
	UpToDate bool // it is ready, or rests as its spec asks
	Stuck    bool // the newest spec will not be carried out unless a person acts

	Reason   string // why it needs a person; empty: it needs none
	Severity string // with Reason
	Since    time.Time
	MayPass  bool // with Reason: an outage that has just begun may end without a person

	Headline  string // what it means for the stream, then why. It has no command and no text of the job
	Quote     flink.Quote
	QuoteKind QuoteKind
	Advice    []Advice // what the caller can do, the usual choice first
	Referral  string   // who can do what the caller may not

	// Slots names the replication slots that need a person, whatever Reason is. SlotsKey changes when there is news of them.
	Slots, SlotsKey string
}

// QuoteKind says what the quote of a report is; empty: it tells of a failure.
type QuoteKind string

// The kinds of quotes.
const (
	QuoteIsNote    QuoteKind = "Note"    // it tells of no failure
	QuoteIsVerdict QuoteKind = "Verdict" // Status.Verdict says the same as data
)

// The severities.
const (
	Critical = "critical" // the job should work and does not
	Warning  = "warning"
)

// Of is the report of a job.
func Of(f Facts) Report {
	e := f.Status.Explained()
	f.takeOverLoss(&e)
	f.reported, f.Status = f.Status, withConditions(&f, e.Detail)
	r := progress(&f)
	var found []finding
	for _, rule := range rules {
		next, applies := rule(&f, &e)
		if !applies {
			continue
		}
		if r.Reason == "" {
			r.Reason, r.Since = next.reason, next.since
		}
		if found = append(found, next); next.final {
			break
		}
	}
	if r.Reason != "" {
		r.Severity, r.MayPass = severity(&f), mayPass(&f, &e, &r)
	}
	r.tell(&f, found)
	r.Slots, r.SlotsKey = dueSlots(&f)
	return r
}

// progress says how far the newest spec is carried out.
func progress(f *Facts) Report {
	s, live := f.Status, f.Cluster.Freshness == Live
	newest := s.ObservedGeneration == f.Job.Generation
	r := Report{Status: s, Current: live && f.knowsNewestOrder()}
	r.Ready = r.Current && newest && holds(s, flink.ConditionReady)
	finished := s.State == flink.Finished && (newest || f.Job.Suspended)
	rests := r.Current && (finished || s.State == flink.Suspended && f.Job.Suspended)
	r.UpToDate = rests || r.Ready && !f.Job.Suspended
	stopped := s.State == flink.Failed || s.Situation == preflightRefused || s.Situation == jobFinished
	refused := live && f.Nack != nil && f.Nack.Permanent
	r.Stuck = !r.UpToDate && (refused || r.Current && stopped)
	return r
}

// severity is Critical for a job that does no work by its last report, unless its agent still expects to bring it back.
func severity(f *Facts) string {
	s, fresh := f.Status, f.Cluster.Freshness
	meantToRun := !f.Job.Suspended && !f.Job.Deleting
	if stands := f.lacksAPIServer() && f.needsAPIServer() && !f.rests(); stands && meantToRun {
		return Critical
	}
	down := true
	switch s.State {
	case flink.Running, flink.Finished:
		down = fresh == Frozen || f.Move.isUnderWay() && fresh != Live
	case flink.Upgrading:
		down = s.Flink.TasksRunning == 0
	default:
	}
	agentIsAtWork := s.State == flink.Failing || s.State == flink.Starting || s.State == flink.Upgrading
	unhindered := !holds(s, flink.ConditionStalled) && f.Nack == nil && !f.Move.isUndecided()
	recovers := agentIsAtWork && unhindered && fresh != Frozen
	if meantToRun && down && !recovers {
		return Critical
	}
	return Warning
}

// unrecoverable is why a job stalls that healing has stopped.
const unrecoverable = "Unrecoverable"

// passesWithin is how long an outage of a storage or a service may last before the job counts as stopped.
const passesWithin = 3 * time.Minute

// mayPass reports whether the agent heals the job, or waits for a storage, a service or its API server, and has not done so for long.
func mayPass(f *Facts, e *flink.Explanation, r *Report) bool {
	isRecent := f.Now.Sub(r.Since) < passesWithin
	if isRecovering := r.Reason == Failing && severity(f) == Warning; isRecovering || r.Reason == NoAPIServer {
		return isRecent
	}
	reason := f.Status.Condition(flink.ConditionStalled).Reason
	isOutage := reason == "Unreachable" || reason == "SnapshotsUnread" || failure.Verdict{ID: e.Quote.ID}.OfStorage()
	triesAgain := f.Status.State == flink.Failing || !e.RetryAt.IsZero() && reason != unrecoverable
	return isOutage && triesAgain && isRecent
}

// tell puts the findings into words.
func (r *Report) tell(f *Facts, found []finding) {
	var remedies []flink.Remedy
	for _, one := range found {
		if one.leads {
			remedies = slices.Concat(one.remedies, remedies)
		} else {
			remedies = append(remedies, one.remedies...)
		}
	}
	r.Advice, r.Referral = advise(f, remedies)

	slices.SortStableFunc(found, func(a, b finding) int { return cmp.Compare(a.place, b.place) })
	var headline, detail []string
	for _, one := range found {
		if one.isAside && (r.Reason != "" || f.Status.State == flink.Failing) {
			one.says = setApart(one.says)
			one.detail = setApart(one.detail)
		}
		headline, detail = append(headline, one.says), append(detail, cmp.Or(one.detail, one.says))
		if r.Quote == (flink.Quote{}) && one.quote != (flink.Quote{}) {
			r.Quote = one.quote
			r.QuoteKind = one.quoteKind
		} else if one.addsToQuote {
			r.QuoteKind = ""
			r.Quote.Text = strings.TrimPrefix(r.Quote.Text+"\n"+one.quote.Text, "\n")
		}
	}
	r.Headline = sentences(headline...)
	r.Status.Message = sentences(append(detail, r.adviceInWords())...)
}

// setApart is a sentence of our own as it follows the words about a job's trouble.
func setApart(sentence string) string {
	if sentence == "" {
		return ""
	}
	return "Apart from that, " + strings.ToLower(sentence[:1]) + sentence[1:]
}

// Message is the report in one line, for clients that show one text. The quote comes last, and nothing in it looks like a command.
func (r *Report) Message() string {
	quote := r.Quote.String()
	tellsOfFailure := r.QuoteKind == "" || r.Status.RefusedChange.ID != ""
	switch {
	case quote == "":
	case tellsOfFailure:
		quote = "Cause: " + withoutCommands(quote)
	default:
		quote = "Details: " + withoutCommands(quote)
	}
	return sentences(r.Headline, r.adviceInWords(), quote)
}

// withoutCommands is a text of others in which no client finds one of our commands.
func withoutCommands(text string) string {
	return strings.ReplaceAll(text, "`waterwheel", "'waterwheel")
}

// adviceInWords leaves out how to resume: a suspended job is as its owner wants it.
func (r *Report) adviceInWords() string {
	var all []string
	for _, a := range r.Advice {
		if a.Kind != flink.RemedyResume {
			all = append(all, a.sentence())
		}
	}
	return sentences(append(all, r.Referral)...)
}

// sentences joins those that are not empty.
func sentences(all ...string) string {
	var text string
	for _, next := range all {
		switch {
		case next == "":
		case text == "":
			text = next
		default:
			text = strings.TrimRight(text, ". ") + ". " + next
		}
	}
	return text
}
