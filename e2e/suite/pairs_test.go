//go:build e2e && !kind

package suite

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/suite/internal/pairs"
)

//go:embed testdata/statements.py
var statementsInPython string

// Each two things that touch rows or state meet in a job. They give the right tables, or are refused by name while the job runs on.
func TestPairs(t *testing.T) {
	jobs := pairs.Jobs
	if *namedRounds != "" {
		played, err := pairs.ParseJob(*namedRounds)
		framework.Must(t, err)
		jobs = []pairs.Job{played}
	}
	var proven provenPairs
	t.Cleanup(func() { t.Log(proven.summarize()) })
	for _, plan := range jobs {
		t.Run(plan.Name, func(t *testing.T) { playPairs(t, plan, &proven) })
	}
}

func playPairs(t *testing.T, plan pairs.Job, proven *provenPairs) {
	j := startPairJob(t, plan)
	for _, asked := range plan.Asks {
		proven.add(j.askInVain(t, asked))
	}
	for step := range plan.Events {
		j.pass(t, step)
		proven.add(plan.MeetAt(step)...)
	}
}

type provenPairs struct {
	mu  sync.Mutex
	all []pairs.Pair
}

func (p *provenPairs) add(met ...pairs.Pair) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all = append(p.all, met...)
}

func (p *provenPairs) summarize() string {
	var right, refused, open []pairs.Pair
	for _, pair := range pairs.All() {
		switch {
		case pairs.Impossible[pair] != "":
		case !slices.Contains(p.all, pair):
			open = append(open, pair)
		case pairs.Refused[pair] != nil || slices.Contains(pairs.Declined, pair):
			refused = append(refused, pair)
		default:
			right = append(right, pair)
		}
	}
	return fmt.Sprintf("Flink %s: %d pairs ran. %d gave the right tables, and %d were refused by name: %v. %d failed or did not run, and %d cannot exist",
		flinkVersion, len(right)+len(refused), len(right), len(refused), refused, len(open), len(pairs.Impossible))
}

// pairJob has the default sizes and checkpoints. Its versions settle after 10 s, since a kill or a bad record would otherwise count
// against the last edit.
type pairJob struct {
	*framework.Job

	env     *framework.Env
	plan    pairs.Job
	version pairs.Version
	systems *pairSystems
	// program is the path of the jar, or of the interpreter with PyFlink.
	program string
	// plainEnded is nil until the job has left for plain Flink.
	plainEnded <-chan struct{}
	lastOffer  string // of a skip
}

func startPairJob(t *testing.T, plan pairs.Job) *pairJob {
	env := setup(t)
	j := &pairJob{Job: env.NewJob("pairs"), env: env, plan: plan, version: pairs.Version{Edition: 1}}
	j.systems = startPairSystems(t, env, plan, j.Output)
	t.Cleanup(func() { // Without its broker, a sink takes a minute to close.
		if !t.Failed() {
			j.Delete(t, "cancel")
		}
	})
	if plan.Has(pairs.Jar) {
		j.program = jarOfClass(t, "Statements", statementsSource)
	}
	if plan.Has(pairs.Python) {
		_, j.program = env.Python(t)
	}
	framework.Must(t, j.systems.writeBatch(t.Context()))
	j.applyAndWait(t)
	j.checkTables(t, "start")
	return j
}

func (j *pairJob) statements() []string { return j.plan.Statements(j.version, j.systems.addresses) }

// writeManifest also takes traits that the job does not have.
func (j *pairJob) writeManifest(t *testing.T, more ...pairs.Item) string {
	options := map[string]string{}
	spec := map[string]any{
		"cluster": j.Spec.Cluster, "flinkVersion": flinkVersion, "connectors": j.plan.Connectors(), "parallelism": j.Spec.Parallelism,
		"javaOptions": j.Spec.JavaOptions, "flinkConfiguration": options,
	}
	if j.systems.database != nil {
		spec["env"] = []map[string]string{{"name": pairs.PasswordVariable, "sealed": "db-password"}}
	}
	if !j.version.Fails {
		spec["settle"] = j.Spec.Settle
	}
	for _, trait := range slices.Concat(j.plan.Traits, more) {
		switch trait {
		case pairs.SQL:
			spec["sql"] = strings.Join(j.statements(), ";\n")
		case pairs.Jar:
			spec["jar"] = map[string]any{"uri": "file://" + j.program, "entryClass": "Statements", "args": j.statements()}
		case pairs.Python:
			spec["python"] = statementsInPython
			spec["jar"] = map[string]any{"args": j.statements()}
			options["python.executable"] = j.program
		case pairs.Delay:
			spec["maxDelay"] = "1s"
		case pairs.Shared:
			spec["shareWith"] = "pairs"
		case pairs.Standby:
			spec["standby"] = true
		case pairs.RocksDB:
			options["state.backend.type"] = "rocksdb"
		case pairs.LastState:
			spec["upgradeMode"] = "last-state"
		case pairs.Quiet: // Each rest takes five intervals to be seen.
			spec["checkpointing"] = map[string]string{"interval": restInterval.String()}
		case pairs.Cold:
			spec["switch"] = "cold"
		default: // The statements have the sources and sinks.
		}
	}
	manifest, err := json.Marshal(map[string]any{"apiVersion": "waterwheel.dev/v1", "kind": "Job", "metadata": map[string]string{"name": j.Name}, "spec": spec})
	framework.Must(t, err)
	return string(manifest) + "\n"
}

func (j *pairJob) applyAndWait(t *testing.T) {
	t.Helper()
	j.env.RunWith(t, j.writeManifest(t), "apply", "-f", "-", "--wait", timeout)
}

// askInVain asks for something that does not go with one of the job's traits.
func (j *pairJob) askInVain(t *testing.T, asked pairs.Item) pairs.Pair {
	pair, _ := j.plan.FindRefusal(asked)
	before, generation := j.Flink(t), j.Metadata.Generation
	stdin, command := j.writeManifest(t, asked), []string{"apply", "-f", "-"}
	if asked == pairs.Replay {
		stdin, command = "", []string{"allow-change", j.Name, "--state", "replay"}
	}
	for _, words := range pairs.Refused[pair] {
		j.env.RunFails(t, words, stdin, command...)
	}
	j.Refresh(t)
	if !j.Ready() || j.Metadata.Generation != generation {
		t.Fatalf("after the refusal of %s, the job has generation %d, want %d: %s", pair, j.Metadata.Generation, generation, j.Status.Message)
	}
	j.CheckUndisturbed(t, before, 0)
	return pair
}

// pass causes an event while rows keep coming, or during a rest. It logs one line, also if the event ends the test.
func (j *pairJob) pass(t *testing.T, step int) {
	event, began := j.plan.Events[step], time.Now()
	defer func() {
		verdict := "ok"
		if t.Failed() {
			verdict = fmt.Sprintf("FAILED; to repeat it: -play '%s'", strings.Trim(fmt.Sprint(slices.Concat(j.plan.Traits, j.plan.Events[:step+1])), "[]"))
		}
		t.Logf("step %d  %s  %.0f s  %s", step+1, event, time.Since(began).Seconds(), verdict)
	}()
	stop := func() {}
	if j.plan.Rests() {
		j.Refresh(t)
		j.WaitRest(t, restInterval)
	} else if event != pairs.Seek { // A seek must know which records the job has read.
		stop = j.systems.keepWriting(t)
	}
	pairEvents[event](j, t)
	stop()
	j.checkTables(t, event)
}

// checkTables writes once more to each partition of each source. So tables can be right only when the job has read all that it will.
func (j *pairJob) checkTables(t *testing.T, after pairs.Item) {
	const limit = 3 * time.Minute
	framework.Must(t, j.systems.writeBatch(t.Context()))
	if err := framework.Poll(framework.Context(t), limit, j.systems.compareWith(t, j.version, j.plainEnded)); err != nil {
		t.Fatalf("the tables after the %s: %v", after, err)
	}
	if j.plainEnded != nil {
		return
	}
	j.WaitReady(t)
	for _, alarm := range []string{"PossibleLoss", "RowsSkipped"} {
		if j.Status.Has(alarm) {
			t.Fatalf("the tables are right, and the job has the condition %s", alarm)
		}
	}
	if j.plan.Has(pairs.Delay) {
		j.checkBatches(t, after)
	}
	if j.plan.Has(pairs.Quiet) && !j.plan.Rests() {
		j.checkRules(t, after, "no-rest:source", "no-rest:sink")
	}
}

// checkBatches proves that the delay has taken part, or that the job names the reason why it cannot.
func (j *pairJob) checkBatches(t *testing.T, after pairs.Item) {
	want := []string{"mini-batch"}
	if !j.plan.HasBatches() {
		want = []string{"no-mini-batch:midway", "no-mini-batch:deletions", "no-mini-batch:time"}
	}
	if after == pairs.Replay && (j.plan.Has(pairs.FromUpserts) || !j.plan.HasBatches()) {
		want = append(want, "no-mini-batch:replay")
	}
	j.checkRules(t, after, want...)
}

func (j *pairJob) checkRules(t *testing.T, after pairs.Item, want ...string) {
	var rules []string
	framework.Eventually(t, "the rules of the run", func(ctx context.Context) (err error) {
		_, rules, err = j.Speed(ctx)
		return framework.Unless(len(rules) > 0, err, "it has reported none")
	})
	if !slices.ContainsFunc(rules, func(rule string) bool { return slices.Contains(want, rule) }) {
		t.Fatalf("after the %s, the run has the rules %v, want one of %v", after, rules, want)
	}
}
