package failover

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Look is what a JobManager read of another term at one time.
type Look struct {
	Beat       string // differs for each heartbeat; empty: there is none
	BeatRun    int32  // that wrote it
	State      string
	Every      time.Duration
	Age        time.Duration
	Echo       bool  // it repeats the probe of this witness
	LastRun    int32 // whose job began
	Origin     string
	Marked     bool
	Stopping   bool
	SamePrefix bool
	Progress   flink.Progress
	Limited    bool

	SavedElsewhere  bool
	NewestElsewhere string
	Continued       bool
}

// beatsToEcho is how many heartbeats may lack the probe. The first may have been under way when it was written.
const beatsToEcho = 3

// Watch is what a witness remembers between its looks. The zero Watch has seen nothing.
type Watch struct {
	Sign flink.LifeSign

	beat     string
	since    time.Time // zero: the last look failed, or there was none
	unechoed int
}

// For is the watch for a request: a new one, unless it is for that already.
func (w Watch) For(request string) Watch {
	if w.Sign.Request == request {
		return w
	}
	return Watch{Sign: flink.LifeSign{Request: request}}
}

// Saw is the watch after a look.
func (w Watch) Saw(l Look, now time.Time) Watch {
	changed := w.beat != "" && l.Beat != w.beat
	if changed && !w.since.IsZero() { // the job has written since the storage is back
		w.Sign.Interrupted = false
	}
	if changed || w.since.IsZero() {
		w.since = now
	}
	w.beat = l.Beat
	s := &w.Sign
	s.State, s.Every, s.Watched = l.State, l.Every, now.Sub(w.since).Round(time.Millisecond)
	s.Age = max(l.Age, s.Watched)
	s.Marked, s.Stopping, s.Run, s.Origin = l.Marked, l.Stopping, l.LastRun, l.Origin
	s.SamePrefix, s.Progress, s.Limited = l.SamePrefix, l.Progress, l.Limited
	s.SavedElsewhere, s.NewestElsewhere, s.Continued = l.SavedElsewhere, l.NewestElsewhere, l.Continued
	if l.LastRun > l.BeatRun { // an older agent has started a run since
		s.State = ""
	}
	switch {
	case l.Echo:
		s.Storage = flink.StorageSame
	case changed && l.State == flink.BeatRunning && s.Storage == "":
		if w.unechoed++; w.unechoed >= beatsToEcho {
			s.Storage = flink.StorageCopy
		}
	}
	return w
}

// Failed is the watch after a look that failed. The other term may be unable to write too, so its silence counts anew.
func (w Watch) Failed() Watch {
	w.since, w.Sign.Watched, w.Sign.Interrupted = time.Time{}, 0, true
	return w
}

// missed is how long after a heartbeat the next one must have come.
func missed(s flink.LifeSign) time.Duration { return 2*s.Every + time.Second }

// jobManagerLives reports whether heartbeats still come.
func jobManagerLives(s flink.LifeSign) bool {
	return s.State == flink.BeatRunning && s.Age <= missed(s)
}

// checkpointOverdue is for how long a checkpoint has been due. A job without input completes checkpoints too.
func checkpointOverdue(p flink.Progress) time.Duration { return p.SinceCheckpoint - p.CheckpointEvery }

// withoutTaskManager is for how long a job had waited for a TaskManager at its last heartbeat.
func withoutTaskManager(p flink.Progress) time.Duration {
	if p.Tasks != flink.TasksUnplaced {
		return 0
	}
	return p.TasksFor
}

// Lives reports whether a sign shows that a job works: its tasks run, and complete checkpoints.
func Lives(s flink.LifeSign) bool {
	return jobManagerLives(s) && s.Progress.Tasks == flink.TasksRunning && checkpointOverdue(s.Progress) < flink.MinFailoverAfter
}

// Probed reports whether more looks would not tell whether both terms use one storage.
func Probed(s flink.LifeSign) bool { return s.Storage != "" || s.Interrupted || !jobManagerLives(s) }

// Words are a sign for people.
func Words(s flink.LifeSign) string {
	age := s.Age.Round(time.Second)
	switch {
	case s.Interrupted && s.Watched == 0:
		return "no sign: the state storage does not answer"
	case s.State == "":
		return "no sign: its run writes no heartbeat"
	case Lives(s):
		return fmt.Sprintf("still running, last sign %s ago", age)
	case jobManagerLives(s):
		return fmt.Sprintf("%s, last sign of its JobManager %s ago", progressWords(s.Progress), age)
	case s.State == flink.BeatEnded && withoutTaskManager(s.Progress) > 0:
		return fmt.Sprintf("silent for %s, after %s without a TaskManager", age, s.Progress.TasksFor.Round(time.Second))
	case s.State == flink.BeatFinished:
		return fmt.Sprintf("finished %s ago", age)
	case s.State == flink.BeatEnded:
		return fmt.Sprintf("silent for %s, after its job failed or was canceled", age)
	}
	return fmt.Sprintf("silent for %s", age)
}

func progressWords(p flink.Progress) string {
	switch p.Tasks {
	case flink.TasksUnplaced:
		return fmt.Sprintf("no TaskManager for %s", p.TasksFor.Round(time.Second))
	case flink.TasksStarting:
		return fmt.Sprintf("its tasks are starting, no checkpoint for %s", p.SinceCheckpoint.Round(time.Second))
	case flink.TasksRunning:
		return fmt.Sprintf("its tasks run, but no checkpoint for %s", p.SinceCheckpoint.Round(time.Second))
	}
	return "progress not known (an older agent does not report it)"
}
