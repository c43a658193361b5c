package sim_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// silence is spec.failover.after of the jobs here.
const silence = flink.DefaultFailoverAfter

// fences is a fleet whose clusters have fences. No job may commit anything twice.
type fences struct {
	*fleet
	// fleet.mu guards these.
	outputs map[string]*output // by job
	started map[string][]sim.Event
}

func fenced(f *fleet) *fences {
	w := &fences{fleet: f, outputs: map[string]*output{}, started: map[string][]sim.Event{}}
	f.equip = func(m *sim.Member) { m.Place.Fences, m.Place.Shares = true, true }
	f.storage.Watch(w.see)
	return w
}

// withFences runs a test on the clusters north and south.
func withFences(t *testing.T, test func(*fences)) {
	t.Helper()
	withTenants(t, func(f *fleet) {
		w := fenced(f)
		w.join("north")
		w.join("south")
		test(w)
	})
}

func (f *fences) see(e sim.Event) {
	f.mu.Lock()
	defer f.mu.Unlock()
	name := e.Launch.Name
	if f.outputs[name] == nil {
		f.outputs[name] = &output{base: map[flink.Run]string{}}
	}
	if why := f.outputs[name].see(e, false); why != "" && !f.twice {
		f.t.Errorf("%s: %s", name, why)
	}
	if e.Kind == sim.Started {
		f.started[name] = append(f.started[name], e)
	}
}

func (f *fences) starts(job string) []sim.Event {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.started[job]
}

func auto(s *flink.Spec) { s.Failover.Mode, s.Checkpointing.Interval = flink.FailoverAuto, "10s" }

func manual(s *flink.Spec) { s.Failover.Mode = "" }

// start applies a job with automatic failover, and lets it settle.
func (f *fences) start(job, cluster string, edits ...func(*flink.Spec)) (uid string) {
	f.t.Helper()
	f.applies(sized(f.fleet, "default/"+job, cluster, append([]func(*flink.Spec){auto}, edits...)...), cli.ExitOK)
	sleep(time.Minute)
	return f.job(job).GetMetadata().GetUid()
}

func (f *fences) powerOff(cluster string) {
	f.must(f.StopAgent(f.member(cluster)))
	f.member(cluster).Place.KillAll()
}

func (f *fences) powerOn(cluster string) { f.must(f.StartAgent(f.t.Context(), f.member(cluster))) }

func (f *fences) restartHub(down time.Duration) {
	f.must(f.StopHub())
	sleep(down)
	f.must(f.StartHub(f.t.Context()))
}

// until looks often, so that the next step meets a short phase.
func (f *fences) until(what string, ok func() bool) {
	f.t.Helper()
	for end := time.Now().Add(10 * time.Minute); !ok(); sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			f.t.Fatalf("%s: not within 10 minutes:\n%s", what, f.run("get jobs -o wide"))
		}
	}
}

// runsIn wants a job to be ready in a cluster, and to work nowhere else.
func (f *fences) runsIn(job, cluster string) {
	f.t.Helper()
	j := f.job(job)
	if st := j.GetStatus(); !sim.Ready(j) || st.GetCluster() != cluster {
		f.t.Errorf("%s is not ready in %s, but in %s: %s\n%s", job, cluster, st.GetCluster(), st.GetMessage(), f.run("audit"))
	}
	for _, m := range f.Agents {
		if n := m.Place.Working(j.GetMetadata().GetUid()); n > 1 || (n == 1) != (m.Name == cluster) {
			f.t.Errorf("%s works %d times in %s", job, n, m.Name)
		}
	}
}

// stays wants a job not to have begun a move, nor its term to have a marker.
func (f *fences) stays(job string) {
	f.t.Helper()
	j := f.job(job)
	if j.GetStatus().HasMove() || f.storage.Marker(j.GetMetadata().GetUid()) > 0 {
		f.t.Errorf("%s has left:\n%s", job, f.run("audit"))
	}
}

func (f *fences) hasRuns(cluster string, want int) {
	f.t.Helper()
	if alive := f.member(cluster).Place.Alive(); len(alive) != want {
		f.t.Errorf("%s has the runs %v, want %d\n%s", cluster, alive, want, f.run("audit"))
	}
}

// has wants a job's condition to say some words; none: the job must not have it.
func (f *fences) has(job, condition, words string) {
	f.t.Helper()
	st, says := f.job(job).GetStatus(), ""
	for _, c := range st.GetConditions() {
		if c.GetType() == condition {
			says = c.GetMessage()
		}
	}
	if !strings.Contains(says, words) || words == "" && says != "" {
		f.t.Errorf("%s of %s says %q, want %q. Status: %s\n%s", condition, job, says, words, st.GetMessage(), f.run("audit"))
	}
}

func (f *fences) says(job, words string) {
	f.t.Helper()
	if got := f.job(job).GetStatus().GetMessage(); !strings.Contains(got, words) {
		f.t.Errorf("%s says %q, want %q in it", job, got, words)
	}
}

// plans wants the plan of a failover to say some words.
func (f *fences) plans(line string, words ...string) {
	f.t.Helper()
	f.answers("", "failover "+line, cli.ExitUsage, append(words, "nothing was done")...)
}
