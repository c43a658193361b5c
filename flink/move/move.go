package move

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Phase is how far a move has come.
type Phase string

// The phases.
const (
	Preparing Phase = "Preparing" // the target checks whether it can run the job
	Releasing Phase = "Releasing" // the source stops the job with a savepoint
	Starting  Phase = "Starting"  // the target starts it from there
	Tidying   Phase = "Tidying"   // the source forgets the job
	Returning Phase = "Returning" // the target stops what it began, for the source to go on
	Undoing   Phase = "Undoing"   // the job is at the source, and the target forgets it
	Moved     Phase = "Moved"     // over: the job is at the target
	Failed    Phase = "Failed"    // over: the job is at the source
)

// Kind is what a move is for.
type Kind string

// The kinds.
const (
	Ordinary Kind = ""
	Rescue   Kind = "rescue" // the source is lost
	Trial    Kind = "trial"  // the job stays: only the target is checked
)

// Limits of phases.
const (
	PrepareWithin = 15 * time.Minute
	ReleaseWithin = 30 * time.Minute // as long as a savepoint may take
	StartWithin   = 15 * time.Minute
	AskAgainAfter = 30 * time.Second // a target that could not take a job over whose cluster is lost
)

// Move is a job on its way from one cluster to another, or one that was.
type Move struct {
	ID       string
	Kind     Kind   `json:",omitzero"`
	From, To string // uids of the clusters; of a Rescue to the one that took the place of the lost one they are the same
	Term     int32  // of the job at the source
	Arrival  int32  `json:",omitzero"` // its term at the target; 0: the next, as hubs once gave it
	Phase    Phase
	Since    time.Time // of Phase
	Canceled bool      `json:",omitzero"` // a person wants the job to stay
	// SourceRestart and TargetRestart count the last orders of the move to each end: who has recorded one speaks of it.
	SourceRestart, TargetRestart int32
	By                           string
	Snapshot                     string      `json:",omitempty"` // that the job starts from next; empty: without state
	SnapshotAt                   time.Time   `json:",omitzero"`  // of a Rescue: what the job did since is done again
	Below                        string      `json:",omitempty"` // of a Rescue: the job's directory in the state storage
	EarlierTerm                  int32       `json:",omitzero"`  // of a Rescue: a term that was lost before, if the job has saved nothing since
	Chosen                       string      `json:",omitempty"` // of a Rescue: a person's choice instead of Snapshot, or flink.FromNothing
	Unusable                     string      `json:",omitempty"` // of a Rescue: the last snapshot that the job could not start from, and
	UnusableWhy                  string      `json:",omitempty"` // the reason
	Fences                       bool        `json:",omitzero"`  // the target is asked to watch the source's term in Below, and in a Rescue to fence it
	Final                        bool        `json:",omitzero"`  // of a Rescue: Snapshot was chosen behind the fence, and no later one may replace it
	Missing                      bool        `json:",omitzero"`  // of a Rescue: Unusable could not be read, so no task started from it
	Until                        time.Time   `json:",omitzero"`  // of a Trial that is a watch: its run stands by until then at most
	Storage                      string      `json:",omitempty"` // what is known of the target's, see flink.LifeSign
	Spec                         *flink.Spec `json:",omitempty"` // that the job has at the end where it is not; nil: the same
	Asked                        int32       `json:",omitzero"`  // how often the target was asked again whether it can run the job
	Why                          string      `json:",omitempty"` // it did not come to its end, or does not go on
	Ready                        bool        `json:",omitzero"`  // the target could run the job
	Began                        time.Time   // with Preparing
	StopsAt                      time.Time   `json:",omitzero"` // when the source was told to stop the job; of a Rescue, when it was last heard of
	RunsAt                       time.Time   `json:",omitzero"` // when the job was seen to run at the target
	Steps                        []Step      `json:",omitempty"`
}

// Step is when a phase began.
type Step struct {
	Phase Phase
	At    time.Time
}

// Begin gives a move its first phase.
func Begin(m Move, now time.Time) Move {
	m.Began = now
	return m.to(Preparing, Facts{Now: now}, "")
}

// Over reports whether nothing of a move is left to do.
func (m Move) Over() bool { return m.Phase == Moved || m.Phase == Failed }

// Settled reports whether it is certain in which cluster the job stays.
func (m Move) Settled() bool {
	return m.Over() || m.Phase == Tidying || m.Phase == Undoing || m.Kind == Rescue && m.Phase == Starting
}

// Outage is for how long the job did not work; 0: it is not known.
func (m Move) Outage() time.Duration {
	if m.StopsAt.IsZero() || m.RunsAt.IsZero() {
		return 0
	}
	return m.RunsAt.Sub(m.StopsAt)
}

// ArrivalTerm is the term of the job at the target.
func (m Move) ArrivalTerm() int32 { return cmp.Or(m.Arrival, m.Term+1) }

// Request is the id of what the target was last asked for.
func (m Move) Request() string {
	if m.Asked == 0 {
		return m.ID
	}
	return fmt.Sprintf("%s-%d", m.ID, m.Asked)
}

// Replaces reports whether the job stays in its cluster, whose agent and storage were replaced.
func (m Move) Replaces() bool { return m.From == m.To }

// Facts are what both ends last said, each of its own term; the zero Status: nothing yet.
type Facts struct {
	Source, Target         flink.Status
	SourceGone, TargetGone bool // the cluster has forgotten the job
	Stateful               bool
	Suspended              bool // the job is to stay suspended
	Now                    time.Time
}

// Next is the move after what is known now. changed: there is something to record and to tell.
func Next(m Move, f Facts) (next Move, changed bool) {
	next = m.after(f)
	return next, next.Phase != m.Phase || next.Asked != m.Asked || next.Why != m.Why || next.Ready != m.Ready || next.Storage != m.Storage
}

func (m Move) after(f Facts) Move {
	switch m.Phase {
	case Preparing:
		if m.Kind == Rescue {
			return m.found(f)
		}
		if m.Watches() {
			return m.watched(f)
		}
		return m.prepared(f)
	case Releasing:
		return m.released(f)
	case Starting:
		return m.started(f)
	case Returning:
		return m.stopped(f)
	case Tidying:
		if f.SourceGone {
			return m.to(Moved, f, "")
		}
	case Undoing:
		if f.TargetGone {
			return m.to(Failed, f, m.Why)
		}
	case Moved, Failed:
	}
	return m
}

func (m Move) late(f Facts, limit time.Duration) bool { return f.Now.Sub(m.Since) > limit }

func (m Move) prepared(f Facts) Move {
	c := f.Target.Check
	told := c.ID == m.Request() && c.Done
	switch {
	case m.Canceled:
		return m.to(Undoing, f, canceled)
	case told && !c.Passed && m.outlived(f.Source) && !m.late(f, PrepareWithin):
		m.Snapshot = f.Source.Snapshot.Path
		m.Asked++
	case told && !c.Passed:
		return m.to(Undoing, f, c.Explanation())
	case told && m.Kind == Trial && m.Fences && !m.probed(f) && !m.late(f, PrepareWithin):
	case told && m.Kind == Trial:
		m.Ready, m.Storage = true, m.Sign(f.Target).Storage
		return m.to(Undoing, f, "")
	case told:
		m.Ready, m.StopsAt = true, f.Now
		return m.to(Releasing, f, "")
	case m.late(f, PrepareWithin):
		return m.to(Undoing, f, fmt.Sprintf("the other cluster was not ready within %s: %s", PrepareWithin, orNothing(f.Target.Message)))
	}
	return m
}

// outlived reports whether the run has ended whose checkpoint the target was to check. Flink deletes its checkpoints at a stop.
func (m Move) outlived(source flink.Status) bool {
	_, checkpoint := flink.CheckpointID(m.Snapshot)
	return checkpoint && !source.Snapshot.IsZero() && path.Dir(source.Snapshot.Path) != path.Dir(m.Snapshot)
}

func (m Move) released(f Facts) Move {
	s := f.Source
	stopped := (s.State == flink.Suspended || m.saved(s)) && s.Term == m.Term && s.RecordedRestart >= m.SourceRestart
	switch {
	case m.Canceled:
		return m.to(Undoing, f, canceled)
	case stopped && f.Stateful && s.Snapshot.IsZero() && s.Run > 0:
		return m.to(Undoing, f, "the job stopped without a snapshot")
	case stopped:
		if !f.Stateful {
			m.Snapshot = ""
		} else if !s.Snapshot.IsZero() { // a job that never started here keeps the snapshot that it came with
			m.Snapshot = s.Snapshot.Path
		}
		return m.to(Starting, f, "")
	case s.State == flink.Finished:
		return m.to(Undoing, f, "the job has finished")
	case m.late(f, ReleaseWithin):
		return m.to(Undoing, f, fmt.Sprintf("the first cluster did not stop the job within %s: %s", ReleaseWithin, orNothing(s.Message)))
	}
	return m
}

// saved reports whether the job has ended with its savepoint, and only processes without a job are left of its run.
func (m Move) saved(s flink.Status) bool {
	return s.State == flink.Suspending && s.Situation == "OldRunNotEnded" && s.Snapshot.Kind == flink.KindSavepoint && s.Snapshot.Path != m.Snapshot
}

func (m Move) started(f Facts) Move {
	t := f.Target
	up := (t.State == flink.Running || t.State == flink.Finished || t.Situation == "Unstable") && t.Restored.Proven
	if f.Suspended {
		up = t.State == flink.Suspended && t.Situation != "Standby"
	}
	if m.Kind == Rescue && t.State == flink.Failed && termOf(t.Snapshot.Path) == m.ArrivalTerm() && t.Snapshot.Path != m.StartsFrom() {
		up = true // it ran unseen, and its state is newer than any that the lost cluster left
	}
	var why string
	switch {
	case up && t.Term == m.ArrivalTerm():
		m.RunsAt = f.Now
		if m.Kind == Rescue {
			return m.to(Moved, f, "") // who is lost forgets the job when it comes back
		}
		return m.to(Tidying, f, "")
	case m.Kind == Rescue && t.State == flink.Failed && t.Term == m.ArrivalTerm() && t.RecordedRestart >= m.TargetRestart:
		return m.searchAgain(f)
	case m.Kind == Rescue:
		return m // there is nothing to go back to
	case m.Canceled:
		why = canceled
	case t.State == flink.Failed && t.Term == m.ArrivalTerm():
		why = t.Message
	case m.late(f, StartWithin):
		why = fmt.Sprintf("the job did not start there within %s: %s", StartWithin, orNothing(t.Message))
	default:
		return m
	}
	m.TargetRestart++
	return m.to(Returning, f, why)
}

// stopped waits for the target's own word: nothing else proves that nothing of the job runs there. It may have written a newer
// snapshot.
func (m Move) stopped(f Facts) Move {
	t := f.Target
	if t.State != flink.Suspended || t.Term != m.ArrivalTerm() || t.RecordedRestart < m.TargetRestart {
		return m
	}
	if !t.Snapshot.IsZero() && f.Stateful {
		m.Snapshot = t.Snapshot.Path
	}
	return m.to(Undoing, f, m.Why)
}

const canceled = "canceled"

func (m Move) to(p Phase, f Facts, why string) Move {
	if m.Phase != p {
		m.Steps = append(slices.Clip(m.Steps), Step{p, f.Now})
	}
	m.Phase, m.Since, m.Why = p, f.Now, why
	return m
}

func orNothing(text string) string {
	if text == "" {
		return "it has reported nothing"
	}
	return text
}
