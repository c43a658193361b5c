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

	Sinks []SinkLimit `json:",omitempty"` // that cause some of the Limits, at most MaxRepeating
	// SinksChecked says that each other sink is known to be exact. Older agents took each sink that commits for exact.
	SinksChecked bool `json:",omitzero"`

	// Reprocessing is why rows that are processed again can do harm before the sinks. A failover has no choice, and a stop has.
	Reprocessing SwitchObstacle `json:",omitzero"`

	Outputs []Output `json:",omitempty"` // at most MaxOutputs; none: they are not known
}

// SinkLimit names a sink that causes a limit.
type SinkLimit struct {
	Name  string
	Limit Limit
}

// MaxRepeating is how many sinks a Fence names.
const MaxRepeating = 10

// Known reports whether a run has told.
func (f Fence) Known() bool { return f.On || len(f.Limits) > 0 }

// Equal reports whether two fences say the same.
func (f Fence) Equal(o Fence) bool {
	sameSinks := f.SinksChecked == o.SinksChecked && slices.Equal(f.Sinks, o.Sinks) && slices.Equal(f.Repeating, o.Repeating)
	sameLimits := slices.Equal(f.Limits, o.Limits) && f.Reprocessing == o.Reprocessing
	return f.On == o.On && sameLimits && sameSinks && slices.Equal(f.Outputs, o.Outputs)
}

// Sentences say why a failover could write output twice or lose it. None: it cannot.
func (f Fence) Sentences() (all []string) {
	if !f.Known() {
		return []string{"Not known whether the job has a fence: no run in its cluster has reported that."}
	}
	for _, l := range f.Limits {
		all = append(all, f.sentenceWithSinks(l))
	}
	all = append(all, f.describeRepeating()...)
	if f.On && !f.SinksChecked {
		all = append(all, uncheckedSinksSentence)
	}
	return all
}

const uncheckedSinksSentence = "Not known whether its sinks are exact in a failover: an older agent did not check that. " +
	"Upgrade the agent and restart the job; in a shared Flink, give it a new name in spec.shareWith."

// sentenceWithSinks puts the names of the sinks that cause a limit before its remedy.
func (f Fence) sentenceWithSinks(l Limit) string {
	var names []string
	for _, s := range f.Sinks {
		if s.Limit == l {
			names = append(names, s.Name)
		}
	}
	if text, ok := sinkLimits[l]; ok && len(names) > 0 {
		return fmt.Sprintf("%s: %s. %s", text.effect, strings.Join(names, ", "), text.remedy)
	}
	return l.Sentence()
}

// describeRepeating tells the sinks that replace a row from those that may have it twice.
func (f Fence) describeRepeating() (sentences []string) {
	var replacing, others []string
	for _, sink := range f.Repeating {
		if f.replacesRows(sink) {
			replacing = append(replacing, sink)
		} else {
			others = append(others, sink)
		}
	}
	if len(others) > 0 {
		sentences = append(sentences, repeatingSentence(others))
	}
	if len(replacing) > 0 {
		sentences = append(sentences, fmt.Sprintf("Sinks that replace rows by their key get no row twice in a failover: %s. "+
			"They have no transactions, so they show older values until the job has caught up, and the lost cluster can overwrite newer ones.",
			strings.Join(replacing, ", ")))
	}
	return sentences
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
	LimitOpenFile          Limit = "OpenFile"
	LimitCommitsAtEnd      Limit = "CommitsAtEnd"
	LimitUnknownSink       Limit = "UnknownSink"
)

var sinkLimits = map[Limit]struct{ effect, remedy string }{
	LimitOpenFile: {
		"A file sink keeps its file open across checkpoints, so a task of the lost cluster can damage it after a failover",
		"Roll at each checkpoint: in SQL with a 'sink.rolling-policy.rollover-interval' no longer than the checkpoint interval, " +
			"in a jar with OnCheckpointRollingPolicy, in Python with RollingPolicy.on_checkpoint_rolling_policy().",
	},
	LimitCommitsAtEnd: {
		"A file sink of SQL commits past the fence when its input ends, so the last rows can be written twice",
		"Use a source without an end, or fail over by hand when the lost cluster is down.",
	},
	LimitUnknownSink: {
		"Not known whether a sink is exact in a failover, since no test has shown that for its kind",
		"Fail over by hand when the lost cluster is down.",
	},
}

var limitSentences = map[Limit]string{
	LimitOlderRun:          "An older agent started the job's Flink, so it has no fence. A restart brings one; in a shared Flink, a new name in spec.shareWith.",
	LimitFlinkBuild:        "The fence does not fit this build of Flink, so the job runs without it. The JobManager's log has the cause.",
	LimitSwitchedOff:       "The fence is switched off by -Dwaterwheel.fence=off.",
	LimitNoStorage:         "The job has no state storage, so it has no fence.",
	LimitNoCheckpoints:     "A batch job, or one without checkpoints, has no fence and starts from its beginning.",
	LimitElsewhere:         "The program writes its checkpoints outside the job's state storage, so a person must choose one in a failover.",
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
	if text, ok := sinkLimits[l]; ok {
		return text.effect + ". " + text.remedy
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

// Values of Progress.Tasks.
const (
	TasksRunning  = "running"
	TasksStarting = "starting" // they start, restore their state, or wait for the delay of a restart
	TasksUnplaced = "unplaced" // they wait for a TaskManager
)

// Progress is what a heartbeat tells of its job's work, by the clock of its JobManager.
type Progress struct {
	Tasks           string        `json:",omitzero"`
	TasksFor        time.Duration `json:",omitzero"` // in that state
	SinceCheckpoint time.Duration `json:",omitzero"` // or since the start of the job, if it has completed none
	CheckpointEvery time.Duration `json:",omitzero"`
}

// Known is false if an older agent started the run, or its witness.
func (p Progress) Known() bool { return p.Tasks != "" }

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
	Progress    Progress      `json:",omitzero"` // at the last heartbeat
	Limited     bool          `json:",omitzero"` // the run that wrote it has a limit, or a sink without transactions

	Marked   bool   `json:",omitzero"` // the term has its marker
	Stopping bool   `json:",omitzero"` // it announced a stop whose savepoint can still come, and commit
	Run      int32  `json:",omitzero"` // its last run whose job began
	Origin   string `json:",omitzero"` // the snapshot that this run started from

	SavedElsewhere  bool   `json:",omitzero"` // this run wrote checkpoints outside of the job's directory
	NewestElsewhere string `json:",omitzero"` // of those; empty: the witness has found none
	Continued       bool   `json:",omitzero"` // another job has begun from the job's state since the term's last heartbeat
}
