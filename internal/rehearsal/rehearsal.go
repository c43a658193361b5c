package rehearsal

import (
	"fmt"
	"slices"
	"time"
)

// Rehearsal is the last one of a tenant in a cluster.
type Rehearsal struct {
	ClusterUID   string
	Tenant       string
	UID          string // of its job
	FlinkVersion string
	By           string
	BeganAt      time.Time
	EndedAt      time.Time `json:",omitzero"`
	Phase        Phase
	PhaseSince   time.Time
	Savepoint    string `json:",omitzero"`
	Directory    string `json:",omitzero"` // of its job in the state storage
	Steps        []Step

	// OpensFiles is set if the agent has the function with which a TaskManager writes several files at once.
	OpensFiles bool `json:",omitzero"`
	// Obstacles has the time at which each was first reported in this phase.
	Obstacles map[Cause]time.Time `json:",omitempty"`
	// EarlierPasses are the Passes of the rehearsal before. An older hub drops them, which only repeats some rehearsals.
	EarlierPasses map[string]time.Time `json:",omitempty"`
}

// Phase is what a rehearsal waits for.
type Phase string

// The phases, in their order. After a failure, Cleaning is next.
const (
	Starting      Phase = "starting"
	Checkpointing Phase = "checkpointing"
	Saving        Phase = "saving"
	Restoring     Phase = "restoring"
	Cleaning      Phase = "cleaning"
	Ended         Phase = "ended"
)

// Step is one thing that a job needs from its cluster.
type Step struct {
	Name    StepName
	Outcome Outcome
	Cause   Cause  `json:",omitzero"` // of a failure, a warning or a note
	Quote   string `json:",omitzero"` // the cluster's words for that
}

// StepName names a step in the API.
type StepName string

// The steps.
const (
	Admission        StepName = "admission"
	Quota            StepName = "quota"
	Image            StepName = "image"
	Storage          StepName = "storage"
	HighAvailability StepName = "high-availability"
	Connection       StepName = "connection"
	Start            StepName = "start"
	Checkpoint       StepName = "checkpoint"
	Savepoint        StepName = "savepoint"
	Restore          StepName = "restore"
	Cleanup          StepName = "cleanup"
)

var stepNames = []StepName{Admission, Quota, Image, Storage, HighAvailability, Connection, Start, Checkpoint, Savepoint, Restore, Cleanup}

// Outcome is the result of a step, or the state of a rehearsal.
type Outcome string

// The outcomes. Running and NeverTried are for a whole rehearsal only.
const (
	Pending       Outcome = "Pending"
	Passed        Outcome = "Passed"
	Warning       Outcome = "Warning"
	Failed        Outcome = "Failed"
	NotReached    Outcome = "NotReached"
	NotApplicable Outcome = "NotApplicable"
	Running       Outcome = "Running"
	NeverTried    Outcome = "NeverTried"
)

// Begin returns the rehearsal with all its steps ahead.
func (r Rehearsal) Begin(now time.Time) Rehearsal {
	r.BeganAt, r.Phase, r.PhaseSince, r.Steps = now, Starting, now, nil
	for _, name := range stepNames {
		r.Steps = append(r.Steps, Step{Name: name, Outcome: Pending})
	}
	return r
}

// IsUnderWay reports whether the rehearsal has begun and not ended.
func (r Rehearsal) IsUnderWay() bool { return r.UID != "" && r.Phase != Ended }

// FailedStep is the step at which the rehearsal has failed, if it has.
func (r Rehearsal) FailedStep() (Step, bool) {
	i := slices.IndexFunc(r.Steps, func(s Step) bool { return s.Outcome == Failed })
	if i < 0 {
		return Step{}, false
	}
	return r.Steps[i], true
}

// State is the result so far. A failure counts at once, a success only after the cleanup.
func (r Rehearsal) State() Outcome {
	switch _, hasFailed := r.FailedStep(); {
	case r.UID == "":
		return NeverTried
	case hasFailed:
		return Failed
	case r.IsUnderWay():
		return Running
	}
	return Passed
}

// Message is the state in one sentence, without words of the cluster.
func (r Rehearsal) Message() string {
	failed, hasFailed := r.FailedStep()
	switch {
	case r.UID == "":
		return "No check has shown that jobs can run there"
	case hasFailed:
		return fmt.Sprintf("The check failed at the step %s: %s", failed.Name, failed.Advice().Message)
	case r.IsUnderWay():
		return "The check waits for the step " + string(phases[r.Phase].step)
	case slices.ContainsFunc(r.Steps, func(s Step) bool { return s.Outcome == Warning }):
		return "Jobs with state can run there, but the check has a warning"
	}
	return "Jobs with state can run there"
}

// Every is how old a rehearsal of a failover target may get. It is less than a week, so that it never misses a weekly window.
const Every = 7*24*time.Hour - time.Hour

// IsDue reports whether a failover target needs its next rehearsal.
func (r Rehearsal) IsDue(now time.Time) bool { return !r.IsUnderWay() && now.Sub(r.BeganAt) >= Every }
