package sim_test

import (
	"cmp"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

const (
	jobName = "clicks"
	settle  = 30 * time.Second
)

var clusterNames = []string{"north", "south", "west"}

// scenario is a user with a job, three clusters that share a state storage, and an oracle that watches.
type scenario struct {
	t       *testing.T
	world   *sim.World
	storage *sim.Storage
	oracle  *oracle
	rand    *rand.Rand

	job            *flinkv1.Job // as last read
	file           flink.Spec   // that the user applied last
	applied        []flink.Spec // all of them
	succeeded      []string     // command lines
	deleted        bool
	versions       int
	good           []flink.Spec // the last version of which the hub can know that it settled, then the working ones asked for since
	goodGeneration int32        // of good[0]
	goodSince      time.Time    // when it settled
	lastMoveAt     time.Time    // when the move began that the last look showed

	cut, stopped map[string]bool      // by cluster
	awaySince    map[string]time.Time // the last time
	hubStoppedAt time.Time
	hubStartedAt time.Time // an agent needs up to 90 s to connect again
	isRecovering bool      // the hub was restored, and the user has yet to do what `recover` asks for

	wasRestored          bool
	backupHasOpenRestart bool
	hasLostOutcome       bool // the hub has that backup, and no agent can tell what came of the restart

	clusters clusters
	password password
	jars     map[string]jar // that the user has built, by checksum
	git      *repository    // nil: the job has had no object
	gone     bool           // the hub had no such job at the last look
	unproven bool           // no version has settled since an undelete
	orphan   string         // the uid that was deleted with that policy, while it is being undeleted
	doubted  string         // the job's newest state when an undelete has last warned

	cameToBadImage bool
}

// play starts a job, lets it settle, runs steps, and checks how things end. Clusters have fences if the job says spec.failover.mode.
func play(t *testing.T, first func(*flink.Spec), steps func(*scenario)) report {
	t.Helper()
	return playIn(t, clusters{}, first, steps)
}

// playIn is play in clusters that differ from the default.
func playIn(t *testing.T, in clusters, first func(*flink.Spec), steps func(*scenario)) (r report) {
	t.Helper()
	dir := memoryDir(t)
	defer os.RemoveAll(dir)
	synctest.Test(t, func(t *testing.T) {
		s := &scenario{
			t: t, storage: sim.NewStorage(), oracle: newOracle(), rand: rand.New(rand.NewPCG(0, 0)),
			cut: map[string]bool{}, stopped: map[string]bool{}, awaySince: map[string]time.Time{}, clusters: in, jars: map[string]jar{},
		}
		var err error
		s.world, err = sim.New(t.Context(), dir, slog.New(slog.DiscardHandler))
		s.must(err)
		defer closeWorld(t, s.world)
		defer s.stopController()
		s.begin(first)
		steps(s)
		if !s.deleted {
			s.end()
		}
		s.oracle.with(func() { r = s.oracle.report })
		if t.Failed() { // synctest ends the test before it can check the report
			t.Logf("broken: %q\n%s", r.broken, r)
		}
	})
	return r
}

// memoryDir is a new directory, in memory if the system has such a place.
func memoryDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("/dev/shm", "waterwheel-sim") //nolint:usetesting // on a disk, most of the time goes into fsync
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// longPath matches what makes paths long, and differs between two plays of a seed.
var longPath = regexp.MustCompile(`(file:/state/default|checkpoints)/[0-9a-f]{32}/`)

func (r report) String() string { return longPath.ReplaceAllString(strings.Join(r.lines, "\n"), "") }

func (s *scenario) begin(first func(*flink.Spec)) {
	spec := wire.SpecFromProto(sim.Manifest(jobName, "north", 1).GetSpec())
	spec.Checkpointing.Interval, spec.Settle, spec.TaskManager.Memory = "10s", settle.String(), "1Gi"
	s.setProgram(&spec, sim.Works)
	if first != nil {
		first(&spec)
	}
	fences := spec.Failover.Mode != ""
	if fences {
		s.oracle.output = &output{base: map[flink.Run]string{}}
	}
	s.storage.Watch(s.oracle.see)
	s.buildClusters(fences)
	time.Sleep(time.Second)
	s.buildJar(&spec)
	spec = flink.Default(spec)
	s.log("The job has switch: %s, upgradeMode: %s, settle: %s.", spec.Switch, spec.UpgradeMode, spec.Settle)
	if out, code := s.apply(spec); code != 0 {
		s.t.Fatal(out)
	}
	s.wait(2 * settle)
}

func (s *scenario) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *scenario) log(format string, args ...any) {
	s.oracle.with(func() { s.oracle.log(time.Now(), format, args...) })
}

func (s *scenario) breaks(r rule, format string, args ...any) {
	s.oracle.with(func() { s.oracle.breaks(r, format, args...) })
}

func (s *scenario) hasBroken(r rule) (broken bool) {
	s.oracle.with(func() { broken = slices.Contains(s.oracle.broken, r) })
	return broken
}

// sleep lets time pass, and a few beats of the links more. So the next step races with no timer and no message.
func sleep(d time.Duration) {
	time.Sleep(d + 3001009*time.Nanosecond)
	synctest.Wait()
}

func (s *scenario) wait(d time.Duration) {
	sleep(d)
	before := s.job.GetStatus().GetMessage()
	s.look()
	if st := s.job.GetStatus(); st.GetMessage() != before {
		s.log("    status in %s (%s): %s: %s", st.GetCluster(), st.GetFreshness(), st.GetState(), st.GetMessage())
	}
}

// look reads the job, and notes which versions may run in the end.
func (s *scenario) look() {
	j, err := s.world.Job(s.t.Context(), jobName)
	if s.gone = connect.CodeOf(err) == connect.CodeNotFound; s.gone {
		return
	}
	s.must(err)
	s.job = j
	s.noteCanceledFailover()
	st, run := j.GetStatus(), s.shownRun()
	s.oracle.with(func() {
		e, ok := s.oracle.settled[run]
		isOutdated := e.At.Before(s.goodSince) // a restored hub shows the run of its backup
		if _, lost := s.oracle.lostAt[run.Term]; ok && !lost && !isOutdated && st.GetAsOf().AsTime().After(e.At) {
			s.good, s.goodGeneration, s.unproven = s.good[max(0, s.goodIndex(e.Launch.Spec)):], e.Launch.Generation, false
			s.goodSince = e.At
		}
		for _, c := range st.GetConditions() {
			if c.GetType() == flink.ConditionMajorUpgrade && strings.Contains(c.GetMessage(), s.oracle.upgradedFrom) {
				s.oracle.wayBack = s.oracle.upgradedFrom
			}
		}
	})
	s.askedFor(s.spec())
	s.noteImage()
	s.readStatus()
}

// shownRun is the run that the status names, as the oracle counts it.
func (s *scenario) shownRun() (run flink.Run) {
	st := s.job.GetStatus()
	s.oracle.with(func() { run = s.oracle.counted(flink.Run{UID: s.uid(), Term: st.GetTerm(), Run: st.GetRun()}) })
	return run
}

func (s *scenario) goodIndex(spec flink.Spec) int {
	return slices.IndexFunc(s.good, func(g flink.Spec) bool { return version(g) == version(spec) })
}

func (s *scenario) askedFor(spec flink.Spec) {
	if canSettle(spec) {
		s.good = append(s.good, spec)
	}
}

// canSettle includes a version that drops state, which works if the user gives that state up.
func canSettle(spec flink.Spec) bool { return works(spec) || spec.Jar.EntryClass == sim.DropsState }

func works(spec flink.Spec) bool {
	return spec.SQL != "" || spec.Jar.EntryClass == sim.Works || spec.Jar.EntryClass == sim.OtherMeaning
}

func (s *scenario) uid() string       { return s.job.GetMetadata().GetUid() }
func (s *scenario) holder() string    { return s.job.GetStatus().GetCluster() }
func (s *scenario) spec() flink.Spec  { return wire.SpecFromProto(s.job.GetSpec()) }
func (s *scenario) files() []sim.File { return s.storage.Files("file:/state/default/" + s.uid()) }

func (s *scenario) member(name string) *sim.Member {
	return s.world.Agents[slices.Index(clusterNames, name)]
}

func (s *scenario) setProgram(spec *flink.Spec, class string) {
	s.versions++
	leaveSQL(spec)
	spec.Jar.EntryClass, spec.Jar.Args, spec.AllowNonRestoredState = class, []string{fmt.Sprint("v", s.versions)}, false
	s.buildJar(spec)
}

// edit changes the spec that the hub has.
func (s *scenario) edit(change func(*flink.Spec)) (string, int) {
	spec := s.spec()
	change(&spec)
	return s.apply(spec)
}

func (s *scenario) deploy(class string) (string, int) {
	return s.edit(func(spec *flink.Spec) { s.setProgram(spec, class) })
}

func (s *scenario) setState(state string) (string, int) {
	return s.edit(func(spec *flink.Spec) { spec.State = state })
}

func (s *scenario) apply(spec flink.Spec) (string, int) {
	before := s.spec()
	out, code := s.withFile("apply -f -", jobName, spec)
	if code == 0 {
		s.file, s.applied = spec, append(s.applied, spec)
		s.succeeded = append(s.succeeded, "apply # "+lossyFields(before, spec))
		s.askedFor(spec)
	}
	return out, code
}

// manifest is a user's file. It names no version of a secret, and so asks for the newest.
func (s *scenario) manifest(name string, spec flink.Spec) string {
	spec.SecretVersions = nil
	j := sim.Manifest(name, "", 1)
	j.SetSpec(wire.SpecToProto(spec))
	text, err := protojson.Marshal(j)
	s.must(err)
	return string(text)
}

// outline is what the verbs change of a spec.
func outline(spec flink.Spec) string {
	return fmt.Sprintf("%s, %s, cluster %q, parallelism %d, snapshots %v, secrets %v, uploads %d, %s %s %s", version(spec), spec.State, spec.Cluster,
		spec.Parallelism, spec.Snapshots, spec.SecretNames(), len(spec.Uploads()), lossyFields(flink.Spec{}, spec), spec.StateChange.ID, spec.StartFrom.Snapshot)
}

// withFile runs a command that reads a manifest.
func (s *scenario) withFile(line, name string, spec flink.Spec) (string, int) {
	return s.sealingIfAsked(line, func() (string, int) {
		s.uploadJar(name, spec)
		s.log("$ waterwheel %s  # %s: %s", line, name, outline(spec))
		var asked []*request
		if name == jobName && hasWords(line, "apply") && !hasWords(line, "--dry-run") {
			asked = s.askByManifest(spec)
		}
		leavesHolder := s.isLost() && s.job.GetStatus().GetMove().GetTo() != s.holder() // it can arrive before the manifest does
		mayMove := spec.Cluster != "" && (spec.Cluster != s.holder() || leavesHolder)
		return s.execute(s.manifest(name, spec), strings.Fields(line), mayMove, asked...)
	})
}

// run runs a command line, and tells the oracle what the user has allowed by it.
func (s *scenario) run(format string, a ...any) (string, int) {
	line := fmt.Sprintf(format, a...)
	return s.sealingIfAsked(line, func() (string, int) { return s.runOnce(line) })
}

func (s *scenario) runOnce(line string) (string, int) {
	s.log("$ waterwheel %s", line)
	args := strings.Fields(line)
	moves := slices.Contains([]string{"move", "drain", "failover"}, args[0])
	if moves {
		args = append(args, "--wait=false")
	}
	term, holder := s.shownRun().Term, s.holder()
	out, code := s.execute("", args, moves || args[0] == "rebalance", s.askByCommand(args)...)
	s.oracle.with(func() {
		switch o := s.oracle; {
		case code != 0:
		case args[0] == "snapshot" && args[1] == "delete":
			o.given[args[3]] = true
		case args[0] == "failover" && args[1] == holder && s.job.GetStatus().GetMove().GetSince().AsTime().Equal(time.Now()):
			o.lostAt[term] = cmp.Or(o.lostAt[term], time.Now())
			if _, ever := s.awaySince[holder]; !ever {
				o.breaks(runsOnce, "%s is healthy", holder)
			}
		}
	})
	return out, code
}

func (s *scenario) moveBeganNow() bool {
	return s.job.GetStatus().GetMove().GetBeganAt().AsTime().Equal(time.Now())
}

func (s *scenario) execute(stdin string, args []string, mayMove bool, asked ...*request) (string, int) {
	sleep(0)
	mayMove = mayMove || s.job.GetStatus().GetFreshness() == "frozen" // the user has removed its cluster
	out, code := s.world.Command(s.t.Context(), stdin, args...)
	s.log("    exit %d: %s", code, strings.Join(strings.Fields(out), " "))
	if code == 0 && !slices.Contains(args, "--dry-run") {
		s.succeeded = append(s.succeeded, strings.Join(args, " "))
	}
	s.look()
	s.readAnswer(args, asked, out, code)
	move := s.job.GetStatus().GetMove()
	if leaves := move.GetFrom() != move.GetTo(); leaves && s.moveBeganNow() && !mayMove {
		s.breaks(staysPut, "it leaves for %s", move.GetTo())
	}
	return out, code
}
