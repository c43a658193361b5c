package sim_test

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/agent/disk"
	"github.com/waterwheel-io/waterwheel/agent/site"
	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// agentProgram runs the agent of the cluster north as its program does. Those of the world report no health, like older ones.
type agentProgram struct {
	*fleet

	cfg  agent.Config
	deps agent.Deps
}

func withAgentProgram(t *testing.T, test func(agentProgram)) {
	t.Helper()
	withHub(t, func(*hub.Config) {}, func(f *fleet) {
		p := agentProgram{fleet: f}
		f.equip = func(m *sim.Member) {
			m.Adapt = func(cfg *agent.Config, deps *agent.Deps) { p.cfg, p.deps = *cfg, *deps }
		}
		f.must(f.StopAgent(f.join("north", "default")))
		sleep(time.Second)
		test(p)
	})
}

func (p agentProgram) serve() (stop func()) {
	ctx, cancel := context.WithCancel(p.t.Context())
	ended := make(chan error, 1)
	go func() { ended <- agent.Serve(ctx, p.cfg, p.deps) }()
	sleep(5 * time.Second)
	return sync.OnceFunc(func() {
		cancel()
		p.must(<-ended)
		sleep(time.Second)
	})
}

func (p agentProgram) failsWith(text string) {
	failure := errors.New(text)
	p.deps.Version, p.deps.Host = "next", func(string) (site.Host, error) { return site.Host{}, failure }
	if err := agent.Serve(p.t.Context(), p.cfg, p.deps); !errors.Is(err, failure) {
		p.t.Errorf("the agent ends with %v", err)
	}
}

const noSeries = -1

func (p agentProgram) exports(name string, want float64) {
	p.t.Helper()
	got, err := p.Metric("waterwheel_cluster_agent_" + name)
	if err != nil {
		got = noSeries
	}
	if got != want {
		p.t.Errorf("%s is %v, want %v", name, got, want)
	}
}

func TestAgentHealthIsShownWithItsAge(t *testing.T) {
	withAgentProgram(t, func(p agentProgram) {
		p.cfg.Jobs.FailureTexts = agent.TextsNone
		p.serve()()
		stop := p.serve()
		defer stop()
		p.shows("describe cluster north", "2 in the last hour", "Memory in use", "!stale", "!API server")
		p.shows("get cluster north -o json", `"recentStarts": 2`, "reportedAt")
		p.exports("recent_starts", 2)

		sleep(time.Minute)
		saved := filesBelow(p.fleet, "hub")
		sleep(certificateLife / 4) // a renewal would be saved
		if len(saved) == 0 || !bytes.Equal(saved, filesBelow(p.fleet, "hub")) {
			p.t.Error("reports have changed the hub's store")
		}
		sleep(time.Hour)
		p.exports("recent_starts", 0)

		stop()
		sleep(11 * time.Minute)
		p.shows("describe cluster north", "(11m ago); stale")
		p.exports("health_known", 0)
		p.exports("recent_starts", noSeries)
	})
}

func TestAgentHealthIsNotKnownAfterADowngrade(t *testing.T) {
	withAgentProgram(t, func(p agentProgram) {
		p.serve()()
		p.exports("health_known", 1)
		p.must(p.StartAgent(p.t.Context(), p.member("north")))
		sleep(5 * time.Second)
		p.shows("describe cluster north", "not known: the agent or the hub is too old", "!Starts")
		p.exports("health_known", 0)
	})
}

func TestAFailedStartIsShownUntilTheAgentConnects(t *testing.T) {
	withAgentProgram(t, func(p agentProgram) {
		sleep(20 * time.Minute)
		p.failsWith("no luck")
		p.shows("describe cluster north", "reported a failed start", "Other, with version next", "no luck", "!API server")
		p.shows("get clusters", " 20m ") // a failover counts this silence
		p.exports("start_failed", 1)

		defer p.serve()()
		if agent.Serve(p.t.Context(), p.cfg, p.deps) == nil {
			p.t.Error("a second process has started in the same directory")
		}
		p.shows("describe cluster north", "!failed start", "!no luck", "!Failed start")
		p.exports("start_failed", noSeries)
	})
}

func TestTheTextOfAFailedStartFollowsThePolicy(t *testing.T) {
	withAgentProgram(t, func(p agentProgram) {
		for policy, record := range map[string]string{
			agent.TextsMasked: plantedRecord, agent.TextsClass: "!" + plantedRecord, agent.TextsNone: "!" + plantedRecord,
		} {
			p.cfg.Jobs.FailureTexts = policy
			p.failsWith(plantedText)
			p.shows("get cluster north -o json", `"cause": "Other"`, record, "!"+plantedInURL)
		}
	})
}

func TestAgentHealthTellsATenantNothingOfOthers(t *testing.T) {
	withAgentProgram(t, func(p agentProgram) {
		client, _ := p.As(tokenForm.FindString(p.run("token create ci --tenant default --role viewer")))
		sees := func(want, hidden string) {
			var out strings.Builder
			cli.Call(p.t.Context(), client, strings.NewReader(""), &out, "describe", "cluster", "north")
			if got := out.String(); !strings.Contains(got, want) || strings.Contains(got, hidden) {
				p.t.Errorf("want %q without %q:\n%s", want, hidden, got)
			}
		}
		p.failsWith("namespace globex is missing")
		sees("Starts", "globex")
		p.run("tenant create globex")
		p.run("cluster tenants north --add globex")
		sees("not known: the cluster is shared", "Starts")
	})
}

func TestAFailedStartWithoutAnErrorIsToldToo(t *testing.T) {
	withAgentProgram(t, func(p agentProgram) {
		stop, starts := p.serve(), filepath.Join(p.cfg.Dir, "starts.json")
		leftByAKill, err := os.ReadFile(starts)
		stop()
		p.must(errors.Join(err, os.WriteFile(starts, leftByAKill, 0o600)))

		p.deps.Host = func(dir string) (site.Host, error) {
			sleep(90 * time.Second)
			return site.Look(dir, disk.SiteFile)
		}
		defer p.serve()()
		p.shows("describe cluster north", "killed or crashed while it started", "2 in the last hour")
		sleep(time.Minute)
		p.shows("describe cluster north", "has taken more than a minute")
		p.rest()
		p.shows("describe cluster north", "!failed start")
	})
}
