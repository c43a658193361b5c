package heal

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Case is all that a decision is made from.
type Case struct {
	Spec      flink.Spec          // as the job runs now, overrides included
	Signs     []flink.Sign        // from Notice
	Users     []flink.HealingRule // rules that users wrote: flink.Order.HealingRules
	Run       flink.RunObserved   // the current run as seen now
	Decisions []flink.Decision    // earlier ones about the job, oldest first
	Edited    time.Time           // when a person last changed the job's spec: what did not help before may help now; zero: not known
	Alike     int                 // other jobs of the cluster that failed in the same way lately, see Alike
	Jobs      int                 // jobs of the cluster
	Most      int64               // bytes that a TaskManager may get at most: flink.Spec.MostMemory of the user's own spec
	OwnDisk   string              // of a TaskManager, in the user's own spec
	Disks     flink.Disks         // that the cluster gives
	Retried   bool                // the job was stopped, and has not worked since
	Now       time.Time

	NoCheckpoints bool // the job takes none, or may pause them for long
}

// Remedy is what to do about a job that fails. Zero: nothing, Flink restarts the job by itself.
type Remedy struct {
	Rule     string         // stable name of the rule
	Symptom  string         // what is wrong, in words
	Evidence string         // what was counted and read, in words
	Changes  []flink.Change // of the spec: Before is what Case.Spec says
	Stop     string         // not empty: no setting cures the job. It is to be stopped with its state kept, and this says why and what to correct
	Advice   string         // Stop without what it quotes
	Said     string         // what Stop quotes
	Retry    Retry          // of a job that is stopped
	Holds    string         // not empty: why no remedy is tried, and what a person can do
	ProvenBy time.Duration  // how long after the change the failure must have stayed away
}

// Acts reports whether the remedy asks for something to be done.
func (r Remedy) Acts() bool { return len(r.Changes) > 0 || r.Stop != "" }
