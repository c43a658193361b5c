package plan

import (
	"cmp"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// Questions are what the next observation must answer beyond what exists.
type Questions struct {
	Triggers     map[flink.Run]string // trigger under way, by run
	Retention    flink.Run            // how does this run's job take checkpoints, and what becomes of them when it is canceled? The zero Run: not asked
	State        flink.Run            // which vertices of this run's job have state? The zero Run: not asked
	Commits      flink.Run            // what could the sinks of this run's job not commit? The zero Run: not asked
	IdleState    flink.Run            // which restored state does this run's program seem not to read? The zero Run: not asked
	Sources      flink.Run            // did the sources of this run's job have their saved positions? The zero Run: not asked
	Fence        flink.Run            // does this run's job have a fence? The zero Run: not asked
	Canceler     flink.Run            // if this run's job is canceled, did its fence do that? The zero Run: not asked
	Replay       *ReplayQuestion      // nil: not asked
	SnapshotPath string               // does this path exist?
	Dead         *DeadRun             // which is its newest snapshot?
	Ended        flink.Run            // how did this run's job end, if its JobManager does not know? The zero Run: not asked
	AllEnded     bool                 // the same of every run that exists: nothing is remembered of any
	Had          bool                 // a living JobManager of Ended is asked too: it should have the job
}

// WantsEnd reports whether it is asked how a run's job ended.
func (q Questions) WantsEnd(run flink.Run) bool { return q.AllEnded || run == q.Ended }

// DeadRun is a run whose directories are to be read, once no process of it is left.
type DeadRun struct {
	Run            flink.Run
	CheckpointsDir string
	RecordsDir     string // where it was told to write its checkpoints, and records if they are elsewhere; empty: CheckpointsDir
	StopDir        string // of the stop that was under way; empty when there was none
	Storage        bool   // the JobManager of the next run is to read them, since nobody else can
}

// Ask derives the questions from what is remembered.
func Ask(o flink.Order, m Memory) Questions {
	c := m.Current
	q := Questions{Triggers: map[flink.Run]string{}, AllEnded: c == nil}
	if c != nil && (c.End == nil || !c.End.Listed) {
		q.Ended = c.Run
		q.Had = c.Phase == PhaseProven || c.Phase == PhaseSubmitted && (c.Seen || c.Attempts > 1)
	}
	if c != nil && c.StopTrigger != "" {
		q.Triggers[c.Run] = c.StopTrigger
	}
	if c != nil && c.End == nil && c.Seen && (c.Retention == "" || c.Progress.Every == 0) {
		q.Retention = c.Run
	}
	if c != nil && c.End == nil && c.Phase == PhaseProven && !c.StateTold && c.Checkpoint.ID > 0 {
		q.State = c.Run
	}
	if live(c) && !c.Commits.Since.IsZero() {
		q.Commits = c.Run
	}
	if live(c) && c.wantsIdleState() {
		q.IdleState = c.Run
	}
	if live(c) && !c.Sources.Told {
		q.Sources = c.Run
	}
	q.Fence, q.Canceler = m.askOfFence()
	q.Replay = m.Replay.question(c)
	if c != nil && c.End != nil && !c.End.Listed {
		q.Dead = m.deadRun(o.Tenant)
	}
	open := history.OpenIn(history.OfOrder(m.History, o, c != nil, time.Time{}))
	if isUnderWay := live(c) && c.Intents.Start == open.Naming().ID; open.NamedPath() != "" && !isUnderWay {
		q.SnapshotPath = open.Naming().From
		return q
	}
	from := m.Resume.inForce(o).Spec.StartFrom.Snapshot
	if from != "" && (c == nil || !m.HadSnapshot || !flink.SamePath(c.Spec.StartFrom.Snapshot, from)) {
		q.SnapshotPath = from
	}
	return q
}

func (m Memory) deadRun(tenant string) *DeadRun {
	c := m.Current
	dead := &DeadRun{Run: c.Run, StopDir: c.StopDir, CheckpointsDir: c.checkpointsDir(tenant), Storage: m.storedAfar(c) && m.Next != nil}
	if listsDirectories := !c.HA; listsDirectories && c.Elsewhere != "" {
		dead.RecordsDir = c.toldDir(tenant)
	}
	return dead
}

// checkpointsDir is where a run's checkpoints lie, below the id of its job: where the newest was seen, since a program can
// have them go elsewhere than its configuration says. Of a run that told of none yet, it is where the run before had them.
func (c *RunRecord) checkpointsDir(tenant string) string {
	if seen := flink.AddressOf(c.Checkpoint.Path); seen.IsCheckpointOf(c.Run) {
		return seen.Dir().Dir().String()
	}
	return cmp.Or(c.Elsewhere, c.toldDir(tenant))
}

// toldDir is where a run is told to write its checkpoints.
func (c *RunRecord) toldDir(tenant string) string {
	return config.DirsOf(c.Spec, tenant, c.Run, c.Entropy).Checkpoints
}
