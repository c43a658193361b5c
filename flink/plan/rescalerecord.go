package plan

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Rescales is what is remembered of changes of the parallelism inside one run.
type Rescales struct {
	Step  RescaleStep `json:",omitzero"` // that is under way
	Count int32       `json:",omitzero"` // of steps that passed their check
	At    time.Time   `json:",omitzero"` // when Flink last took another parallelism
	Slots int32       `json:",omitzero"` // that the run was given for a step, if its spec needs fewer

	Declined Wanted                `json:",omitzero"` // the version that gets a new run,
	Obstacle flink.RescaleObstacle `json:",omitzero"` // and why

	Restarts RescaleRestarts `json:",omitzero"`
	Failures int32           `json:",omitzero"` // restarts in the same life of the job that were before At, and so of other versions
}

// RescaleRestarts counts the restarts that rescales caused in one life of a job. Flink counts them like those after failures.
type RescaleRestarts struct {
	Life  time.Time // see Life.Start
	Times int32
}

// Without is how often a job was restarted for other reasons.
func (r RescaleRestarts) Without(j flink.JobObserved) int32 {
	if !j.StartTime.Equal(r.Life) {
		return j.Restarts
	}
	return max(j.Restarts-r.Times, 0)
}

// RescalePhase is how far a rescale in place has come.
type RescalePhase string

// The phases of a rescale, in order.
const (
	RescaleChecking   RescalePhase = "checking"   // the JobManager builds the program at the new parallelism
	RescaleAdding     RescalePhase = "adding"     // TaskManagers start
	RescaleAsked      RescalePhase = "asked"      // Flink is given the new parallelism, or is about to be
	RescaleRestarting RescalePhase = "restarting" // Flink has it, so the run stands for the new version
)

// RescaleStep is one rescale in place.
type RescaleStep struct {
	Version     Wanted // that asked for it
	Parallelism int32

	Phase    RescalePhase
	Since    time.Time           // of the phase
	SteadyAt time.Time           `json:",omitzero"`  // when the job was last seen to be fit for it
	Check    *flink.RescaleCheck `json:",omitempty"` // as it was answered, later with the job's vertices alone; never changed
	Cold     int32               `json:",omitzero"`  // slots in which a small job runs first
	Warm     bool                `json:",omitzero"`  // that job has ended
	Sent     bool                `json:",omitzero"`  // Flink has accepted the new parallelism
	Attempts int                 `json:",omitzero"`  // of the phase's act
	TriedAt  time.Time           `json:",omitzero"`  // when the last one was answered
	Fetch    FetchRecord         `json:",omitzero"`
}

func (s *RescaleStep) enter(phase RescalePhase, now time.Time) {
	s.Phase, s.Since, s.Attempts, s.TriedAt = phase, now, 0, time.Time{}
}

// vertices is the parallelism that each vertex gets.
func (s *RescaleStep) vertices() map[string]int32 {
	if s.Check == nil {
		return nil
	}
	return s.Check.Parallelism
}

// isKnownTo reports whether a job asks for the parallelism of the step.
func (s *RescaleStep) isKnownTo(j flink.JobObserved) bool {
	differs := func(v flink.Vertex) bool { return v.Parallelism != s.vertices()[v.ID] }
	return j.Wanted > 0 && len(j.Vertices) > 0 && !slices.ContainsFunc(j.Vertices, differs)
}

// isReachedBy reports whether a job runs all tasks of the step.
func (s *RescaleStep) isReachedBy(j flink.JobObserved) bool {
	var tasks int32
	for _, n := range s.vertices() {
		tasks += n
	}
	return j.AllRunning() && j.TasksTotal == tasks
}

// CheckRescale asks the JobManager of a running job whether another parallelism gives what a new run would have.
type CheckRescale struct {
	Run     flink.Run
	Program flink.Program // with the new parallelism
	Present int32
}

// WarmUpSlots runs a small job in the free slots of a run.
type WarmUpSlots struct {
	Run    flink.Run
	Slots  int32
	Number int32 // different for each rescale of the run
}

// RescaleJob changes the parallelism of a run's job at a checkpoint.
type RescaleJob struct {
	Run       flink.Run
	Rescaling flink.Rescaling
}

// Kind implements Action.
func (CheckRescale) Kind() string { return "check-rescale" }

// Kind implements Action.
func (WarmUpSlots) Kind() string { return "warm-up-slots" }

// Kind implements Action.
func (RescaleJob) Kind() string { return "rescale" }

func (CheckRescale) action() {}
func (WarmUpSlots) action()  {}
func (RescaleJob) action()   {}

// note takes the answer to an act of the step. The text of an error is not kept: a new run follows, which has its own.
func (s *RescaleStep) note(a Action, out Outcome, now time.Time) {
	if s.Phase == "" || out.AtWork {
		return
	}
	switch a.(type) {
	case CheckRescale:
		if out.Err == "" {
			s.Check = out.Rescale
		}
	case WarmUpSlots:
		s.Warm = true
	case RescaleJob:
		s.Sent = s.Sent || out.Err == ""
	default:
		return
	}
	s.Attempts, s.TriedAt = s.Attempts+1, now
}

// noteRescale has a run stand for the version of its step as soon as Flink has that parallelism: from then on Flink gives it to the
// job by itself, also after a failure and in another JobManager.
func (p *ledger) noteRescale(c *RunRecord, j flink.JobObserved) {
	r := &c.Rescales
	if r.Count > 0 && !j.StartTime.IsZero() && !j.StartTime.Equal(r.Restarts.Life) {
		r.Restarts, r.Failures = RescaleRestarts{Life: j.StartTime}, 0
	}
	if s := &r.Step; s.Phase == RescaleAsked && (s.Sent || s.isKnownTo(j)) {
		c.Spec.Parallelism = s.Parallelism
		if s.Version == p.asked() && !p.differs(c) {
			c.Spec = p.order.Spec
		}
		c.Generation, c.Tuned, c.Spec.Slots = s.Version.Generation, s.Version.Tuned, needs(c.Groups, c.Spec)
		c.RunningAt, r.At, r.Failures = p.now, p.now, j.Restarts
		if c.sized().TaskManagers() == c.Spec.TaskManagers() {
			r.Slots = 0
		}
		s.enter(RescaleRestarting, p.now)
		p.goesDown()
	}
}

// sized is the spec of a run with all TaskManagers that it was given.
func (c *RunRecord) sized() flink.Spec {
	s := c.Spec
	s.Slots = max(s.Slots, c.Rescales.Slots)
	return s
}

// versionSince is since when a run has had its version.
func (c *RunRecord) versionSince() time.Time {
	if c.Rescales.At.After(c.PhaseSince) {
		return c.Rescales.At
	}
	return c.PhaseSince
}

// failuresOfVersion is how often the tasks of a run's job have failed since then.
func (c *RunRecord) failuresOfVersion(j flink.JobObserved) int32 {
	return max(j.Restarts-c.Rescales.Failures, 0)
}
