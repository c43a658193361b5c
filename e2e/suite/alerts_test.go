//go:build e2e && !kind

package suite

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/internal/source"
)

const (
	hubChart    = "../../charts/waterwheel-hub"
	agentChart  = "../../charts/waterwheel-agent"
	chartValues = "../charts/testdata/"
)

// renderSpec reads the spec of an object of a chart.
func renderSpec(t *testing.T, chart, template string, spec any, flags ...string) {
	t.Helper()
	helm, err := source.Tool(t.Context(), "../..", "helm", "helm")
	framework.Must(t, err)
	cmd := exec.CommandContext(t.Context(), helm, append([]string{
		"template", "hub", chart, "--show-only", "templates/" + template, "--api-versions", "monitoring.coreos.com/v1",
		"--set", "metrics.enabled=true,metrics.alerts.enabled=true,metrics.serviceMonitor.enabled=true",
	}, flags...)...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	framework.Must(t, err)
	var object struct{ Spec json.RawMessage }
	framework.Must(t, yaml.Unmarshal(out, &object))
	framework.Must(t, yaml.UnmarshalStrict(object.Spec, spec))
}

func hubRules(t *testing.T, flags ...string) (rules json.RawMessage) {
	t.Helper()
	renderSpec(t, hubChart, "alerts.yaml", &rules, flags...)
	return rules
}

func agentRules(t *testing.T) (rules json.RawMessage) {
	t.Helper()
	renderSpec(t, agentChart, "alerts.yaml", &rules, "-f", chartValues+"agent/minimal.yaml", "--namespace", "waterwheel-agent")
	return rules
}

// startPrometheus scrapes the hub as the chart's ServiceMonitor says, and returns the URL of its API.
func startPrometheus(t *testing.T, env *framework.Env) string {
	t.Helper()
	var dev struct{ Hub struct{ Metrics string } }
	framework.Must(t, env.Client.JSON(t.Context(), &dev, "dev", "status", "--dir", filepath.Dir(env.Client.Config)))
	var monitor struct { // any other field, such as honorLabels, fails the test until the configuration of scrape has it
		Endpoints []struct{ Port, Interval string }
		Selector  any
	}
	renderSpec(t, hubChart, "servicemonitor.yaml", &monitor)
	return scrape(t, hubRules(t), "hub", dev.Hub.Metrics)
}

// scrape starts a Prometheus for the pods of a Service, and returns the URL of its API. Alerts fire at once here;
// TestAlertsOverTime has their durations.
func scrape(t *testing.T, rules json.RawMessage, service string, targets ...string) string {
	t.Helper()
	config := `
global: {scrape_interval: 3s, evaluation_interval: 3s}
rule_files: [rules.yaml]
scrape_configs:
- job_name: serviceMonitor/waterwheel/` + service + `/0
  static_configs:`
	for i, target := range targets {
		config += fmt.Sprintf(`
  - targets: [%q]
    labels: {job: %s, service: %[2]s, namespace: waterwheel, pod: %[2]s-%d, container: %[2]s, endpoint: metrics}`, target, service, i)
	}
	dir, address := t.TempDir(), framework.FreeAddress(t, "127.0.0.1")
	framework.Must(t, os.WriteFile(filepath.Join(dir, "rules.yaml"), regexp.MustCompile(`"for":"\w+",`).ReplaceAll(rules, nil), 0o600))
	framework.Must(t, os.WriteFile(filepath.Join(dir, "prometheus.yml"), []byte(config), 0o600))
	cmd := exec.CommandContext(t.Context(), "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data", "--log.level=warn", "--web.listen-address="+address)
	cmd.Dir, cmd.Stderr, cmd.SysProcAttr = dir, t.Output(), &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	framework.Must(t, cmd.Start())
	t.Cleanup(func() { cmd.Wait() })
	return "http://" + address + "/api/v1"
}

// waitAlerts waits until an alert fires for exactly so many things, whose summaries begin with these texts.
func waitAlerts(t *testing.T, api, name string, want ...string) {
	t.Helper()
	framework.Eventually(t, fmt.Sprintf("%s for %q", name, want), func(ctx context.Context) error {
		var answer struct {
			Data struct {
				Alerts []struct{ Labels, Annotations map[string]string }
			}
		}
		err := framework.GetJSON(ctx, http.DefaultClient, api+"/alerts", &answer)
		var got []string
		for _, a := range answer.Data.Alerts {
			if a.Labels["alertname"] == name {
				got = append(got, a.Annotations["summary"])
			}
		}
		return framework.Unless(slices.EqualFunc(got, want, strings.HasPrefix), err, "it fires for %q", got)
	})
}

// waitSeries waits until a query has at least so many results. A query that Prometheus refuses never has.
func waitSeries(t *testing.T, api, query string, least int) {
	t.Helper()
	framework.Eventually(t, query, func(ctx context.Context) error {
		var answer struct{ Data struct{ Result []any } }
		err := framework.GetJSON(ctx, http.DefaultClient, api+"/query?query="+url.QueryEscape(query), &answer)
		return framework.Unless(len(answer.Data.Result) >= least, err, "it has no result")
	})
}

func TestAlertsNameTheJobAndTheCluster(t *testing.T) {
	env := setup(t)
	api := startPrometheus(t, env)
	broken := env.NewJob("broken")
	broken.Spec.Jar += ".missing.jar"
	broken.Apply(t)
	legacy := env.NewJob("legacy") // datagen is a SourceFunction, whose busy time is NaN
	legacy.Spec.Cluster, legacy.Spec.Sizing = env.Clusters[1], "  checkpointing: {interval: 5s}"
	legacy.Spec.SQL = `CREATE TABLE src (k TINYINT) WITH ('connector' = 'datagen', 'rows-per-second' = '100');
CREATE TABLE dst (k TINYINT, c BIGINT) WITH ('connector' = 'blackhole');
INSERT INTO dst SELECT k, COUNT(*) FROM src GROUP BY k;`
	legacy.Start(t)

	waitSeries(t, api, fmt.Sprintf(`abs(waterwheel_job_records_per_second{job="hub", exported_job=%q, job_name=%[1]q} - 100) < 20`, legacy.Name), 1)
	checkDashboard(t, api, legacy)
	waitAlerts(t, api, "WaterwheelJobDown", "Job default/"+broken.Name+" should run and does not; see waterwheel why "+broken.Name)
	waitAlerts(t, api, "WaterwheelClusterLost")

	start := env.StopAgent(t, env.Clusters[1])
	waitAlerts(t, api, "WaterwheelClusterLost", "The agent of cluster "+env.Clusters[1]+" ")
	waitAlerts(t, api, "WaterwheelNoAgents")
	waitSeries(t, api, "absent(waterwheel_job_records_per_second)", 1)
	env.KillHub(t)
	waitSeries(t, api, "waterwheel_cluster_connected == 0 and on () changes(process_start_time_seconds[1h]) > 0", 1)
	start()
	waitAlerts(t, api, "WaterwheelClusterLost")
}

// checkDashboard asks what Grafana would with one job selected.
func checkDashboard(t *testing.T, api string, job *framework.Job) {
	t.Helper()
	text, err := os.ReadFile(hubChart + "/files/dashboard.json")
	framework.Must(t, err)
	selected := strings.NewReplacer("$tenant", "default", "$cluster", job.Spec.Cluster, "$job", job.Name)
	for _, m := range regexp.MustCompile(`label_values\((\w+), (\w+)\)",\s+"refId": "(\w+)"`).FindAllSubmatch(text, -1) {
		waitSeries(t, api, selected.Replace(fmt.Sprintf(`%s{%s="$%s"}`, m[1], m[2], m[3])), 1)
	}
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	framework.Must(t, json.Unmarshal(text, &dashboard))
	for _, p := range dashboard.Panels {
		query, least := selected.Replace(p.Targets[0].Expr), 1
		if strings.Contains(query, "_lag_") || strings.Contains(query, "_decisions_") { // this job has neither
			least = 0
		}
		waitSeries(t, api, query, least)
	}
}

func TestAlertsOverTime(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for name, rules := range map[string]json.RawMessage{
		"hub.yaml": hubRules(t), "replicas.yaml": hubRules(t, "-f", chartValues+"hub/replicas.yaml"), "agent.yaml": agentRules(t),
	} {
		framework.Must(t, os.WriteFile(filepath.Join(dir, name), rules, 0o600))
	}
	for _, name := range []string{"alerts.yaml", "alerts-replicas.yaml", "alerts-expiry.yaml"} {
		cases, err := os.ReadFile(filepath.Join("testdata", name))
		framework.Must(t, err)
		framework.Must(t, os.WriteFile(filepath.Join(dir, name), cases, 0o600))
		if out, err := exec.CommandContext(t.Context(), "promtool", "test", "rules", filepath.Join(dir, name)).CombinedOutput(); err != nil {
			t.Errorf("%s: %v\n%s", name, err, out)
		}
	}
}
