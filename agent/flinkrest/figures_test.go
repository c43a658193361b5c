package flinkrest_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/waterwheel-io/waterwheel/agent/flinkrest"
	"github.com/waterwheel-io/waterwheel/flink"
)

// served is a vertex with two subtasks. Its metrics are "min max sum" by name; without any, its requests fail.
type served struct {
	id, name, status, inputs string
	metrics                  map[string]string
}

func kafkaSource() served {
	return served{id: "kafka", name: "Source: in -> Calc", status: "RUNNING", metrics: map[string]string{
		"busyTimeMsPerSecond": "500 1000 1500", "backPressuredTimeMsPerSecond": "0 20 20", "idleTimeMsPerSecond": "0 480 480",
		"accumulateBusyTimeMs": "50000 100000 150000", "accumulateBackPressuredTimeMs": "0 2000 2000", "accumulateIdleTimeMs": "0 48000 48000",
		"numRecordsIn": "0 0 0", "Calc.numRecordsOut": "1 1 2",
		"Source__in.numRecordsOutPerSecond": "40 50 90", "Source__in.numRecordsOut": "300 500 800",
		"Source__in.pendingRecords": "3 4 7", "Source__in.currentEmitEventTimeLag": "-1 42000 41999",
		"Source__in.KafkaSourceReader.topic.a_b.partition.0.currentOffset":   "",
		"Source__in.KafkaSourceReader.topic.a_b.partition.0.committedOffset": "",
		"Source__in.KafkaSourceReader.topic.a_b.partition.1.currentOffset":   "",
		"Source__in.KafkaSourceReader.topic.c.partition.0.currentOffset":     "",
	}}
}

// answer lists the names, or has the values. As in Flink, one missing name empties it.
func (v served) answer(get string) string {
	var out []string
	if get == "" {
		for name := range v.metrics {
			out = append(out, fmt.Sprintf(`{"id":%q}`, name))
		}
		return strings.Join(out, ",")
	}
	for name := range strings.SplitSeq(get, ",") {
		x := strings.Fields(v.metrics[name])
		if len(x) == 0 {
			return ""
		}
		out = append(out, fmt.Sprintf(`{"id":%q,"min":%s,"max":%s,"sum":%s}`, name, x[0], x[1], x[2]))
	}
	return strings.Join(out, ",")
}

func measure(t *testing.T, all ...served) (f flink.Figures, counted []flink.VertexCounted, requests int32) {
	t.Helper()
	t.Parallel()
	mux := http.NewServeMux()
	var vertices, nodes []string
	for _, v := range all {
		vertices = append(vertices, fmt.Sprintf(`{"id":%q,"name":%q,"parallelism":2,"status":%q,"tasks":{%[3]q:2}}`, v.id, v.name, v.status))
		nodes = append(nodes, fmt.Sprintf(`{"id":%q,"inputs":[%s]}`, v.id, v.inputs))
		if v.metrics != nil {
			mux.HandleFunc("/jobs/j/vertices/"+v.id+"/subtasks/metrics", func(w http.ResponseWriter, r *http.Request) {
				fmt.Fprintf(w, "[%s]", v.answer(r.FormValue("get")))
			})
		}
	}
	for path, body := range map[string]string{
		"/jobs/j":               `{"vertices":[` + strings.Join(vertices, ",") + `],"plan":{"nodes":[` + strings.Join(nodes, ",") + `]}}`,
		"/jobs/j/metrics":       `[{"id":"lastCheckpointDuration","value":"866"},{"id":"lastCheckpointSize","value":"NaN"},{"id":"numRestarts","value":"1"}]`,
		"/taskmanagers/metrics": `[{"id":"Status.JVM.Memory.Heap.Used","max":50.0},{"id":"Status.JVM.Memory.Heap.Max","max":200.0},{"id":"Status.JVM.CPU.Load","max":0.5}]`,
	} {
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) })
	}
	var asked atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		mux.ServeHTTP(w, r)
	}))
	defer server.Close()
	c := flinkrest.New(flinkrest.Config{})
	g, err := c.Gauges(t.Context(), server.URL, "j")
	if err != nil {
		t.Fatal(err)
	}
	asked.Store(0)
	f, load, err := c.Load(t.Context(), server.URL, "j", g)
	if err != nil {
		t.Fatal(err)
	}
	return f, load.Vertices, asked.Load()
}

func TestAJobIsMeasuredWithFewRequests(t *testing.T) {
	f, counted, requests := measure(t, kafkaSource())
	if want := (flink.Figures{
		At: f.At, Records: 90, Lag: 7, Busy: 1, BackPressure: 0.02, Heap: 0.25, CPU: 0.5, CheckpointTook: 0.866, CheckpointBytes: -1, Restarts: 1, LagSeconds: -1,
		WatermarkDelay: -1, LateRows: -1,
	}); f != want || requests != 5 {
		t.Errorf("%d requests: %+v", requests, f)
	}
	want := flink.VertexCounted{
		ID: "kafka", Name: "Source: in -> Calc", Source: true, Parallelism: 2, Records: 800, Busy: 150, BackPressure: 2, MostBusy: 1,
		Lag: 7, RecordAge: 42, Partitions: 3, Clock: flink.TaskClock{Elapsed: 100, MeanBusy: 0.75},
	}
	if counted[0] != want {
		t.Errorf("%+v, want %+v", counted[0], want)
	}
}

func TestNoValueOrVertexEndsTheOtherMetrics(t *testing.T) {
	legacy, failed, finished := kafkaSource(), kafkaSource(), kafkaSource()
	legacy.id, failed.id, failed.status, finished.id, finished.status = "legacy", "failed", "FAILED", "finished", "FINISHED"
	legacy.metrics["busyTimeMsPerSecond"], legacy.metrics["accumulateBusyTimeMs"] = `"NaN" "NaN" "NaN"`, `"NaN" "NaN" "NaN"`
	legacy.metrics["Source__in.pendingRecords"], legacy.metrics["Source__in.currentEmitEventTimeLag"] = `null {} "Infinity"`, "0 9.223372036854776E18 0"
	f, counted, _ := measure(t, legacy, served{id: "broken", status: "RUNNING"}, failed, finished, kafkaSource())
	if f.Records != 180 || f.Lag != 7 || f.Busy != 1 || f.Heap != 0.25 || len(counted) != 4 {
		t.Fatalf("%+v of %+v", f, counted)
	}
	if v := counted[0]; v.Records != 800 || max(v.Busy, v.MostBusy, v.Lag, v.RecordAge) != -1 {
		t.Errorf("%+v", v)
	}
}

func TestPartitionsLimitVerticesUpToAShuffle(t *testing.T) {
	_, counted, _ := measure(t, kafkaSource(),
		served{id: "map", inputs: `{"id":"kafka","ship_strategy":"FORWARD"}`},
		served{id: "count", inputs: `{"id":"map","ship_strategy":"HASH"}`},
		served{id: "union", inputs: `{"id":"map","ship_strategy":"FORWARD"},{"id":"count","ship_strategy":"FORWARD"}`})
	for i, want := range []int32{3, 3, 0, 0} {
		if counted[i].Partitions != want {
			t.Errorf("%+v, want %d partitions", counted[i], want)
		}
	}
}
