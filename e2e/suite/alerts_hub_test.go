//go:build e2e && !kind

package suite

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
)

const mebibyte = 1 << 20

// program runs one of the product's programs, and returns both its outputs.
func program(ctx context.Context, env *framework.Env, name string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, filepath.Join(env.Client.Bin, name), args...)
	cmd.Env = append(os.Environ(), "WATERWHEEL_CONFIG="+env.Client.Config)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// waitText waits until a command or a log has a text.
func waitText(t *testing.T, want string, read func(context.Context) string) {
	t.Helper()
	framework.Eventually(t, fmt.Sprintf("%q", want), func(ctx context.Context) error {
		got := read(ctx)
		return framework.Unless(strings.Contains(got, want), nil, "it says: %s", got)
	})
}

// waitAnswer waits until a command of waterwheel prints a text, whether it fails or not.
func waitAnswer(t *testing.T, env *framework.Env, want string, args ...string) {
	t.Helper()
	waitText(t, want, func(ctx context.Context) string {
		out, _ := program(ctx, env, "waterwheel", args...)
		return out
	})
}

func waitLog(t *testing.T, want string, replicas ...*host.Replica) {
	t.Helper()
	waitText(t, want, func(context.Context) (all string) {
		for _, r := range replicas {
			all += r.Log(t)
		}
		return all
	})
}

func watchReplicas(t *testing.T, replicas [2]*host.Replica) (api string) {
	t.Helper()
	return scrape(t, hubRules(t, "-f", chartValues+"hub/replicas.yaml"), "hub", replicas[0].Metrics(), replicas[1].Metrics())
}

func TestAlertsForADatabaseThatDoesNotCommit(t *testing.T) {
	env, server := setup(t), postgres.Start(t)
	standby := server.StartSynchronousStandby(t)
	replicas := host.MoveHubToDatabase(t, env, newDatabase(t, server))
	leaderOf(t, replicas)
	api := watchReplicas(t, replicas)
	for _, fault := range []struct {
		cause, alert, answer string
		begin                func() (end func())
	}{
		{"no_standby", "which waits for a synchronous standby", "waits for a synchronous standby and commits nothing", func() func() { return standby.Stop(t) }},
		{"read_only", "which is read-only", "is read-only", func() func() {
			server.Set(t, "default_transaction_read_only", "on")
			return func() { server.Set(t, "default_transaction_read_only", "off") }
		}},
		{"unreachable", "which it cannot reach", "cannot reach its database", func() func() { return server.Stop(t) }},
	} {
		waitSeries(t, api, "waterwheel_hub_database_up == 1 unless on (instance) waterwheel_hub_database_error", 2)
		waitAlerts(t, api, "WaterwheelDatabaseDown")
		end := fault.begin()
		summary := "A replica of the hub cannot use its database, " + fault.alert
		waitAlerts(t, api, "WaterwheelDatabaseDown", summary, summary)
		waitAlerts(t, api, "WaterwheelNoLeader", "No replica of the hub leads")
		waitAnswer(t, env, fault.answer, "tenant", "create", "during")
		waitLog(t, "cause="+fault.cause, replicas[0])
		waitLog(t, "cause="+fault.cause, replicas[1])
		end()
		waitAnswer(t, env, "tenant/", "tenant", "create", strings.ReplaceAll(fault.cause, "_", "-"))
	}
	waitAlerts(t, api, "WaterwheelDatabaseDown")
	waitAlerts(t, api, "WaterwheelLostChanges")
}

func TestAlertsForLostCommits(t *testing.T) {
	env, server := setup(t), postgres.Start(t)
	standby := server.StartSynchronousStandby(t)
	replicas := host.MoveHubToDatabase(t, env, newDatabase(t, server))
	leaderOf(t, replicas)
	api, away := watchReplicas(t, replicas), env.Clusters[0]
	env.RunWith(t, suspendedJob("deleted", env.Clusters[1]), "apply", "-f", "-", "--wait")
	waitSeries(t, api, "waterwheel_hub_unclear_jobs == 0", 1)
	waitAlerts(t, api, "WaterwheelLostChanges")

	server.Set(t, "synchronous_standby_names", "")
	standby.Stop(t)
	env.Run(t, "delete", "job", "deleted", "--wait")
	thaw := env.Freeze(t, away)
	server.FailOverTo(t, standby)

	waitSeries(t, api, "waterwheel_hub_unconfirmed_clusters == 1", 1)
	waitAlerts(t, api, "WaterwheelLostChanges", "The hub was restored or has lost changes")
	waitAnswer(t, env, "warning: The hub was restored or has lost changes, and some changes wait", "get", "jobs")
	waitLog(t, "the database has lost commits", replicas[:]...)
	thaw()
	waitAlerts(t, api, "WaterwheelUnclearJobs", "The hub has lost changes, and a person must settle 1 of its jobs")
	waitLog(t, "jobs are unclear", replicas[:]...)
	waitAnswer(t, env, "within the last hour. `waterwheel recover` lists what to repeat", "get", "jobs")
	env.Run(t, "recover", "discard", "deleted")
	waitAlerts(t, api, "WaterwheelUnclearJobs")
}

func TestAlertsForAFullDisk(t *testing.T) {
	env := setup(t)
	hub, dir := host.TakeHub(t, env)
	leaveFree := hub.StartOnSmallDisk(t, filepath.Join(dir, "store"), 320*mebibyte)
	api := scrape(t, hubRules(t), "hub", hub.Metrics())
	waitSeries(t, api, "waterwheel_hub_store_size_bytes > 0", 1)
	waitAlerts(t, api, "WaterwheelDiskAlmostFull")

	leaveFree(128 * mebibyte)
	waitAlerts(t, api, "WaterwheelDiskAlmostFull", "The hub's disk is almost full (12")
	waitAlerts(t, api, "WaterwheelDiskFull")
	waitAnswer(t, env, "warning: The hub's disk is almost full", "get", "jobs")
	waitLog(t, "The hub's disk is almost full", hub)
	env.Run(t, "tenant", "create", "before")

	leaveFree(0)
	waitAlerts(t, api, "WaterwheelDiskFull", "The hub refuses changes because its disk is full")
	waitAnswer(t, env, "warning: The hub's disk is full", "get", "jobs")
	waitLog(t, "The hub's disk is full", hub)
	env.RunFails(t, "64 MiB needed. Enlarge the hub's volume", "", "tenant", "create", "during")

	leaveFree(320 * mebibyte)
	waitAlerts(t, api, "WaterwheelDiskAlmostFull")
	waitLog(t, "the hub's disk has room again", hub)
	if out, err := program(t.Context(), env, "waterwheel", "tenant", "create", "after"); err != nil || strings.Contains(out, "warning") {
		t.Errorf("with room again: %v\n%s", err, out)
	}
}

// pinnedAgent knows the hub by hub.caPin, as one that the chart installs.
type pinnedAgent struct {
	env                  *framework.Env
	dir, config, address string
	settings             map[string]any
	environment          []string
}

func invitePinnedAgent(t *testing.T, env *framework.Env, cluster string) *pinnedAgent {
	t.Helper()
	var invitation struct{ Token, CAPin, HubAddress, TrustDomain string }
	framework.Must(t, env.Client.JSON(t.Context(), &invitation, "cluster", "invite", cluster))
	a := &pinnedAgent{env: env, dir: t.TempDir(), address: framework.FreeAddress(t, "127.0.0.1")}
	a.config = filepath.Join(a.dir, "agent.yaml")
	model, err := os.ReadFile(filepath.Join(filepath.Dir(env.Client.Config), "agents", env.Clusters[0], "agent.yaml"))
	framework.Must(t, err)
	framework.Must(t, yaml.Unmarshal(model, &a.settings))
	token := filepath.Join(a.dir, "token")
	framework.Must(t, os.WriteFile(token, []byte(invitation.Token), 0o600))
	a.settings["dir"], a.settings["listen"] = filepath.Join(a.dir, "agent"), a.address
	a.settings["hub"] = map[string]string{
		"address": invitation.HubAddress, "trustDomain": invitation.TrustDomain, "caPin": invitation.CAPin, "tokenFile": token,
	}
	return a
}

func (a *pinnedAgent) start(t *testing.T) (stop func()) {
	t.Helper()
	settings, err := json.Marshal(a.settings)
	framework.Must(t, err)
	framework.Must(t, os.WriteFile(a.config, settings, 0o600))
	log, err := os.Create(filepath.Join(a.dir, "log"))
	framework.Must(t, err)
	defer log.Close()
	cmd := exec.CommandContext(t.Context(), filepath.Join(a.env.Client.Bin, "waterwheel-agent"), "--config", a.config)
	cmd.Env = append(os.Environ(), a.environment...)
	cmd.Stderr, cmd.SysProcAttr = log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	framework.Must(t, cmd.Start())
	return framework.Undo(t, func() { _, _ = cmd.Process.Kill(), cmd.Wait() })
}

func (a *pinnedAgent) log(context.Context) string {
	text, _ := os.ReadFile(filepath.Join(a.dir, "log"))
	return string(text)
}

func (a *pinnedAgent) doctor(ctx context.Context) string {
	out, err := program(ctx, a.env, "waterwheel-agent", "doctor", "--config", a.config)
	return fmt.Sprintf("%sended with %v", out, err)
}

func TestAlertsForAnAgentThatRefusesARestoredHub(t *testing.T) {
	env := setup(t)
	hub, dir := host.TakeHub(t, env)
	hub.Start(t)
	agent := invitePinnedAgent(t, env, "pinned")
	stopAgent := agent.start(t)
	ofHub, ofAgent := scrape(t, hubRules(t), "hub", hub.Metrics()), scrape(t, agentRules(t), "agent", agent.address)
	waitText(t, "the running agent is connected", agent.doctor)
	backup := filepath.Join(t.TempDir(), "hub.backup")
	env.Run(t, "backup", backup)
	env.Run(t, "root", "rotate")
	env.Run(t, "admin", "renew")
	env.Run(t, "root", "retire", "--force")
	waitText(t, "received a new certificate", agent.log)
	waitText(t, "ended with <nil>", agent.doctor)
	waitAlerts(t, ofAgent, "WaterwheelAgentNotConnected")

	hub.Signal(t, syscall.SIGKILL)
	_ = hub.Wait() // it was killed
	waitAlerts(t, ofAgent, "WaterwheelAgentNotConnected", "The agent is not connected to the hub (unavailable)")
	framework.Must(t, os.RemoveAll(filepath.Join(dir, "store")))
	hub.Run(t, "restore", backup)
	hub.Start(t)

	waitAlerts(t, ofAgent, "WaterwheelAgentNotConnected", "The agent is not connected to the hub (untrusted)")
	waitText(t, "reason=UNTRUSTED", agent.log)
	waitSeries(t, ofHub, `ALERTS{alertname="WaterwheelAgentHandshakesFail", alertstate="firing", cause="hub_not_trusted"}`, 1)
	waitSeries(t, ofHub, `ALERTS{alertname="WaterwheelClusterLost", alertstate="firing", cluster="pinned"}`, 1)
	waitLog(t, "cause=hub_not_trusted", hub)
	stopAgent()
	if says := agent.doctor(t.Context()); !strings.Contains(says, "waterwheel root status --bundle") || !strings.HasSuffix(says, "exit status 1") {
		t.Fatalf("doctor says:\n%s", says)
	}

	// What doctor advises.
	env.RunWith(t, hub.Run(t, "context", "--admin", "after-restore", "--create"), "config", "import", "-")
	bundle := filepath.Join(agent.dir, "roots.pem")
	framework.Must(t, os.WriteFile(bundle, []byte(env.Run(t, "root", "status", "--bundle")), 0o600))
	agent.settings["hub"].(map[string]string)["caFile"] = bundle
	agent.start(t)
	waitSeries(t, ofHub, `waterwheel_cluster_connected{cluster="pinned"} == 1`, 1)
	waitSeries(t, ofAgent, `waterwheel_agent_session_state{state="connected"} == 1 unless on () waterwheel_agent_session_error`, 1)
	waitAlerts(t, ofAgent, "WaterwheelAgentNotConnected")
	waitText(t, "ended with <nil>", agent.doctor)
}
