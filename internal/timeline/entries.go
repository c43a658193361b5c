package timeline

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

// The further kinds of entries.
const (
	Create   Kind = "Create"
	Suspend  Kind = "Suspend"
	Resume   Kind = "Resume"
	Move     Kind = "Move"
	Failover Kind = "Failover"
	Healing  Kind = "Healing"
	Scaling  Kind = "Scaling"
	Request  Kind = "Request"
)

// Tone is how an entry is to be taken.
type Tone string

// The tones.
const (
	Good     Tone = "good"
	Busy     Tone = "busy"
	Warning  Tone = "warning"
	Critical Tone = "critical"
	Neutral  Tone = "neutral"
)

// Entry is one thing that happened to a job.
type Entry struct {
	At, EndedAt  time.Time
	Kind         Kind
	Outcome      string // for people
	Tone         Tone
	Headline     string
	By           string
	Generation   int32 // that it created
	Decision     int32
	Cause        flink.Quote
	Steps        []flink.Transition
	OmittedSteps int32
}

// Version is one generation of a job.
type Version struct {
	Generation int32
	At         time.Time
	By         string
	Fields     []string // that differ from the version before
	Suspended  bool
	RollbackTo int32             // 0: it is no rollback
	Allows     flink.StateChange // that the version before lacked; zero: none
}

// Facts are all that the hub has of a job's past. Lists begin with the oldest.
type Facts struct {
	Job       flink.Job
	Log       Log
	Versions  []Version
	Moves     []move.Move
	Clusters  map[string]string // names, by uid
	Decisions []flink.Decision
}

// Entries tell what happened to a job, the newest first. An episode that carries out a version, a move or a decision is a part of
// that entry.
func Entries(f Facts) []Entry {
	rest := unclaimed(slices.Clone(f.Log.Episodes))
	var entries []Entry
	for _, v := range f.Versions {
		if f.isMadeByMove(v) {
			continue
		}
		own := rest.claim(func(e Episode) bool { return e.Generation == v.Generation && carriesOutVersion(e) })
		entries = append(entries, f.versionEntry(v, own).with(own))
	}
	for _, m := range f.Moves {
		entries = append(entries, f.moveEntry(m).with(rest.claim(func(e Episode) bool { return carriesOutMove(e, m) })))
	}
	for i, d := range f.Decisions {
		own := rest.claim(func(e Episode) bool {
			isBeforeNext := i == len(f.Decisions)-1 || e.Began.Before(f.Decisions[i+1].At)
			return e.Kind == Tuning && !e.Began.Before(d.At) && isBeforeNext
		})
		entries = append(entries, decisionEntry(d).with(own))
	}
	entries = append(entries, f.seekEntries(&rest)...)
	for _, e := range rest {
		entries = append(entries, episodeEntry(e).with([]Episode{e}))
	}
	entries = append(entries, f.requestEntries()...)
	slices.SortStableFunc(entries, func(a, b Entry) int { return a.At.Compare(b.At) })
	slices.Reverse(entries)
	return entries
}

// unclaimed are the episodes that no entry has yet.
type unclaimed []Episode

func (u *unclaimed) claim(belongs func(Episode) bool) (claimed []Episode) {
	*u = slices.DeleteFunc(*u, func(e Episode) bool {
		if belongs(e) {
			claimed = append(claimed, e)
			return true
		}
		return false
	})
	return claimed
}

// with adds the steps and the cause of some episodes. A cause that a change got over is left out.
func (e Entry) with(episodes []Episode) Entry {
	for _, own := range episodes {
		e.Steps, e.OmittedSteps = slices.Concat(e.Steps, own.Steps), e.OmittedSteps+own.OmittedSteps
		if own.Kind == Failure || own.Outcome != Running {
			e.Cause = own.Cause
		}
	}
	for i, t := range e.Steps {
		if t.Headline == "" { // of an older agent
			e.Steps[i].Headline = report.Headline(flink.Status{State: t.State, Situation: t.Situation})
		}
	}
	slices.SortStableFunc(e.Steps, func(a, b flink.Transition) int { return a.At.Compare(b.At) })
	return e
}

func carriesOutVersion(e Episode) bool {
	isFirstStart := e.Kind == Start && e.Term == 1
	return isFirstStart || e.Kind == Edit
}

func (f Facts) isMadeByMove(v Version) bool {
	onlyCluster := slices.Equal(v.Fields, []string{"spec.cluster"})
	return onlyCluster && slices.ContainsFunc(f.Moves, func(m move.Move) bool { return isDuring(v.At, m) })
}

func carriesOutMove(e Episode, m move.Move) bool {
	isArrival := e.Kind == Start && e.Term == m.ArrivalTerm() && m.Phase != move.Failed
	return isArrival || e.isChange() && e.Kind != Tuning && isDuring(e.HeardAt, m)
}

// isDuring takes a time by the hub's clock. A failover is over only when the lost cluster is back, but the job is free long before.
func isDuring(at time.Time, m move.Move) bool {
	end := m.RunsAt
	if end.IsZero() && isDecided(m) {
		end = m.Since
	}
	return !at.Before(m.Began) && (end.IsZero() || !at.After(end))
}

// isDecided reports whether the job runs in the target of a move, or stays in its source.
func isDecided(m move.Move) bool { return m.Settled() && m.Phase != move.Starting }
