package sim_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// verb is something that a user does, or that happens. A command that does not fit the moment is refused, which is a case too.
type verb struct {
	weight int
	do     func(*scenario)
}

var (
	verbsByFeature = append([][]verb{seekVerbs, restartVerbs, manifestVerbs}, frozenVerbs...)
	verbs          = slices.Concat(verbsByFeature...)
)

// jobVerbs are the verbs of TestSeedsThatOnceFailed. A change of this list changes what those seeds do.
var jobVerbs = []verb{
	// Edits.
	{4, func(s *scenario) { s.deploy(sim.Works) }},
	{6, func(s *scenario) { s.deploy(s.badProgram()) }},
	{1, func(s *scenario) { s.edit(func(spec *flink.Spec) { spec.Parallelism = 1 + s.rand.Int32N(3) }) }},
	{1, func(s *scenario) {
		s.edit(func(spec *flink.Spec) { spec.FlinkVersion, spec.AllowMajorUpgrade = "2.3", true })
	}},
	{2, (*scenario).reapply},
	{1, (*scenario).check},
	{3, func(s *scenario) { s.run("rollback clicks") }},
	{1, func(s *scenario) {
		s.run("rollback clicks --to %d", 1+s.rand.Int32N(s.job.GetMetadata().GetGeneration()))
	}},
	{4, (*scenario).suspendOrResume},
	{2, func(s *scenario) { s.run("restart clicks %s", pick(s, "", "--no-savepoint")) }},
	{1, func(s *scenario) { s.withSavepoint(func(f sim.File) { s.run("restart clicks --from %s", f.Path) }) }},
	{3, (*scenario).askWhy},

	// Decisions of the agent.
	{1, func(s *scenario) { s.needMemory(pick[int64](s, 0, 1025, 1025)) }},
	{2, func(s *scenario) {
		s.needMemory(1025)
		s.wait(50 * time.Second) // healing decides about now
		s.waitAMoment()
		pick(s, s.decide, s.decide, s.leave)()
	}},
	{2, (*scenario).decide},

	// Snapshots.
	{1, func(s *scenario) { s.edit(func(spec *flink.Spec) { spec.Snapshots = pick(s, retentions...) }) }},
	{2, func(s *scenario) { s.run("snapshot create clicks --timeout 4500ms") }},
	{1, func(s *scenario) { s.run("snapshot prune clicks --keep %d --wait=false", s.rand.IntN(2)) }},
	{1, func(s *scenario) {
		s.withSavepoint(func(f sim.File) { s.run("snapshot delete clicks %s --wait=false", f.Part()) })
	}},
	{1, func(s *scenario) { s.withSavepoint(s.export) }},
	{1, func(s *scenario) { s.withSavepoint(s.clone) }},

	// Moves.
	{4, func(s *scenario) { s.run("move clicks --to %s", s.other()) }},
	{1, func(s *scenario) { s.run("move clicks --to %s --dry-run --timeout 500ms", s.other()) }},
	{2, func(s *scenario) { s.run("move clicks --cancel") }},
	{1, (*scenario).editAndMove},
	{2, func(s *scenario) { s.run("drain %s --to %s", s.holder(), s.other()) }},
	{3, func(s *scenario) { s.run("%s %s", pick(s, "cordon", "uncordon", "uncordon", "uncordon"), s.other()) }},
	{2, func(s *scenario) { s.failOver(s.other()) }},
	{4, (*scenario).loseHolder},
	{4, (*scenario).disturbMove},
	{3, func(s *scenario) { s.deploy(s.badProgram()); s.waitAMoment(); s.leave() }},

	// Faults.
	{2, func(s *scenario) { s.cutOff(s.anyCluster()) }},
	{1, func(s *scenario) { s.stopAgent(s.anyCluster()) }},
	{1, func(s *scenario) { s.powerOff(s.anyCluster()) }},
	{2, func(s *scenario) { s.stopAgent(s.holder()); s.startAgent(s.holder()) }},
	{3, func(s *scenario) { s.killFlink(s.anyCluster()) }},
	{1, func(s *scenario) { s.log("! a task fails"); s.member(s.holder()).Place.FailTask(s.uid()) }},
	{2, func(s *scenario) { s.restartHub(pick(s, 0, 5*time.Second, time.Minute)) }},
	{6, func(s *scenario) { s.repair(pick(s, clusterNames...)) }},
}

var actionVerbs = []verb{
	{2, func(s *scenario) { s.run("%s clicks", pick(s, "suspend", "resume")) }},
	{1, (*scenario).applyWithAnother},
	{1, (*scenario).skipRows},
	{1, (*scenario).pruneByAgent},
}

var retentions = []flink.Snapshots{{}, {Keep: 1}, {Every: "1m", Keep: 1}, {Every: "1m", Keep: 1}, {Every: "1m", Keep: 2}}

func pick[T any](s *scenario, of ...T) T { return of[s.rand.IntN(len(of))] }

func (s *scenario) badProgram() string {
	return pick(s, sim.Throws, sim.DropsState, sim.ChangesType, sim.Crashes, sim.CrashesLate, sim.CrashesWithState)
}

// other is a cluster that does not have the job.
func (s *scenario) other() string {
	return clusterNames[(slices.Index(clusterNames, s.holder())+pick(s, 1, 2))%len(clusterNames)]
}

func (s *scenario) anyCluster() string { return pick(s, s.holder(), s.other()) }

// reapply is a pipeline that applies the unchanged file, wherever the job is by now.
func (s *scenario) reapply() {
	out, code := s.apply(s.file)
	uncordon := "uncordon " + s.file.Cluster
	if runsNowhere := s.job.GetStatus().GetFreshness() == "frozen"; runsNowhere && code != 0 && strings.Contains(out, uncordon) {
		s.obey(uncordon, out) // its cluster was removed, so the file asks for a place in the new one of that name
		out, code = s.apply(s.file)
	}
	if code != 0 && strings.Contains(out, "cordoned") && !s.file.Placed() {
		s.breaks(wayOut, "the unchanged file is refused")
	}
}

// applyWithAnother applies a file with two jobs, which the command line sends in one call.
func (s *scenario) applyWithAnother() {
	spec, another := s.spec(), s.spec()
	s.setProgram(&spec, sim.Works)
	another.State = flink.StateSuspended
	s.uploadJar(jobName, spec)
	s.uploadJar("another", another)
	s.log("$ waterwheel apply -f -  # with another job: %s", outline(spec))
	file, mayMove := s.manifest(jobName, spec)+"\n---\n"+s.manifest("another", another), spec.Cluster != "" && spec.Cluster != s.holder()
	if out, _ := s.execute(file, []string{"apply", "-f", "-"}, mayMove); strings.Contains(out, "job/clicks configured") {
		s.askedFor(spec)
	}
}

// skipRows has the job restart from a position that its source no longer has.
func (s *scenario) skipRows() {
	s.log("! the source deletes its rows")
	s.storage.ExpireRows()
	s.killFlink(s.holder())
	s.wait(10 * time.Second)
	pick(s, s.askWhy, s.leave, func() { s.run("acknowledge clicks") })()
}

func (s *scenario) decide() {
	s.run("decisions %s clicks", pick(s, "accept", "accept", "undo", "undo", "pause", "resume"))
}

func (s *scenario) check() {
	spec := s.spec()
	s.setProgram(&spec, pick(s, sim.Works, s.badProgram()))
	s.withFile("apply -f - --dry-run --check --timeout 500ms", jobName, spec)
}

func (s *scenario) suspendOrResume() {
	if s.spec().State == flink.StateSuspended {
		s.setState(flink.StateRunning)
	} else {
		s.setState(flink.StateSuspended)
	}
}

func (s *scenario) editAndMove() {
	s.edit(func(spec *flink.Spec) {
		spec.Cluster, spec.Placement = s.other(), flink.Placement{}
		s.setProgram(spec, pick(s, sim.Works, s.badProgram()))
	})
}

func (s *scenario) failOver(to string) (string, int) {
	return s.run("failover %s --to %s --confirm-it-is-down", s.holder(), to)
}

func (s *scenario) loseHolder() {
	pick(s, s.cutOff, s.cutOff, s.powerOff)(s.holder())
	s.wait(35 * time.Second)
	to := s.other()
	if s.rand.IntN(2) == 0 {
		s.run("uncordon %s", to)
	}
	s.failOver(to)
}

// waitAMoment waits for any step of a change or a move that has just begun.
func (s *scenario) waitAMoment() {
	s.wait(time.Duration(s.rand.Int64N(int64(2500 * time.Millisecond))))
}

func (s *scenario) leave() {
	pick(s, s.loseHolder, s.editAndMove, func() { s.run("move clicks --to %s", s.other()) })()
}

// disturbMove has a fault meet a move in its middle, which steps at random times seldom do.
func (s *scenario) disturbMove() {
	s.leave()
	s.waitAMoment()
	if m := s.job.GetStatus().GetMove(); m != nil {
		kill, cancel := func(c string) { s.killFlink(c) }, func(string) { s.run("move clicks --cancel") }
		pick(s, s.cutOff, s.stopAgent, s.powerOff, kill, cancel)(pick(s, m.GetFrom(), m.GetTo(), m.GetTo()))
	}
}

func (s *scenario) withSavepoint(use func(sim.File)) {
	if all := slices.DeleteFunc(s.files(), func(f sim.File) bool { return f.Kind != flink.KindSavepoint }); len(all) > 0 {
		use(pick(s, all...))
	}
}

// pruneByAgent is what `snapshot prune` asks for when a job has more snapshots than its status lists.
func (s *scenario) pruneByAgent() {
	req := adminv1.PruneSnapshotsRequest_builder{Name: jobName, Keep: s.rand.Int32N(2), NotAfter: timestamppb.New(time.Now().Add(time.Minute))}
	_, err := s.world.Jobs.PruneSnapshots(s.t.Context(), req.Build())
	s.log("$ PruneSnapshots, keep %d  # %v", req.Keep, err)
}

func (s *scenario) export(f sim.File) {
	s.run("snapshot export clicks %s --to file:///archive/%[1]s --timeout 1500ms", f.Part())
}

// clone declares a second job, which is to start from a savepoint of the first one some day.
func (s *scenario) clone(f sim.File) {
	spec := s.spec()
	spec.Cluster, spec.Placement, spec.State, spec.StartFrom.Snapshot = s.anyCluster(), flink.Placement{}, flink.StateSuspended, f.Path
	if _, code := s.withFile("apply -f -", fmt.Sprint("clone-", s.rand.Uint32()), spec); code != 0 {
		return
	}
	s.wait(2 * time.Second)
	unaware := slices.DeleteFunc(slices.Clone(clusterNames), s.connected)
	s.oracle.with(func() { s.oracle.pinned[f.Path] = unaware })
}

func (s *scenario) connected(cluster string) bool {
	if s.away(cluster) {
		return false
	}
	resp, err := s.world.Clusters.GetCluster(s.t.Context(), adminv1.GetClusterRequest_builder{Name: cluster}.Build())
	if connect.CodeOf(err) == connect.CodeNotFound { // a restored hub does not know it yet
		return false
	}
	s.must(err)
	return resp.GetCluster().GetConnected()
}
