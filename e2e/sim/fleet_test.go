package sim_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/cli"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

const certificateLife = 30 * time.Minute

// fleet is a user of a hub that gets restored, with clusters that share a state storage.
type fleet struct {
	*sim.World
	t         *testing.T
	storage   *sim.Storage
	equip     func(*sim.Member) // changes the clusters that join; nil: nothing
	disturbed int               // starts, stops and ends of runs before the restore

	mu      sync.Mutex // guards what follows
	working map[flink.Run]string
	starts  int
	twice   bool // a job may work twice
}

func newFleet(t *testing.T, dir string, edits ...func(*hub.Config)) *fleet {
	t.Helper()
	level := slog.LevelError
	if os.Getenv("WORLD_LOG") != "" {
		level = slog.LevelInfo
	}
	w, err := sim.New(t.Context(), dir, slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: level})),
		append(edits, func(c *hub.Config) { c.CertificateLife = certificateLife })...)
	f := &fleet{World: w, t: t, storage: sim.NewStorage(), working: map[flink.Run]string{}}
	f.must(err)
	f.storage.Watch(f.see)
	return f
}

// see fails the test when a job starts while another one of its name works.
func (f *fleet) see(e sim.Event) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch e.Kind {
	case sim.Started:
		for run, name := range f.working {
			if name == e.Launch.Name && !f.twice {
				f.t.Errorf("%s starts as %s while %s works", name, e.Launch.Run, run)
			}
		}
		f.working[e.Launch.Run] = e.Launch.Name
		f.starts++
	case sim.Ended:
		delete(f.working, e.Launch.Run)
	default:
	}
}

func (f *fleet) mayRunTwice() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.twice = true
}

func (f *fleet) disturbances() (n int) {
	for _, m := range f.Agents {
		n += m.Place.Disturbances()
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return n + f.starts
}

func (f *fleet) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fleet) join(name string, tenants ...string) *sim.Member {
	f.t.Helper()
	m, err := f.Join(f.t.Context(), name, func(m *sim.Member) {
		m.Place.Tools, m.Place.Storage, m.Link.Beat = true, f.storage, 5*time.Millisecond
		if m.Tenants = tenants; f.equip != nil {
			f.equip(m)
		}
	})
	f.must(err)
	sleep(5 * time.Second)
	return m
}

func (f *fleet) member(name string) *sim.Member {
	return f.Agents[slices.IndexFunc(f.Agents, func(m *sim.Member) bool { return m.Name == name })]
}

func (f *fleet) link(name string) *sim.Link { return f.member(name).Link }

// rest lets agents reconnect and finish what they do.
func (f *fleet) rest() { sleep(4 * time.Minute) }

// run runs a command that must work.
func (f *fleet) run(line string) string {
	f.t.Helper()
	out, code := f.Command(f.t.Context(), "", strings.Fields(line)...)
	if code != cli.ExitOK {
		f.t.Fatalf("waterwheel %s: exit %d: %s", line, code, out)
	}
	return out
}

// refused wants a command to be refused with some words.
func (f *fleet) refused(line, words string) {
	f.t.Helper()
	if out, code := f.Command(f.t.Context(), "", strings.Fields(line)...); code != cli.ExitConflict || !strings.Contains(out, words) {
		f.t.Errorf("waterwheel %s: exit %d: %s; want a conflict with %q", line, code, out, words)
	}
}

// advice is the command in a text that begins with some words.
func (f *fleet) advice(text, words string) string {
	f.t.Helper()
	for _, m := range command.FindAllStringSubmatch(text, -1) {
		if strings.HasPrefix(m[1], words) {
			return m[1]
		}
	}
	f.t.Fatalf("no advice to %s in: %s", words, text)
	return ""
}

// follow runs what the output of a command advises.
func (f *fleet) follow(line, words string) string {
	f.t.Helper()
	return f.run(f.advice(f.run(line), words))
}

func (f *fleet) apply(name, cluster string, parallelism int32) {
	f.t.Helper()
	f.must(f.Apply(f.t.Context(), sim.Manifest(name, cluster, parallelism)))
}

func (f *fleet) delete(name string) {
	f.t.Helper()
	f.run("delete job " + name)
	f.run("wait job/" + name + " --for deleted")
}

func (f *fleet) ready(names ...string) {
	f.t.Helper()
	for _, name := range names {
		waitReady(f.t.Context(), f.t, f.World, name)
	}
}

func (f *fleet) job(name string) *flinkv1.Job {
	f.t.Helper()
	j, err := f.Job(f.t.Context(), name)
	f.must(err)
	return j
}

func (f *fleet) jobs(names ...string) (all []*flinkv1.Job) {
	f.t.Helper()
	for _, name := range names {
		all = append(all, f.job(name))
	}
	return all
}

// moveUntil begins a move, and returns when it has just reached a phase.
func (f *fleet) moveUntil(name, to, phase string) {
	f.t.Helper()
	f.run("move " + name + " --to " + to + " --wait=false")
	for end := time.Now().Add(time.Minute); f.job(name).GetStatus().GetMove().GetPhase() != phase; sleep(0) {
		if time.Now().After(end) {
			f.t.Fatalf("the move did not reach %s: %s", phase, f.job(name).GetStatus())
		}
	}
}

func (f *fleet) backupFile() string { return filepath.Join(f.Dir, "hub.backup") }

func (f *fleet) backup() {
	f.t.Helper()
	if out, code := f.Command(f.t.Context(), "", "backup", f.backupFile(), "--overwrite"); code != cli.ExitOK {
		f.t.Fatal(out)
	}
}

func (f *fleet) restore() {
	f.t.Helper()
	f.disturbed = f.disturbances()
	f.must(f.RestoreHub(f.t.Context(), f.backupFile()))
	f.rest()
}

func (f *fleet) recoverShows(words ...string) {
	f.t.Helper()
	out := f.run("recover")
	for _, w := range words {
		if !strings.Contains(out, w) {
			f.t.Errorf("waterwheel recover does not say %q:\n%s", w, out)
		}
	}
}

// settled wants nothing to be open, hub and agents to agree, and no run to have started or ended since the restore.
func (f *fleet) settled() {
	f.t.Helper()
	f.rest()
	f.recoverShows("Nothing to settle")
	if n := f.disturbances() - f.disturbed; n != 0 {
		f.t.Errorf("%d starts, stops and ends of runs since the restore", n)
	}
	if n := metric(f.t, f.World, "waterwheel_hub_divergence_total"); n != 0 {
		f.t.Errorf("the records of hub and agents differed %d times", n)
	}
	if n := metric(f.t, f.World, "waterwheel_hub_sessions"); n != len(f.Agents) {
		f.t.Errorf("%d of %d agents are connected:\n%s", n, len(f.Agents), f.run("get clusters -o wide"))
	}
}
