package plan_test

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// How the launcher treats evicted pods.
const (
	podGrace         = 5 * time.Minute
	agentAnswersIn   = 45 * time.Second
	replacementTakes = 10 * time.Second
)

// eviction is what Kubernetes and the launcher do with the evicted pods of a run.
type eviction struct {
	jobManager      bool // else only a TaskManager is evicted
	afterSilence    bool
	grace           time.Duration // that the launcher knows of
	since, deadline time.Time
	replacedFrom    time.Time // since when nothing has kept replacements from starting
}

// evict takes "tm" or "jm", and a grace that is shorter than the pods'. "kill" ends the grace, and "after-silence"
// says that the node was cut off.
func (s *script) evict(rest string) error {
	r := s.w.withJob()
	if r == nil || r.kube == nil {
		return errors.New("no pod works")
	}
	part, shorter, _ := strings.Cut(rest, " ")
	k, now := r.kube, s.w.now
	if part == "kill" && k.evicted != nil {
		k.evicted.deadline = now
		return nil
	}
	if part == "after-silence" && k.evicted != nil {
		k.evicted.afterSilence = true
		return nil
	}
	ownGrace := cmp.Or(s.w.pods.grace, podGrace)
	grace, err := ownGrace, error(nil)
	if shorter != "" {
		grace, err = time.ParseDuration(shorter)
	}
	if err != nil || part != "tm" && part != "jm" || k.evicted != nil {
		return fmt.Errorf("evict tm or jm of a run once, with a grace: %w", err)
	}
	k.evicted = &eviction{jobManager: part == "jm", grace: ownGrace, since: now, deadline: now.Add(grace), replacedFrom: now}
	return nil
}

// podRules are what a cluster does with the pods of runs.
type podRules struct {
	grace   time.Duration // 0: podGrace
	newPods string        // why they do not start; empty: they do
	refused bool          // with newPods: admission refuses them
}

func (s *script) setGrace(rest string) (err error) {
	s.w.pods.grace, err = time.ParseDuration(rest)
	return err
}

// setNewPods reads "refused WHY", "pending WHY" or "start".
func (s *script) setNewPods(rest string) error {
	how, why, _ := strings.Cut(rest, " ")
	s.w.pods.newPods, s.w.pods.refused = why, how == "refused"
	for _, r := range s.w.runs {
		if why == "" && r.kube.tmWait != "" {
			r.holdTaskManagers("", s.w.now)
		}
		if why == "" && r.kube.jmWait != "" {
			r.kube.jmWait, r.jm = "", &process{start: s.w.now}
		}
	}
	return nil
}

// waitOf is what a new pod of a component waits for.
func (p podRules) waitOf(component string) string {
	if p.refused {
		return fmt.Sprintf("its pod cannot be created: pods %q is forbidden: %s", component, p.newPods)
	}
	return p.newPods
}

// withJob is the run whose job lives; nil: there is none.
func (w *world) withJob() *run {
	for _, r := range w.runs {
		if r.job != nil && !flink.JobTerminal(r.job.state) {
			return r
		}
	}
	return nil
}

func (s *script) setTurn(rest string) error {
	s.w.othersStart = rest == "others-start"
	if s.w.othersStart {
		return nil
	}
	_, err := fmt.Sscanf(rest, "waiting=%d replacing=%d", &s.w.turn.Waiting, &s.w.turn.Replacing)
	return err
}

func (w *world) quotaIsFull() bool { return w.total > 0 && w.total-w.used(flink.Run{}) < 512<<20 }

func (w *world) tickEviction(r *run) {
	k := r.kube
	e := k.evicted
	if e == nil {
		return
	}
	if k.departure == flink.DepartStay || w.quotaIsFull() || w.pods.newPods != "" {
		e.replacedFrom = w.now
	}
	waitsForAgent := k.departure == "" && w.now.Sub(e.since) < min(agentAnswersIn, e.grace/3) && r.launch.Spec.StateStorage.Root != ""
	isReplaced := w.now.Sub(e.replacedFrom) >= replacementTakes
	isLastCall := w.now.Sub(e.since) >= e.grace-15*time.Second
	switch {
	case k.jmGone:
		k.evicted = nil
	case !w.now.Before(e.deadline):
		if j := r.job; j != nil && j.state == flink.JobRunning {
			j.cause = &flink.Cause{Message: "TaskManager with id tm-0 is no longer reachable.", At: w.now}
		}
		w.leave(r)
	case r.job == nil || flink.JobTerminal(r.job.state):
	case k.departure == flink.DepartNow, isLastCall, isReplaced && !waitsForAgent:
		if r.job.state == flink.JobRunning && r.slots(w.now) && !k.hung {
			w.checkpoint(r, r.job)
		}
		w.leave(r)
	}
}

// leave ends the evicted pods. Their replacements begin then, unless they are withheld.
func (w *world) leave(r *run) {
	k := r.kube
	if k.evicted.jobManager {
		k.renewed = w.now.Add(-leaseTime)
		w.killJM(r)
	}
	w.killTM(r)
	if w.pods.newPods != "" {
		r.holdTaskManagers(w.pods.waitOf("tm"), w.now)
	}
	k.evicted = nil
}

func (w *world) seeEviction(r *run, o *flink.RunObserved) {
	k := r.kube
	if o.Departure = k.departure; k.evicted != nil {
		replaces := k.departure != flink.DepartStay
		o.Eviction = &flink.Eviction{
			Node: "n1", Since: k.evicted.since, Deadline: k.evicted.deadline, Replacements: replaces, QuotaFull: replaces && w.quotaIsFull(),
			MayFollowSilence: k.evicted.afterSilence,
		}
		if replaces {
			o.Eviction.Obstacle, o.Eviction.Refused = w.pods.newPods, w.pods.refused
		}
	}
}

func (w *world) orderDeparture(a plan.OrderDeparture) plan.Outcome {
	if r := w.find(a.Run); r != nil && r.kube != nil {
		r.kube.departure = a.Departure
	}
	return plan.Outcome{}
}

// Whichever way each eviction takes, and wherever the agent dies, the job is never said to fail and nothing is held against it.
func TestEvictionsAreNoFailures(t *testing.T) {
	t.Parallel()
	lines := []string{
		"evict tm", "evict jm", "evict tm 30s", "evict jm 2m", "evict tm 2m", "evict kill", "fault crash before", "fault crash after",
		"in-place exact", "room 1Gi", "room 64Gi", "turn waiting=1 replacing=0", "turn waiting=0 replacing=3", "turn waiting=0 replacing=0",
	}
	rapid.Check(t, func(t *rapid.T) {
		s := newScript()
		must(t, s.do("kubernetes"))
		must(t, s.do("order switch="+rapid.SampledFrom([]string{"warm", "warm", "cold"}).Draw(t, "switch")))
		must(t, s.do("grace "+rapid.SampledFrom([]string{"5m", "5m", "2m", "30s"}).Draw(t, "grace")))
		must(t, s.do("run 3m"))
		for range rapid.IntRange(1, 15).Draw(t, "steps") {
			line := rapid.SampledFrom(lines).Draw(t, "line")
			if strings.HasPrefix(line, "room") && s.w.mem.Next != nil {
				continue
			}
			_ = s.do(line)
			must(t, s.do("run "+rapid.SampledFrom([]string{"6s", "10s", "30s", "2m"}).Draw(t, "pause")))
			lawful(t, s)
		}
		must(t, s.do("run 10m"))
		p := s.w.pass()
		for _, st := range s.w.statuses {
			if st.State == flink.Failing || st.Condition(flink.ConditionStalled).Status == flink.True {
				t.Fatalf("%s, %s: %s\n%s", st.Situation, st.State, st.Message, s.out.String())
			}
		}
		r := s.w.withJob()
		isCalm := p.Situation == plan.InSync && p.Memory.Failures == 0 && p.Memory.Instability.Count == 0
		if !isCalm || r.kube.evicted != nil || r.kube.departure != "" {
			t.Fatalf("%s after %d failures, departure %q\n%s", p.Situation, p.Memory.Failures, r.kube.departure, s.out.String())
		}
	})
}
