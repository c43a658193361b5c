package flink

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Fence is what a run's JobManager says about the gates that keep its job from committing after a failover. The zero Fence: that
// is not known. Values are replaced, never changed.
type Fence struct {
	On        bool     `json:",omitzero"`
	Limits    []Limit  `json:",omitempty"` // why it is off, and what it cannot prevent
	Repeating []string `json:",omitempty"` // names of sinks without transactions, at most MaxRepeating
}

// MaxRepeating is how many sinks a Fence names.
const MaxRepeating = 10

// Known reports whether a run has told.
func (f Fence) Known() bool { return f.On || len(f.Limits) > 0 }

// Equal reports whether two fences say the same.
func (f Fence) Equal(o Fence) bool {
	return f.On == o.On && slices.Equal(f.Limits, o.Limits) && slices.Equal(f.Repeating, o.Repeating)
}

// Sentences say why a failover could write output twice or lose it. None: it cannot.
func (f Fence) Sentences() (all []string) {
	if !f.Known() {
		return []string{"No run of the job has reported a fence. Its agent may be older."}
	}
	for _, l := range f.Limits {
		all = append(all, l.Sentence())
	}
	if len(f.Repeating) > 0 {
		all = append(all, repeatingSentence(f.Repeating))
	}
	return all
}

func repeatingSentence(sinks []string) string {
	return fmt.Sprintf("Sinks without transactions write rows again after a failover: %s.", strings.Join(sinks, ", "))
}

// Limit is a reason for which a failover can write output twice or lose it.
type Limit string

// The limits. The launcher's FenceSetup has the same words.
const (
	LimitOlderRun          Limit = "OlderRun"
	LimitFlinkBuild        Limit = "FlinkBuild"
	LimitSwitchedOff       Limit = "SwitchedOff"
	LimitNoStorage         Limit = "NoStorage"
	LimitNoCheckpoints     Limit = "NoCheckpoints"
	LimitElsewhere         Limit = "CheckpointsElsewhere"
	LimitFileMerging       Limit = "FileMerging"
	LimitChangelog         Limit = "Changelog"
	LimitAtLeastOnce       Limit = "AtLeastOnce"
	LimitKafkaPrefix       Limit = "KafkaPrefix"
	LimitStateless         Limit = "Stateless"
	LimitNoFinalCheckpoint Limit = "NoFinalCheckpoint"
)

var limitSentences = map[Limit]string{
	LimitOlderRun:          "An older agent started the job's Flink, so it has no fence. A restart brings one; in a shared Flink, a new name in spec.shareWith.",
	LimitFlinkBuild:        "The fence does not fit this build of Flink, so the job runs without it. The JobManager's log has the cause.",
	LimitSwitchedOff:       "The fence is switched off by -Dwaterwheel.fence=off.",
	LimitNoStorage:         "The job has no state storage, so it has no fence.",
	LimitNoCheckpoints:     "A batch job, or one without checkpoints, has no fence and starts from its beginning.",
	LimitElsewhere:         "The program writes its checkpoints outside the job's state storage, where a failover does not look.",
	LimitFileMerging:       "With execution.checkpointing.file-merging.enabled the job has no fence.",
	LimitChangelog:         "With state.changelog.enabled the job has no fence.",
	LimitAtLeastOnce:       "With checkpoints in the mode AT_LEAST_ONCE, a restore repeats records.",
	LimitKafkaPrefix:       "The prefix of its Kafka transactions lacks the term, so the lost cluster could abort those of the next one: use NAME-" + TermVariable + "-tx.",
	LimitStateless:         "With upgradeMode stateless the job starts without state after a failover.",
	LimitNoFinalCheckpoint: "Without a final checkpoint, a job that finishes commits past the fence.",
}

// Sentence says what the limit means.
func (l Limit) Sentence() string {
	if s, ok := limitSentences[l]; ok {
		return s
	}
	return "Its agent reports a limit of the fence that this hub does not know."
}

// The classes of the causes with which a fence ends its job.
const (
	FencedClass = "dev.waterwheel.launcher.Fenced"
	SavedClass  = "dev.waterwheel.launcher.Saved"
)

// IsSaved reports whether a job ended since Flink was about to restart it from before the savepoint of its stop. c may be nil.
func (c *Cause) IsSaved() bool { return c != nil && c.Class == SavedClass }

// IsFence reports whether a job ended, or fails, because a failover took it over. c may be nil.
func (c *Cause) IsFence() bool { return c != nil && c.Class == FencedClass }

// Values of LifeSign.State: what the last heartbeat of a term says.
const (
	BeatRunning  = "running"
	BeatStopped  = "stopped"  // with a savepoint, for the next run
	BeatEnded    = "ended"    // failed or canceled
	BeatFinished = "finished" // by itself
)

// Values of LifeSign.Storage.
const (
	StorageSame = "same" // the other term has read what the witness wrote
	StorageCopy = "copy" // it lives, and has not
)

// LifeSign is what a run that stands by has seen of another term in the state storage.
type LifeSign struct {
	Request     string        // that it answers; empty: there is no sign
	State       string        `json:",omitzero"` // empty: the term's last run wrote no heartbeat, so it has no fence
	Every       time.Duration `json:",omitzero"` // between two heartbeats
	Age         time.Duration `json:",omitzero"` // of the last one, by the storage's clock
	Watched     time.Duration `json:",omitzero"` // without a new one and without an error, by the witness's clock
	Interrupted bool          `json:",omitzero"` // the storage failed since the last one, perhaps for the other term too
	Storage     string        `json:",omitzero"` // empty: not known
	SamePrefix  bool          `json:",omitzero"` // the program gives a Kafka sink the same prefix in both terms

	Marked   bool   `json:",omitzero"` // the term has its marker
	Stopping bool   `json:",omitzero"` // it announced a stop whose savepoint can still come, and commit
	Run      int32  `json:",omitzero"` // its last run whose job began
	Origin   string `json:",omitzero"` // the snapshot that this run started from
}
