package hub

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/session"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/cli"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/nettest"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

// fixture is a real hub and the real command line, in simulated time. The test plays the agents of three clusters, whose uids are
// their names.
type fixture struct {
	t     *testing.T
	hub   *Hub
	admin *x509.Certificate
	down  sync.Map // cluster → when it was last seen
}

const (
	source, target, third = "eu-1", "eu-2", "eu-3"
	lastCheckpoint        = "s3://state/chk-7"
	otherSnapshot         = "s3://state/savepoint-1"
)

func withFixture(t *testing.T, test func(*fixture)) {
	t.Helper()
	cfg, log := DefaultConfig(), slog.New(slog.DiscardHandler)
	cfg.Dir, cfg.TrustDomain = filepath.Join(t.TempDir(), "hub"), "td"
	cfg.Agents.Listen, cfg.Admin.Listen, cfg.Metrics.Listen = "agents.test:1", "admins.test:1", ""
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{t: t}
		_, dir, err := Init(t.Context(), cfg, "jo", log)
		f.check(err)
		cert, err := tls.LoadX509KeyPair(filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem"))
		f.check(err)
		f.hub, err = New(t.Context(), cfg, Deps{
			Logger: log, Registry: telemetry.NewRegistry("test"), Listen: func(string, string) (net.Listener, error) { return nettest.Listen(1), nil },
		})
		f.check(err)
		f.admin, f.hub.live = cert.Leaf, func(cluster string) session.Live {
			seen, _ := f.down.Load(cluster)
			if at, down := seen.(time.Time); down {
				return session.Live{LastSeen: at}
			}

			return session.Live{Up: true, LastSeen: time.Now()}
		}
		service, _ := f.hub.fleet.Jobs.(*jobs.Service)
		service.Presence = func(cluster string) jobs.Presence { return jobs.Presence{Disconnected: !isLive(f.hub.live(cluster))} }
		ended := make(chan error)
		go func() { ended <- f.hub.Run(t.Context()) }()
		t.Cleanup(func() { f.check(<-ended) })
		f.reset()
		test(f)
	})
}

func (f *fixture) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// reset leaves healthy clusters, and a job whose second generation runs in the source.
func (f *fixture) reset() {
	f.down.Clear()
	uid := f.job().UID
	_, err := f.hub.store.Write(f.t.Context(), store.Audit{Who: "test", Verb: "reset"}, func(t *store.Txn) error {
		for _, c := range []string{source, target, third} {
			t.PutCluster(store.Cluster{UID: c, Name: c, State: store.ClusterJoined, CertNotAfter: t.Now().AddDate(1, 0, 0)})
			if _, ok := t.Order(c, uid); ok {
				t.DropOrder(c, uid)
			}
		}
		if uid != "" {
			t.DeleteAssignment(uid)
			t.DeleteJob(uid)
		}

		return nil
	})
	f.check(err)
	f.must("apply -f - <eu-1 1")
	f.must("apply -f - <eu-1 2")
	f.says(source, running())
}

func running() flink.Status {
	return flink.Status{
		State: flink.Running, Message: "Running", Run: 1, Restored: flink.RestoredStatus{Proven: true},
		Snapshot: flink.Snapshot{Path: lastCheckpoint, Kind: flink.KindCheckpoint},
	}
}

// RoundTrip hands a request to the admin API.
func (f *fixture) RoundTrip(r *http.Request) (*http.Response, error) {
	r, w := r.Clone(r.Context()), httptest.NewRecorder()
	r.TLS = &tls.ConnectionState{PeerCertificates: []*x509.Certificate{f.admin}}
	f.hub.people.Handler.ServeHTTP(w, r)

	return w.Result(), nil
}

// run runs a command line. "<CLUSTER N" at its end is the input: the job's manifest with that cluster and parallelism.
func (f *fixture) run(line string) (code int, output string) {
	line, input, _ := strings.Cut(line, "<")
	cluster, parallelism, _ := strings.Cut(input, " ")
	manifest := fmt.Sprintf(`{apiVersion: waterwheel.dev/v1, kind: Job, metadata: {name: clicks}, spec: {
  cluster: %s, parallelism: %s, flinkVersion: "2.3", jar: {uri: "local:///opt/flink/usrlib/job.jar"}}}`, cluster, parallelism)
	args := strings.Fields(line)
	if args[0] == "move" || args[0] == "failover" || args[0] == "drain" {
		args = append(args, "--wait=false")
	}
	var out strings.Builder
	client := connect.NewClient(connecthttp.NewTransport(&http.Client{Transport: f}, "https://admins.test"))
	code = cli.Call(f.t.Context(), client, strings.NewReader("---\n"+manifest), &out, args...)

	return code, out.String()
}

func (f *fixture) must(line string) string {
	f.t.Helper()
	code, out := f.run(line)
	if code != cli.ExitOK {
		f.t.Fatalf("waterwheel %s: exit %d: %s", line, code, out)
	}

	return out
}

func (f *fixture) job() store.Job {
	j, _ := f.hub.store.View().JobByName(flink.DefaultTenant, "clicks")

	return j
}

func (f *fixture) holder() string {
	a, _ := f.hub.store.View().Assignment(f.job().UID)

	return a.ClusterUID
}

func (f *fixture) order(cluster string) flink.Order {
	f.t.Helper()
	row, ok := f.hub.store.Order(cluster, f.job().UID)
	if !ok {
		f.t.Fatalf("%s has no order", cluster)
	}
	o, err := wire.OrderFromBytes(row.Body)
	f.check(err)
	o.Deleted = row.Deleted

	return o
}

// says reports a status about a cluster's newest order. No time passes, so a move stays in its phase.
func (f *fixture) says(cluster string, st flink.Status) {
	f.t.Helper()
	o := f.order(cluster)
	st.Term, st.RecordedGeneration, st.ObservedGeneration, st.RecordedRestart = o.Term, o.Generation, o.Generation, o.Restart
	f.check(f.hub.store.PutStatuses(f.t.Context(), cluster, []store.StatusRow{{JobUID: o.UID, Status: st, Features: feed.Seeks}}, false))
}

// step lets the hub take the next step of a move.
func (f *fixture) step() {
	time.Sleep(200 * time.Millisecond)
	synctest.Wait()
}

func (f *fixture) answers(cluster string, st flink.Status) {
	f.t.Helper()
	f.says(cluster, st)
	f.step()
}

// checks answers the request to stand by. Without a refusal, the cluster can run the job.
func (f *fixture) checks(cluster, refusal string) {
	f.t.Helper()
	id := f.order(cluster).Requests[0].ID
	f.answers(cluster, flink.Status{
		State: flink.Suspended, Check: flink.Check{ID: id, Done: true, Passed: refusal == "", Message: refusal},
		Inventory: flink.Inventory{At: time.Now(), Copied: []string{id}},
	})
}

// forgets reports that a cluster has carried out its tombstone.
func (f *fixture) forgets(cluster string) {
	f.t.Helper()
	o := f.order(cluster)
	service, _ := f.hub.fleet.Jobs.(*jobs.Service)
	f.check(service.Gone(f.t.Context(), cluster, o.UID, o.Term))
	f.step()
}

func (f *fixture) lose(cluster string) { f.down.Store(cluster, time.Now().Add(-time.Hour)) }
