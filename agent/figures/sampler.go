package figures

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
)

// Bounds of the cost.
const (
	every    = 10 * time.Second // for each job
	patient  = 5 * time.Second  // for each part of a look: the names of metrics, the load, and the sample
	kept     = 7                // figures of a job: a minute of them
	loads    = 30               // of a job that is scaled: five minutes
	renewed  = 4                // looks after which the names of metrics are listed again: a source may have more partitions
	settling = 3                // looks after a start, which each list the names
	outdated = 25 * time.Second // after which figures that cannot be renewed are withdrawn
)

// Running is a job that runs.
type Running struct {
	UID, JobID, Endpoint string
	Term                 int32
	Scaled               bool  // its load is wanted too
	Rescales             int32 // restarts of its tasks that were no failures

	Version  *diagnose.Job // that runs, without its Run; nil: not known
	Captures *[]string     // see flink.Status; nil: none
}

func (r Running) listCaptures() []string {
	if r.Captures == nil {
		return nil
	}
	return *r.Captures
}

// Flink is what a JobManager tells of a job.
type Flink interface {
	Gauges(ctx context.Context, endpoint, jobID string) (flink.Gauges, error)
	Figures(ctx context.Context, endpoint, jobID string, g flink.Gauges) (flink.Figures, error)
	Load(ctx context.Context, endpoint, jobID string, g flink.Gauges) (flink.Figures, flink.Counted, error)
}

// Sampler measures jobs. Run it once; Take may be called from any goroutine.
type Sampler struct {
	// Changed is called when WithFindings has something new for a job. Set it before Run; it may be nil.
	Changed func(uid string)

	flink   Flink
	running func() []Running
	log     *slog.Logger
	ready   chan struct{}

	mu      sync.Mutex // guards what follows
	jobs    map[string]*job
	watches map[string]watched
	looking map[string]bool // by uid, so that a look at the next run waits for that at the last one
	arrived int             // runs that were ever given a beat
	hasNews bool            // a look has ended since Ready got a value
}

type job struct {
	of     Running
	gauges flink.Gauges
	steady int // looks since its tasks started
	window []flink.Figures
	taken  int // of window, by Take
	meter  meter
	loads  []flink.Load
	load   flink.Load // the last one

	read         map[string]rowsRead // by the vertex of a source of change capture
	hasFirstRead bool                // its last status had a first read, so that needs each new count

	firstSeen time.Time
	beat      int       // at which its looks start
	dueAt     time.Time // by when its next look should have ended
}

// New makes a Sampler of the jobs that running lists.
func New(f Flink, running func() []Running, log *slog.Logger) *Sampler {
	return &Sampler{
		flink: f, running: running, log: log, ready: make(chan struct{}, 1),
		jobs: map[string]*job{}, watches: map[string]watched{}, looking: map[string]bool{},
	}
}

func (s *Sampler) look(ctx context.Context, r Running, j *job) error {
	f, load, err := s.measure(ctx, r, j) // only this goroutine looks at the job now
	s.diagnose(ctx, r, j.gauges, &load)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		if n := len(j.window); n == 0 || time.Since(j.window[n-1].At) < outdated {
			return err
		}
		f = flink.Unmeasured(time.Now())
	}
	if err == nil {
		j.load, f = load, s.withEventTime(r, f)
	}
	if r.Scaled && len(load.Vertices) > 0 {
		j.loads = append(j.loads, load)
		j.loads = j.loads[max(0, len(j.loads)-loads):]
	}
	j.window = append(j.window, f)
	if over := len(j.window) - kept; over > 0 {
		j.window, j.taken = j.window[over:], max(j.taken-over, 0)
	}
	return err
}

func (s *Sampler) measure(ctx context.Context, r Running, j *job) (flink.Figures, flink.Load, error) {
	if j.steady < settling || j.steady%renewed == 0 || j.meter.expectsNames() {
		listing, cancel := context.WithTimeout(ctx, patient)
		defer cancel()
		g, err := s.flink.Gauges(listing, r.Endpoint, r.JobID)
		if err != nil {
			return flink.Figures{}, flink.Load{}, err
		}
		j.gauges = g
	}
	ctx, cancel := context.WithTimeout(ctx, patient)
	defer cancel()
	f, counted, err := s.flink.Load(ctx, r.Endpoint, r.JobID, j.gauges)
	if err != nil {
		return f, flink.Load{}, err
	}
	if j.meter.repeats(counted) {
		return f, flink.Load{}, errors.New("the JobManager has no newer metrics")
	}
	f.Restarts = j.meter.failures(f.Restarts, r.Rescales)
	j.meter.captures = r.listCaptures()
	f, load := j.meter.next(f, counted)
	if isShared := r.Version != nil && r.Version.Spec.ShareWith != ""; isShared {
		f.UsedCores = 0
	}
	s.noteRowsRead(r, j, counted, load)
	if j.steady++; len(load.Vertices) == 0 {
		j.steady = 0
	}
	return f, load, nil
}

// Ready gets a value when Take may have something new.
func (s *Sampler) Ready() <-chan struct{} { return s.ready }

// Loads are what the current run of a job that is scaled did lately, oldest first.
func (s *Sampler) Loads(uid string) []flink.Load {
	s.mu.Lock()
	defer s.mu.Unlock()
	if j := s.jobs[uid]; j != nil {
		return slices.Clone(j.loads)
	}
	return nil
}

// Newest are the last figures of a job's current run; zero: there are none.
func (s *Sampler) Newest(uid string) flink.Figures {
	s.mu.Lock()
	defer s.mu.Unlock()
	if j := s.jobs[uid]; j != nil && len(j.window) > 0 {
		return j.window[len(j.window)-1]
	}
	return flink.Figures{}
}

// Measured is what is new about one job.
type Measured struct {
	UID     string
	Term    int32
	Figures []flink.Figures // oldest first
}

// Take is what was measured since the last time, of at most so many jobs. What is not taken in time is lost.
func (s *Sampler) Take(most int) []Measured {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []Measured
	for uid, j := range s.jobs {
		if len(out) == most {
			break
		}
		if fresh := j.window[j.taken:]; len(fresh) > 0 {
			out = append(out, Measured{UID: uid, Term: j.of.Term, Figures: append([]flink.Figures{}, fresh...)})
			j.taken = len(j.window)
		}
	}
	return out
}
