package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

// namedFields is how many changed fields a headline names.
const namedFields = 3

// verdict is what an entry says of its outcome.
type verdict struct {
	outcome  string
	tone     Tone
	sentence string // follows the one that says what was asked for
}

func (v verdict) entry(kind Kind, at time.Time, asked string) Entry {
	return Entry{At: at, Kind: kind, Outcome: v.outcome, Tone: v.tone, Headline: strings.TrimSpace(asked + " " + v.sentence)}
}

// changeVerdict is that of something that a person or the agent asked for. success is the word for it if the job runs.
func changeVerdict(outcome Outcome, hasFailed bool, success string) verdict {
	switch outcome {
	case Running:
		return verdict{success, Good, ""}
	case Suspended:
		return verdict{"Suspended", Neutral, "The job is suspended."}
	case Finished:
		return verdict{"Finished", Neutral, "The job ran to its end."}
	case Failed:
		return verdict{"Failed", Critical, "The job could not run."}
	case Refused:
		return verdict{"Refused", Warning, "It was refused, and the job ran on as before."}
	case Withdrawn:
		return verdict{"Not done", Neutral, "It was taken back or put off, and the job ran on as before."}
	case RolledBack:
		return verdict{"Rolled back", Warning, "It failed, and the job returned to the version before."}
	case Overtaken:
		if hasFailed {
			return verdict{"Failed", Warning, "The job failed until the next change."}
		}
		return verdict{"Replaced", Neutral, "The next change came before it was done."}
	}
	if hasFailed {
		return verdict{"Failing", Critical, "The job is failing."}
	}
	return verdict{"In progress", Busy, ""}
}

func (f Facts) versionEntry(v Version, own []Episode) Entry {
	kind, asked, success := Edit, "Changed "+fieldList(v.Fields)+".", "Applied"
	switch onlyState := slices.Equal(v.Fields, []string{"spec.state"}); {
	case v.Generation == 1:
		kind, asked, success = Create, "Created the job.", "Started"
	case v.RollbackTo > 0:
		asked = fmt.Sprintf("Rolled back to generation %d.", v.RollbackTo)
	case v.Allows.ID != "":
		asked = askedWithConsent(v)
	case onlyState && v.Suspended:
		kind, asked = Suspend, "Suspended the job."
	case onlyState:
		kind, asked, success = Resume, "Resumed the job.", "Resumed"
	}
	var last Episode
	said := verdict{outcome: "Saved", tone: Neutral}
	if len(own) > 0 {
		last = own[len(own)-1]
		said = changeVerdict(last.Outcome, last.HasFailed, success)
	} else if v.Generation == f.Job.Generation && v.Generation > f.Log.Generation {
		said = verdict{"Waiting", Busy, "The agent has not confirmed it yet."}
	}
	if refusal := f.Log.RefusalOf(v.Generation, f.Job); refusal == Refused && f.isAllowedLater(v) {
		said = verdict{"Allowed later", Neutral, fmt.Sprintf("It was refused, until generation %d allowed it.", v.Generation+1)}
	} else if refusal != "" {
		said = changeVerdict(refusal, false, success)
	} else if last.Outcome == Refused || last.Outcome == RolledBack {
		said.sentence += " A later try worked."
	}
	if kind == Suspend && last.Outcome == Suspended {
		said.sentence = ""
	}
	e := said.entry(kind, v.At, asked)
	e.By, e.Generation, e.EndedAt = v.By, v.Generation, last.Ended
	return e
}

func fieldList(fields []string) string {
	if len(fields) == 0 {
		return "the job"
	}
	var names []string
	for _, field := range fields[:min(len(fields), namedFields)] {
		if name, isSecret := strings.CutPrefix(field, `spec.secretVersions["`); isSecret {
			field = "the secret " + strings.TrimSuffix(name, `"]`)
		}
		names = append(names, strings.TrimPrefix(field, "spec."))
	}
	if more := len(fields) - len(names); more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), more)
	}
	return strings.Join(names, ", ")
}

func episodeEntry(e Episode) Entry {
	if entry, isLost := ofLostNode(e); isLost {
		return entry
	}
	kind, asked := e.Kind, ""
	var said verdict
	switch e.Kind {
	case Start:
		asked, said = "The job was given to its cluster.", changeVerdict(e.Outcome, e.HasFailed, "Started")
	case Edit:
		asked, said = "The job was changed.", changeVerdict(e.Outcome, e.HasFailed, "Applied")
	case Restart:
		asked, said = "A restart was requested.", changeVerdict(e.Outcome, e.HasFailed, "Restarted")
	case Tuning:
		kind, asked, said = Repair, "The agent changed the job's settings.", changeVerdict(e.Outcome, e.HasFailed, "Applied")
	case Failure:
		said = failureVerdict(e)
	case Eviction:
		said = evictionVerdict(e)
	case Unseen:
		said = verdict{"Not known", Warning, "The agent could not see the job" + lasting(e) + "."}
	case Gap:
		kind, said = Unseen, verdict{"Not known", Warning, "The hub did not hear all that happened" + lasting(e) + "."}
	case Finish:
		asked, said = "The job's sources are done.", changeVerdict(e.Outcome, e.HasFailed, "Running")
	case Delete:
		said = verdict{"Deleting", Busy, "The job is being deleted."}
	default:
		asked, said = "The agent repaired the job's Flink"+repeatedly(e)+".", changeVerdict(e.Outcome, e.HasFailed, "Repaired")
	}
	entry := said.entry(kind, e.Began, asked)
	entry.EndedAt = e.Ended
	return entry
}

func failureVerdict(e Episode) verdict {
	switch e.Outcome {
	case Running, Refused, Withdrawn:
		if e.Relapses > 0 {
			return verdict{"Recovered", Warning, fmt.Sprintf("The job failed and recovered%s within %s.", repeatedly(e), span(e.Ended.Sub(e.Began)))}
		}
		return verdict{"Recovered", Warning, fmt.Sprintf("The job failed, and recovered after %s.", span(e.Ended.Sub(e.Began)))}
	case RolledBack:
		return verdict{"Recovered", Warning, fmt.Sprintf("The job failed after a change, and ran the version before again after %s.", span(e.Ended.Sub(e.Began)))}
	case Failed:
		return verdict{"Failed", Critical, "The job failed, and was stopped."}
	case Overtaken, Suspended:
		return verdict{"Failed", Warning, "The job was failing" + lasting(e) + ", until the next change."}
	case Finished:
		return verdict{"Recovered", Warning, "The job failed, and then ran to its end."}
	}
	return verdict{"Failing", Critical, "The job is failing, and has not recovered yet."}
}

func evictionVerdict(e Episode) verdict {
	node := "a node"
	if e.Node != "" {
		node = "node " + e.Node
	}
	switch e.Outcome {
	case Running, Refused:
		return verdict{"Moved", Good, "The job was moved off " + node + repeatedly(e) + "."}
	case "":
		return verdict{"In progress", Busy, "The job is being moved off " + node + "."}
	default:
		return verdict{"Evicted", Neutral, "The job's pods were evicted from " + node + "."}
	}
}

func repeatedly(e Episode) string {
	if e.Relapses == 0 {
		return ""
	}
	return fmt.Sprintf(" %d times", e.Relapses+1)
}

func lasting(e Episode) string {
	switch {
	case e.Ended.IsZero():
		return " since then"
	case e.Relapses > 0:
		return repeatedly(e) + " within " + span(e.Ended.Sub(e.Began))
	}
	return " for " + span(e.Ended.Sub(e.Began))
}

func span(d time.Duration) string {
	switch {
	case d < 100*time.Second:
		return fmt.Sprintf("%.0f s", max(d.Seconds(), 1))
	case d < 100*time.Minute:
		return fmt.Sprintf("%.0f min", d.Minutes())
	case d < 48*time.Hour:
		return fmt.Sprintf("%.0f h", d.Hours())
	}
	return fmt.Sprintf("%.0f days", d.Hours()/24)
}

// phases are the headlines of a move's steps.
var phases = map[move.Phase]string{
	move.Preparing: "The target checks whether it can run the job",
	move.Releasing: "The source stops the job",
	move.Starting:  "The target starts the job",
	move.Tidying:   "The source is told to forget the job",
	move.Returning: "The job returns to the source",
	move.Undoing:   "The target is told to forget the job",
	move.Moved:     "The job has moved",
	move.Failed:    "The job has not moved",
}

func (f Facts) moveEntry(m move.Move) Entry {
	name := func(uid string) string { return cmp.Or(f.Clusters[uid], "a removed cluster") }
	kind, said := Move, verdict{"In progress", Busy, ""}
	hasArrived := m.Phase == move.Moved || m.Phase == move.Tidying
	switch {
	case hasArrived && m.IsFailover() && (m.StartsEmpty || m.StartsFrom() == "" || flink.IsNothing(m.StartsFrom())):
		said = verdict{"Failed over", Warning, "The job started without state."}
	case hasArrived && m.IsFailover():
		said = verdict{"Failed over", Warning, "The job continued from a snapshot, and read the rows after it again."}
	case hasArrived && m.Outage() > 0:
		said = verdict{"Moved", Good, "The job stood still for " + span(m.Outage()) + "."}
	case hasArrived:
		said = verdict{"Moved", Good, ""}
	case m.Canceled && isDecided(m):
		said = verdict{"Canceled", Neutral, "The job stayed in " + name(m.From) + "."}
	case isDecided(m):
		said = verdict{"Not moved", Warning, "The job stayed in " + name(m.From) + "."}
	case m.Why != "" || m.UnusableWhy != "":
		said = verdict{"Blocked", Warning, "The steps say why it does not go on."}
	}
	if m.IsFailover() {
		kind = Failover
	}
	e := said.entry(kind, m.Began, fmt.Sprintf("%s from %s to %s.", kind, name(m.From), name(m.To)))
	if isReplacement := m.IsFailover() && m.By == "hub" && name(m.From) == name(m.To) && !m.LostTerms; isReplacement {
		e = said.entry(kind, m.Began, fmt.Sprintf("Cluster %s was replaced.", name(m.To)))
	}
	if e.By = m.By; isDecided(m) {
		e.EndedAt = cmp.Or(m.RunsAt, m.Since)
	}
	for _, s := range m.Steps {
		e.Steps = append(e.Steps, flink.Transition{At: s.At, Situation: string(s.Phase), Headline: phases[s.Phase]})
	}
	if n := len(e.Steps); n > 0 {
		e.Steps[n-1].Message = cmp.Or(m.Why, m.UnusableWhy)
	}
	return e
}

func decisionEntry(d flink.Decision) Entry {
	kind, who := Healing, "Healing"
	switch d.By {
	case flink.ByAutoscale:
		kind, who = Scaling, "Autoscaling"
	case flink.ByUse:
		kind = Scaling
		who = "The agent"
	case flink.ByHealing:
	default:
		who = "The agent of the job's last cluster"
	}
	var changes []string
	for _, c := range d.Changes {
		changes = append(changes, fmt.Sprintf("%s from %s to %s", strings.TrimPrefix(c.Field, "spec."), cmp.Or(c.Before, "its default"), cmp.Or(c.After, "its default")))
	}
	did, tone := "changed "+strings.Join(changes, ", and "), Neutral
	switch {
	case d.Outcome == flink.Stopped:
		did, tone = "stopped the job", Critical
	case d.Outcome == flink.Advised && len(changes) > 0:
		did, tone = "advised to change "+strings.Join(changes, ", and "), Warning
	case len(changes) == 0 && d.By == flink.ByUse:
		did = "could not change the CPU that the job reserves"
	case len(changes) == 0:
		did, tone = "found a problem, and changed nothing", Warning
	case d.Outcome == flink.Trying:
		tone = Busy
	case d.Outcome == flink.Proven, d.Outcome == flink.Accepted:
		tone = Good
	case d.Outcome == flink.Undone:
		tone = Warning
	}
	e := verdict{outcome: string(d.Outcome), tone: tone}.entry(kind, d.At, who+" "+did+".")
	e.Decision, e.EndedAt = d.ID, d.EndedAt
	return e
}
