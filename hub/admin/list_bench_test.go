//go:build unix

package admin_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"syscall"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/store"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

const benchJobs = 10_000

// BenchmarkList asks for a page of 50 among 10,000 jobs in 100 clusters, as JSON. The first list may take 300 ms, a filter 100 ms.
func BenchmarkList(b *testing.B) {
	dir := b.TempDir()
	db, closeStore := openStore(b, dir, true)
	fillFleet(b, db, benchJobs)
	measured := time.Now()
	newHandler := func() http.Handler { return fleetHandler(db, &measured) }
	api := newHandler()
	for _, c := range []struct {
		name, request string
		before        func()
	}{
		{"first", `"orderBy": "severity"`, func() { api = newHandler() }},
		{"all figures new", `"orderBy": "-lag"`, func() { measured = measured.Add(time.Second) }},
		{"labels", `"filter": {"labelSelector": "team in (t1,t2),tier!=test"}, "orderBy": "-lag"`, func() {}},
		{"text", `"filter": {"text": "job-01 running"}`, func() {}},
		{"needs a person", `"filter": {"needsPerson": true, "allTenants": true}, "orderBy": "severity"`, func() {}},
		{"first after a restart", `"orderBy": "severity"`, func() {
			closeStore()
			db, closeStore = openStore(b, dir, false)
			api = newHandler()
		}},
	} {
		b.Run(c.name, func(b *testing.B) {
			askForList(b, api, c.request)
			var cpu time.Duration
			for b.Loop() {
				b.StopTimer()
				c.before()
				b.StartTimer()
				cpu -= cpuTime(b)
				askForList(b, api, c.request)
				cpu += cpuTime(b)
			}
			b.ReportMetric(cpu.Seconds()*1000/float64(b.N), "cpu-ms/op")
		})
	}
	closeStore()
}

// BenchmarkAllPages reads all jobs as `get jobs` does. Ten times the jobs may take twelve times the processor time.
func BenchmarkAllPages(b *testing.B) {
	var apis []http.Handler
	for _, jobs := range []int{benchJobs / 2, 5 * benchJobs} {
		db, closeStore := openStore(b, b.TempDir(), true)
		b.Cleanup(closeStore)
		fillFleet(b, db, jobs)
		apis = append(apis, fleetHandler(db, new(time.Now())))
		readAllPages(b, apis[len(apis)-1])
	}
	var cpu [2]time.Duration
	for b.Loop() {
		for i, times := range []int{10, 1} {
			cpu[i] -= cpuTime(b)
			for range times {
				readAllPages(b, apis[i])
			}
			cpu[i] += cpuTime(b)
		}
	}
	b.ReportMetric(cpu[1].Seconds()/float64(b.N), "cpu-s-of-50000")
	b.ReportMetric(10*cpu[1].Seconds()/cpu[0].Seconds(), "times-5000")
}

func readAllPages(b *testing.B, api http.Handler) {
	b.Helper()
	for req := (adminv1.ListJobsRequest_builder{PageSize: 500}).Build(); ; {
		body, _ := proto.Marshal(req)
		var page adminv1.ListJobsResponse
		if err := proto.Unmarshal(postList(b, api, "application/proto", string(body)).Body.Bytes(), &page); err != nil || len(page.GetItems()) != 500 {
			b.Fatalf("a page of %d jobs: %v", len(page.GetItems()), err)
		}
		if req.SetPageToken(page.GetNextPageToken()); req.GetPageToken() == "" {
			return
		}
	}
}

// cpuTime tells more than the clock on a busy machine.
func cpuTime(b *testing.B) time.Duration {
	b.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}

	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

func openStore(b *testing.B, dir string, create bool) (db *store.Store, closeIt func()) {
	b.Helper()
	db, err := store.Open(b.Context(), store.Options{Dir: dir, Init: create, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		b.Fatal(err)
	}
	ctx, stop := context.WithCancel(b.Context())
	ended := make(chan error)
	go func() { ended <- db.Run(ctx) }()

	return db, func() {
		stop()
		<-ended
		_ = db.Close()
	}
}

func fillFleet(b *testing.B, db *store.Store, jobs int) {
	b.Helper()
	for c := range jobs / 100 {
		cluster := fmt.Sprintf("c%d", c)
		var rows []store.StatusRow
		_, err := db.Write(b.Context(), store.Audit{Who: "test", Verb: "test"}, func(txn *store.Txn) error {
			txn.PutTenant(store.Tenant{Name: "default"})
			txn.PutCluster(store.Cluster{UID: cluster, Name: cluster, State: store.ClusterJoined})
			for n := c * 100; n < c*100+100; n++ {
				name := fmt.Sprintf("job-%05d", n)
				txn.PutJob(store.Job{
					UID: name, Tenant: "default", Name: name, Generation: 1, Labels: map[string]string{"team": fmt.Sprint("t", n%10), "tier": "prod"},
					Spec: flink.Default(flink.Spec{Cluster: cluster, FlinkVersion: "2.3", Jar: flink.Jar{URI: "local:///opt/flink/usrlib/job.jar"}}),
				})
				txn.PutAssignment(flink.Assignment{JobUID: name, ClusterUID: cluster, Term: 1})
				txn.PutOrder(store.FeedRow{ClusterUID: cluster, UID: name, Generation: 1, Term: 1})
				rows = append(rows, store.StatusRow{JobUID: name, Status: usualStatus(n)})
			}

			return nil
		})
		if err == nil {
			err = db.PutStatuses(b.Context(), cluster, rows, true)
		}
		if err != nil {
			b.Fatal(err)
		}
	}
}

// usualStatus is that of a running job, and for one in 50 that of a failed one.
func usualStatus(n int) flink.Status {
	now := time.Now()
	s := flink.Status{
		State: flink.Running, Message: "Running with 4 of 4 tasks", Term: 1, Run: 1, ObservedGeneration: 1, RecordedGeneration: 1, AsOf: now,
		Flink:    flink.FlinkStatus{State: "RUNNING", TasksRunning: 4, TasksTotal: 4, Version: "2.3.0", StartTime: now},
		Snapshot: flink.Snapshot{Path: "s3://state/default/job/t1/r1/checkpoints/5f0c/chk-4", Kind: flink.KindCheckpoint, CompletedAt: now},
	}
	if n%50 == 0 {
		s.State, s.Message = flink.Failed, "Cannot start: no such class. The job is stopped. Change the spec or run `waterwheel restart`"
	}
	for _, typ := range []string{flink.ConditionReady, flink.ConditionReconciling, flink.ConditionStalled} {
		c := flink.Condition{Type: typ, Status: flink.False, Message: s.Message, LastTransitionTime: now}
		if typ == flink.ConditionReady && s.State == flink.Running {
			c.Status = flink.True
		}
		s.Conditions = append(s.Conditions, c)
	}
	for range 6 {
		s.Transitions = append(s.Transitions, flink.Transition{At: now, State: s.State, Message: s.Message, Run: 1})
	}

	return s
}

func fleetHandler(db *store.Store, measured *time.Time) http.Handler {
	return admin.Handler(admin.Config{
		Store: db, Logger: slog.New(slog.DiscardHandler),
		Session: func(string) admin.Session { return admin.Session{Up: true, LastSeen: time.Now()} },
		Now: func(uid string) (flink.Figures, bool) { // with the lookups that the hub's makes
			_, assigned := db.View().Assignment(uid)
			row, _ := db.Status(uid)

			return flink.Figures{At: *measured, LagSeconds: float64(uid[7]) * float64(uid[8])}, assigned && row.Status.State == flink.Running
		},
		Past: func(string) (hour, day []flink.Figures) {
			for i := range 60 {
				hour = append(hour, flink.Figures{At: measured.Add(time.Duration(i-59) * time.Minute), LagSeconds: float64(i)})
			}

			return hour, make([]flink.Figures, 144)
		},
	})
}

func postList(b *testing.B, api http.Handler, contentType, body string) *httptest.ResponseRecorder {
	b.Helper()
	r := httptest.NewRequestWithContext(b.Context(), http.MethodPost, "/waterwheel.admin.v1.JobService/ListJobs", strings.NewReader(body))
	r.Header.Set("Content-Type", contentType)
	r.TLS = &tls.ConnectionState{PeerCertificates: []*x509.Certificate{{URIs: []*url.URL{{Scheme: "spiffe", Host: "td", Path: "/admin/jo"}}}}}
	w := httptest.NewRecorder()
	api.ServeHTTP(w, r)

	return w
}

func askForList(b *testing.B, api http.Handler, request string) {
	b.Helper()
	w := postList(b, api, "application/json", `{"light": true, "pageSize": 50, `+request+"}")
	if n := strings.Count(w.Body.String(), `"summary"`); n != 50 {
		b.Fatalf("%d jobs in %.300s", n, w.Body)
	}
}
