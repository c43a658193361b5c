package timeline

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// maxCursors is for how many clusters a Log knows what it has read. A move that fails returns to the cluster before.
const maxCursors = 4

// Log is what the agents of a job have reported of it. Values are replaced, never changed. Its JSON form is stored.
type Log struct {
	Episodes []Episode        `json:",omitempty"` // oldest first
	Refused  []RefusedVersion `json:",omitempty"` // oldest first
	Cursors  []Cursor         `json:",omitempty"` // the one that was read last is last

	// Of the last step; 0: not known.
	Term, Generation, Restart, Run int32
	Rest                           Outcome `json:",omitzero"` // empty: the last step left the job in a change or a failure
}

// RefusedVersion is a generation that the job does not run, and why: Refused or RolledBack.
type RefusedVersion struct {
	Generation int32
	Outcome    Outcome
}

// Cursor is the last transition that was read of a cluster.
type Cursor struct {
	Cluster   string
	At        time.Time
	Situation string
	State     flink.JobState
}

// step is a transition, with what its report adds to it.
type step struct {
	flink.Transition
	term, restart int32
	heardAt       time.Time
}

// HasNews reports whether a status can add to a Log that has read the status before.
func HasNews(before, st flink.Status) bool {
	type position struct {
		term, generation, restart int32
		last                      Cursor
	}
	positionOf := func(st flink.Status) position {
		return position{st.Term, st.RecordedGeneration, st.RecordedRestart, cursorAfter("", st.Transitions)}
	}
	return positionOf(before) != positionOf(st)
}

// With is a log with what is new in a status of the cluster that holds the job. heardAt is by the hub's clock.
func (l Log) With(cluster string, st flink.Status, heardAt time.Time) Log {
	if st.State == "" || st.Gone || st.Term < l.Term {
		return l
	}
	l.Episodes, l.Refused = slices.Clone(l.Episodes), slices.Clone(l.Refused)
	unread, hasGap := l.unread(cluster, st.Transitions)
	if hasGap {
		l.addGap(unread[0].At, heardAt)
	}
	for _, s := range l.stepsOf(unread, st, heardAt) {
		l.add(s)
	}
	l.noteRefusal(st)
	l.Cursors = slices.DeleteFunc(slices.Clone(l.Cursors), func(c Cursor) bool { return c.Cluster == cluster })
	l.Cursors = append(l.Cursors[max(0, len(l.Cursors)+1-maxCursors):], cursorAfter(cluster, st.Transitions))
	l.trim()
	return l
}

// WithCauses is a log in which the last failure of each group is the cause of the episode that it happened in.
func (l Log) WithCauses(failed []flink.FailureGroup) Log {
	l.Episodes = slices.Clone(l.Episodes)
	for _, g := range failed {
		i := slices.IndexFunc(l.Episodes, func(e Episode) bool {
			return e.Term == g.Run.Term && e.Kind != Unseen && (e.Outcome == "" || e.Ended.After(g.Last) || e.Ended.Equal(g.Last) && e.Outcome != Running)
		})
		if i >= 0 && g.Cause != (flink.Quote{}) {
			l.Episodes[i].Cause = g.Cause
		}
	}
	return l
}

// RefusalOf is Refused or RolledBack for a generation that the job does not run for that reason, and otherwise empty.
func (l Log) RefusalOf(generation int32, job flink.Job) Outcome {
	if i := l.indexOfRefused(generation); i >= 0 {
		return l.Refused[i].Outcome
	}
	if generation == job.Generation && job.Fallback.IsRefused() { // an older agent gets only the version that runs
		return Refused
	}
	return ""
}

func cursorAfter(cluster string, transitions []flink.Transition) Cursor {
	if len(transitions) == 0 {
		return Cursor{Cluster: cluster}
	}
	last := transitions[len(transitions)-1]
	return Cursor{Cluster: cluster, At: last.At.UTC(), Situation: last.Situation, State: last.State}
}

// unread are the transitions after a cluster's cursor. hasGap: others may have left the status before the hub heard of them.
func (l Log) unread(cluster string, all []flink.Transition) (unread []flink.Transition, hasGap bool) {
	known := slices.IndexFunc(l.Cursors, func(c Cursor) bool { return c.Cluster == cluster })
	for i, t := range slices.Backward(all) {
		isRead := known >= 0 && cursorAfter(cluster, all[:i+1]) == l.Cursors[known]
		if isRead || t.Situation == string(plan.Standby) { // until then another cluster had the job
			return all[i+1:], false
		}
	}
	if known < 0 {
		return all, false
	}
	unread = slices.DeleteFunc(slices.Clone(all), func(t flink.Transition) bool { return t.At.Before(l.Cursors[known].At) })
	return unread, len(unread) == flink.MaxTransitions && known == len(l.Cursors)-1
}

// stepsOf gives each transition a generation and a restart. Where the agent does not say them, those of its status begin after
// the job was last at rest. An order that changed no situation gets a step of its own.
func (l Log) stepsOf(unread []flink.Transition, st flink.Status, heardAt time.Time) []step {
	newest := 0
	for i, t := range unread[:max(0, len(unread)-1)] {
		if restOf(t) != "" {
			newest = i + 1
		}
	}
	var steps []step
	last := step{Generation: l.Generation, term: l.Term, restart: l.Restart}
	for i, t := range unread {
		s := step{Transition: t, term: st.Term, restart: l.Restart, heardAt: heardAt}
		if i >= newest || l.Term == 0 {
			s.restart = st.RecordedRestart
		}
		switch {
		case t.Generation != 0:
		case i >= newest || st.RecordedGeneration == 1:
			s.Generation = st.RecordedGeneration
		default:
			s.Generation = l.Generation
		}
		steps, last = append(steps, s), s
	}
	if last.Generation < st.RecordedGeneration || last.restart < st.RecordedRestart || last.term < st.Term {
		t := flink.Transition{At: st.AsOf, Situation: st.Situation, State: st.State, Message: st.Message, Run: st.Run, Generation: st.RecordedGeneration}
		steps = append(steps, step{Transition: t, term: st.Term, restart: st.RecordedRestart, heardAt: heardAt})
	}
	return steps
}

// noteRefusal takes from a status which generation is refused, or runs after all.
func (l *Log) noteRefusal(st flink.Status) {
	switch i := l.indexOfRefused(st.RecordedGeneration); {
	case st.Situation == string(plan.PreflightRefused) && st.ObservedGeneration < st.RecordedGeneration && i < 0:
		l.markRefused(st.RecordedGeneration, Refused)
	case st.Situation == string(plan.InSync) && st.ObservedGeneration == st.RecordedGeneration && i >= 0:
		l.Refused = slices.Delete(l.Refused, i, i+1)
	}
}

func (l *Log) markRefused(generation int32, outcome Outcome) {
	if i := l.indexOfRefused(generation); i >= 0 {
		l.Refused[i].Outcome = outcome
	} else if generation > 0 {
		l.Refused = append(l.Refused, RefusedVersion{generation, outcome})
	}
}

func (l Log) indexOfRefused(generation int32) int {
	return slices.IndexFunc(l.Refused, func(v RefusedVersion) bool { return v.Generation == generation })
}
