//go:build e2e

package suite

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// Edits and faults come in any order, also one during another. The output has each number once.
func TestRandomEditsAndFaults(t *testing.T) {
	env := setup(t)
	job := env.NewJob("random").Start(t)
	good, random := job.Spec, rand.New(rand.NewPCG(*seed, 0))
	events := randomEvents(t, env, job)
	names := slices.Sorted(maps.Keys(events))
	pauses := []time.Duration{0, 200 * time.Millisecond, time.Second, 3 * time.Second, 10 * time.Second, 20 * time.Second}
	for round := range *rounds {
		if round > 0 {
			job.Resume(t)
		}
		for range 4 + random.IntN(6) {
			name, pause := names[random.IntN(len(names))], pauses[random.IntN(len(pauses))]
			t.Logf("seed %d, round %d: %s, then %s", *seed, round, name, pause)
			events[name]()
			framework.Pause(t, pause)
		}
		events["heal"]()
		job.Spec = good
		applyAfterPartition(t, env, job)
		since := time.Now()
		job.Wait(t, "as at first", func(o framework.Object) bool {
			s := o.Status
			f, _ := framework.ReadFlink(t.Context(), env.FlinkClient(good.Cluster), s) // the status may not know the last kill yet
			return f.Running && o.Ready() && s.AsOf.After(since) && s.Cluster == good.Cluster && slices.Contains([]string{"", "Moved", "Failed"}, s.Move.Phase)
		})
		job.Suspend(t)
		job.CheckLedger(t)
	}
}

// randomEvents are what users and faults do to a job. None waits for the job to recover.
func randomEvents(t *testing.T, env *framework.Env, job *framework.Job) map[string]func() {
	s, args := &job.Spec, job.Spec.Args
	run := func(stdin string, args ...string) {
		if _, err := env.Client.Run(t.Context(), stdin, args...); err != nil && !strings.Contains(err.Error(), "the job is moving") {
			t.Fatal(err)
		}
	}
	apply := func() { run(job.Manifest(), "apply", "-f", "-") }
	rescale := func() { s.Parallelism = 3 - s.Parallelism; apply() } // up in place, down by a new run
	kill := func(role framework.Role) {
		for _, cluster := range env.Clusters {
			env.KillFlink(t, cluster, job.FlinkUID, role)
		}
	}
	var heals []func()
	return map[string]func(){
		"rescale":                   rescale,
		"rescale cold":              func() { s.Switch = "cold"; rescale() },
		"rescale warm":              func() { s.Switch = "warm"; rescale() },
		"rescale by last-state":     func() { s.UpgradeMode = "last-state"; rescale() },
		"rescale by savepoint":      func() { s.UpgradeMode = "savepoint"; rescale() },
		"suspend":                   func() { s.State = "suspended"; apply() },
		"resume":                    func() { s.State = "running"; apply() },
		"move":                      func() { s.Cluster = env.Clusters[1-slices.Index(env.Clusters[:], s.Cluster)]; apply() },
		"break the program":         func() { s.Args = slices.Concat(args, []string{"--fault", "throw-always"}); apply() },
		"fix the program":           func() { s.Args = args; apply() },
		"restart":                   func() { run("", "restart", job.Name) },
		"restart without savepoint": func() { run("", "restart", job.Name, "--no-savepoint") },
		"kill JobManagers":          func() { kill(framework.JobManager) },
		"kill TaskManagers":         func() { kill(framework.TaskManager) },
		"kill Flink":                func() { kill(framework.AllRoles) },
		"kill the agent":            func() { env.KillAgent(t, s.Cluster) },
		"kill the hub":              func() { env.KillHub(t) },
		"partition":                 func() { heals = append(heals, env.Partition(t, s.Cluster)) },
		"heal": func() {
			for _, heal := range heals {
				heal()
			}
		},
	}
}
