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
	s.SamePrefix = l.SamePrefix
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

// Lives reports whether a sign is that of a job that runs.
func Lives(s flink.LifeSign) bool { return s.State == flink.BeatRunning && s.Age <= missed(s) }

// Probed reports whether more looks would not tell whether both terms use one storage.
func Probed(s flink.LifeSign) bool { return s.Storage != "" || s.Interrupted || !Lives(s) }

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
	case s.State == flink.BeatFinished:
		return fmt.Sprintf("finished %s ago", age)
	case s.State == flink.BeatEnded:
		return fmt.Sprintf("silent for %s, after its job failed or was canceled", age)
	}
	return fmt.Sprintf("silent for %s", age)
}
