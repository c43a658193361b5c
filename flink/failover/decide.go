package failover

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// restartWithin is how long an agent may take to start a failed job again: its longest back-off, and a start.
const restartWithin = 6 * time.Minute

// replaceWithin is how long a cluster that works may take to replace a TaskManager.
const replaceWithin = 2 * time.Minute

// Case is a job with automatic failover whose agent is silent.
type Case struct {
	After    time.Duration  // spec.failover.after
	Away     time.Duration  // since the hub last heard of the agent
	Failing  bool           // by its last report
	Troubled bool           // an earlier witness failed since the last heartbeat, perhaps at the storage
	Sign     flink.LifeSign // zero: there is no recent one
}

// WatchAfter is how long an agent must be silent until a run stands by for its job. Most restarts of an agent are shorter, and the
// run is warm when it is needed.
func WatchAfter(after time.Duration) time.Duration { return min(after/4, 30*time.Second) }

// Decide says whether to fail over now. Otherwise, held is why a person has to decide; empty: it is too early, or the job works.
func Decide(c Case) (now bool, held string) {
	s := c.Sign
	silent := s.Watched >= min(missed(s), c.After)
	if c.Away < c.After || s.Request == "" {
		return false, ""
	}
	if !silent && !c.lacksProgress() {
		return false, ""
	}
	switch {
	case s.State == "":
		return false, "Its last run writes no heartbeat, so it may still run and would not stop."
	case s.State == flink.BeatFinished:
		return false, "Its job has finished there."
	case s.Storage == flink.StorageCopy:
		return false, CopySentence
	case s.SamePrefix:
		return false, flink.LimitKafkaPrefix.Sentence()
	case s.Limited:
		return false, LimitedSentence
	case silent:
		return c.silentForLongEnough(), ""
	case s.Progress.Tasks == flink.TasksUnplaced:
		// A JobManager that lives must show that it would see the marker.
		return s.Progress.TasksFor >= c.After && s.Storage == flink.StorageSame, ""
	case s.Progress.Tasks == flink.TasksStarting:
		return false, "Its tasks restart or restore their state there, and complete no checkpoint. They may recover without a failover."
	}
	return false, "Its tasks run there, but complete no checkpoint. They may recover without a failover."
}

// lacksProgress reports whether a job whose JobManager lives has not worked for c.After.
func (c Case) lacksProgress() bool {
	s := c.Sign
	if s.Interrupted || !jobManagerLives(s) {
		return false
	}
	return withoutTaskManager(s.Progress) >= c.After || checkpointOverdue(s.Progress) >= c.After
}

// silentForLongEnough reports whether an agent that is only cut off would have started the job again by now.
func (c Case) silentForLongEnough() bool {
	s := c.Sign
	unplaced := withoutTaskManager(s.Progress)
	switch {
	case s.Interrupted || c.Troubled: // a job fails without its storage, and cannot write that
		return s.Watched >= c.After+restartWithin
	case unplaced >= min(c.After, replaceWithin):
		return unplaced+s.Age >= c.After
	case c.Failing || s.State == flink.BeatEnded:
		return s.Age >= c.After+restartWithin
	}
	return s.Age >= c.After
}

// LimitedSentence is the limit of a job whose heartbeat shows one that its agent has not reported.
const LimitedSentence = "Its last run has a limit that its agent could not report any more, so a failover could write output twice."

// CopySentence is the limit of a cluster that reads a replica of the job's state storage.
const CopySentence = "The other cluster reads a copy of the state storage, so it cannot stop the job in the first one."

// Clusters that go silent within this time of each other may have one cause, such as the hub's own network.
const together = 5 * time.Minute

// manyClusters is how many are too many in a fleet of any size.
const manyClusters = 5

// TooMany reports whether so many clusters went silent with one of them that a person has to decide. away is how long each cluster
// has been silent; 0: it is connected. Those that went silent at another time do not count at all.
func TooMany(own time.Duration, away []time.Duration) bool {
	silent := 0
	away = slices.DeleteFunc(slices.Clone(away), func(d time.Duration) bool { return d > 0 && (d-own).Abs() > together })
	for _, d := range away {
		if d > 0 {
			silent++
		}
	}
	return silent >= manyClusters || silent >= 2 && 2*silent > len(away)
}

// Limits say why a failover of a job could write output twice or lose it, in sentences. None: it cannot.
func Limits(spec flink.Spec, fence flink.Fence) []string {
	all := fence.Sentences()
	if len(all) > 0 && fence.Known() {
		return all // the spec would say most of it again
	}
	if known := spec.FenceLimits(); len(known) > 0 {
		return known
	}
	return all
}
