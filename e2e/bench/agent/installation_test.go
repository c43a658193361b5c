//go:build apiserver

package agent

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/waterwheel-io/waterwheel/e2e/bench/admin"
	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
	"github.com/waterwheel-io/waterwheel/e2e/bench/hubs"
	"github.com/waterwheel-io/waterwheel/e2e/bench/process"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// installation is a real hub, and the whole agent on a real API server.
type installation struct {
	b           *testing.B
	cluster     *Cluster
	jobManagers *jobManagers
	hub         *admin.Client
	agent       *process.Server
	resources   corev1.ResourceRequirements // of the agent's chart
	jobs        []flink.Order

	dir, statusAddress string
}

// install returns when the agent has joined the hub.
func install(b *testing.B, c *Cluster, kubeconfig string) *installation {
	in := &installation{
		b: b, cluster: c, jobManagers: playJobManagers(b, c.Client), resources: chartResources(b), dir: b.TempDir(),
		jobs: Orders(int(cmp.Or(*jobCount, 300)), flink.UpgradeSavepoint),
	}
	playControllers(b, c.Client)
	hubAddress := in.startHub()
	var invited adminv1.InviteClusterResponse
	in.call(adminv1connect.TenantServiceCreateTenantProcedure, adminv1.CreateTenantRequest_builder{Name: Tenant}.Build(), new([]byte))
	in.call(adminv1connect.ClusterServiceInviteClusterProcedure, adminv1.InviteClusterRequest_builder{Name: in.jobs[0].Spec.Cluster, Tenants: []string{Tenant}}.Build(), &invited)
	token := &corev1.Secret{Name: "waterwheel-agent-join", StringData: map[string]string{"token": invited.GetToken()}}
	_, err := c.Client.CoreV1().Secrets(Own).Create(b.Context(), token, metav1.CreateOptions{})
	must(b, err)

	listen, err := process.FreePorts(b.Context(), 2)
	must(b, err)
	in.statusAddress = listen[0]
	file := filepath.Join(in.dir, "agent.yaml")
	config := fmt.Appendf(nil, agentFile, in.dir, in.statusAddress, hubAddress, invited.GetTrustDomain(), invited.GetCaPin(), root, Own, kubeconfig, Tenant)
	must(b, os.WriteFile(file, config, 0o600))
	b.Setenv(childConfig, file)
	b.Setenv(childFlink, in.jobManagers.address)
	b.Setenv(childUsage, listen[1])
	b.Setenv("GOGC", "")
	b.Setenv("GOMEMLIMIT", strconv.FormatInt(in.resources.Limits.Memory().Value()/10*9, 10)) // as the agent sets it in its container
	in.startAgent()
	return in
}

func chartResources(b *testing.B) corev1.ResourceRequirements {
	file, err := os.ReadFile("../../../charts/waterwheel-agent/values.yaml")
	must(b, err)
	var values struct{ Resources corev1.ResourceRequirements }
	must(b, yaml.Unmarshal(file, &values))
	return values.Resources
}

func (in *installation) startHub() (addressForAgents string) {
	b, program, dir := in.b, filepath.Join(in.dir, "waterwheel-hub"), filepath.Join(in.dir, "hub")
	execute(b, "go", "build", "-o", program, "../../../cmd/waterwheel-hub")
	execute(b, program, "init", "--dir", dir)
	hub, err := hubs.New(b.Context(), program, dir)
	must(b, err)
	b.Cleanup(hub.Close)
	must(b, hub.Start(b.Context()))
	in.hub, err = admin.Dial(dir, hub.Admin, 1)
	must(b, err)
	b.Cleanup(in.hub.Close)
	return hub.Agents
}

func (in *installation) startAgent() {
	self, err := os.Executable()
	must(in.b, err)
	in.agent, err = process.Start(in.b.Context(), filepath.Join(in.dir, "agent.log"), self)
	must(in.b, err)
	in.b.Cleanup(in.agent.Kill)
	in.await(startLimit, func() error {
		var view struct{ Hub struct{ State, Error string } }
		if err := getJSON(in.statusAddress, "/status", &view); err != nil || view.Hub.State == "connected" {
			return err
		}
		return fmt.Errorf("the agent is not connected: %+v", view.Hub)
	})
}

func execute(b *testing.B, program string, args ...string) {
	if out, err := exec.CommandContext(b.Context(), program, args...).CombinedOutput(); err != nil {
		b.Fatalf("%s %s: %v: %s", program, args, err, out)
	}
}

func getJSON(address, path string, into any) error {
	answer, err := http.Get("http://" + address + path)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	return json.NewDecoder(answer.Body).Decode(into)
}

func (in *installation) usage() (u usage) {
	must(in.b, getJSON(os.Getenv(childUsage), "/usage", &u))
	return u
}

func (in *installation) call(method string, request, answer any) {
	in.b.Helper()
	must(in.b, in.hub.Call(in.b.Context(), 0, method, request, answer))
}

// await asks until nothing is missing any more. It gives up at once if the agent ends.
func (in *installation) await(limit time.Duration, missing func() error) {
	in.b.Helper()
	ctx, cancel := context.WithTimeout(in.b.Context(), limit)
	defer cancel()
	var last error
	_, err := in.agent.Ready(ctx, 24*time.Hour, func() bool {
		must(in.b, pause(in.b.Context(), 2*time.Second))
		last = missing()
		return last == nil
	})
	if err != nil {
		in.b.Fatalf("%v: %v", last, err)
	}
}

// createJobs applies SQL jobs, and returns when the hub shows all as ready.
func (in *installation) createJobs() {
	began := time.Now()
	must(in.b, contest.Each(in.b.Context(), players, len(in.jobs), func(ctx context.Context, _, i int) error {
		spec := in.jobs[i].Spec
		spec.Jar, spec.SQL = flink.Jar{}, statements
		job := wire.JobToProto(flink.Job{Tenant: Tenant, Name: in.jobs[i].Name, Spec: spec}, "", time.Time{}, nil)
		job.GetMetadata().ClearGeneration()
		var applied adminv1.ApplyJobResponse
		err := in.hub.Call(ctx, 0, adminv1connect.JobServiceApplyJobProcedure, adminv1.ApplyJobRequest_builder{Job: job}.Build(), &applied)
		in.jobs[i].UID = applied.GetJob().GetMetadata().GetUid()
		return err
	}))
	for _, share := range []int{10, 2, 1} {
		want := len(in.jobs) / share
		in.awaitCounts(func(c *adminv1.JobCounts) bool { return int(c.GetReady()) >= want })
		in.b.Logf("created ready=%d seconds=%.0f", want, time.Since(began).Seconds())
	}
}

// deleteJobs returns when neither the hub nor the agent has a record of any job.
func (in *installation) deleteJobs() {
	began := time.Now()
	must(in.b, contest.Each(in.b.Context(), players, len(in.jobs), func(ctx context.Context, _, i int) error {
		request := adminv1.DeleteJobRequest_builder{Tenant: Tenant, Name: in.jobs[i].Name, Policy: string(flink.DeleteCancel)}.Build()
		return in.hub.Call(ctx, 0, adminv1connect.JobServiceDeleteJobProcedure, request, new([]byte))
	}))
	in.awaitCounts(func(c *adminv1.JobCounts) bool { return c.GetTotal() == 0 })
	in.await(startLimit, func() error {
		left, err := in.cluster.Any.Resource(FlinkJobs()).Namespace(Own).List(in.b.Context(), metav1.ListOptions{Limit: 1})
		if err == nil && len(left.Items) > 0 {
			return fmt.Errorf("FlinkJob %s still exists", left.Items[0].GetName())
		}
		return err
	})
	in.b.Logf("deleted seconds=%.0f %s", time.Since(began).Seconds(), in.usage())
}

func (in *installation) awaitCounts(suffice func(*adminv1.JobCounts) bool) {
	in.b.Helper()
	in.await(startLimit, func() error {
		var list adminv1.ListJobsResponse
		in.call(adminv1connect.JobServiceListJobsProcedure, adminv1.ListJobsRequest_builder{Tenant: Tenant, PageSize: 1, Light: true}.Build(), &list)
		if list.HasCounts() && suffice(list.GetCounts()) {
			return nil
		}
		return fmt.Errorf("the hub counts %v", list.GetCounts())
	})
}
