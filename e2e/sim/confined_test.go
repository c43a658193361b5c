package sim_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
	"github.com/waterwheel-io/waterwheel/internal/cli"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// A job has the secret chosenValue, and puts it backwards into each text that it can choose.
const chosenValue, chosenBackwards = "Zq7Chosen9Q", "Q9nesohC7qZ"

// chosen marks the text of one channel.
func chosen(channel string) string { return chosenBackwards + channel }

// talkative is a Flink whose JobManagers answer with the texts of their program.
type talkative struct {
	sampled

	elsewhere *atomic.Bool // the program has chosen the directory of its checkpoints
}

func (f talkative) Observe(ctx context.Context, endpoint string, q flink.RESTQuery) flink.REST {
	out := f.sampled.Observe(ctx, endpoint, q)
	if j := out.Job; j != nil {
		out.FlinkVersion += "-" + chosen("Version")
		j.Name = chosen("Job")
		j.Sources = &flink.SourcesObserved{All: []flink.SourceObserved{{
			Topic: chosen("Topic"), Retention: time.Hour, Vertex: chosen("Vertex"), Operator: chosen("Operator"),
			Gap: flink.Finding{Kind: flink.RowsSkipped, Cause: chosen("Gap"), Origin: chosen("Origin"), Count: 1},
		}}}
		if j.Fence.Known() {
			j.Fence.Limits, j.Fence.Repeating = []flink.Limit{flink.Limit(chosen("Limit"))}, []string{chosen("Sink")}
			j.Fence.Outputs = []flink.Output{{Name: chosen("Output"), Writing: flink.Writing(chosen("Writing"))}}
		}
		if f.elsewhere.Load() && !j.Latest.IsZero() {
			j.Latest.Path = strings.Replace(j.Latest.Path, "/checkpoints/", "/"+chosen("Checkpoint")+"/", 1)
		}
	}
	return out
}

func (f talkative) Plan(ctx context.Context, endpoint string, p flink.Program, snapshot string) (flink.Graph, error) {
	g, err := f.sampled.Plan(ctx, endpoint, p, snapshot)
	g.Report = chosen("Report")
	return g, err
}

func (f talkative) Stored(ctx context.Context, endpoint, directory string) ([]flink.Stored, int32, error) {
	stored, more, err := f.sampled.Stored(ctx, endpoint, directory)
	name := "savepoints/t1-r1-asked-" + chosen("Part")
	return append(stored, flink.Stored{Name: name, Path: directory + "/" + name + "/" + chosen("File"), Kind: flink.KindSavepoint}), more, err
}

func (f talkative) Load(ctx context.Context, endpoint, job string, g flink.Gauges) (flink.Figures, flink.Counted, error) {
	figures, counted, err := f.sampled.Load(ctx, endpoint, job, g)
	counted.Vertices[0].ID = chosen("Step")
	return figures, counted, err
}

func (talkative) Sample(context.Context, string, string, flink.Gauges) (diagnose.Sample, error) {
	return diagnose.Sample{At: time.Now(), Vertices: []diagnose.Vertex{{ID: chosen("Step"), Name: "Source: " + chosen("Table"), Parallelism: 1}}}, nil
}

// With masked, the same steps show that each channel carries its text, and that the search finds it.
func TestNoTextThatAJobChoosesReachesTheHub(t *testing.T) {
	t.Parallel()
	channels := strings.Fields("Version Topic Vertex Operator Gap Origin Limit Sink Checkpoint Report Part File Step Table Exception Message Task Stack")
	for _, mode := range []string{agent.TextsMasked, agent.TextsNone} {
		t.Run(mode, func(t *testing.T) {
			play(t, nil, func(s *scenario) {
				read, elsewhere := s.watchHub(), new(atomic.Bool)
				s.member("north").Adapt = func(_ *agent.Config, deps *agent.Deps) {
					deps.Flink = talkative{sampled{deps.Flink.(sim.Witnesses).Tools}, elsewhere}
				}
				s.member("north").Place.Fences = true
				s.own("north", agent.PolicyConfig{FailureTexts: mode})
				var got strings.Builder
				collect := func(lines ...string) {
					s.wait(time.Minute)
					for _, line := range append(lines, "get job clicks -o json", "describe job clicks", "why clicks", "snapshot list clicks") {
						out, _ := s.world.Command(s.t.Context(), "", strings.Fields(line)...)
						fmt.Fprintln(&got, out)
					}
					fmt.Fprintln(&got, s.graph())
				}
				s.deploy(sim.Works)
				collect("logs clicks", "ui clicks --no-browser")

				cause := flink.Cause{
					Class: "com.example." + chosen("Exception"), Message: chosenValue + " " + chosen("Message"), Task: chosen("Task"), By: flink.ByJob,
					Stack: "java.lang.Error\n\tat com.example." + chosen("Stack") + "(Job.java:1)",
				}
				spec := s.spec()
				s.setProgram(&spec, sim.Works)
				for _, main := range []error{nil, &flink.Refusal{Kind: flink.RefusedProgram, Cause: cause}} {
					s.setFault(sim.Fault{Main: main, Secret: chosenValue})
					out, _ := s.withFile("apply -f - --dry-run --check", jobName, spec)
					fmt.Fprintln(&got, out)
				}
				s.apply(spec)
				collect()

				s.setFault(sim.Fault{Cause: cause, After: 20 * time.Second, Secret: chosenValue})
				collect()
				s.setFault(sim.Fault{})
				s.wait(time.Minute)
				elsewhere.Store(true)
				collect()
				elsewhere.Store(false)
				s.wait(time.Minute)
				s.deploy(sim.Works)

				all := fmt.Sprint(got.String(), read())
				if mode == agent.TextsMasked {
					if missing := slices.DeleteFunc(slices.Clone(channels), func(c string) bool { return strings.Contains(all, chosen(c)) }); len(missing) > 0 {
						s.t.Errorf("the hub got nothing through %s, so the test proves nothing about that", missing)
					}
					return
				}
				for _, value := range []string{chosenValue, chosenBackwards} {
					if i := strings.Index(all, value); i >= 0 {
						s.t.Errorf("the hub got %q", all[max(0, i-200):min(i+50, len(all))])
					}
				}
			})
		})
	}
}

// graph is the whole answer of the hub, of which describe prints a part.
func (s *scenario) graph() string {
	client, _ := s.world.As("")
	got, err := adminv1connect.NewGraphServiceClient(client).GetJobGraph(s.t.Context(),
		adminv1.GetJobGraphRequest_builder{Tenant: "default", Name: jobName}.Build())
	s.must(err)
	return got.String()
}

func TestAConfinedJobKeepsItsStateWhereverItGoes(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		for _, cluster := range []string{"north", "south"} {
			s.own(cluster, agent.PolicyConfig{FailureTexts: agent.TextsNone, Lists: ownRegistry})
		}
		isIn := func(cluster string) {
			s.t.Helper()
			s.wait(3 * time.Minute)
			st := s.job.GetStatus()
			if paths := fmt.Sprint(st.GetSnapshot(), st.GetRestored()); !sim.Ready(s.job) || s.holder() != cluster || strings.Contains(paths, "withheld") {
				s.t.Errorf("the job is in %s with %s: %s", s.holder(), paths, st.GetMessage())
			}
		}
		s.run("snapshot create clicks")
		s.wait(time.Minute)
		s.omits(s.prints("snapshot list clicks", 0, "-asked-"), "withheld")
		s.run("move clicks --to south")
		isIn("south")

		s.needMemory(1100)
		isIn("south")
		s.mentions(s.job.GetStatus().GetDecisions()[0].GetChanges()[0].GetField(), "memory")

		s.edit(func(spec *flink.Spec) { spec.Image = foreignImage })
		s.wait(time.Minute)
		s.mentions(s.job.GetStatus().GetMessage(), forbidsImage, "keeps running")
		s.edit(func(spec *flink.Spec) { spec.Image = "" })
	})
}

func TestAConfinedJobFailsOverAndIsUndeleted(t *testing.T) {
	withFences(t, func(f *fences) {
		for _, cluster := range []string{"north", "south"} {
			f.powerOff(cluster)
			f.member(cluster).Config().Inspect = logsAndUI
			f.member(cluster).Config().Jobs.FailureTexts = agent.TextsNone
			f.powerOn(cluster)
		}
		f.start("clicks", "north", auto)
		f.answers("", "logs clicks", cli.ExitConflict, "jobs.failureTexts is none")
		f.powerOff("north")
		sleep(10 * time.Minute)
		f.runsIn("clicks", "south")
		savepoint := f.deleteClicks()
		f.answers("", "undelete clicks --cluster south", cli.ExitOK)
		f.clicksContinuesFrom(savepoint)
	})
}
