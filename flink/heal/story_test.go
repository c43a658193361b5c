package heal

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

var noon = time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)

// story is a job and what its agent knows of it.
type story struct{ Case }

func newStory(version string) *story {
	spec := flink.Default(flink.Spec{
		FlinkVersion: version, Cluster: "c", Parallelism: 2,
		Jar: flink.Jar{URI: "local:///opt/flink/usrlib/clicks.jar", EntryClass: "com.example.Clicks"},
	})
	s := &story{Case{Spec: spec, Jobs: 20, Most: spec.MostMemory(), Disks: flink.Disks{Kind: flink.DiskOfNode}, Now: noon}}
	s.starts()
	return s
}

// starts begins the next run, with the spec as it is.
func (s *story) starts() {
	run := flink.Run{UID: "j", Term: 1, Run: s.Run.Run.Run + 1}
	s.Run = flink.RunObserved{
		Run: run, Launch: &flink.Launch{Run: run, Spec: s.Spec}, JobManager: flink.Process{State: flink.ProcessRunning, ID: "jm"},
		TaskManagers: []flink.Process{{State: flink.ProcessRunning, ID: "tm"}},
	}
	s.works(0)
}

// works has the job run for a while, with checkpoints.
func (s *story) works(long time.Duration) {
	if long > 0 {
		s.works(0)
		s.look()
	}
	for end := s.Now.Add(long); s.Now.Before(end); {
		s.pass(min(time.Minute, end.Sub(s.Now)))
		s.works(0)
		s.Run.REST.Job.Completed++
		s.Run.REST.Job.Latest = flink.Snapshot{Path: "s3://b/chk", CompletedAt: s.Now}
		s.look()
	}
	if s.Run.REST.Job == nil {
		s.Run.REST.Job = &flink.JobObserved{StartTime: s.Now}
	}
	j := s.Run.REST.Job
	j.State, j.TasksRunning, j.TasksTotal = flink.JobRunning, 2, 2
}

func (s *story) pass(d time.Duration) { s.Now = s.Now.Add(d) }
func (s *story) look()                { s.Signs = Notice(s.Signs, s.Run, s.Users, s.Now) }

// fails has the job fail with the stack text of an exception.
func (s *story) fails(text string) {
	c := failure.Innermost(failure.Parse(text))
	c.At = s.Now
	j := s.Run.REST.Job
	j.State, j.Cause, j.TasksRunning = flink.JobRestarting, &c, 0
	j.Restarts++
	s.look()
}

// dies has a process end with its last words, and start again in place.
func (s *story) dies(process, words string) {
	p := &s.Run.JobManager
	if process == taskManager {
		p = &s.Run.TaskManagers[0]
	}
	p.Restarts++
	p.Reason = words
	s.look()
}

// stops has the agent stop the job.
func (s *story) stops() {
	s.Run.REST.Job.State = flink.JobCanceled
	s.look()
}

// carriesOut does what a remedy says, as an agent does.
func (s *story) carriesOut(r Remedy) flink.Decision {
	d := flink.Decision{
		ID: int32(len(s.Decisions) + 1), At: s.Now, By: flink.ByHealing, Rule: r.Rule, Changes: r.Changes, Outcome: flink.Trying, ProvenBy: s.Now.Add(r.ProvenBy),
	}
	if r.Stop != "" {
		d.Outcome, d.EndedAt = flink.Stopped, s.Now
	}
	s.Decisions = append(s.Decisions, d)
	s.Spec = with(s.Spec, r.Changes)
	s.stops()
	s.pass(time.Second)
	s.starts()
	return d
}

// judges writes down what became of the newest decision, and undoes it if it did not help.
func (s *story) judges() flink.Decision {
	d := &s.Decisions[len(s.Decisions)-1]
	if d.Outcome, d.Why = Judge(s.Case, *d); d.Outcome != flink.Trying {
		d.EndedAt = s.Now
	}
	if d.Outcome == flink.Undone {
		for _, c := range d.Changes {
			s.Spec = s.Spec.With(c.Field, c.Before)
		}
	}
	return *d
}

func with(s flink.Spec, changes []flink.Change) flink.Spec {
	for _, c := range changes {
		s = s.With(c.Field, c.After)
	}
	return s
}
