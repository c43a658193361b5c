package move

import (
	"cmp"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	auto "github.com/waterwheel-io/waterwheel/flink/failover"
)

// Phase is how far a move has come.
type Phase string

// The phases.
const (
	Preparing Phase = "Preparing" // the target checks whether it can run the job
	Releasing Phase = "Releasing" // the source stops the job, with a savepoint or at a checkpoint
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
	Rescue   Kind = "rescue" // a failover
	Trial    Kind = "trial"  // a check or a witness
)

// Limits of phases.
const (
	PrepareWithin = 15 * time.Minute
	ReleaseWithin = 30 * time.Minute // as long as a savepoint may take
	StartWithin   = 15 * time.Minute
	AskAgainAfter = 30 * time.Second // a target that could not take a job over whose cluster is lost
)

// Move is the stored form of a move, a failover, a check and a witness. Only this package changes one.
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
	Chosen                       string      `json:",omitempty"` // a person's choice instead of Snapshot, or flink.FromNothing
	Unusable                     string      `json:",omitempty"` // of a Rescue: the last snapshot that the job could not start from, and
	UnusableWhy                  string      `json:",omitempty"` // the reason
	Fences                       bool        `json:",omitzero"`  // the target is asked to watch the source's term in Below, and in a Rescue to fence it
	Final                        bool        `json:",omitzero"`  // of a Rescue: Snapshot was chosen behind the fence, and no later one may replace it
	Doubted                      string      `json:",omitzero"`  // of a Rescue: the job came with this snapshot, and only a person may choose it
	StartsEmpty                  bool        `json:",omitzero"`  // of a Rescue: its version is stateless, so the job only keeps Snapshot
	PassedAt                     time.Time   `json:",omitzero"`  // of a Rescue: since when it waits for a list that it can do without
	ChoiceGivenIn                int32       `json:",omitzero"`  // of a Rescue: the first term that was told to start from Chosen
	HeadWasKnown                 bool        `json:",omitzero"`  // of a Rescue: the source knew the job's head when it last had its record
	Missing                      bool        `json:",omitzero"`  // of a Rescue: Unusable could not be read
	LostTerms                    bool        `json:",omitzero"`  // of a Rescue: the job may have had terms that the hub does not know
	Watched                      int32       `json:",omitzero"`  // of a Rescue: such a term, whose traces the target reads
	Wish                         Wish        `json:",omitzero"`  // a person's choice that the source may not have carried out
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

	Refused flink.RefusedChange `json:",omitzero"` // of a Rescue: the change that a person can allow, so that the job starts from Unusable
	Unheard Unheard             `json:",omitzero"` // of a Rescue
}

// Step is when a phase began.
type Step struct {
	Phase Phase
	At    time.Time
}

// kind is what each of the four does in its own way.
type kind interface {
	advance(Facts)   // to the phase that follows from what is known now
	carryOut(*draft) // adds what the job and the clusters get in the present phase
	stored() Move
}

func (m Move) read() kind {
	switch {
	case m.IsFailover():
		return m.asFailover()
	case m.Kind == Trial && !m.Until.IsZero():
		return &witness{journey: m.journey(), Below: m.Below, Until: m.Until, Storage: m.Storage, ReadyAt: m.RunsAt}
	case m.Kind == Trial:
		return &check{journey: m.journey(), Below: m.Below, Probes: m.Fences, Storage: m.Storage}
	}
	return &plannedMove{handover: m.handover()}
}

func (m Move) journey() journey {
	return journey{
		ID: m.ID, By: m.By, Asked: m.Asked, Ready: m.Ready, Snapshot: m.Snapshot,
		From: m.From, To: m.To, Term: m.Term, Arrival: m.ArrivalTerm(), SourceRestart: m.SourceRestart, TargetRestart: m.TargetRestart,
		Phase: m.Phase, Since: m.Since, Began: m.Began, Steps: m.Steps, Why: m.Why, Canceled: m.Canceled,
	}
}

func (j *journey) stored() Move {
	return Move{
		ID: j.ID, By: j.By, Asked: j.Asked, Ready: j.Ready, Snapshot: j.Snapshot,
		From: j.From, To: j.To, Term: j.Term, Arrival: j.Arrival, SourceRestart: j.SourceRestart, TargetRestart: j.TargetRestart,
		Phase: j.Phase, Since: j.Since, Began: j.Began, Steps: j.Steps, Why: j.Why, Canceled: j.Canceled,
	}
}

func (m Move) handover() handover {
	return handover{journey: m.journey(), Spec: m.Spec, Chosen: m.Chosen, Wish: m.Wish, StopsAt: m.StopsAt, RunsAt: m.RunsAt}
}

func (h *handover) stored() Move {
	m := h.journey.stored()
	m.Spec, m.Chosen, m.Wish, m.StopsAt, m.RunsAt = h.Spec, h.Chosen, h.Wish, h.StopsAt, h.RunsAt
	return m
}

func (m Move) asFailover() *failover {
	return &failover{
		handover: m.handover(), Fences: m.Fences, Storage: m.Storage, Unheard: m.Unheard,
		Below: m.Below, EarlierTerm: m.EarlierTerm, LostTerms: m.LostTerms, Watched: m.Watched,
		SnapshotAt: m.SnapshotAt, Final: m.Final, Unusable: m.Unusable, UnusableWhy: m.UnusableWhy, Missing: m.Missing, Doubted: m.Doubted,
		Refused: m.Refused, ChoiceGivenIn: m.ChoiceGivenIn, StartsEmpty: m.StartsEmpty, PassedAt: m.PassedAt, HeadWasKnown: m.HeadWasKnown,
	}
}

func (f *failover) stored() Move {
	m := f.handover.stored()
	m.Kind, m.Fences, m.Storage = Rescue, f.Fences, f.Storage
	m.Below, m.EarlierTerm, m.LostTerms, m.Watched = f.Below, f.EarlierTerm, f.LostTerms, f.Watched
	m.SnapshotAt, m.Final, m.Unusable, m.UnusableWhy, m.Missing = f.SnapshotAt, f.Final, f.Unusable, f.UnusableWhy, f.Missing
	m.Doubted, m.ChoiceGivenIn = f.Doubted, f.ChoiceGivenIn
	m.Refused = f.Refused
	m.Unheard = f.Unheard
	m.StartsEmpty = f.StartsEmpty
	m.HeadWasKnown = f.HeadWasKnown
	m.PassedAt = f.PassedAt
	return m
}

func (c *check) stored() Move {
	m := c.journey.stored()
	m.Kind, m.Below, m.Fences, m.Storage = Trial, c.Below, c.Probes, c.Storage
	return m
}

func (w *witness) stored() Move {
	m := w.journey.stored()
	m.Kind, m.Below, m.Fences, m.Storage, m.Until, m.RunsAt = Trial, w.Below, true, w.Storage, w.Until, w.ReadyAt
	return m
}

// IsFailover reports whether the source is taken for lost.
func (m Move) IsFailover() bool { return m.Kind == Rescue }

// Over reports whether nothing of a move is left to do.
func (m Move) Over() bool { return m.Phase == Moved || m.Phase == Failed }

// Settled reports whether it is certain in which cluster the job stays.
func (m Move) Settled() bool {
	return m.Over() || m.Phase == Tidying || m.Phase == Undoing || m.IsFailover() && m.Phase == Starting
}

// Watches reports whether a witness stands by for a job whose cluster is silent.
func (m Move) Watches() bool { return m.Phase == Preparing && !m.Until.IsZero() }

// Replaces reports whether the job stays in its cluster, and only gets a new term there.
func (m Move) Replaces() bool { return m.From == m.To }

// CanBeCanceled is false for a failover that has nowhere to go back to, and has not found the job's state yet.
func (m Move) CanBeCanceled() bool { return !m.Replaces() || m.Ready }

// LastStartFailed reports whether the target of a failover has said that it could not start from the state that it was given last.
// Without that word, a run may have saved a newer state unseen, which only the next search finds.
func (m Move) LastStartFailed() bool {
	return m.Ready && m.UnusableWhy != "" && sameSnapshot(m.Unusable, m.asFailover().startsFrom())
}

// PartOf is the part that a cluster has in the move, which has been silent since a time.
func (m Move) PartOf(cluster string, silentSince time.Time) auto.Move {
	leaving := m.From == cluster && (m.Phase == Preparing || m.Phase == Releasing)
	switch {
	case m.IsFailover() && !m.Settled():
		return auto.FailingOver
	case m.IsFailover() && m.Canceled && m.Since.After(silentSince):
		return auto.FailoverCanceled
	case m.Settled():
		return auto.NoMove
	case leaving && m.Canceled:
		return auto.LeavingCanceled
	case leaving:
		return auto.Leaving
	}
	return auto.Arriving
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
func (m Move) Request() string { return new(m.journey()).request() }

// Sign is what the target says it has seen of the source's term; zero: nothing yet.
func (m Move) Sign(target flink.Status) flink.LifeSign { return new(m.journey()).sign(target) }

// StartsFrom is the snapshot that the target starts the job from.
func (m Move) StartsFrom() string { return cmp.Or(m.Chosen, m.Snapshot) }

// Begin gives a move its first phase.
func Begin(m Move, now time.Time) Move {
	m.Began = now
	return m.inPhase(Preparing, now, "")
}

// Abort is the move ended at once, with nothing left to do for it.
func (m Move) Abort(now time.Time, why string) Move { return m.inPhase(Failed, now, why) }

// Retry is a failover after a person has changed something.
func (m Move) Retry(now time.Time) Move {
	f := m.asFailover()
	f.retry(now)
	return f.stored()
}

// Resumed is the move in a hub that was restored: the age of the backup does not count against the limit of its phase. A failover
// that waits drops a person's choice of state, since no agent can tell whether that was withdrawn after the backup.
func (m Move) Resumed(now time.Time) Move {
	if m.IsFailover() && m.Phase == Preparing {
		m.Chosen = ""
	}
	return m.inPhase(m.Phase, now, m.Why)
}

func (m Move) inPhase(p Phase, now time.Time, why string) Move {
	j := m.journey()
	j.enter(p, now, why)
	m.Phase, m.Since, m.Steps, m.Why = j.Phase, j.Since, j.Steps, j.Why
	return m
}

// Facts are what both ends last said, each of its own term; the zero Status: nothing yet.
type Facts struct {
	Source, Target         flink.Status
	SourceGone, TargetGone bool // the cluster has forgotten the job
	Stateful               bool
	Suspended              bool // the job is to stay suspended
	Now                    time.Time
	Named                  []string // what the job's spec and its last restart say to start from
	ChangesStorage         bool     // the source may write to another state storage than it last reported
	MayHaveRunElsewhere    bool     // in a term that the hub has lost
	// CalledOff is what the last restart named, if that was refused or withdrawn. A run may have tried it all the same.
	CalledOff string
	// endedOrigin is what the source's last run started from, if a person has ended the last restart that named it.
	endedOrigin string
	// sourceHadRestart is set if the open restart is older than the move, so that a run at the source can have tried it.
	sourceHadRestart bool
	// arrivedEmpty is set if the job came to the source without state, as a person had asked, and no run is known since.
	arrivedEmpty bool
	// nextUnheard is the generation to try next if the target has failed for lack of a version that takes the job's state; 0: none.
	nextUnheard int32
	// RestartCanWait is set if the job has an open restart, and goes to an agent that keeps it open.
	RestartCanWait bool
	// ArrivesSuspended is Suspended for the spec that the job gets at the target.
	ArrivesSuspended bool
	// KeepsHead is set if the target keeps the state of a job whose version is stateless.
	KeepsHead bool
	// Head is the job's state as its cluster has last reported it.
	Head flink.Head
	// OrderedStateless says that the lost cluster can have started a stateless version.
	OrderedStateless bool
}

// Next is the move after what is known now. changed: there is something to record and to tell.
func Next(m Move, f Facts) (next Move, changed bool) {
	k := m.read()
	k.advance(f)
	next = k.stored()
	knowsMore := next.Ready != m.Ready || next.Storage != m.Storage || !next.PassedAt.Equal(m.PassedAt)
	return next, next.Phase != m.Phase || next.Asked != m.Asked || next.Why != m.Why || knowsMore
}
