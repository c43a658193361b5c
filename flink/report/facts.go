package report

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Facts are all that a report follows from.
type Facts struct {
	Job     Job
	Status  flink.Status // the last report of its agent; without a State: there is none
	Cluster Cluster
	Nack    *Nack // nil: the agent has accepted the newest order
	Move    *Move // the one under way, or else the last one; nil: none
	Restore *Restore
	Auto    AutoFailover
	Lag     Lag
	Scrub   flink.Scrub
	Caller  Rights
	Accepts *Commands // nil: not known, and guessed from the other facts
	Secrets []string  // the names of those that the job uses
	Now     time.Time

	// SnapshotError is what the agent could not do for the job's snapshots. It can quote the job's storage.
	SnapshotError string

	// SlotsAtRisk are those that the job may leave behind with the change that is refused.
	SlotsAtRisk flink.Slots

	reported flink.Status // Status before the hub's conditions
}

// Job is what the hub has saved of a job.
type Job struct {
	Name, Tenant        string
	Generation, Restart int32
	CreatedAt           time.Time
	Suspended, Deleting bool
	IsSQL               bool
	SharesFlink         bool
	StateIsOnHeap       bool // known only while its state grows
	HasOtherVersion     bool // one that ran differs from the spec
	EditedSinceUndelete bool // the version that it came back with still has its state, and differs from the spec
	RunsEqualSpec       bool // the earlier generation that runs has the same spec as the newest
	LacksLastVersion    bool // a restored hub has lost the spec before the newest; known only during a failover
	// LeftState is the last snapshot of a deleted job of its name, which this job did not start from; empty: none.
	LeftState string
	// PlainPassword is a variable whose value stands in the spec, and that is used as a password; empty: none.
	PlainPassword string
	// MemoryForCache is the size that its TaskManagers need for a full cache of the state backend; empty: they have it.
	MemoryForCache string
	// ClosedSecret is a secret of the job that is not sealed for the key of the cluster of its next run; empty: none.
	ClosedSecret string
	// RolloutWaitsUntil is when the window of its cluster opens, if a rollout waits for that; zero: none does.
	RolloutWaitsUntil time.Time
	// AcknowledgedLoss is when the possible loss of output was found that a person has accepted; zero: none.
	AcknowledgedLoss time.Time
}

// Freshness is how much the last report of a cluster is worth.
type Freshness string

// The freshnesses.
const (
	Live   Freshness = "live"
	Stale  Freshness = "stale"  // it may have changed since
	Frozen Freshness = "frozen" // the cluster was removed
)

// Cluster is the one that has the job.
type Cluster struct {
	Name      string
	Freshness Freshness
	Invited   bool      // its agent has not joined yet
	Lost      bool      // it is stale, and the hub has run long enough for its agent to connect
	LastSeen  time.Time // zero: not since the hub started
	// NoAPIServerSince is set while its agent says that the API server does not answer. The cluster is stale then, and not lost.
	NoAPIServerSince time.Time
	// HasOneOwner: it belongs to the job's tenant alone.
	HasOneOwner bool
	// Refusal is why the hub does not let its agent in, for an admin of the hub; empty: it does.
	Refusal  string
	Remedies []flink.Remedy // for Refusal
}

// Nack is an agent's refusal of an order.
type Nack struct {
	Code, Text string
	Permanent  bool
	At         time.Time
}

// Move is a move or a failover.
type Move struct {
	From, To, Phase string
	Since           time.Time // in this phase
	Failover        bool
	AfterRestore    bool // the failover is for terms that a restored hub has lost, and not for a lost cluster
	Replaced        bool // the failover is to the agent or cluster that took the place of a lost one
	Undecided       bool // it is not certain yet in which cluster the job stays
	Cancelable      bool
	TargetIsLive    bool
	TargetIsRemoved bool
	TargetHasJob    bool
	Obstacle        string // why the target cannot run the job; it can quote the job

	FromLacksAPIServer bool
	NeedsSnapshot      bool // the job's own state is gone or not known, so no other spec lets the target start it

	Refused flink.RefusedChange // for which the target of a failover did not start the job
}

// The phases of a move that a report tells apart.
const (
	preparing = "Preparing"
	releasing = "Releasing"
	starting  = "Starting"
	returning = "Returning"
	moved     = "Moved"
)

// UnderWay reports whether a job in this phase of a move does not work in its final cluster yet.
func UnderWay(phase string) bool {
	return phase == preparing || phase == releasing || phase == starting || phase == returning
}

func (m *Move) isUnderWay() bool   { return m != nil && UnderWay(m.Phase) }
func (m *Move) isUndecided() bool  { return m != nil && m.Undecided }
func (m *Move) awaitsTarget() bool { return m.isUndecided() && m.Failover }

// Restore is why a job cannot be changed after the hub was restored.
type Restore struct {
	Unclear  string // a reason of flink/recovery; empty: the job only waits for a cluster
	Missing  bool   // its cluster does not have it, so the last report is that of the backup
	Why      string
	Remedies []flink.Remedy
}

// AutoFailover is what stands against the automatic failover that a spec asks for, and what a witness sees.
type AutoFailover struct {
	Waits  string   // why it waits for a person, which can name sinks; empty: it does not
	Limits []string // sentences that say why it is refused; they can name sinks
	Sign   string   // what the state storage shows of the job; empty: nobody looks
}

// Lag is how far a job is behind its sources.
type Lag struct {
	Seconds float64
	AtLeast bool
	Limit   time.Duration // 0: the spec has none
}

// Rights are the roles of the caller, as far as remedies need them.
type Rights struct{ Operator, Admin, HubViewer, HubOperator, HubAdmin bool }

// AllRights are those of an admin of the hub.
func AllRights() Rights {
	return Rights{Operator: true, Admin: true, HubViewer: true, HubOperator: true, HubAdmin: true}
}

// Commands are those that the hub accepts for a job now.
type Commands struct{ Edit, Restart, Move, FailOver, CancelMove, Delete bool }

func (f *Facts) accepts() Commands {
	if f.Accepts != nil {
		return *f.Accepts
	}
	staysHere := !f.Move.isUndecided() && !f.Job.Deleting && f.Cluster.Freshness != Frozen
	return Commands{
		Edit: f.Restore == nil && !f.Job.Deleting, Restart: f.Restore == nil && (staysHere || f.Move.awaitsTarget()),
		Move: true, FailOver: true, CancelMove: true, Delete: true,
	}
}

// refuses reports whether the hub would refuse a remedy.
func (f *Facts) refuses(form Form) bool {
	a := f.accepts()
	isAccepted, isCommand := map[string]bool{
		"edit": a.Edit, "rollback": a.Edit, "allow-change": a.Edit, "resume": a.Edit, "restart": a.Restart, "move": a.Move,
		"failover": a.FailOver, "cancel-move": a.CancelMove, "delete": a.Delete,
	}[form.Action]
	return f.Accepts != nil && isCommand && !isAccepted
}

// isChangeable reports whether the hub accepts an edit or a rollback now, and that can help.
func (f *Facts) isChangeable() bool {
	return f.accepts().Edit && !f.Move.isUnderWay() && f.Cluster.Freshness != Frozen
}

func (f *Facts) isRestartable() bool { return f.accepts().Restart }

// canSeek is false during a failover, which takes a restart. A seek begins with a check, so its cluster must be connected.
func (f *Facts) canSeek() bool {
	return f.isRestartable() && f.isChangeable() && f.Cluster.Freshness == Live
}

// knowsNewestOrder reports whether the agent has recorded the newest spec and the last restart.
func (f *Facts) knowsNewestOrder() bool {
	return f.Status.RecordedGeneration >= f.Job.Generation && f.Status.RecordedRestart >= f.Job.Restart
}

func holds(s flink.Status, condition string) bool { return s.Condition(condition).Status == flink.True }
