package sim

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	sharing "github.com/waterwheel-io/waterwheel/flink/share"
	"github.com/waterwheel-io/waterwheel/internal/seal"
)

// Place is the fake at the ports Runtime, Flink and Snapshots of one agent: Flink
// clusters that are values. It outlives the agent, as processes would.
type Place struct {
	Tools       bool     // its JobManagers have the tools that read the state storage; set it before the agent starts
	Fences      bool     // they have these tools, a fence and a witness; set it while no agent runs. Runs keep what they began with
	OlderFences bool     // as agents whose fences tell neither of progress nor of checked sinks; set it before a job starts
	Replica     bool     // it reads a copy of Storage: nobody else sees what its witnesses write
	Rescales    bool     // with Fences: its jobs can be rescaled in place; set it while no job is rescaled
	Shares      bool     // jobs can share a Flink; set it before the agent starts
	Memory      int64    // bytes that runs may declare; 0: any; set it before the agent starts
	Storage     *Storage // set it before the agent starts; its lock guards what follows

	runs        map[flink.Run]*cluster
	seats       map[string]*seat // by the id of a job
	printed     []string         // by each TaskManager
	pages       []string         // that Flink was asked for
	readers     int              // of logs, now
	needsMemory int64            // bytes below which a TaskManager runs out of heap
	fault       Fault
	images      *flink.Defaults // nil: it is a host
	settings    string
	seedFile    string // of its agent's sealing key
	acts        int    // stops, cancels, ends of runs: what a user would call a disturbance
	stale       int    // jobs that were handed in with a snapshot that was not the newest
}

// cluster is the Flink cluster of one run.
type cluster struct {
	launch   flink.Launch
	endpoint string
	started  time.Time
	ended    bool
	fences   bool
	job      *job // nil: none was submitted
	secrets  seal.Opened
	jars     []string // checksums of the uploaded ones that it has
}

func (p *Place) kill(c *cluster) {
	c.ended = true
	c.job.vanish(flink.JobFailed, time.Now())
	for _, s := range p.seats {
		if s.Seat.Flink == c.launch.Run {
			s.job.vanish(flink.JobFailed, time.Now())
		}
	}
}

// NewPlace makes an empty place with a state storage of its own.
func NewPlace() *Place {
	return &Place{Storage: NewStorage(), runs: map[flink.Run]*cluster{}, seats: map[string]*seat{}}
}

// See shows the checkpoints of another place, as state storage that both use.
func (p *Place) See(other *Place) {
	unlock := other.Storage.lock()
	files := maps.Clone(other.Storage.files)
	unlock()
	defer p.Storage.lock()()
	maps.Copy(p.Storage.files, files)
}

// Working counts the jobs of a uid that read and write now.
func (p *Place) Working(uid string) int {
	defer p.Storage.lock()()
	n := 0
	for _, j := range p.Storage.jobs {
		if j.place == p && j.launch.Run.UID == uid {
			n++
		}
	}
	return n
}

// NeedMemory has the jobs fail again and again whose TaskManagers have fewer bytes than this.
func (p *Place) NeedMemory(bytes int64) {
	defer p.Storage.lock()()
	p.needsMemory = bytes
	p.planFailures()
}

// Fault is how all programs fail for a while. Zero: they do not.
type Fault struct {
	Main    error         // what main() answers
	Cause   flink.Cause   // of the tasks,
	After   time.Duration // this long after each of their starts
	GivesUp bool          // Flink does not restart them
	Source  string        // that reaches no Kafka broker, without a failure
	Secret  string        // that the processes have, and the agent has not
}

// Configure gives new runs an image for each version of Flink, and settings with some fingerprint.
func (p *Place) Configure(image, settings string) {
	defer p.Storage.lock()()
	p.images, p.settings = &flink.Defaults{Images: map[string]string{"1.20": image, "2.3": image}}, settings
}

// SetFault has the jobs fail like this from now on.
func (p *Place) SetFault(f Fault) {
	defer p.Storage.lock()()
	p.fault = f
	p.planFailures()
}

func (p *Place) planFailures() {
	for _, c := range p.runs {
		if c.job.working() && c.launch.Spec.Jar.EntryClass == Works {
			c.job.planFailure(time.Now())
		}
	}
}

// FailTask has a task of a job fail once.
func (p *Place) FailTask(uid string) {
	defer p.Storage.lock()()
	for r, c := range p.runs {
		if r.UID == uid && c.job.working() {
			c.job.tasks.failsWith = flink.Cause{Class: "java.io.IOException", Message: "Connection reset by peer", By: flink.ByJob}
			c.job.fail(time.Now())
		}
	}
}

// Stale counts the jobs that started from an older snapshot than there was: they lost what they had done since.
func (p *Place) Stale() int {
	defer p.Storage.lock()()
	return p.stale
}

// Disturbances counts stops, cancels and ends of runs so far.
func (p *Place) Disturbances() int {
	defer p.Storage.lock()()
	return p.acts
}

// Alive lists the runs that live, by name.
func (p *Place) Alive() []string {
	defer p.Storage.lock()()
	var names []string
	for r, c := range p.runs {
		if !c.ended {
			names = append(names, r.Name())
		}
	}
	slices.Sort(names)
	return names
}

// Kill ends the processes of a job's newest living run, as a crash would.
func (p *Place) Kill(uid string) bool {
	defer p.Storage.lock()()
	var newest flink.Run
	for r, c := range p.runs {
		if r.UID == uid && !c.ended && newest.Before(r) {
			newest = r
		}
	}
	if newest.IsZero() {
		return false
	}
	p.kill(p.runs[newest])
	return true
}

// KillAll ends all processes, as a loss of power would.
func (p *Place) KillAll() {
	defer p.Storage.lock()()
	for _, c := range p.runs {
		p.kill(c)
	}
}

// Observe implements reconcile.Runtime.
func (p *Place) Observe(_ context.Context, uid string) ([]flink.RunObserved, flink.Room, error) {
	defer p.Storage.lock()()
	var seen []flink.RunObserved
	room := flink.Room{MemoryTotal: p.Memory, Defaults: p.images, Equipment: flink.Equipment{Settings: p.settings}}
	room.Gives = fmt.Sprint(p.images, p.settings)
	for r, c := range p.runs {
		if p.Memory > 0 && !c.ended {
			room.MemoryUsed += c.launch.Spec.MemoryBytes()
		}
		if r.UID != uid {
			continue
		}
		o := flink.RunObserved{Run: r, Launch: new(c.launch), Endpoint: c.endpoint, Base: c.launch.Spec.Base}
		state := flink.ProcessRunning
		if c.ended {
			state = flink.ProcessExited
		}
		o.JobManager = flink.Process{State: state, StartedAt: c.started, ExitCode: 137}
		for i := range c.launch.Spec.TaskManagers() {
			o.TaskManagers = append(o.TaskManagers, flink.Process{State: state, ID: fmt.Sprintf("tm-%d", i)})
		}
		seen = append(seen, o)
	}
	slices.SortFunc(seen, func(a, b flink.RunObserved) int {
		if a.Run.Before(b.Run) {
			return -1
		}
		return 1
	})
	return seen, room, nil
}

// Ensure implements reconcile.Runtime.
func (p *Place) Ensure(_ context.Context, l flink.Launch) error {
	defer p.Storage.lock()()
	if c := p.runs[l.Run]; c == nil || c.ended {
		secrets, err := p.open(l)
		if err != nil {
			return err
		}
		p.runs[l.Run] = &cluster{launch: l, endpoint: "fake://" + l.Run.Name(), started: time.Now(), fences: p.Fences, secrets: secrets}
	} else if sharing.Is(l.Run.UID) {
		c.launch = l // it grows and shrinks
	} else {
		c.launch.Spec.Parallelism, c.launch.Spec.Slots = l.Spec.Parallelism, l.Spec.Slots
	}
	return nil
}

// Collect implements reconcile.Runtime.
func (p *Place) Collect(_ context.Context, uid string, keep []flink.Run) error {
	defer p.Storage.lock()()
	maps.DeleteFunc(p.runs, func(r flink.Run, c *cluster) bool { return r.UID == uid && c.ended && !slices.Contains(keep, r) })
	return nil
}

// End implements reconcile.Runtime.
func (p *Place) End(_ context.Context, r flink.Run) error {
	defer p.Storage.lock()()
	if c := p.runs[r]; c != nil && !c.ended {
		p.kill(c)
		p.acts++
	}
	return nil
}

// Run implements reconcile.Runtime: this place wakes nobody; the agent's own rhythm finds all.
func (p *Place) Run(ctx context.Context, _ func(uid string)) error {
	<-ctx.Done()
	return nil
}

// Exists implements reconcile.Snapshots.
func (p *Place) Exists(_ context.Context, path string) (bool, error) {
	defer p.Storage.lock()()
	_, ok := p.Storage.files[flink.NormalizePath(path)]
	return ok, nil
}

// Newest implements reconcile.Snapshots.
func (p *Place) Newest(_ context.Context, _ flink.Run, directory string) (flink.Snapshot, error) {
	return p.Storage.newest(directory).Snapshot, nil
}

// Savepoint implements reconcile.Snapshots.
func (p *Place) Savepoint(_ context.Context, _ flink.Run, directory string) (flink.Snapshot, error) {
	f := p.Storage.newest(directory)
	f.ID = f.Number
	return f.Snapshot, nil
}
