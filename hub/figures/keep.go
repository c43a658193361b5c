package figures

import (
	"slices"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// fresh is how old figures may be that are shown as those of now.
const fresh = 2 * time.Minute

// tidied is how often the figures of jobs are dropped that are gone.
const tidied = 10 * time.Minute

// Keep has the figures of all jobs. Safe for concurrent use.
type Keep struct {
	// Status is what a job's cluster says of it now; zero: that is not known. Set it before the first use. nil: all jobs work.
	Status func(uid string) flink.Status

	exists func(uid string) bool

	mu     sync.Mutex // guards the two below
	jobs   map[string]*series
	tidyAt time.Time
}

// New makes a Keep. exists tells which jobs there still are.
func New(exists func(uid string) bool) *Keep {
	return &Keep{exists: exists, jobs: map[string]*series{}, tidyAt: time.Now().Add(tidied)}
}

// Put takes figures of a job that a cluster holds, oldest first. Those of an earlier time than the last are dropped.
func (k *Keep) Put(cluster, uid string, all []flink.Figures) {
	var jobID string
	if k.Status != nil {
		jobID = k.Status(uid).Flink.JobID
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.tidy()
	s := k.jobs[uid]
	if s == nil {
		s = new(series)
		k.jobs[uid] = s
	}
	s.cluster = cluster
	for _, f := range all {
		if f.At.After(s.last.At) {
			s.put(f, jobID)
		}
	}
}

// tidy drops the figures of jobs that are gone. The caller holds mu.
func (k *Keep) tidy() {
	if time.Now().Before(k.tidyAt) {
		return
	}
	k.tidyAt = time.Now().Add(tidied)
	for uid := range k.jobs {
		if !k.exists(uid) {
			delete(k.jobs, uid)
		}
	}
}

// Now is what a job does; not ok: nothing is known of the last minutes, or the job has stopped working since.
// Of a job that fails only the restarts are known.
func (k *Keep) Now(uid string) (f flink.Figures, ok bool) {
	if f, ok = k.newest(uid); !ok || k.Status == nil {
		return f, ok
	}
	switch s := k.Status(uid); {
	case s.State == flink.Failing:
		failing := flink.Unmeasured(f.At)
		failing.Restarts = f.Restarts
		return failing, true
	case works(s.State) && !f.At.Before(worksSince(s)):
		return f, true
	}
	return flink.Figures{}, false
}

// works reports whether a job can have tasks that work. During a change the old run does.
func works(s flink.JobState) bool { return s == flink.Running || s == flink.Upgrading }

// worksSince is when the job's current run last began to work, as far as its transitions go back.
func worksSince(s flink.Status) (since time.Time) {
	for _, t := range slices.Backward(s.Transitions) {
		if !works(t.State) || t.Run != s.Run {
			break
		}
		since = t.At
	}
	return since
}

func (k *Keep) newest(uid string) (f flink.Figures, ok bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	s := k.jobs[uid]
	if s == nil || time.Since(s.last.At) > fresh {
		return flink.Figures{}, false
	}
	return s.last, true
}

// Past is what a job did: in the last hour by the minute, in the last day by ten minutes.
func (k *Keep) Past(uid string) (hour, day []flink.Figures) {
	k.mu.Lock()
	defer k.mu.Unlock()
	s := k.jobs[uid]
	if s == nil {
		return nil, nil
	}
	now := time.Now().Unix()
	return list(s.hour.points[:], s.hour.next, s.hour.now(), 60, now-3600), list(s.day.points[:], s.day.next, s.day.now(), 600, now-24*3600)
}
