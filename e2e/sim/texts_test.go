package sim_test

import (
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// What a failing job says. The first is known by its form, the second only by its value.
const (
	plantedInURL  = "Zq7inTheURL"
	plantedSecret = "Zq7ofASecret"
	plantedRecord = "Zq7aCustomer"
	plantedText   = "row (" + plantedRecord + ") was refused by jdbc:postgresql://db/shop?password=" + plantedInURL + " for " + plantedSecret
)

// watchHub restarts the hub with a log and traces. The result reads all that the hub keeps or gives out, by place.
func (s *scenario) watchHub() func() map[string]string {
	dir, spans := s.t.TempDir(), tracetest.NewInMemoryExporter()
	log, err := os.Create(filepath.Join(dir, "log"))
	s.must(err)
	s.t.Cleanup(func() { log.Close() })
	others := s.world.Log
	s.world.Log = slog.New(slog.NewJSONHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	s.world.Tracer = sdktrace.NewTracerProvider(sdktrace.WithSyncer(spans)).Tracer("test")
	s.restartHub(0)
	s.world.Log = others
	s.wait(time.Minute)
	return func() map[string]string {
		if out, code := s.run("backup %s", filepath.Join(dir, "backup")); code != 0 {
			s.t.Fatal(out)
		}
		metrics, err := s.world.Metrics()
		s.must(err)
		all := map[string]string{"metrics": metrics, "traces": fmt.Sprintf("%+v", spans.GetSpans()), "job": s.job.String()}
		for _, root := range []string{dir, filepath.Join(s.world.Dir, "hub")} {
			s.must(fs.WalkDir(os.DirFS(root), ".", func(name string, e fs.DirEntry, err error) error {
				if err == nil && e.Type().IsRegular() {
					var text []byte
					text, err = os.ReadFile(filepath.Join(root, name))
					all[name] = string(text)
				}
				return err
			}))
		}
		return all
	}
}

func TestAPlantedPasswordDoesNotReachTheHub(t *testing.T) {
	t.Parallel()
	for mode, kept := range map[string][]string{
		agent.TextsMasked: {plantedInURL, plantedSecret},
		agent.TextsClass:  {plantedInURL, plantedSecret, plantedRecord},
	} {
		t.Run(mode, func(t *testing.T) {
			play(t, nil, func(s *scenario) {
				read := s.watchHub()
				s.own("north", agent.PolicyConfig{FailureTexts: mode})
				s.own("south", agent.PolicyConfig{FailureTexts: mode})
				cause := flink.Cause{Class: "org.postgresql.util.PSQLException", Message: plantedText}

				// main() throws in a check, in an edit and in a move.
				s.setFault(sim.Fault{Main: &flink.Refusal{Kind: flink.RefusedProgram, Cause: cause}, Secret: plantedSecret})
				spec := s.spec()
				s.setProgram(&spec, sim.Works)
				out, _ := s.withFile("apply -f - --dry-run --check", jobName, spec)
				s.mentions(out, cause.Class)
				s.run("move clicks --to south")
				s.wait(time.Minute)
				s.mentions(s.job.GetStatus().GetMove().GetMessage(), cause.Class)
				s.apply(spec)
				s.wait(time.Minute)

				// The tasks throw until healing stops the job. Then the agent restarts, with no Flink left to ask.
				fault := throws("java.io.IOException: writing for " + plantedSecret + " failed\nCaused by: " + cause.String())
				fault.Secret = plantedSecret
				s.setFault(fault)
				s.must(sim.Until(s.t.Context(), time.Hour, func() bool { s.look(); return s.job.GetStatus().GetState() == string(flink.Failed) }))
				s.wait(10 * time.Second)
				s.own("north", agent.PolicyConfig{FailureTexts: mode})
				s.t.Log(s.job.GetStatus().GetMessage())

				all := read()
				for _, place := range []string{"job", "traces", "backup", "store/rows.db"} { // the search would find a text there
					if !strings.Contains(all[place], cause.Class) || strings.Contains(all[place], plantedRecord) != (mode == agent.TextsMasked) {
						s.t.Errorf("%s does not have the failure as failureTexts: %s has it", place, mode)
					}
				}
				for place, text := range all {
					for _, planted := range kept {
						if i := strings.Index(text, planted); i >= 0 {
							s.t.Errorf("%s has %q", place, text[max(0, i-200):i+len(planted)])
						}
					}
				}
				s.setFault(sim.Fault{})
				s.deploy(sim.Works)
			})
		})
	}
}

func TestHealingWorksWhileTheHubGetsOnlyClasses(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		s.own("north", agent.PolicyConfig{FailureTexts: agent.TextsClass, Lists: ownRegistry})
		s.needMemory(1100)
		s.wait(5 * time.Minute)
		if spec, ok := s.running(); !ok || spec.TaskManager.Memory == "1Gi" {
			s.t.Errorf("the job got no more memory: %s", s.job.GetStatus().GetMessage())
		}
		s.mentions(s.job.GetStatus().GetDecisions()[0].GetEvidence(), "java.lang.OutOfMemoryError: Java heap space")

		s.edit(func(spec *flink.Spec) { spec.Image = foreignImage })
		s.wait(time.Minute)
		s.mentions(s.job.GetStatus().GetMessage(), "Generation 2 was refused: "+forbidsImage+". Generation 1 keeps running")
	})
}
