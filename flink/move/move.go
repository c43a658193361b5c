package move

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
)

// plannedMove is a move: both clusters take part, and at most one of them runs the job.
type plannedMove struct{ handover }

// Depart begins a move. It is a failover if the job's cluster cannot take part, or may not have the job's newest state.
type Depart struct {
	To, By string
	Spec   *flink.Spec // that the job is to have there; nil: the one it has
}

func (e Depart) decide(d *draft) {
	if d.clusters[d.job.Holder.ClusterUID].Lost() || d.wasTakenOver() || d.mayHaveRunElsewhere(e.To) {
		d.beginFailover(FailOver{To: e.To, By: e.By}, e.Spec)
		return
	}
	d.carryOutMove(&plannedMove{d.beginHandover(e.To, e.By, e.Spec, 0)})
}

// mayHaveRunElsewhere reports whether only the target can find out that the job has a newer state. A job that works looks for a
// marker itself, at the latest when it stops.
func (d *draft) mayHaveRunElsewhere(target string) bool {
	st := d.holderSaid().Status
	idle := slices.Contains([]flink.JobState{flink.Suspended, flink.Failed, flink.Failing, flink.Pending, flink.Starting}, st.State)
	canLook := d.watchableDirectory(&journey{From: d.job.Holder.ClusterUID, To: target, Snapshot: st.Snapshot.Path}) != ""
	return d.mayHaveLostTerms() && idle && canLook
}

func (m *plannedMove) advance(f Facts) {
	awaitsSource := m.Phase == Preparing || m.Phase == Releasing
	if awaitsSource && lostItsRecord(f.Source) {
		m.enter(Undoing, f.Now, "the first cluster has lost its record of the job, and cannot say which state is the newest")
		return
	}
	switch m.Phase {
	case Preparing:
		if m.awaitTarget(f) {
			m.Ready, m.StopsAt = true, f.Now
			m.enter(Releasing, f.Now, "")
		}
	case Releasing:
		m.awaitStop(f)
	case Starting:
		m.awaitStart(f)
	case Returning:
		m.awaitReturn(f)
	default:
		m.awaitCleanUp(f)
	}
}

func (m *plannedMove) awaitStop(f Facts) {
	s := f.Source
	// Only processes without a job are left of its run. A new savepoint alone proves nothing: an edit can have started a run from it.
	isLast := s.Files.Final || m.isNewSavepoint(s.Snapshot) && history.IsAtRest(s.History)
	saved := s.State == flink.Suspending && s.Situation == string(plan.OldRunNotEnded) && isLast
	knowsOrder := s.Term == m.Term && s.RecordedRestart >= m.SourceRestart
	stopped := knowsOrder && (s.State == flink.Suspended || saved)
	lostState := f.Stateful && s.Snapshot.IsZero() && s.Run > 0
	switch {
	case m.Canceled:
		m.enter(Undoing, f.Now, canceled)
	case stopped && lostState:
		m.enter(Undoing, f.Now, "the job stopped without a snapshot")
	case stopped && f.MayHaveRunElsewhere:
		m.enter(Undoing, f.Now, "the job has saved nothing since the hub was restored, and may have a newer state elsewhere; move it again")
	case stopped:
		m.Snapshot = cmp.Or(s.Snapshot.Path, m.Snapshot) // a job that never started here keeps the snapshot that it came with
		if !f.Stateful {
			m.Snapshot = ""
		}
		m.enter(Starting, f.Now, "")
	case s.State == flink.Finished:
		m.enter(Undoing, f.Now, "the job has finished")
	case m.late(f.Now, ReleaseWithin):
		m.enter(Undoing, f.Now, fmt.Sprintf("the first cluster did not stop the job within %s: %s", ReleaseWithin, lastMessage(s)))
	}
}

func (m *plannedMove) isNewSavepoint(s flink.Snapshot) bool {
	return s.Kind == flink.KindSavepoint && !sameSnapshot(s.Path, m.Snapshot)
}

func (m *plannedMove) awaitStart(f Facts) {
	goBack := func(why string) {
		m.TargetRestart++
		m.enter(Returning, f.Now, why)
	}
	switch t := f.Target; {
	case m.hasArrived(f):
		m.RunsAt = f.Now
		m.enter(Tidying, f.Now, "")
	case m.Canceled:
		goBack(canceled)
	case t.State == flink.Failed && t.Term == m.Arrival:
		goBack(t.Explained().Detail)
	case m.late(f.Now, StartWithin):
		goBack(fmt.Sprintf("the job did not start there within %s: %s", StartWithin, lastMessage(t)))
	}
}

// awaitReturn waits for the target's own word: nothing else proves that nothing of the job runs there. It may have written a newer
// snapshot.
func (m *plannedMove) awaitReturn(f Facts) {
	t := f.Target
	if t.State != flink.Suspended || t.Term != m.Arrival || t.RecordedRestart < m.TargetRestart {
		return
	}
	if f.Stateful {
		m.Snapshot = cmp.Or(t.Snapshot.Path, m.Snapshot)
	}
	m.enter(Undoing, f.Now, m.Why)
}

func (m *plannedMove) carryOut(d *draft) {
	m.takeReports(d)
	switch j := &d.job; m.Phase {
	case Preparing:
		m.standBy(d, m.Spec, flink.Request{Target: m.Snapshot})
		if m.switchesAtCheckpoint(d) {
			d.annotateLastOrder(flink.FetchAnnotation, "true")
		}
	case Releasing:
		m.Wish = d.wish()
		j.Fallback = interrupted(j.Job)
		if open := d.open().Restart; open.Kind == flink.IntentStartUnsaved {
			d.close(open, flink.IntentOvertaken)
		}
		d.order(m.withSavepointFormat(d, d.pause(m.From, m.SourceRestart)), m.From, m.Term)
		if d.said(m.To, m.Arrival).Status.Check.Fetched {
			d.annotateLastOrder(flink.FetchAnnotation, "true")
		}
	case Starting:
		how, named := stateIsOwn, d.open().Restart.From
		if !d.keepsHistories(m.To) {
			m.Chosen = named
		} else if named != "" && j.History.Head.Kind == flink.HeadMayBeOlder && !d.open().Arrival.IsOpen() {
			how = stateIsNotKnown
		}
		m.arrive(d, m.orChosen(how))
		if source := d.said(m.From, m.Term).Status; source.Files.Final && sameSnapshot(source.Snapshot.Path, m.startsFrom()) {
			d.annotateLastOrder(flink.BorrowAnnotation, m.startsFrom())
		}
	case Returning:
		d.order(d.pause(m.To, m.TargetRestart), m.To, m.Arrival)
	case Tidying:
		d.order(tombstone(j.Job), m.From, m.Term)
	case Undoing:
		if j.Holder.ClusterUID != m.To {
			m.stayAtSource(d)
			return
		}
		wasStateless := !j.RunningSpec().Stateful()
		m.switchSpec(d, m.From)
		if wasStateless && !j.RunningSpec().Stateful() {
			m.Snapshot = "" // of its stop, if the hub did not know yet that it is stateless; the target has run without it
		}
		from, how := m.Snapshot, stateIsOwn
		if wasStateless && d.keepsHeads(m.To) && d.keepsHeads(m.From) {
			from, how = d.findOwnState()
		}
		term := d.nextTerm()
		d.bringState(term, m.TargetRestart+1, from, how)
		d.assign(m.From, term, "came back")
		d.order(tombstone(j.Job), m.To, m.Arrival)
	case Moved, Failed:
	}
}

// withSavepointFormat tells the source which snapshots the target is proven to read.
func (m *plannedMove) withSavepointFormat(d *draft, job flink.Job) flink.Job {
	agent, running := d.clusters[m.From].Agent, d.job.RunningSpec()
	next, why := *cmp.Or(m.Spec, &running), d.said(m.To, m.Arrival).Status.Check.OtherFormat
	if next.UpgradeMode = flink.UpgradeSavepoint; running.FlinkVersion != next.FlinkVersion {
		why = flink.SwitchOtherFlink
	}
	switch takesAnnotations := agent.Known && agent.Fallbacks; {
	case !takesAnnotations, why == flink.SwitchUncompared:
	case why != "":
		job.Annotations = withAnnotation(job.Annotations, flink.CanonicalSavepointAnnotation, string(why.Known()))
	case flink.ForecastStop(running, next, flink.Status{}).Way == flink.StopWithNative:
		job.Annotations = withAnnotation(job.Annotations, flink.NativeSavepointAnnotation, "true")
	}
	return job
}

// switchesAtCheckpoint reports whether the target is to fetch the state. A move with an edit takes a savepoint: neither cluster
// can compare the sinks of both versions.
func (m *plannedMove) switchesAtCheckpoint(d *draft) bool {
	source, running := d.said(m.From, m.Term).Status, d.job.RunningSpec()
	agent := d.clusters[m.To].Agent
	keepsSpec := m.Spec == nil || flink.SpecEqual(d.job.Spec.At(*m.Spec), *m.Spec)
	canFetch := agent.Known && agent.Fallbacks && keepsSpec
	return canFetch && running.Stateful() && flink.ForecastStop(running, running, source).Fetches
}

// annotateLastOrder adds to the order that was just written what the job itself does not keep.
func (d *draft) annotateLastOrder(key, value string) {
	j := &d.writes.Orders[len(d.writes.Orders)-1].Job
	j.Annotations = withAnnotation(j.Annotations, key, value)
}

// ArrivedAnnotation names, on an order that stops a job, the snapshot that the job came with and has not reported starting from.
const ArrivedAnnotation = "waterwheel.dev/arrived-with"

// pause counts a restart, and returns the job as it is to stop with its state kept. The order names no snapshot: with the new count,
// a job that has worked since would go back to it. A restored hub finds it in ArrivedAnnotation.
func (d *draft) pause(cluster string, restart int32) flink.Job {
	arrivedWith := d.unusedArrival()
	d.job.Job = withoutStart(d.job.Job)
	d.job.Restart = restart
	j := d.job.Job
	if agent := d.clusters[cluster].Agent; agent.Known && agent.Offers {
		if j.Spec.State != flink.StateSuspended {
			j.Annotations = withAnnotation(j.Annotations, recovery.StoppedAnnotation, "true")
		}
		if arrivedWith != "" {
			j.Annotations = withAnnotation(j.Annotations, ArrivedAnnotation, arrivedWith)
		}
	}
	j.Spec.State, j.Requests = flink.StateSuspended, nil
	return j
}

// withAnnotation is a copy of annotations with one more.
func withAnnotation(have map[string]string, key, value string) map[string]string {
	all := map[string]string{key: value}
	maps.Copy(all, have)
	return all
}
