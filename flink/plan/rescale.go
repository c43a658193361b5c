package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/watch"
)

const (
	checkRescaleLimit = 5 * time.Minute // for main() to run twice
	rescaleRetryAfter = time.Second
)

// rescaleInPlace carries out a change of nothing but the parallelism inside the run. Without an answer, an edit brings a new run.
func rescaleInPlace(p *pass, c *RunRecord) *Plan {
	s := &c.Rescales.Step
	isLeaving := p.m.Next != nil || c.Eviction.underWay()
	wanted := p.outdated(c) && p.onlyRescales(c) && !isLeaving
	switch needsNewRun := isLeaving || p.outdated(c) && !wanted; {
	case s.Phase == RescaleAsked && needsNewRun, s.Phase == RescaleRestarting && !wanted:
		return nil
	case s.Phase == RescaleAsked: // Flink may have it already, whatever is wanted now
		return askForParallelism(p, c)
	case s.Phase == RescaleRestarting && p.now.Sub(s.Since) < stuckLimit:
		return waitForRescale(p, c)
	case s.Phase == RescaleRestarting, s.Phase != "" && (!wanted || s.Version != p.asked()):
		*s = RescaleStep{}
	}
	if !wanted || p.declinesRescale(c) {
		return nil
	}
	return p.first(rescaling, c)
}

// onlyRescales reports whether the order differs from a run in nothing but the parallelism.
func (p *facts) onlyRescales(c *RunRecord) bool {
	return c.Run.Term == p.order.Term && c.Restart == p.order.Restart && flink.OnlyRescales(c.Spec, p.order.Spec)
}

// declinesRescale reports whether the order was found to need a new run.
func (p *facts) declinesRescale(c *RunRecord) bool {
	return c.Rescales.Obstacle != "" && c.Rescales.Declined == p.asked()
}

// declineRescale leaves the order to a new run.
func (p *ledger) declineRescale(c *RunRecord, why flink.RescaleObstacle) *Plan {
	c.Rescales.Step, c.Rescales.Declined, c.Rescales.Obstacle = RescaleStep{}, p.asked(), why
	return again
}

// beginRescale begins a step unless something is known against it. An edit says what is forbidden, and what has no room.
func beginRescale(p *pass, c *RunRecord) *Plan {
	var fence flink.Fence
	if p.m.Fencing.Run == c.Run {
		fence = p.m.Fencing.Fence
	}
	spec := p.order.Spec
	if !p.fresh() {
		spec.UpgradeMode = "" // a decision of the agent keeps the state of any job
	}
	if why := flink.ObstacleToRescale(c.Spec, spec, fence); why != "" {
		return p.declineRescale(c, why)
	}
	if p.m.isDropped(p.look(c).Pin) { // added TaskManagers would get it
		return p.declineRescale(c, flink.RescaleUnsteady)
	}
	if p.seen.ForbidsSpec(p.order.Spec) != "" || p.lacksRoomToGrow(c) {
		p.dropRescaleStep(c)
		return p.first(editing, c)
	}
	if s := &c.Rescales.Step; s.Phase == "" {
		*s = RescaleStep{Version: p.asked(), Parallelism: spec.Parallelism, Phase: RescaleChecking, Since: p.now, SteadyAt: p.now}
	}
	return nil
}

// lacksRoomToGrow reports whether the TaskManagers that the order adds do not fit.
func (p *facts) lacksRoomToGrow(c *RunRecord) bool {
	has := c.Spec
	if l := p.look(c).Launch; l != nil {
		has = l.Spec
	}
	return p.order.Spec.MemoryBytes()-has.MemoryBytes() > max(p.seen.Room.Free(), 0)
}

// waitUntilSteady lets only a healthy job be rescaled. It has proven where it came from, so Flink may overwrite its record of that.
func waitUntilSteady(p *pass, c *RunRecord) *Plan {
	s, rest := &c.Rescales.Step, p.look(c).REST
	needsHealing := c.HAFault != "" || p.m.Instability.lasts() || p.short(c) || len(rest.OtherJobs) > 0
	switch j := rest.Job; {
	case !needsHealing && c.Life.Proven && j != nil && runsInFull(*j):
		s.SteadyAt = p.now
		return nil
	case needsHealing, p.now.Sub(s.SteadyAt) >= stuckLimit:
		return p.declineRescale(c, flink.RescaleUnsteady)
	}
	return p.sayRescale(c, said{requeue: time.Second}, rescaleWaitsForTasks)
}

// runsInFull reports whether a job is known to run all tasks that it asks for.
func runsInFull(j flink.JobObserved) bool {
	return j.AllRunning() && j.Wanted > 0 && j.Parallelism == j.Wanted
}

// checkRescale asks what a new run would give each vertex.
func checkRescale(p *pass, c *RunRecord) *Plan {
	s := &c.Rescales.Step
	switch {
	case s.Phase != RescaleChecking:
		return nil
	case s.Check != nil:
		return p.judgeRescale(c)
	case s.Attempts >= maxAttempts || p.now.Sub(s.Since) > checkRescaleLimit:
		return p.declineRescale(c, flink.RescaleCheckFailed)
	}
	program := p.programOf(c, "")
	program.Parallelism = s.Parallelism
	return p.sayRescale(c, said{action: CheckRescale{Run: c.Run, Program: program, Present: c.Spec.Parallelism}}, rescaleChecks)
}

// judgeRescale takes the answer of the check.
func (p *ledger) judgeRescale(c *RunRecord) *Plan {
	r := &c.Rescales
	check, to := *r.Step.Check, p.order.Spec
	isAllowed := check.Obstacle == flink.RescalePooledIDs && to.Rescale == flink.RescaleMayRepeat
	if check.Obstacle != "" && !isAllowed {
		return p.declineRescale(c, check.Obstacle)
	}
	vertices, why := fitVertices(p.look(c).REST.Job.Vertices, check.Parallelism, slotsOf(to))
	if why != "" {
		return p.declineRescale(c, why)
	}
	r.Step.Check = &flink.RescaleCheck{Parallelism: vertices}
	r.Step.enter(RescaleAdding, p.now)
	r.Count++
	if to.TaskManagers() > c.sized().TaskManagers() {
		r.Slots = slotsOf(to)
	}
	return nil
}

// slotsOf is how many slots the TaskManagers of a spec have.
func slotsOf(s flink.Spec) int32 { return s.TaskManagers() * max(s.TaskManager.Slots, 1) }

// fitVertices gives each vertex of a running job the parallelism of its first operator, if its key groups and the slots allow that.
func fitVertices(running []flink.Vertex, ofOperators map[string]int32, slots int32) (map[string]int32, flink.RescaleObstacle) {
	if len(running) == 0 {
		return nil, flink.RescaleUnsteady
	}
	vertices, widest := map[string]int32{}, map[string]int32{}
	for _, v := range running {
		n := ofOperators[v.ID]
		if n < 1 {
			return nil, flink.RescaleOtherGraph
		}
		slots -= max(n-widest[v.Group], 0)
		if n > v.Max || slots < 0 {
			return nil, flink.RescaleMaxParallelism
		}
		vertices[v.ID], widest[v.Group] = n, max(widest[v.Group], n)
	}
	return vertices, ""
}

// addTaskManagers starts the TaskManagers that the new parallelism needs, and waits until they have registered.
func addTaskManagers(p *pass, c *RunRecord) *Plan {
	s, seen := &c.Rescales.Step, p.look(c)
	want := p.order.Spec.TaskManagers()
	isAskedFor := seen.TaskManagersAlive() >= int(want) && (seen.Launch == nil || seen.Launch.Spec.TaskManagers() >= want)
	if isAskedFor && seen.REST.TaskManagers >= want {
		return nil
	}
	if limit := p.warmFor(c); p.now.Sub(s.Since) > limit {
		return p.giveUpAdding(c, limit)
	}
	var how said
	if !isAskedFor && !p.now.Before(replacedAt(c, seen)) {
		how.action = EnsureRun{Launch: p.launchOf(c)}
	}
	return p.sayRescale(c, how, fmt.Sprintf(rescaleAdds, seen.REST.TaskManagers, want))
}

// giveUpAdding refuses the order for now. A new run would need the same TaskManagers, and more.
func (p *ledger) giveUpAdding(c *RunRecord, limit time.Duration) *Plan {
	seen := p.look(c)
	why := or(strings.Join(waiting(c, seen), "; "), or(c.LastErr, strings.TrimLeft(lastEnded(seen), "; ")))
	c.Rescales.Step = RescaleStep{}
	p.refuse(nil, "StartFailed", ledBy(fmt.Sprintf(rescaleNotReady, age(limit)), naming(bounded(why))))
	p.retryLater()
	return again
}

// warmAddedSlots has the added TaskManagers load Flink's classes while the job still works.
func warmAddedSlots(p *pass, c *RunRecord) *Plan {
	s := &c.Rescales.Step
	s.Cold = cmp.Or(s.Cold, p.look(c).REST.SlotsFree) // none is free while the small job runs
	if s.Warm || s.Cold == 0 || p.order.Spec.TaskManagers() == c.Spec.TaskManagers() {
		return nil
	}
	return p.sayRescale(c, said{action: WarmUpSlots{Run: c.Run, Slots: s.Cold, Number: c.Rescales.Count}}, rescaleWarms)
}

// beginAsking records that Flink is given the new parallelism, before that is done.
func beginAsking(p *pass, c *RunRecord) *Plan {
	r, j := &c.Rescales, p.look(c).REST.Job
	r.Step.enter(RescaleAsked, p.now)
	if p.noteRescale(c, *j); r.Step.Phase != RescaleAsked {
		r.Step = RescaleStep{} // the program sets the parallelism of all its operators
		p.staysDown()
		return again
	}
	r.Restarts.Times++
	return askForParallelism(p, c)
}

func askForParallelism(p *pass, c *RunRecord) *Plan {
	s, j := &c.Rescales.Step, p.look(c).REST.Job
	if late := p.now.Sub(s.Since) > stopLimit; late || s.Attempts >= maxAttempts && j != nil && runsInFull(*j) {
		return p.giveUpAsking(c)
	}
	if j == nil || !j.AllRunning() {
		if p.now.Sub(s.Since) >= stuckLimit {
			return nil // the job has a trouble of its own, which is told
		}
		return p.sayRescale(c, said{}, rescaleWaitsForTasks)
	}
	var how said
	if p.now.Sub(s.TriedAt) >= rescaleRetryAfter {
		how.action = c.rescaleAction(s.vertices())
	}
	return p.sayRescale(c, how, rescaleTakesCheckpoint)
}

// giveUpAsking leaves the version of the step to a new run, since Flink did not take its parallelism.
func (p *ledger) giveUpAsking(c *RunRecord) *Plan {
	r := &c.Rescales
	r.Restarts.Times = max(r.Restarts.Times-1, 0)
	r.Step, r.Declined, r.Obstacle = RescaleStep{}, r.Step.Version, flink.RescaleNotApplied
	return again
}

func (p *ledger) dropRescaleStep(c *RunRecord) { c.Rescales.Step = RescaleStep{} }

// isRescaled records that a job runs all tasks of its step.
func (p *ledger) isRescaled(c *RunRecord) {
	c.Rescales.Step, c.RunningAt = RescaleStep{}, p.now
	p.isBack(c)
}

// rescaleAction has a checkpoint of its own for each attempt. Without vertices it takes only that.
func (c *RunRecord) rescaleAction(vertices map[string]int32) RescaleJob {
	s := c.Rescales.Step
	return RescaleJob{Run: c.Run, Rescaling: flink.Rescaling{
		JobID: c.Run.JobID(), TriggerID: c.Run.TriggerID(fmt.Sprintf("rescale/%d/%s", c.Rescales.Count, s.Phase), s.Attempts),
		Vertices: vertices, CheckpointFirst: strings.HasPrefix(c.Spec.FlinkVersion, "1."),
	}}
}

// waitForRescale waits until the job runs at the parallelism that Flink has taken. A failure is told and judged like any other.
func waitForRescale(p *pass, c *RunRecord) *Plan {
	s, j := &c.Rescales.Step, p.look(c).REST.Job
	if s.Phase != RescaleRestarting || j == nil {
		return nil
	}
	switch hasFailed := j.Cause != nil && c.failuresOfVersion(*j) > 0; {
	case s.isReachedBy(*j):
		return p.finishRescale(c)
	case hasFailed, p.now.Sub(s.Since) > stopLimit:
		*s = RescaleStep{}
		p.staysDown()
		return again
	case !j.AllRunning():
		return p.sayRescale(c, said{}, rescaleRestarts)
	}
	p.staysDown() // the tasks from before still work
	p.goesDown()
	var how said
	if p.now.Sub(s.Since) >= rescaleRetryAfter && p.now.Sub(s.TriedAt) >= backoff(s.Attempts, rescaleRetryAfter, time.Minute) {
		how.action = c.rescaleAction(nil)
	}
	return p.sayRescale(c, how, rescaleTakesCheckpoint)
}

// finishRescale takes a checkpoint at once: sinks with transactions show no output before one.
func (p *pass) finishRescale(c *RunRecord) *Plan {
	p.isRescaled(c)
	return p.sayRescale(c, said{action: c.rescaleAction(nil)}, rescaleDone)
}

// recordSize tells the runtime the size that a run has after a step. Of a step that was given up, it takes back the TaskManagers
// that do not work. The others stay: Flink may have given them tasks, and Kubernetes would not spare those.
func recordSize(p *pass, c *RunRecord) *Plan {
	r, seen := &c.Rescales, p.look(c)
	if r.Count == 0 || r.Step.Phase != "" || seen.Launch == nil {
		return nil
	}
	has := seen.Launch.Spec
	if r.Slots > 0 {
		works := has.TaskManagers() - int32(seen.TaskManagersAlive()-watch.Working(seen))
		if r.Slots = min(r.Slots, works*max(has.TaskManager.Slots, 1)); r.Slots <= slotsOf(c.Spec) {
			r.Slots = 0
		}
	}
	isRecorded := has.Parallelism == c.Spec.Parallelism && has.TaskManagers() == c.sized().TaskManagers()
	backsOff := c.LastErr != "" && p.now.Before(replacedAt(c, seen))
	if isRecorded || backsOff || c.Eviction.underWay() {
		return nil
	}
	return p.say(Rescaling, p.goingOn(), fmt.Sprintf(rescaleRecords, c.Run, c.sized().TaskManagers())+lastTry(c),
		said{action: EnsureRun{Launch: p.launchOf(c)}, about: ownWords(rescaleRecordsWhy)})
}

// sayRescale says what a rescale does now. The check has the situation of any change, which begins its episode in the timeline.
func (p *pass) sayRescale(c *RunRecord, how said, doing string) *Plan {
	s := c.Rescales.Step
	sit, st, to := Rescaling, p.goingOn(), cmp.Or(s.Parallelism, c.Spec.Parallelism)
	if s.Phase == RescaleChecking {
		sit = p.replacing(c)
	}
	if st == flink.Failing && (s.Phase == RescaleAsked || s.Phase == RescaleRestarting) {
		st = flink.Upgrading
	}
	if s.Phase == RescaleAdding && how.action == nil {
		how.requeue = time.Second
	}
	how.about = ownWords(rescalingWhy, to, doing)
	return p.say(sit, st, fmt.Sprintf(rescalingRun, c.Run, to, doing), how)
}

// tellWhyNewRun adds to the steps of an edit why it is no rescale in place. A run that has not reported on its sinks yet is
// seconds old.
func (p *facts) tellWhyNewRun(sit Situation, msg string, s said) (string, said) {
	c := p.m.Current
	isOfEdit := slices.Contains([]Situation{Warming, Checking, CheckingSnapshot, FetchingState, TakingSavepoint, Canceling}, sit)
	if !isOfEdit || !live(c) || p.suspend() || p.order.Deleted || !p.declinesRescale(c) || p.m.Fencing.Run != c.Run {
		return msg, s
	}
	why := rescaleByNewRun + c.Rescales.Obstacle.Reason()
	if s.about.Why == "" {
		s.about.Why = why
	}
	return msg + ". " + why, s
}

// rescaleWords are what a run that works has to say about its rescales.
func (p *facts) rescaleWords(c *RunRecord) string {
	words := ""
	if at := c.Rescales.At; p.recent(at) {
		words = fmt.Sprintf(rescaledAt, c.Spec.Parallelism, clock(at))
	}
	if spare := c.sized().TaskManagers() - c.Spec.TaskManagers(); spare > 0 && c.Rescales.Step.Phase == "" {
		words += fmt.Sprintf(rescaleLeftTaskManagers, spare)
	}
	return words
}
