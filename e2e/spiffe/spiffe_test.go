package spiffe_test

import (
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/hub"
	"github.com/waterwheel-io/waterwheel/internal/workload"
	"github.com/waterwheel-io/waterwheel/internal/workload/workloadtest"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

const (
	hubID   = "spiffe://vendor.test/waterwheel/hub"
	nearID  = "spiffe://vendor.test/waterwheel/agent"
	farID   = "spiffe://customer.test/ns/waterwheel-agent/sa/waterwheel-agent"
	patient = 5 * time.Minute // only a test that fails waits so long
)

// provider is the Workload API of one trust domain.
type provider interface {
	Socket() string
	Register(id string)
	Renew() // now or soon
	Stop()
	Start()
}

// logs keeps what hub and agents have logged.
type logs struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logs) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *logs) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

type world struct {
	*sim.World
	t    *testing.T
	logs *logs
}

// newWorld starts a hub with a Workload API; the zero Config means none.
func newWorld(t *testing.T, api workload.Config) world {
	t.Helper()
	w := world{t: t, logs: new(logs)}
	var err error
	w.World, err = sim.New(t.Context(), t.TempDir(), slog.New(slog.NewTextHandler(w.logs, nil)), func(c *hub.Config) { c.SPIFFE = api })
	w.must(err)
	t.Cleanup(func() {
		_ = w.Close() // the test's context has ended everything
		if t.Failed() {
			t.Log(w.logs)
		}
	})
	return w
}

func (w world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w world) until(what string, ok func() bool) {
	w.t.Helper()
	if err := sim.Until(w.t.Context(), patient, ok); err != nil {
		w.t.Fatalf("%s: %v", what, err)
	}
}

func (w world) logged(want string) {
	w.t.Helper()
	w.until("the log says "+want, func() bool { return strings.Contains(w.logs.String(), want) })
}

func (w world) says(command string, succeeds bool, want string) {
	w.t.Helper()
	if out, code := w.Command(w.t.Context(), "", strings.Fields(command)...); (code == 0) != succeeds || !strings.Contains(out, want) {
		w.t.Fatalf("%s: exit code %d, want %q in:\n%s", command, code, want, out)
	}
}

// ready waits for the hub's SVID.
func (w world) ready() world {
	w.t.Helper()
	w.until("the hub has an SVID", func() bool {
		left, _ := w.Metric("waterwheel_hub_workload_svid_seconds_to_expiry")
		return left > 0
	})
	return w
}

// start starts an agent that is not invited yet.
func (w world) start(name string, api provider, id string) *sim.Member {
	w.t.Helper()
	m, err := w.Prepare(name)
	w.must(err)
	m.UseWorkload(workload.Config{Socket: api.Socket(), ID: id}, hubID)
	w.must(w.StartAgent(w.t.Context(), m))
	return m
}

func (w world) cluster(name string) *adminv1.Cluster {
	got, _ := w.Clusters.GetCluster(w.t.Context(), adminv1.GetClusterRequest_builder{Name: name}.Build())
	return got.GetCluster()
}

func (w world) connects(name string) {
	w.t.Helper()
	w.until(name+" is connected", func() bool { return w.cluster(name).GetConnected() })
}

// runs applies a job and waits until its agent runs it. The func that it returns sees that the same run is undisturbed.
func (w world) runs(m *sim.Member, job string) (undisturbed func()) {
	w.t.Helper()
	w.must(w.Apply(w.t.Context(), sim.Manifest(job, m.Name, 1)))
	j, err := w.Job(w.t.Context(), job)
	w.must(err)
	uid := j.GetMetadata().GetUid()
	w.until(job+" runs", func() bool { return m.Place.Working(uid) == 1 })
	before := m.Place.Disturbances()
	return func() {
		w.t.Helper()
		if m.Place.Working(uid) != 1 || m.Place.Disturbances() != before {
			w.t.Errorf("%s was disturbed: %v", job, m.Place.Alive())
		}
	}
}

// life goes through all that a Workload API does to a fleet. The two trust domains are federated.
func life(t *testing.T, vendor, customer provider) {
	t.Helper()
	vendor.Register(hubID)
	vendor.Register(nearID)
	w := newWorld(t, workload.Config{Socket: vendor.Socket(), ID: hubID}).ready()

	far := w.start("far", customer, "")
	w.logged("has no SVID for this process")
	customer.Register(farID)
	w.says("cluster invite prefix --spiffe-id "+strings.TrimSuffix(farID, "-agent"), true, "")
	w.logged("run `waterwheel cluster invite NAME --spiffe-id " + farID + "`")
	w.says("cluster invite far --spiffe-id "+farID, true, "hub.spiffeID="+hubID)
	w.says("cluster invite near --spiffe-id "+nearID, true, "there is no token")
	w.start("near", vendor, nearID)
	_, err := w.Join(t.Context(), "token")
	w.must(err)
	for _, name := range []string{"far", "near", "token"} {
		w.connects(name)
	}
	if c := w.cluster("prefix"); !strings.HasPrefix(c.GetMessage(), "Waiting for the agent with the SPIFFE ID") {
		t.Errorf("a prefix of the ID has matched: %v", c)
	}
	undisturbed := w.runs(far, "j")
	defer undisturbed()

	streams := w.cluster("far").GetResumes()
	vendor.Renew()
	customer.Renew()
	w.until("far has a stream with its new SVID", func() bool { return w.cluster("far").GetResumes() > streams })

	customer.Stop()
	w.logged(customer.Socket() + " does not answer")
	w.must(w.StopAgent(far))
	w.must(w.StartAgent(t.Context(), far))
	w.until("far is away", func() bool { return !w.cluster("far").GetConnected() })
	w.says("cluster get far -o wide", true, "Not connected since")
	undisturbed()
	customer.Start()
	w.connects("far")

	w.says("cluster remove far --force", true, "removed")
	w.logged("reason=BANNED")
	w.connects("near")
	w.connects("token")
}

func federated(t *testing.T) (vendor, customer *workloadtest.Server) {
	t.Helper()
	t.Parallel()
	vendor, customer = workloadtest.New(t, "vendor.test"), workloadtest.New(t, "customer.test")
	vendor.Trust(customer)
	customer.Trust(vendor)
	return vendor, customer
}

// bound is a hub that is ready for an agent with farID.
func bound(t *testing.T) (w world, customer *workloadtest.Server) {
	t.Helper()
	vendor, customer := federated(t)
	vendor.Register(hubID)
	customer.Register(farID)
	return newWorld(t, workload.Config{Socket: vendor.Socket()}).ready(), customer
}

func TestLife(t *testing.T) {
	vendor, customer := federated(t)
	life(t, vendor, customer)
}

func TestInvitationsThatAreRefused(t *testing.T) {
	w, customer := bound(t)
	w.says("cluster invite a --spiffe-id "+farID, true, "")
	w.says("cluster invite a --spiffe-id "+farID, true, "")
	w.says("cluster invite b --spiffe-id "+farID, false, `is bound to another cluster, "a"`)
	w.says("cluster get b", false, "no cluster")
	w.says("cluster invite b --spiffe-id "+hubID, false, "the hub's own")
	w.says("cluster invite b --spiffe-id spiffe://other.test/agent", false, "no bundle for that trust domain")
	w.says("cluster invite b --spiffe-id=", false, "must be a SPIFFE ID")
	w.says("cluster invite a", true, "The token works once") // frees the ID
	w.says("cluster invite b --tenants nobody --spiffe-id "+farID, false, "nobody")
	w.says("cluster invite b --tenants default --spiffe-id "+farID, true, "")
	if c := w.cluster("b"); len(c.GetTenants()) != 1 || c.GetSpiffeId() != farID {
		t.Errorf("invited as %v", c)
	}
	w.start("b", customer, "")
	w.connects("b")
	w.says("cluster invite b", false, "--replace")
	w.start("twin", customer, "")
	w.logged("second agent with the SPIFFE ID")

	newWorld(t, workload.Config{}).says("cluster invite a --spiffe-id "+farID, false, "Set spiffe.socket")
}

func TestAHubWithoutItsSocketServesAgentsWithTokens(t *testing.T) {
	vendor, customer := federated(t)
	vendor.Register(hubID)
	customer.Register(farID)
	vendor.Stop()
	w := newWorld(t, workload.Config{Socket: vendor.Socket()})
	_, err := w.Join(t.Context(), "token")
	w.must(err)
	w.connects("token")
	w.logged("does not answer")
	w.says("cluster invite far --spiffe-id "+farID, false, "does not answer")
	w.start("far", customer, "")
	w.logged("the server shows no SVID from a Workload API")
	vendor.Start()
	w.logged("no cluster is bound")
	w.ready().says("cluster invite far --spiffe-id "+farID, true, "")
	w.connects("far")
}

func TestAStreamEndsWithItsSVID(t *testing.T) {
	w, customer := bound(t)
	w.says("cluster invite far --spiffe-id "+farID, true, "")
	far := w.start("far", customer, "")
	defer w.runs(far, "j")()
	w.until("a stream has outlived its SVID", func() bool {
		if !strings.Contains(w.logs.String(), "reason=EXPIRED") && time.Now().Unix()%8 == 0 {
			customer.RenewFor(4 * time.Second)
		}
		return strings.Contains(w.logs.String(), "reason=EXPIRED")
	})
	customer.Renew()
	w.connects("far")
}

func TestAClusterChangesFromATokenToAnIDAndKeepsItsJobs(t *testing.T) {
	w, customer := bound(t)
	m, err := w.Join(t.Context(), "far")
	w.must(err)
	defer w.runs(m, "j")()
	w.must(w.StopAgent(m))
	w.until("the invitation is taken", func() bool {
		_, code := w.Command(t.Context(), "", "cluster", "invite", "far", "--replace", "--spiffe-id", farID)
		return code == 0
	})
	m.UseWorkload(workload.Config{Socket: customer.Socket()}, hubID)
	w.must(w.StartAgent(t.Context(), m))
	w.connects("far")

	w.must(w.StopAgent(m))
	m.UseWorkload(workload.Config{}, "")
	w.must(w.StartAgent(t.Context(), m))
	w.logged("reason=BANNED") // its certificate from the hub has not expired
}

func TestARestoredHubTakesBackAClusterThatWasBoundAfterTheBackup(t *testing.T) {
	w, customer := bound(t)
	file := filepath.Join(w.Dir, "backup")
	w.says("backup "+file, true, "")
	w.says("cluster invite far --spiffe-id "+farID, true, "")
	defer w.runs(w.start("far", customer, ""), "j")()
	w.must(w.RestoreHub(t.Context(), file))
	w.connects("far")
	w.until("the hub has the job again", func() bool {
		_, err := w.Job(t.Context(), "j")
		return err == nil
	})
}
