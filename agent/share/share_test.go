package share_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/share"
	"github.com/waterwheel-io/waterwheel/flink"
)

// place is a host with Flinks, and the JobManagers that run in them.
type place struct {
	mu      sync.Mutex
	flinks  map[flink.Run]*cluster
	members map[flink.Run]flink.Member
	full    int32         // TaskManagers that fit; 0: any number
	copying time.Duration // how long it takes to join
}

type cluster struct {
	launch flink.Launch
	jm     flink.ProcessState
	ended  bool
	silent bool
	frozen int32 // TaskManagers that live and are not registered

	started time.Time
	stuck   bool              // its jobs cannot be canceled
	jobs    map[string]string // state by id
}

func newPlace() *place {
	return &place{flinks: map[flink.Run]*cluster{}, members: map[flink.Run]flink.Member{}}
}

func (p *place) Observe(_ context.Context, uid string) ([]flink.RunObserved, flink.Room, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	var all []flink.RunObserved
	for run, c := range p.flinks {
		if run.UID == uid {
			s := flink.RunObserved{Run: run, Endpoint: run.Name(), JobManager: flink.Process{State: c.jm}}
			for range c.launch.Spec.TaskManagers() {
				state := flink.ProcessRunning
				if c.ended {
					state = flink.ProcessExited
				}
				s.TaskManagers = append(s.TaskManagers, flink.Process{State: state, StartedAt: c.started})
			}
			all = append(all, s)
		}
	}
	slices.SortFunc(all, func(a, b flink.RunObserved) int { return int(a.Run.Run - b.Run.Run) })
	return all, flink.Room{}, nil
}

func (p *place) Ensure(_ context.Context, l flink.Launch) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.full > 0 && l.Spec.TaskManagers() > p.full {
		return fmt.Errorf("ensure: %w", &flink.Refusal{Kind: flink.RefusedNoRoom})
	}
	c := p.flinks[l.Run]
	if c == nil {
		c = &cluster{jm: flink.ProcessRunning, jobs: map[string]string{}, started: time.Now()}
		p.flinks[l.Run] = c
	}
	c.launch = l
	return nil
}

func (p *place) End(_ context.Context, run flink.Run) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c := p.flinks[run]; c != nil {
		c.ended, c.jm, c.jobs = true, flink.ProcessExited, nil
	}
	return nil
}

// living are the Flinks that have not ended.
func (p *place) living() []flink.Run {
	p.mu.Lock()
	defer p.mu.Unlock()
	var runs []flink.Run
	for run, c := range p.flinks {
		if !c.ended {
			runs = append(runs, run)
		}
	}
	return runs
}

func (p *place) Collect(context.Context, string, []flink.Run) error { return nil }

func (p *place) Run(ctx context.Context, wake func(string)) error {
	for run := range p.flinks {
		wake(run.UID)
	}
	wake("alone")
	<-ctx.Done()
	return nil
}

func (p *place) Join(_ context.Context, shared flink.Run, l flink.Launch) (flink.Member, error) {
	time.Sleep(p.copying)
	p.mu.Lock()
	defer p.mu.Unlock()
	m := flink.Member{Launch: l, Seat: flink.Seat{Flink: shared, Jar: l.Run.Name() + ".jar"}}
	p.members[l.Run] = m
	return m, nil
}

func (p *place) Leave(_ context.Context, m flink.Member) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.members, m.Launch.Run)
	return nil
}

func (p *place) Members(context.Context) ([]flink.Member, error) {
	return slices.Collect(maps.Values(p.members)), nil
}

func (p *place) Shared(context.Context) ([]flink.Run, error) { return p.living(), nil }

// rest answers for the JobManagers of a place.
type rest struct{ *place }

func (r rest) at(endpoint string) *cluster {
	for run, c := range r.flinks {
		if run.Name() == endpoint {
			return c
		}
	}
	return &cluster{silent: true}
}

func (r rest) Observe(_ context.Context, endpoint string, q flink.RESTQuery) flink.REST {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.at(endpoint)
	if c.silent {
		return flink.REST{Err: "timeout"}
	}
	out := flink.REST{Reachable: true, JobsListed: true, TaskManagers: c.launch.Spec.TaskManagers() - c.frozen}
	if state, ok := c.jobs[q.JobID]; ok {
		out.Job = &flink.JobObserved{ID: q.JobID, State: state}
	}
	return out
}

func (r rest) Cancel(_ context.Context, endpoint, jobID string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if c := r.at(endpoint); !c.stuck {
		c.jobs[jobID] = flink.JobCanceled
	}
	return nil
}

func (r rest) UseUp(_ context.Context, endpoint, jobID string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.at(endpoint).jobs[jobID] = flink.JobCreated
	return nil
}

// start makes an agent's runtime, which may follow another one.
func (p *place) start(t *testing.T) *share.Runtime {
	t.Helper()
	r, err := share.New(t.Context(), p, rest{p}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func job(uid string, run int32) flink.Launch {
	return flink.Launch{
		Run: flink.Run{UID: uid, Term: 1, Run: run}, Tenant: "default", Name: uid,
		Spec: flink.Default(flink.Spec{FlinkVersion: "2.3", ShareWith: "small"}),
	}
}

// join ensures runs and hands in their jobs.
func (p *place) join(t *testing.T, r *share.Runtime, all ...flink.Launch) {
	t.Helper()
	for _, l := range all {
		if err := r.Ensure(t.Context(), l); err != nil {
			t.Fatal(err)
		}
		p.flinks[p.members[l.Run].Seat.Flink].jobs[l.Run.JobID()] = flink.JobRunning
	}
}

func (p *place) state(l flink.Launch) string {
	for _, c := range p.flinks {
		if s, ok := c.jobs[l.Run.JobID()]; ok {
			return s
		}
	}
	return ""
}

func observed(t *testing.T, r *share.Runtime, uid string) []flink.RunObserved {
	t.Helper()
	runs, _, err := r.Observe(t.Context(), uid)
	if err != nil {
		t.Fatal(err)
	}
	return runs
}

func TestJobsComeAndGoInOneFlink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		r, a, b := p.start(t), job("a", 1), job("b", 1)
		p.join(t, r, a, b)
		if len(p.living()) != 1 {
			t.Fatalf("%d Flinks for two jobs", len(p.living()))
		}
		r = p.start(t) // the agent restarts
		for _, l := range []flink.Launch{a, b} {
			s := observed(t, r, l.Run.UID)
			if len(s) != 1 || s[0].Run != l.Run || s[0].Shared == nil || len(s[0].TaskManagers) != 2 || s[0].Launch.Name != l.Name {
				t.Errorf("job %s sees %+v", l.Name, s)
			}
		}
		if err := r.End(t.Context(), a.Run); err != nil || p.state(a) != flink.JobCanceled || p.state(b) != flink.JobRunning {
			t.Errorf("after the end of a: %v, a is %s, b is %s", err, p.state(a), p.state(b))
		}
		if left := observed(t, r, "a"); len(left) != 0 {
			t.Errorf("of a is left: %+v", left)
		}
		if err := r.End(t.Context(), b.Run); err != nil || len(p.living()) != 0 || len(p.members) != 0 {
			t.Errorf("after the end of the last job: %v, %d Flinks are left", err, len(p.living()))
		}
	})
}

func TestJobsThatDifferInSpellingShareAFlink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, a, b := newPlace(), job("a", 1), job("b", 1)
		a.Spec.TaskManager.Memory, b.Spec.TaskManager.Memory = "512Mi", "0.5Gi"
		p.join(t, p.start(t), a, b)
		if len(p.living()) != 1 {
			t.Errorf("%d Flinks for two jobs", len(p.living()))
		}
	})
}

func TestTheNextRunOfAJobComesUpBesideIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		r := p.start(t)
		p.join(t, r, job("a", 1), job("b", 1), job("a", 2))
		if s := observed(t, r, "a"); len(s) != 2 || s[0].Run.Run != 1 || len(s[1].TaskManagers) != 2 {
			t.Errorf("%+v", s)
		}
	})
}

func TestTheLastJobEndsWhileAnotherOneJoins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		r, a, b := p.start(t), job("a", 1), job("b", 1)
		p.join(t, r, a)
		p.copying = time.Second
		joined := make(chan error)
		go func() { joined <- r.Ensure(t.Context(), b) }()
		synctest.Wait()
		if err := r.End(t.Context(), a.Run); err != nil {
			t.Fatal(err)
		}
		if err := <-joined; err != nil {
			t.Fatal(err)
		}
		if state := p.state(a); !flink.JobTerminal(state) || len(p.living()) != 1 {
			t.Errorf("the job that was ended is %q; %d Flinks", state, len(p.living()))
		}
	})
}

// A program may be in main() when its run is given up: what it hands in later must not run beside the next one.
func TestAJobThatWasNotHandedInCannotStartAfterTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		r, a := p.start(t), job("a", 1)
		p.join(t, r, a, job("b", 1))
		c := p.flinks[p.members[a.Run].Seat.Flink]
		delete(c.jobs, a.Run.JobID())
		if err := r.End(t.Context(), a.Run); err != nil || c.jobs[a.Run.JobID()] != flink.JobCanceled {
			t.Errorf("%v; under the id of a there is a job that is %q", err, c.jobs[a.Run.JobID()])
		}
	})
}

func TestAJobThatDoesNotEndKeepsItsPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		r, a := p.start(t), job("a", 1)
		p.join(t, r, a, job("b", 1))
		p.flinks[p.members[a.Run].Seat.Flink].stuck = true
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		if err := r.End(ctx, a.Run); !errors.Is(err, context.DeadlineExceeded) || len(observed(t, r, "a")) != 1 {
			t.Errorf("%v; the next run may start beside it", err)
		}
	})
}

func TestALostJobManagerEndsForAllAndTheyMeetAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		r := p.start(t)
		p.join(t, r, job("a", 1), job("b", 1))
		first := p.members[job("a", 1).Run].Seat.Flink
		p.flinks[first].jm = flink.ProcessExited
		if err := r.End(t.Context(), job("a", 1).Run); err != nil {
			t.Fatal(err)
		}
		if s := observed(t, r, "b"); len(s) != 1 || s[0].Alive() {
			t.Errorf("b may still run: %+v", s)
		}
		p.join(t, r, job("a", 2))
		if err := r.End(t.Context(), job("b", 1).Run); err != nil {
			t.Fatal(err)
		}
		p.join(t, r, job("b", 2))
		if len(p.living()) != 1 || p.living()[0] == first || p.state(job("a", 2)) != flink.JobRunning {
			t.Errorf("%d Flinks, a is %s", len(p.living()), p.state(job("a", 2)))
		}
	})
}

func TestAJobManagerThatHangsEndsForAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		r, a := p.start(t), job("a", 1)
		p.join(t, r, a, job("b", 1))
		p.flinks[p.members[a.Run].Seat.Flink].silent = true
		try := func() error {
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			return r.End(ctx, a.Run)
		}
		if err := try(); err == nil || len(p.living()) != 1 {
			t.Errorf("after half a minute of silence: %v, %d Flinks", err, len(p.living()))
		}
		if err := errors.Join(try(), try()); len(p.living()) != 0 {
			t.Errorf("after more than a minute: %v", err)
		}
	})
}

func TestAJobForWhichThereIsNoRoomLeavesTheOthersAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		r := p.start(t)
		p.join(t, r, job("a", 1))
		p.full = 1
		err := r.Ensure(t.Context(), job("b", 1))
		if refusal, is := errors.AsType[*flink.Refusal](err); !is || refusal.Kind != flink.RefusedNoRoom || len(observed(t, r, "b")) != 0 {
			t.Errorf("%v, of b is left %+v", err, observed(t, r, "b"))
		}
		if err := r.Ensure(t.Context(), job("a", 1)); err != nil {
			t.Errorf("a has room no more: %v", err)
		}
	})
}

func TestWhoIsInAFlinkIsWokenAndAnEmptyOneEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		p.join(t, p.start(t), job("a", 1), job("b", 1))
		p.flinks[flink.Run{UID: "shared-old", Term: 1, Run: 1}] = &cluster{jm: flink.ProcessRunning}
		var woken []string
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := p.start(t).Run(ctx, func(uid string) { woken = append(woken, uid) }); err != nil {
			t.Fatal(err)
		}
		if slices.Sort(woken); !slices.Contains(woken, "a") || !slices.Contains(woken, "b") || !slices.Contains(woken, "alone") {
			t.Errorf("woken: %v", woken)
		}
		if len(p.living()) != 1 {
			t.Errorf("%d Flinks are left, one has jobs", len(p.living()))
		}
	})
}

func TestAFlinkWhoseTaskManagersHangTakesNoNewJobs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		r := p.start(t)
		p.join(t, r, job("a", 1), job("b", 1))
		first := p.members[job("a", 1).Run].Seat.Flink
		p.flinks[first].frozen = 1
		time.Sleep(3 * time.Minute)
		p.join(t, r, job("a", 2), job("c", 1))
		if at := p.members[job("a", 2).Run].Seat.Flink; at == first || at != p.members[job("c", 1).Run].Seat.Flink {
			t.Errorf("a went from %s to %s", first, at)
		}
		if err := r.End(t.Context(), job("a", 1).Run); err != nil || p.state(job("b", 1)) != flink.JobRunning {
			t.Errorf("%v; b was left alone and is %s", err, p.state(job("b", 1)))
		}
	})
}

func TestAJobThatWasLeftRunningKeepsItsFlinkUntilItEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		r, a := p.start(t), job("a", 1)
		p.join(t, r, a)
		go func() { _ = r.Run(t.Context(), func(string) {}) }()
		time.Sleep(time.Hour)
		if len(p.living()) != 1 {
			t.Error("its Flink was ended under it")
		}
		p.mu.Lock()
		p.flinks[p.members[a.Run].Seat.Flink].jobs[a.Run.JobID()] = flink.JobFinished
		p.mu.Unlock()
		time.Sleep(2 * time.Minute)
		if len(p.living()) != 0 {
			t.Error("its Flink outlives it")
		}
	})
}

// The next run has no job yet when the one before leaves.
func TestARunThatComesUpIsNotTakenForOneThatWasLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPlace()
		r := p.start(t)
		p.join(t, r, job("a", 1), job("b", 1), job("a", 2))
		delete(p.flinks[p.members[job("a", 2).Run].Seat.Flink].jobs, job("a", 2).Run.JobID())
		if err := r.End(t.Context(), job("a", 1).Run); err != nil {
			t.Fatal(err)
		}
		go func() { _ = r.Run(t.Context(), func(string) {}) }()
		time.Sleep(2 * time.Minute)
		if _, stays := p.members[job("a", 2).Run]; !stays {
			t.Error("the run that comes up has lost its place")
		}
	})
}
