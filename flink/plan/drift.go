package plan

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/explain"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

const (
	driftMax   = 5 * time.Minute  // at most between two times of putting the same back
	driftCalm  = 30 * time.Minute // the same while all tasks run: nothing is urgent, and each time may cost an outage
	driftFight = 4                // so often, and somebody changes it on purpose
)

// DriftRecord counts how often a run's objects were put back.
type DriftRecord struct {
	Times int
	At    time.Time // the last time
}

// noteDrift forgets what was put back once that lasted.
func (p *ledger) noteDrift(r *RunRecord, s flink.RunObserved) {
	if len(s.Drift) == 0 && r.Drift.Times > 0 && p.now.Sub(r.Drift.At) > provenFor {
		r.Drift = DriftRecord{}
	}
}

// drifted reports whether a run's objects are gone or were changed by hand, and
// whether they are to be put back now: ever later, while that does not last.
func (p *facts) drifted(r *RunRecord, s flink.RunObserved) (is, now bool) {
	is = len(s.Drift) > 0 || r.HA && !s.JobManager.Exists()
	return is, is && !p.now.Before(p.putBackAt(r, s))
}

// putBackAt is when a run's objects may be put back again. It is never given up:
// whoever fights for them may go away without a word.
func (p *facts) putBackAt(r *RunRecord, s flink.RunObserved) time.Time {
	if r.Drift.Times == 0 {
		return time.Time{}
	}
	most := driftMax
	if j := s.REST.Job; j != nil && j.AllRunning() {
		most = driftCalm
	}
	return r.Drift.At.Add(backoff(r.Drift.Times, time.Second, most))
}

// putBack makes again what drifted of a run's objects, or says when.
func (p *pass) putBack(r *RunRecord, s flink.RunObserved) *Plan {
	gone := r.HA && !s.JobManager.Exists()
	sit, what := Drifted, explain.Drift(s.Drift)
	if gone || s.TaskManagersAlive() < int(r.Spec.TaskManagers()) {
		sit = ObjectsMissing
	}
	st := p.healing()
	if j := s.REST.Job; st == flink.Failing && (r != p.m.Current || j != nil && j.AllRunning()) {
		st = p.state(r)
		if r.Phase == PhaseProven {
			st = p.goingOn()
		}
	}
	msg := fmt.Sprintf(drifted, r.Run, or(what, jobManagerMissing))
	if gone {
		msg += continuesFrom + p.lastSeen(r)
	}
	if n := r.Drift.Times; n > 0 {
		msg += restoredBefore + times(n) + " before"
	}
	how := said{requeue: quick, about: naming(or(what, jobManagerMissing) + lastTry(r))}
	if r.Drift.Times >= driftFight {
		how.stalled = "Drift"
		msg += driftFights
		how.about.Why = "its Kubernetes objects are being restored" + driftFights
	}
	if at := p.putBackAt(r, s); p.now.Before(at) {
		how.requeue = at.Sub(p.now)
		return p.say(sit, st, fmt.Sprintf(nextTryAt, msg, clock(at), lastTry(r)), how)
	}
	p.countPutBack(r)
	how.action = EnsureRun{Launch: p.launchOf(r)}
	return p.say(sit, st, msg+lastTry(r), how)
}

// launchOf is what a run's Flink cluster is brought up from, and put back from.
func (p *facts) launchOf(r *RunRecord) flink.Launch {
	return flink.Launch{
		Run: r.Run, Tenant: p.order.Tenant, Name: p.order.Name, Spec: r.sized(), Generation: r.Generation, Restart: r.Restart,
		Annotations: p.order.Annotations, Schemes: p.snapshotSchemes(r), Pin: r.Pin.Given,
	}
}

// snapshotSchemes are those of the snapshots that a run may start from. A run is warmed before its snapshot is chosen.
func (p *facts) snapshotSchemes(r *RunRecord) []string {
	paths := []string{r.Intended, p.open().For(r.Spec).NamedPath()}
	if r.Spec.Stateful() {
		paths = append(paths, p.m.Snapshot.Path)
	}
	if c := p.m.Current; c != nil {
		paths = append(paths, c.Spec.StateStorage.Root)
	}
	if move := p.toStandBy(); move != nil {
		paths = append(paths, move.Target, move.Below)
	}
	return plugins.In(paths...)
}
