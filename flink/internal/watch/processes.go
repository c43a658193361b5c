package watch

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

const podsAppearWithin = 10 * time.Second // after their Deployment; until then their absence is not told

const (
	notWorking   = "; %s has not been working for %s: %s"
	ofNextRun    = " of its next run"
	isNotUp      = " is not up"
	startedAgain = "it was restarted %s, since it %s"
)

// Wait is a run whose processes may not work.
type Wait struct {
	Seen      flink.RunObserved
	IsWarming bool      // it comes up and has no job yet
	IsBeside  bool      // another run has the job meanwhile
	Since     time.Time // since when a process of it does not work; zero while all do
	IsBlocked bool      // its pods are evicted, and their replacements cannot start
}

// Trouble is what a status adds about processes that do not work.
type Trouble struct {
	Words   string // to append to the message
	Why     string
	Quote   flink.Quote
	Stalled string // the reason of that condition; empty: the trouble may still pass
}

// Tell says why processes of the run do not work. It returns false if all do, or if Kubernetes is only about to create their pods.
func (w Wait) Tell(now time.Time) (Trouble, bool) {
	words := Waiting(w.Seen, w.IsWarming)
	var since time.Duration
	if !w.Since.IsZero() {
		since = now.Sub(w.Since)
	}
	if len(words) == 0 || since < podsAppearWithin && !w.IsBlocked && onlyLacksPods(w.Seen) {
		return Trouble{}, false
	}
	who := "a TaskManager"
	if jobManagerWaits(w.Seen, w.IsWarming) != "" {
		who = "its JobManager"
	}
	quoted := explain.Bounded(strings.Join(words, "; "))
	t := Trouble{Words: fmt.Sprintf(notWorking, who, explain.Age(since), quoted), Quote: flink.Quote{Text: quoted}}
	if w.IsBeside {
		who = strings.Replace(who, "its", "the", 1) + ofNextRun
	}
	t.Why = who + isNotUp
	if v := failure.ClassifyCause(&flink.Cause{Message: words[0]}, failure.InLog); v.OfPlugin() || v.OfLogin() {
		t.Words += "; " + v.Sentence
		t.Why += ": " + v.Sentence
		t.Quote.ID = v.ID
	}
	if since > StalledAfter || w.IsBlocked {
		t.Stalled = WaitingReasons(w.Seen, w.IsWarming)[0]
	}
	return t, true
}

// Waiting is why processes of a run do not work though they exist: first the JobManager's reason, then the TaskManagers', each
// once. isWarming says that the run comes up and has no job yet.
func Waiting(s flink.RunObserved, isWarming bool) []string {
	var words []string
	if w := jobManagerWaits(s, isWarming); w != "" {
		words = append(words, w)
	}
	for _, t := range s.TaskManagers {
		isSameRefusal := IsRefused(t) && IsRefused(s.JobManager) // the words differ in the pod's name
		if t.Waiting != "" && t.Exists() && !isSameRefusal && !slices.Contains(words, t.Waiting) {
			words = append(words, t.Waiting)
		}
	}
	return words
}

// WaitingReasons are the reasons of the processes that Waiting tells of, in its order.
func WaitingReasons(s flink.RunObserved, isWarming bool) []string {
	var reasons []string
	switch {
	case jobManagerWaits(s, isWarming) == "":
	case s.JobManager.Waiting == "":
		reasons = append(reasons, "CrashLoop")
	default:
		reasons = append(reasons, s.JobManager.WhyWaiting())
	}
	for _, t := range s.TaskManagers {
		if t.Waiting != "" && t.Exists() {
			reasons = append(reasons, t.WhyWaiting())
		}
	}
	return reasons
}

// jobManagerWaits is why a run's JobManager does not work. One that ends again and again while its run is warmed seems to work
// in between.
func jobManagerWaits(s flink.RunObserved, isWarming bool) string {
	jm := s.JobManager
	switch {
	case !jm.Exists():
		return ""
	case jm.Waiting == "" && isWarming && !s.REST.Reachable && jm.Restarts > 1 && jm.Reason != "":
		return fmt.Sprintf(startedAgain, report.Times(jm.Restarts), jm.Reason)
	}
	return jm.Waiting
}

// IsRefused reports whether the cluster does not admit the pod of a process, and no room that is given back would change that.
func IsRefused(process flink.Process) bool {
	why := process.WhyWaiting()
	return !process.WantsRoom && (why == "PodRefused" || why == flink.WaitsForQuota)
}

// onlyLacksPods reports whether all that a run waits for is that Kubernetes creates its pods, and nothing is known against that.
func onlyLacksPods(s flink.RunObserved) bool {
	return !slices.ContainsFunc(ProcessesOf(s), func(process flink.Process) bool {
		hasNoPodYet := process.ID == "" && process.WaitingReason == "Waiting"
		return process.Restarts > 0 || process.Waiting != "" && !hasNoPodYet
	})
}

// ProcessesOf lists the JobManagers and the TaskManagers of a run.
func ProcessesOf(s flink.RunObserved) []flink.Process {
	return slices.Concat(s.JobManagers(), s.TaskManagers)
}

// Working counts the TaskManagers that exist and are not known to wait for something.
func Working(s flink.RunObserved) int {
	n := 0
	for _, t := range s.TaskManagers {
		if t.Exists() && t.Waiting == "" {
			n++
		}
	}
	return n
}
