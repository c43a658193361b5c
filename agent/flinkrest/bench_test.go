package flinkrest_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"

	"github.com/waterwheel-io/waterwheel/agent/flinkrest"
)

// BenchmarkOneHundredJobsAreMeasured reports the CPU that an agent with 100 jobs needs for that, of one core: each job is
// measured every 10 seconds. The server that answers runs in the same process, so the agent itself needs less.
func BenchmarkOneHundredJobsAreMeasured(b *testing.B) {
	const vertices = 4
	var job []string
	for i := range vertices {
		job = append(job, fmt.Sprintf(`{"id":"v%d","name":"v","parallelism":4,"tasks":{"RUNNING":4},"metrics":{"read-records":900,"accumulated-busy-time":5000.5,"accumulated-backpressured-time":0}}`, i))
	}
	answers := map[string]string{
		"/jobs/j":                  `{"vertices":[` + strings.Join(job, ",") + `]}`,
		"/jobs/j/metrics":          `[{"id":"lastCheckpointDuration","value":"866"},{"id":"lastCheckpointSize","value":"1000"},{"id":"numRestarts","value":"1"}]`,
		"/taskmanagers/metrics":    `[{"id":"Status.JVM.Memory.Heap.Used","max":50.0},{"id":"Status.JVM.Memory.Heap.Max","max":200.0},{"id":"Status.JVM.CPU.Load","max":0.5}]`,
		"/vertices/subtasks/names": `[{"id":"Source__in.numRecordsOutPerSecond"},{"id":"Source__in.numRecordsOut"},{"id":"Source__in.pendingRecords"}]`,
		"/vertices/subtasks":       `[{"id":"busyTimeMsPerSecond","max":883.0,"sum":1574.0},{"id":"backPressuredTimeMsPerSecond","max":20.0,"sum":20.0},{"id":"Source__in.numRecordsOut","max":50.0,"sum":90.0}]`,
	}
	requests := 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests++
		path := r.URL.Path
		if strings.Contains(path, "/subtasks/") {
			if path = "/vertices/subtasks"; r.URL.RawQuery == "" {
				path += "/names"
			}
		}
		_, _ = w.Write([]byte(answers[path]))
	}))
	defer server.Close()
	c := flinkrest.New(flinkrest.Config{})
	g, err := c.Gauges(b.Context(), server.URL, "j")
	if err != nil || len(g) != vertices {
		b.Fatalf("%v, %v", g, err)
	}
	requests = 0
	before := cpuSeconds(b)
	for b.Loop() {
		if _, all, err := c.Load(b.Context(), server.URL, "j", g); err != nil || len(all.Vertices) != vertices {
			b.Fatalf("%v, %v", all, err)
		}
	}
	const jobs, every = 100, 10
	b.ReportMetric((cpuSeconds(b)-before)/float64(b.N)*jobs/every*100, "%cpu/100jobs")
	b.ReportMetric(float64(requests)/float64(b.N)*jobs/every, "requests/s/100jobs")
}

func cpuSeconds(b *testing.B) float64 {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return float64(u.Utime.Sec+u.Stime.Sec) + float64(u.Utime.Usec+u.Stime.Usec)/1e6
}
