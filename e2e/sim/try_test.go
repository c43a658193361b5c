package sim_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

const copyRows = "INSERT INTO sink SELECT * FROM source"

// inSQL is the manifest of a job in north. A variable with its mark gives it a Flink of its own for tries.
func (f *fences) inSQL(job, statements, mark string) string {
	return sized(f.fleet, job, "north", func(s *flink.Spec) {
		s.Jar, s.SQL, s.Env = flink.Jar{}, statements, []flink.Variable{{Name: "MARK", Value: "m" + mark}}
	})
}

func (f *fences) tries(manifest string, code int, words ...string) {
	f.t.Helper()
	f.answers(manifest, "try -f - --rows 1", code, words...)
}

func (f *fences) changeAgent(cluster string, change func(*sim.Member)) {
	f.must(f.StopAgent(f.member(cluster)))
	change(f.member(cluster))
	f.powerOn(cluster)
	sleep(10 * time.Second)
}

func withTries(t *testing.T, test func(f *fences, north *sim.Place)) {
	t.Helper()
	withFences(t, func(f *fences) {
		f.changeAgent("north", func(m *sim.Member) { m.Config().Inspect.Rows = true })
		f.member("north").Place.Print("a row")
		test(f, f.member("north").Place)
	})
}

func TestTheOwnerDecidesAboutTries(t *testing.T) {
	withFences(t, func(f *fences) {
		job := f.inSQL("default/sales", copyRows, "")
		f.tries(job, cli.ExitConflict, "inspect.rows: true")
		f.changeAgent("north", func(m *sim.Member) { m.Config().Inspect.Rows, m.Config().Jobs.FailureTexts = true, agent.TextsClass })
		f.tries(job, cli.ExitConflict, "jobs.failureTexts: masked")
		f.changeAgent("north", func(m *sim.Member) { m.Config().Jobs.FailureTexts, m.Config().Jobs.Jars = "", []string{"connectors"} })
		f.tries(f.inSQL("default/sales", "ADD JAR 'https://elsewhere.test/f.jar';"+copyRows, ""), cli.ExitConflict, "jobs.jars")
		f.tries(sized(f.fleet, "default/sales", "north"), cli.ExitUsage, "only SQL can be tried")
		f.must(f.StopAgent(f.member("north")))
		f.rest()
		f.tries(job, cli.ExitConflict, "cluster north is not connected")
		f.hasRuns("north", 0)
		f.shows("audit", "!job.rows")
	})
}

func TestOnlyOperatorsOfItsTenantTryAJob(t *testing.T) {
	withTries(t, func(f *fences, _ *sim.Place) {
		f.shows("cluster tenants north --add acme")
		for grant, allowed := range map[string]bool{"acme --role viewer": false, "acme2 --role admin": false, "acme --role operator": true} {
			name := strings.ReplaceAll(grant, " --role ", "-")
			client, _ := f.As(tokenForm.FindString(f.shows("token create " + name + " --tenant " + grant)))
			var out strings.Builder
			code := cli.Call(f.t.Context(), client, strings.NewReader(f.inSQL("acme/sales", copyRows, "")), &out, "try", "-f", "-", "--rows", "1")
			if (code == cli.ExitOK) != allowed || strings.Contains(out.String(), "a row") != allowed {
				f.t.Errorf("%s: exit code %d: %s", name, code, out.String())
			}
		}
		if audit := f.shows("audit --tenant acme"); strings.Count(audit, "job.rows") != 1 {
			f.t.Errorf("one try ran, and the audit log has:\n%s", audit)
		}
	})
}

func TestEditsAreTriedInOneFlinkThatEndsByItself(t *testing.T) {
	withTries(t, func(f *fences, north *sim.Place) {
		f.tries(f.inSQL("default/sales", copyRows, ""), cli.ExitOK, "starts a Flink", "INSERT INTO sink: 1 row", "a row")
		first := north.Alive()
		for range 3 {
			sleep(10 * time.Minute)
			f.tries(f.inSQL("default/sales", "SELECT 1", ""), cli.ExitOK, "a row", "!starts a Flink")
		}
		if now := north.Alive(); len(first) != 1 || !slices.Equal(now, first) {
			f.t.Errorf("the first try had the runs %v, and the last has %v", first, now)
		}
		f.shows("get jobs -A", "!try-")

		f.tries(f.inSQL("default/sales", copyRows, "edited"), cli.ExitOK, "starts a Flink", "a row")
		f.rest()
		f.hasRuns("north", 1)
		sleep(15 * time.Minute)
		f.hasRuns("north", 0)
	})
}

func TestANewJobWithoutAClusterIsTriedWhereItWasLast(t *testing.T) {
	withTries(t, func(f *fences, _ *sim.Place) {
		for _, name := range []string{"north", "south"} {
			f.changeAgent(name, func(m *sim.Member) { m.Config().Inspect.Rows, m.Place.Memory = true, 8<<30 })
			f.member(name).Place.Print("a row")
		}
		job := sized(f.fleet, "default/sales", "", func(s *flink.Spec) { s.Jar, s.SQL = flink.Jar{}, copyRows })
		f.tries(job, cli.ExitOK, "starts a Flink")
		f.rest()
		f.tries(job, cli.ExitOK, "!starts a Flink")
	})
}

func TestIdleFlinksOfTriesMakeRoom(t *testing.T) {
	withTries(t, func(f *fences, _ *sim.Place) {
		for i := range 6 {
			f.tries(f.inSQL(fmt.Sprintf("acme/job%d", i), copyRows, ""), cli.ExitOK, "a row")
		}
		f.restartHub(time.Minute)
		f.rest()
		f.hasRuns("north", 0)

		f.shows("tenant quota acme --memory 3Gi")
		f.tries(f.inSQL("acme/sales", copyRows, ""), cli.ExitOK, "a row")
		f.answers(f.inSQL("acme/other", copyRows, ""), "diff -f - --check", cli.ExitError, "accepts the program")
		f.rest()

		f.changeAgent("north", func(m *sim.Member) { m.Place.Memory = 3 << 30 })
		f.tries(f.inSQL("default/sales", copyRows, ""), cli.ExitOK, "a row")
		f.answers(f.inSQL("default/sales", copyRows, ""), "apply -f - --wait --timeout 2m", cli.ExitOK)
		f.tries(f.inSQL("default/sales", copyRows, ""), cli.ExitConflict, "cannot start a Flink for the try", "memory")
	})
}

func TestRowsAndQueriesStayOutOfTheHub(t *testing.T) {
	t.Parallel()
	play(t, nil, func(s *scenario) {
		read := s.watchHub()
		s.setFault(sim.Fault{Secret: plantedSecret})
		s.allow(agent.InspectConfig{Rows: true}).Print(plantedRecord + " of " + plantedSecret)
		manifest := "{apiVersion: waterwheel.dev/v1, kind: Job, metadata: {name: sales}, spec: {cluster: north, flinkVersion: '2.3', sql: '" + copyRows + "'}}"
		out, _ := s.world.Command(s.t.Context(), manifest, "try", "-f", "-", "--rows", "1", "SELECT * FROM source WHERE line = '"+plantedRecord+"'")
		s.mentions(out, plantedRecord+" of ***")
		for place, text := range read() {
			if strings.Contains(text, plantedRecord) {
				s.t.Errorf("the hub's %s has the value", place)
			}
		}
	})
}
