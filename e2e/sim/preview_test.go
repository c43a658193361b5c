package sim_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

// diffs runs a command with a manifest, and checks its exit status and output.
func (s *scenario) diffs(line, name string, spec flink.Spec, code int, parts ...string) string {
	s.t.Helper()
	out, got := s.withFile(line+" -f -", name, spec)
	if got != code {
		s.t.Errorf("waterwheel %s: exit status %d, want %d: %s", line, got, code, out)
	}
	s.mentions(out, parts...)
	return out
}

func (s *scenario) omits(text, part string) {
	s.t.Helper()
	if strings.Contains(text, part) {
		s.t.Errorf("%q has %q", text, part)
	}
}

// specInSouth is the job's spec with a program, for a cluster that runs nothing.
func (s *scenario) specInSouth(class string) flink.Spec {
	spec := s.spec()
	spec.Cluster, spec.Jar.EntryClass = "south", class
	return spec
}

// southIsEmpty checks that no check has left a Flink, an order or a job.
func (s *scenario) southIsEmpty() {
	s.t.Helper()
	if alive := s.member("south").Place.Alive(); len(alive) > 0 {
		s.t.Errorf("south still runs %v", alive)
	}
	s.omits(s.prints("get jobs -A", 0), "south")
	audit := s.prints("audit --all-tenants", 0)
	if began, gone := strings.Count(audit, "job.check-end"), strings.Count(audit, "job.gone"); began == 0 || began != gone {
		s.t.Errorf("%d checks have ended, and %d of their orders are gone:\n%s", began, gone, audit)
	}
}

// abandonChecks begins a check of a new job for each name. Their callers die at once.
func (s *scenario) abandonChecks(flags string, spec flink.Spec, names ...string) {
	for _, name := range names {
		j := sim.Manifest(name, "", 1)
		j.SetSpec(wire.SpecToProto(spec))
		text, err := protojson.Marshal(j)
		s.must(err)
		ctx, die := context.WithTimeout(s.t.Context(), 10*time.Millisecond)
		s.world.Command(ctx, string(text), strings.Fields("diff --check -f - "+flags)...)
		die()
	}
}

func TestANewJobIsCheckedBeforeItExists(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		good, broken := s.specInSouth(sim.Works), s.specInSouth(sim.Throws)
		s.diffs("diff", "fresh", broken, cli.ExitError, "Not checked yet")
		s.diffs("diff --check", "fresh", broken, cli.ExitUsage, "The check in south did not pass")
		s.omits(s.diffs("diff --check", "fresh", good, cli.ExitError, "accepts the program"), "Not checked yet")
		s.omits(s.diffs("diff", "fresh", good, cli.ExitError, "An earlier check said"), "Not checked yet")

		other := good
		other.Parallelism++
		s.diffs("diff", "fresh", other, cli.ExitError, "Not checked yet")
		s.wait(20 * time.Minute)
		s.diffs("diff", "fresh", good, cli.ExitError, "Not checked yet")
		s.southIsEmpty()
	})
}

func TestACheckEndsWithoutItsCallerAndWithoutTheHub(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		spec := s.specInSouth(sim.Works)
		s.abandonChecks("", spec, "a")
		s.wait(time.Minute)
		s.southIsEmpty()

		s.abandonChecks("--timeout 1m", spec, "b")
		s.must(s.world.StopHub())
		sleep(30 * time.Second)
		if len(s.member("south").Place.Alive()) == 0 {
			s.t.Error("the check did not begin")
		}
		sleep(2 * time.Minute)
		if alive := s.member("south").Place.Alive(); len(alive) > 0 {
			s.t.Errorf("without the hub, south still runs %v", alive)
		}
		s.must(s.world.StartHub(s.t.Context()))
		s.wait(2 * time.Minute)
		s.southIsEmpty()
	})
}

func TestChecksStayWithinLimits(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		spec := s.specInSouth(sim.Works)
		s.abandonChecks("", spec, "a", "b", "c", "d")
		s.diffs("diff --check", "e", spec, cli.ExitConflict, "has 4 checks under way")
		s.wait(time.Minute)

		s.succeeds("tenant quota default --memory " + cli.Bytes(2*spec.MemoryBytes()+1<<29))
		s.abandonChecks("", spec, "f")
		s.diffs("diff --check", "g", spec, cli.ExitConflict, "quota exceeded: the check needs")
		s.wait(time.Minute)
		s.succeeds("tenant quota default --memory 0")

		s.stopAgent("south")
		s.wait(time.Second)
		s.diffs("diff --check", "h", spec, cli.ExitConflict, "cluster south is not connected")
		s.startAgent("south")
		s.wait(time.Minute)
		s.southIsEmpty()
	})
}

func TestPreviewsOfARefusedEditAreTrue(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.undisturbed(func() {
			spec := s.spec()
			s.setProgram(&spec, sim.DropsState)
			s.diffs("diff", jobName, spec, cli.ExitError, "Not checked yet: whether the new version can start, and can take the job's state")
			s.diffs("diff --check", jobName, spec, cli.ExitUsage, "did not pass")
			s.apply(spec)
			s.wait(time.Minute)
			s.prints("rollback clicks --dry-run", cli.ExitError, "The job does not restart. Generation 1 runs this version already")
			s.succeeds("rollback clicks")
		})
	})
}

func TestPreviewsOfASuspendedJobAreTrue(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.setState(flink.StateSuspended)
		s.wait(time.Minute)
		s.prints("restart clicks --dry-run", 0, "would not restart", "a restart does not start it")
		s.prints("restart clicks", 0, "job/clicks stays suspended")
		s.omits(s.prints("resume clicks --dry-run", cli.ExitError, "from its newest snapshot"), "Not checked yet")
		s.deploy(sim.Works)
		s.wait(time.Minute)
		s.prints("resume clicks --dry-run", cli.ExitError, "Not checked yet")
		spec := s.spec()
		spec.State = flink.StateRunning
		s.diffs("diff --check", jobName, spec, cli.ExitError, "has an operator for all state of the job. Whether it can read that state is not known")
		s.wait(time.Minute)
		if alive := s.member("north").Place.Alive(); len(alive) > 0 {
			s.t.Errorf("the suspended job runs: %v", alive)
		}
		s.apply(spec)
	})
}

func TestPreviewsKnowThatAClusterIsAway(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.stopAgent("north")
		s.wait(2 * time.Minute)
		const waits, cannotStop = "Cluster north is not connected. Nothing happens there until it is back", "so it cannot stop the job"
		spec := s.spec()
		spec.Parallelism++
		s.diffs("diff", jobName, spec, cli.ExitError, "Warning: "+waits)
		s.prints("suspend clicks --dry-run", cli.ExitError, waits)
		s.prints("restart clicks --dry-run", 0, waits)
		s.prints("move clicks --to south --dry-run", 0, cannotStop)
		s.diffs("diff", jobName, s.specInSouth(sim.Works), cli.ExitError, cannotStop)
		out, _ := s.apply(spec)
		s.mentions(out, waits)
		s.startAgent("north")
	})
}

func TestPreviewsKnowTheOwnersPolicy(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.limit("south", ownRegistry)
		spec := s.specInSouth(sim.Works)
		spec.Image = foreignImage
		s.omits(s.diffs("diff", "fresh", spec, cli.ExitUsage, forbidsImage, "The job does not start"), "starts the job")
		s.diffs("diff", jobName, spec, cli.ExitUsage, forbidsImage, "The job stays where it is")
	})
}
