//go:build apiserver

package agent

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"software.sslmate.com/src/go-pkcs12"

	"github.com/waterwheel-io/waterwheel/agent/kube/keys"
	"github.com/waterwheel-io/waterwheel/agent/rbac"
	"github.com/waterwheel-io/waterwheel/agent/render"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

// recordedJob is the id of the job in the recorded answers of Flink. That job has two vertices.
const recordedJob = "11111111111111111111111111111111"

// recordings name the file of each answer that is taken from a real Flink.
var recordings = map[string]string{
	"/overview": "overview", "/jobs/overview": "jobs-overview-running", "/jobs/ID": "job-running",
	"/jobs/ID/checkpoints": "checkpoints-completed", "/jobs/ID/resource-requirements": "resource-requirements", "/jobs/ID/metrics": "job-metrics",
}

// jobManagers play the REST API of all runs at one address, each with the keys of its run.
type jobManagers struct {
	address  string
	client   kubernetes.Interface
	ring     *keys.Ring
	recorded map[string]string // by path
	byHost   sync.Map          // of *jobManager
}

type jobManager struct {
	run         flink.Run
	certificate tls.Certificate
	since       atomic.Pointer[time.Time] // nil: it has no job
	isCanceled  atomic.Bool
	samples     atomic.Int64
}

func playJobManagers(b *testing.B, client kubernetes.Interface) *jobManagers {
	all := &jobManagers{client: client, recorded: map[string]string{}}
	all.ring = keys.NewRing(func(ctx context.Context) ([]byte, error) {
		secret, err := client.CoreV1().Secrets(Own).Get(ctx, rbac.KeysSecret, metav1.GetOptions{})
		return secret.Data["master"], err
	})
	for path, name := range recordings {
		file, err := os.ReadFile("../../../agent/flinkrest/testdata/fixtures/2.3.0/" + name + ".json")
		must(b, err)
		var recording struct{ Response json.RawMessage }
		must(b, json.Unmarshal(file, &recording))
		all.recorded[path] = string(text(recording.Response))
	}
	server := httptest.NewUnstartedServer(all)
	server.TLS = &tls.Config{GetCertificate: all.certificate, ClientAuth: tls.RequireAnyClientCert}
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError) // a killed agent breaks handshakes
	server.StartTLS()
	b.Cleanup(server.Close)
	all.address = server.Listener.Addr().String()
	return all
}

// at is the JobManager of a host name; nil: the agent has not called it yet.
func (all *jobManagers) at(host string) *jobManager {
	found, _ := all.byHost.Load(host)
	m, _ := found.(*jobManager)
	return m
}

func (all *jobManagers) certificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if m := all.at(hello.ServerName); m != nil {
		return &m.certificate, nil
	}
	name, _, _ := strings.Cut(hello.ServerName, "-rest.")
	anchor, err := all.client.CoreV1().ConfigMaps(Namespace).Get(hello.Context(), name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	launch, err := render.LaunchOf(anchor)
	if err != nil {
		return nil, err
	}
	own, err := all.ring.Run(hello.Context(), name)
	if err != nil {
		return nil, err
	}
	stores, err := own.Stores(hello.ServerName)
	if err != nil {
		return nil, err
	}
	key, leaf, _, err := pkcs12.DecodeChain(stores.KeyStore, stores.Password)
	if err != nil {
		return nil, err
	}
	m := &jobManager{run: launch.Run, certificate: tls.Certificate{Certificate: [][]byte{leaf.Raw}, PrivateKey: key}}
	all.byHost.LoadOrStore(hello.ServerName, m)
	return &m.certificate, nil
}

func (all *jobManagers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m := all.at(r.TLS.ServerName)
	path, since := strings.Replace(r.URL.Path, m.run.JobID(), "ID", 1), m.since.Load()
	switch {
	case path == "/overview":
		fmt.Fprint(w, all.recorded[path])
	case path == "/jars/job.jar/plan": // the check of the program, and each tool of the launcher, find nothing
		fmt.Fprint(w, `{"plan":{"name":"{\"done\":true,\"snapshots\":[{}]}","nodes":[]}}`)
	case path == "/jars/job.jar/run":
		all.submit(w, r, m)
	case since == nil && path == "/jobs/overview":
		fmt.Fprint(w, `{"jobs":[]}`)
	case since == nil:
		http.NotFound(w, r)
	case r.Method == http.MethodPatch:
		m.isCanceled.Store(true)
	case path == "/jobs/ID/checkpoints/config":
		fmt.Fprint(w, `{"interval":10000,"timeout":600000,"externalization":{"delete_on_cancellation":false}}`)
	case path == "/jobs/ID/config":
		fmt.Fprint(w, `{}`)
	case strings.HasPrefix(path, "/jobs/ID/checkpoints/details/"):
		fmt.Fprint(w, `{"tasks":{"b71731f1c0df9c3076c4a455334d0ad6":{"state_size":8685}}}`)
	case path == "/taskmanagers/metrics":
		m.samples.Add(1)
		fmt.Fprint(w, `[{"id":"Status.JVM.Memory.Heap.Used","max":1e8},{"id":"Status.JVM.Memory.Heap.Max","max":4e8}]`)
	case strings.HasSuffix(path, "/subtasks/metrics"):
		w.Write(taskMetrics(time.Since(*since)))
	case all.recorded[path] != "":
		fmt.Fprint(w, m.asOwn(all.recorded[path], *since))
	default:
		http.NotFound(w, r)
	}
}

func (all *jobManagers) submit(w http.ResponseWriter, r *http.Request, m *jobManager) {
	var job struct{ JobID string }
	err := json.NewDecoder(r.Body).Decode(&job)
	if now := time.Now(); err == nil && job.JobID == m.run.JobID() { // any other warms the run up
		if err = handIn(r.Context(), all.client, m.run, now); err == nil {
			m.since.CompareAndSwap(nil, &now)
		}
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintf(w, `{"jobid":%q}`, job.JobID)
}

// asOwn puts this job's id, state, start and newest checkpoint into a recorded answer. The first checkpoint comes at once.
func (m *jobManager) asOwn(recorded string, since time.Time) string {
	state := flink.JobRunning
	if m.isCanceled.Load() {
		state = flink.JobCanceled
	}
	intervals := Completed(since, time.Now(), flink.DefaultCheckpointInterval)
	number, completedAt := strconv.FormatInt(intervals+1, 10), since.Add(time.Duration(intervals)*flink.DefaultCheckpointInterval)
	return strings.NewReplacer(
		recordedJob, m.run.JobID(), `"state":"RUNNING"`, `"state":"`+state+`"`, "1795506515425", strconv.FormatInt(since.UnixMilli(), 10),
		"file:/flink/ckpt", config.Dirs(root, Tenant, m.run).Checkpoints, "chk-3", "chk-"+number, `"id":3`, `"id":`+number,
		`"completed":3`, `"completed":`+number, "1795506528414", strconv.FormatInt(completedAt.UnixMilli(), 10),
	).Replace(recorded)
}

// taskMetrics are those of a task that is busy for a fifth of its time, with 100 rows a second.
func taskMetrics(age time.Duration) []byte {
	var all []map[string]any
	for name, value := range map[string]float64{
		"busyTimeMsPerSecond": 200, "backPressuredTimeMsPerSecond": 0, "idleTimeMsPerSecond": 800,
		"accumulateBusyTimeMs": 200 * age.Seconds(), "accumulateBackPressuredTimeMs": 0, "accumulateIdleTimeMs": 800 * age.Seconds(),
		"numRecordsIn": 100 * age.Seconds(), "Source__numbers.numRecordsOut": 100 * age.Seconds(),
	} {
		all = append(all, map[string]any{"id": name, "min": value, "max": value, "sum": value})
	}
	return text(all)
}
