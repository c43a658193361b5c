package report

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// The reasons for which a job needs a person. Four more are the types of conditions: FailoverWaits, PossibleLoss, AgentRefused and
// AutoFailoverRefused. The kinds of findings that harm the output are reasons too, and so are those of slots.
const (
	MoveBlocked    = "MoveBlocked"
	ClusterRemoved = "ClusterRemoved"
	Refused        = "Refused"
	Failed         = "Failed"
	Failing        = "Failing"
	NotApplied     = "NotApplied"
	Stalled        = "Stalled"
	Disconnected   = "Disconnected"
	ClusterLost    = "ClusterLost"
	NoAPIServer    = "NoAPIServer"
	Lagging        = "Lagging"
	StateDamaged   = "StateDamaged"
)

// rules are asked in this order. The first reason is that of the report, and the remedies of all follow each other.
var rules = []func(*Facts, *flink.Explanation) (finding, bool){
	restoreBlocks,
	failoverIsBlocked,
	clusterWasRemoved,
	failoverWaits,
	apiServerIsAbsent,
	agentRefusedOrder,
	agentReported,
	loginIsRefused,
	failsOnOldImage,
	changeLacksOldRow,
	snapshotHasExpired,
	changeLeavesSlots,
	outputMayBeLost,
	hubRefusesAgent,
	jobMoves,
	jobFailedOver,
	clusterIsSilent,
	storageShowsSign,
	stateIsDamaged,
	failoverIsRefused,
	rowsDoNotFlow,
	readsTables,
	replayProgresses,
	replayWasAbandoned,
	tablesAreRightFromNowOn,
	jobLags,
	housekeepingFails,
	stateWasRepaired,
	jobIsSuspended,
	slotsHoldLog,
	deletedJobLeftState,
	rolloutWaits,
	secretIsClosed,
	passwordIsPlain,
	memoryIsTooSmall,
}

// finding is what one rule adds to a report.
type finding struct {
	reason    string // empty: it needs no person
	since     time.Time
	says      string // in the headline
	detail    string // in its place in the detailed message; empty: the same
	place     place
	quote     flink.Quote
	quoteKind QuoteKind
	remedies  []flink.Remedy
	leads     bool // its remedies come before those of earlier rules
	final     bool // later rules would only mislead

	isAside     bool // it is no cause of the job's trouble, and must not read like one
	addsToQuote bool // its quote has a statement or a figure that the quote of an earlier rule must not hide
}

// place is where the words of a finding stand.
type place int

const (
	first place = iota - 2
	beforeReport
	asListed
)

func restoreBlocks(f *Facts, _ *flink.Explanation) (finding, bool) {
	if f.Restore == nil {
		return finding{}, false
	}
	found := finding{reason: Disconnected, says: f.Restore.Why, remedies: f.Restore.Remedies, final: true}
	if f.Restore.Unclear != "" {
		found.reason = Stalled
	}
	return found, true
}

const asksAgain = "The hub asks again, so the failover continues once the cause is gone"

func failoverIsBlocked(f *Facts, _ *flink.Explanation) (finding, bool) {
	m := f.Move
	if !m.awaitsTarget() || m.Obstacle == "" && m.TargetIsLive {
		return finding{}, false
	}
	found := finding{says: fmt.Sprintf("The failover is blocked: %s, and %s", failoverCause(m), m.To), final: true}
	switch {
	case m.TargetIsRemoved:
		found.says += " was removed"
	case m.TargetIsLive:
		found.says += " cannot run the job yet"
	default:
		found.says += " is not connected"
	}
	if m.Obstacle != "" && !m.TargetIsRemoved {
		found.quote.Text, found.detail = m.Obstacle, sentences(found.says+": "+m.Obstacle, asksAgain)
		found.says = sentences(found.says, asksAgain)
	}
	switch {
	case f.Job.Deleting:
		found.reason = Disconnected
	case m.TargetHasJob && f.Cluster.Freshness == Stale:
		found.reason, found.remedies = Disconnected, flink.Remedies(flink.RemedyFailOver)
	case !m.TargetIsLive:
		found.reason, found.since, found.remedies = MoveBlocked, m.Since, append(f.sealAgain(), flink.Remedy{Kind: flink.RemedyMove})
	default:
		found.reason, found.since, found.remedies = MoveBlocked, m.Since, append(f.sealAgain(), waysToUnblock(f)...)
	}
	return found, true
}

func waysToUnblock(f *Facts) []flink.Remedy {
	ways := flink.Remedies(flink.RemedyEdit)
	if f.Job.Generation > 1 && !f.Job.LacksLastVersion {
		ways = append(ways, flink.Remedy{Kind: flink.RemedyRollBackTo})
	}
	for _, way := range f.Status.RefusedChange.Ways() {
		ways = append(ways, flink.Remedy{Kind: flink.RemedyAllowChange, Change: way})
	}
	ways = append(ways, flink.Remedy{Kind: flink.RemedyRestart})
	if otherStates := flink.Remedies(flink.RemedyRestartFromPath, flink.RemedyRestartEmpty); f.Move.NeedsSnapshot {
		ways = append(otherStates, ways...)
	} else {
		ways = append(ways, otherStates...)
	}
	ways = append(ways, flink.Remedy{Kind: flink.RemedyMove})
	if f.Move.Cancelable {
		ways = append(ways, flink.Remedy{Kind: flink.RemedyCancelMove})
	}
	return append(ways, flink.Remedy{Kind: flink.RemedyDelete})
}

func failoverCause(m *Move) string {
	if m.AfterRestore {
		return "the job may have run elsewhere before the hub was restored"
	}
	if m.Replaced {
		return "cluster " + m.From + " was replaced"
	}
	if m.FromLacksAPIServer {
		return "cluster " + m.From + " has no API server"
	}
	return "cluster " + m.From + " is lost"
}

func clusterWasRemoved(f *Facts, _ *flink.Explanation) (finding, bool) {
	if f.Cluster.Freshness != Frozen || f.Move.awaitsTarget() {
		return finding{}, false
	}
	found := finding{reason: ClusterRemoved, says: fmt.Sprintf("Nothing manages the job: cluster %s was removed", f.Cluster.Name), place: first}
	if f.Move.isUnderWay() {
		found.reason, found.since = MoveBlocked, f.Move.Since
	}
	if !f.Job.Deleting {
		found.remedies = flink.Remedies(flink.RemedyMove)
	}
	return found, true
}

func (f *Facts) mayFailOver() bool { return !f.Job.Deleting && !f.Move.awaitsTarget() }

func (f *Facts) failoverWaits() bool {
	return f.mayFailOver() && f.Auto.Waits != "" && f.Cluster.Freshness == Stale
}

func failoverWaitsWords(f *Facts) string {
	if f.lacksAPIServer() {
		return "The automatic failover waits for a person"
	}
	return fmt.Sprintf("Cluster %s is silent, and the automatic failover waits for a person", f.Cluster.Name)
}

func failoverWaits(f *Facts, _ *flink.Explanation) (finding, bool) {
	if !f.failoverWaits() {
		return finding{}, false
	}
	return finding{
		reason: flink.ConditionFailoverWaits, says: failoverWaitsWords(f), detail: sentences(failoverWaitsWords(f), f.Auto.Waits), place: first,
		quote: flink.Quote{Text: f.Auto.Waits}, remedies: flink.Remedies(flink.RemedyPlanFailover),
	}, true
}

func agentRefusedOrder(f *Facts, _ *flink.Explanation) (finding, bool) {
	if f.Nack == nil {
		return finding{}, false
	}
	found := finding{
		says: fmt.Sprintf("The agent refused the newest version of the job (%s)", f.Nack.Code), quote: flink.Quote{Text: f.Nack.Text}, place: beforeReport,
	}
	if f.Nack.Permanent {
		found.reason, found.since = Refused, f.Nack.At
		found.remedies = withChangesOfSpec(f, nil)
	}
	return found, true
}

func agentRefusedWords(f *Facts) string {
	return fmt.Sprintf("The agent of cluster %s needs an admin of the hub", f.Cluster.Name)
}

func hubRefusesAgent(f *Facts, _ *flink.Explanation) (finding, bool) {
	if f.Cluster.Refusal == "" {
		return finding{}, false
	}
	return finding{reason: flink.ConditionAgentRefused, says: agentRefusedWords(f), remedies: f.Cluster.Remedies}, true
}

func jobMoves(f *Facts, _ *flink.Explanation) (finding, bool) {
	m := f.Move
	if !m.isUnderWay() {
		return finding{}, false
	}
	found := finding{says: fmt.Sprintf("Moving from %s to %s", m.From, m.To), place: first}
	if m.Failover {
		found.says = fmt.Sprintf("Failover: %s; the job continues in %s", failoverCause(m), m.To)
	}
	found.detail = fmt.Sprintf("%s (%s)", found.says, m.Phase)
	if m.Phase == returning {
		found.says = fmt.Sprintf("The move to %s is given up, and the job returns to %s", m.To, m.From)
	}
	if f.Job.Deleting || f.Cluster.Freshness == Frozen {
		return found, true
	}
	if m.Undecided && !m.Failover && m.Phase != returning {
		found.remedies = flink.Remedies(flink.RemedyCancelMove)
	}
	if f.Cluster.Freshness == Stale && (m.TargetHasJob || !m.awaitsTarget()) {
		found.remedies = append(found.remedies, flink.Remedy{Kind: flink.RemedyFailOver})
	}
	return found, true
}

func (f *Facts) changeWaits() bool {
	return !f.knowsNewestOrder() || f.Job.Deleting || f.Move.isUnderWay()
}

func (f *Facts) rests() bool {
	return f.Status.State == flink.Suspended || f.Status.State == flink.Finished
}

// clusterIsSilent says that the last report is of the past. A suspended job loses nothing by that, unless a change waits.
func clusterIsSilent(f *Facts, _ *flink.Explanation) (finding, bool) {
	c := f.Cluster
	if c.Freshness == Live || f.lacksAPIServer() {
		return finding{}, false
	}
	found := finding{place: beforeReport}
	rests := f.rests()
	switch {
	case f.changeWaits():
		found.reason = Disconnected
	case c.Lost && !rests:
		found.reason, found.since = ClusterLost, c.LastSeen
	}
	saidElsewhere := c.Freshness == Frozen || f.Move.awaitsTarget() || f.failoverWaits()
	if saidElsewhere || c.Invited {
		return found, true
	}
	found.says = silenceWords(c, rests)
	if c.Lost && found.reason != "" && !f.Move.isUnderWay() && !f.Job.Deleting {
		found.remedies = flink.Remedies(flink.RemedyPlanFailover)
	}
	return found, true
}

func silenceWords(c Cluster, rests bool) string {
	silence := fmt.Sprintf("Cluster %s is not connected", c.Name)
	if c.Lost && !c.LastSeen.IsZero() {
		silence = fmt.Sprintf("Cluster %s is lost since %s", c.Name, moment(c.LastSeen))
	}
	if rests {
		return silence
	}
	return silence + ", so whether the job runs is not known. If the cluster is only cut off, its agent keeps the job running"
}

// failoverIsNewsFor is how long a report tells of a failover that is over.
const failoverIsNewsFor = time.Hour

func jobFailedOver(f *Facts, _ *flink.Explanation) (finding, bool) {
	m := f.Move
	if m == nil || !m.Failover || m.Phase != moved || f.Now.Sub(m.Since) > failoverIsNewsFor {
		return finding{}, false
	}
	says := fmt.Sprintf("A failover brought the job from %s at %s, so the input after its last snapshot there is processed again", m.From, moment(m.Since))
	return finding{says: says}, f.Cluster.Freshness == Live && f.Status.State == flink.Running
}

func storageShowsSign(f *Facts, _ *flink.Explanation) (finding, bool) {
	return finding{says: "The state storage shows: " + f.Auto.Sign}, f.Auto.Sign != ""
}

func (f *Facts) failoverIsRefused() bool {
	return f.mayFailOver() && len(f.Auto.Limits) > 0 && !f.failoverWaits()
}

func failoverRefusedWords(f *Facts) string {
	return "Automatic failover is refused. " + strings.Join(f.Auto.Limits, " ")
}

func failoverIsRefused(f *Facts, _ *flink.Explanation) (finding, bool) {
	if !f.failoverIsRefused() {
		return finding{}, false
	}
	return finding{
		reason: flink.ConditionAutoFailoverRefused, says: "Automatic failover is refused, since it is not proven to be safe for this job",
		detail: failoverRefusedWords(f), quote: flink.Quote{Text: strings.Join(f.Auto.Limits, "\n")},
	}, true
}

// usualLagLimit is for a job whose spec has none.
const usualLagLimit = time.Minute

func jobLags(f *Facts, _ *flink.Explanation) (finding, bool) {
	if !(f.Lag.Seconds > cmp.Or(f.Lag.Limit, usualLagLimit).Seconds()) { // NaN too
		return finding{}, false
	}
	if f.replayExplainsLag() {
		return finding{}, false
	}
	lag := (time.Duration(min(math.Ceil(f.Lag.Seconds), math.MaxInt32)) * time.Second).String()
	if f.Lag.AtLeast {
		lag = "at least " + lag
	}
	found := finding{
		reason: Lagging, says: fmt.Sprintf("The job is %s behind its sources: maxLag of %s is exceeded", lag, f.Lag.Limit), place: beforeReport,
		remedies: f.allowed(flink.Remedies(flink.RemedyEdit)),
	}
	if f.Lag.Limit == 0 {
		found.says = fmt.Sprintf("The job is %s behind its sources. If that is as it should be, set spec.autoscale.maxLag", lag)
	}
	for _, d := range f.Status.Decisions {
		if unheeded := d.Outcome == flink.Advised && d.EndedAt.IsZero(); unheeded && d.By == flink.ByAutoscale && d.Why != "" {
			found.detail, found.quote.Text = sentences(found.says, d.Why), d.Why // it can name the job's operators
			break
		}
	}
	return found, true
}

func jobIsSuspended(f *Facts, _ *flink.Explanation) (finding, bool) {
	return finding{remedies: flink.Remedies(flink.RemedyResume)}, f.Job.Suspended && f.isChangeable()
}

// leftStateIsNewsFor is how long the headline tells of it. The remedy stays for as long as the hub knows the deleted job.
const leftStateIsNewsFor = 24 * time.Hour

func deletedJobLeftState(f *Facts, _ *flink.Explanation) (finding, bool) {
	found := finding{remedies: f.allowed([]flink.Remedy{{Kind: flink.RemedyRestartFromDeleted, Target: f.Job.LeftState}})}
	if f.Now.Sub(f.Job.CreatedAt) < leftStateIsNewsFor {
		found.says = "This is a new job: it does not have the state that a deleted job of its name has left"
	}
	return found, f.Job.LeftState != "" && !f.Job.Deleting
}

func rolloutWaits(f *Facts, _ *flink.Explanation) (finding, bool) {
	if f.Job.RolloutWaitsUntil.IsZero() {
		return finding{}, false
	}
	return finding{says: "A rollout waits to restart it until the window of its cluster opens, at " + moment(f.Job.RolloutWaitsUntil)}, true
}

func secretIsClosed(f *Facts, _ *flink.Explanation) (finding, bool) {
	if f.Job.ClosedSecret == "" || f.Job.Deleting {
		return finding{}, false
	}
	return finding{
		says:     fmt.Sprintf("Its cluster has a new key, and cannot open secret %s for the job's next run", f.Job.ClosedSecret),
		remedies: f.sealAgain(),
	}, true
}

func passwordIsPlain(f *Facts, _ *flink.Explanation) (finding, bool) {
	if f.Job.PlainPassword == "" || f.Job.Deleting {
		return finding{}, false
	}
	return finding{
		says:     fmt.Sprintf("The hub and each viewer of the job can read the variable %s, which is used as a password", f.Job.PlainPassword),
		remedies: []flink.Remedy{{Kind: flink.RemedySetSecret, Target: flink.SecretNameFor(f.Job.PlainPassword)}},
		isAside:  true,
	}, true
}
