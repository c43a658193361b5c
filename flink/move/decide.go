package move

import (
	"maps"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/fallback"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// World is what the hub knows when it decides about the moves of one job.
type World struct {
	Job Job
	// Clusters has, by uid, the job's holder, the ends of its move and its check, and the cluster that the event names.
	Clusters map[string]Cluster
	History  func(flink.Job) fallback.History
	Sign     flink.LifeSign // that the job's witness has seen lately
	Now      time.Time
	Rules    func(Move, Facts) (Move, bool) // nil: Next
	// LostAt is when the hub was restored or lost commits, if that was after the job came to its holder; otherwise zero.
	LostAt time.Time
}

// Job is a job with all that its moves change.
type Job struct {
	flink.Job
	Holder         flink.Assignment
	Move           *Move  // the move or failover under way, or the last one
	Earlier        []Move // oldest first
	Check          *Move  // the last check or witness
	LastTerm       int32  // the highest that any cluster ever got; 0: that of Holder
	Wish           Wish
	Replaceable    string // the checkpoint of an order with ReplaceableAnnotation that a restored hub has adopted
	FailoverWaits  string
	OldState       *flink.OldState
	SourceFallback flink.Fallback // that the job gets back if a move that came with an edit is undone
}

// Cluster is what the hub knows of a cluster and the job.
type Cluster struct {
	Name            string
	Removed, Banned bool
	Replaced        bool // its agent has taken the place of a lost one
	ReadsCopy       bool // of the job's state storage
	HasOrder        bool
	HasTombstone    bool // that order is one
	Agent           Agent
	Report          Report
}

// Lost reports whether the cluster will never answer.
func (c Cluster) Lost() bool { return c.Removed || c.Banned }

// Agent is what the release of an agent can do. One that is not known counts as the newest.
type Agent struct{ Known, Fences, Offers, Fallbacks, Histories, KeepsHeads bool }

// Report is what a cluster last said of the job.
type Report struct {
	Term       int32
	Status     flink.Status
	LastWords  flink.Status   // state, snapshot, directory and time, also if the agent has lost its record since
	Forgotten  *flink.History // of earlier reports: see history.Forgotten
	RecordLost bool
	// WasForgotten is set if the agent has said in this term that it has no record, also if an edit has started the job since.
	WasForgotten bool
	Refused      bool // the job's newest order, with Refusal
	Refusal      string
}

// Event is a command, or Advance. The hub has checked that the job and the target may take it.
type Event interface{ decide(*draft) }

// Writes are all that follows from an event.
type Writes struct {
	Job     Job
	Orders  []Order
	Finding *Finding
	Note    string // for the audit log
}

// Order is what a cluster is told about the job.
type Order struct {
	Job  flink.Job
	To   flink.Assignment
	Drop bool // the cluster can confirm nothing, so its order goes without a tombstone
}

// Decide returns what the hub has to save after an event. changed is false if that is nothing. It changes no argument.
func Decide(w World, e Event) (writes Writes, changed bool) {
	d := draftOf(w)
	e.decide(d)
	if len(d.writes.Orders) == 0 && d.job.Move == w.Job.Move && d.job.Check == w.Job.Check { // an edit of either makes a copy
		return Writes{}, false
	}
	d.writes.Job = d.job
	return d.writes, true
}

// draft is a decision in the making: the world as it is after the writes so far.
type draft struct {
	job      Job
	clusters map[string]Cluster
	history  func(flink.Job) fallback.History
	sign     flink.LifeSign
	now      time.Time
	rules    func(Move, Facts) (Move, bool)
	writes   Writes
	lostAt   time.Time
}

func draftOf(w World) *draft {
	if w.Rules == nil {
		w.Rules = Next
	}
	w.Job.Job = w.Job.WithHistory(w.Clusters[w.Job.Holder.ClusterUID].Report)
	return &draft{job: w.Job, clusters: maps.Clone(w.Clusters), history: w.History, sign: w.Sign, now: w.Now, rules: w.Rules, lostAt: w.LostAt}
}

// said is what a cluster last said of the job in a term; nothing if that was in another one.
func (d *draft) said(cluster string, term int32) Report {
	r := d.clusters[cluster].Report
	if r.Term != term {
		return Report{}
	}
	r.Status.Term = term
	return r
}

func (d *draft) holderSaid() Report { return d.said(d.job.Holder.ClusterUID, d.job.Holder.Term) }

// reported is the job with the fallback and the overrides that follow from the last report of its holder.
func (d *draft) reported() flink.Job {
	r := d.clusters[d.job.Holder.ClusterUID].Report
	return fallback.Reported(d.job.Job, r.Status, r.RecordLost, d.history(d.job.Job))
}

func (d *draft) carryOutMove(k kind) {
	d.job.Move = new(k.stored())
	k.carryOut(d)
	d.job.Move = new(k.stored())
}

func (d *draft) carryOutCheck(k kind) {
	k.carryOut(d)
	d.job.Check = new(k.stored())
}

func (d *draft) order(j flink.Job, cluster string, term int32) {
	c := d.clusters[cluster]
	c.HasOrder, c.HasTombstone = true, j.Deleting
	d.clusters[cluster] = c
	d.writes.Orders = append(d.writes.Orders, Order{Job: j, To: flink.Assignment{JobUID: j.UID, ClusterUID: cluster, Term: term}})
}

func (d *draft) orderAtHolder() {
	d.job.Job = history.Released(d.job.Job, d.holderSaid().Status)
	d.order(d.job.Job, d.job.Holder.ClusterUID, d.job.Holder.Term)
}

// assign makes a cluster the job's holder.
func (d *draft) assign(cluster string, term int32, why string) {
	d.job.Holder = flink.Assignment{JobUID: d.job.UID, ClusterUID: cluster, Term: term, Since: d.now, Why: why}
	d.orderAtHolder()
}

// dismiss gives a tombstone to a cluster that still has an order for the job.
func (d *draft) dismiss(deleted flink.Job, cluster string, term int32) {
	if c := d.clusters[cluster]; c.HasOrder && (c.Lost() || !c.HasTombstone) {
		d.order(deleted, cluster, term)
		d.writes.Orders[len(d.writes.Orders)-1].Drop = c.Lost()
	}
}

// tombstone is a job that a cluster is to forget. Nothing of it runs there then.
func tombstone(j flink.Job) flink.Job {
	j.Deleting, j.Policy, j.Requests = true, flink.DeleteCancel, nil
	return j
}
