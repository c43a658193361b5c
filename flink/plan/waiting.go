package plan

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

const (
	waitingLong      = watch.StalledAfter // a process that waits longer is told as a trouble
	podsAppearWithin = 10 * time.Second   // after their Deployment; until then their absence is not told
)

// noteWaiting remembers since when a process of a run does not work.
func (p *ledger) noteWaiting(r *RunRecord, s flink.RunObserved) {
	switch words := waiting(r, s); {
	case len(words) == 0 && !r.Waiting.IsZero():
		r.Waiting, r.WorksSince = time.Time{}, p.now
	case len(words) == 0:
	case r.Waiting.IsZero():
		r.Waiting = p.now
	}
}

// waiting is why processes of a run do not work though they exist: first the JobManager's reason, then the TaskManagers', each
// once. r may be nil.
func waiting(r *RunRecord, s flink.RunObserved) []string {
	var words []string
	if w := jobManagerWaits(r, s); w != "" {
		words = append(words, w)
	}
	for _, t := range s.TaskManagers {
		isSameRefusal := isRefused(t) && isRefused(s.JobManager) // the words differ in the pod's name
		if t.Waiting != "" && t.Exists() && !isSameRefusal && !slices.Contains(words, t.Waiting) {
			words = append(words, t.Waiting)
		}
	}
	return words
}

// isRefused reports whether the cluster does not admit the pod of a process, and no room that is given back would change that.
func isRefused(process flink.Process) bool {
	why := process.WhyWaiting()
	return !process.WantsRoom && (why == "PodRefused" || why == flink.WaitsForQuota)
}

// onlyLacksPods reports whether all that a run waits for is that Kubernetes creates its pods, and nothing is known against that.
func onlyLacksPods(s flink.RunObserved) bool {
	return !slices.ContainsFunc(processesOf(s), func(process flink.Process) bool {
		hasNoPodYet := process.ID == "" && process.WaitingReason == "Waiting"
		return process.Restarts > 0 || process.Waiting != "" && !hasNoPodYet
	})
}

func processesOf(s flink.RunObserved) []flink.Process {
	return slices.Concat(s.JobManagers(), s.TaskManagers)
}

// waitingReasons are the reasons of the processes that waiting tells of, in its order.
func waitingReasons(r *RunRecord, s flink.RunObserved) []string {
	var reasons []string
	switch {
	case jobManagerWaits(r, s) == "":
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
func jobManagerWaits(r *RunRecord, s flink.RunObserved) string {
	jm := s.JobManager
	switch {
	case !jm.Exists():
		return ""
	case jm.Waiting == "" && r != nil && r.Phase == PhaseWarming && !s.REST.Reachable && jm.Restarts > 1 && jm.Reason != "":
		return fmt.Sprintf(startedAgain, times(jm.Restarts), jm.Reason)
	}
	return jm.Waiting
}

// tellWaiting adds to what is said of a run that comes up, or comes back, why its processes do not work.
func (p *facts) tellWaiting(sit Situation, msg string, s said) (string, said) {
	switch sit {
	case Warming, Starting, TasksNotRunning, Silent, Recovering, TaskManagerLost, NothingToSave, Rescaling:
	default:
		return msg, s
	}
	r := p.m.Current
	if n := p.m.Next; n != nil {
		r = n
	}
	if r == nil || r.End != nil {
		return msg, s
	}
	seen := p.look(r)
	if seen.JobManager.Ended && r.Phase == PhaseProven && r.Crash.Times > 1 {
		seen.JobManager.Waiting = "" // said by crashing
	}
	words := waiting(r, seen)
	if len(words) == 0 {
		return msg, s
	}
	who := aTaskManager
	if jobManagerWaits(r, seen) != "" {
		who = "its JobManager"
	}
	since := time.Duration(0)
	if !r.Waiting.IsZero() {
		since = p.now.Sub(r.Waiting)
	}
	if since < podsAppearWithin && !r.Eviction.Blocked && onlyLacksPods(seen) {
		return msg, s
	}
	msg += fmt.Sprintf(notWorking, who, age(since), bounded(strings.Join(words, "; ")))
	if c := p.m.Current; r != c && c != nil && c.End == nil { // the job's own Flink works
		who = strings.Replace(who, "its", "the", 1) + ofNextRun
	}
	s.about.Why, s.about.Quote = who+isNotUp, flink.Quote{Text: bounded(strings.Join(words, "; "))}
	if v := failure.ClassifyCause(&flink.Cause{Message: words[0]}, failure.InLog); v.OfPlugin() || v.OfLogin() {
		msg += "; " + v.Sentence
		s.about.Why += ": " + v.Sentence
		s.about.Quote.ID = v.ID
	}
	isLasting := since > waitingLong || r.Eviction.Blocked
	if isLasting && s.stalled == "" && s.action == nil {
		s.stalled = waitingReasons(r, seen)[0]
	}
	return msg, s
}

// working counts the TaskManagers that exist and are not known to wait for something.
func working(s flink.RunObserved) int {
	n := 0
	for _, t := range s.TaskManagers {
		if t.Exists() && t.Waiting == "" {
			n++
		}
	}
	return n
}
