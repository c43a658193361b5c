package main

import (
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/diagnose"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
)

// lively gives the fake Flink of a place logs, figures, a web page and tries. The owner of us-1 allows no tries.
func lively(m *sim.Member) func(*agent.Config, *agent.Deps) {
	return func(cfg *agent.Config, deps *agent.Deps) {
		cfg.Inspect = agent.InspectConfig{Logs: true, FlinkUI: true, Rows: m.Name != "us-1"}
		deps.Runtime, deps.Flink = logging{m.Place}, measured{deps.Flink.(sim.Witnesses)}
	}
}

type logging struct{ *sim.Place }

// Logs has a JobManager whose log has HTML, and a TaskManager that prints rows.
func (l logging) Logs(ctx context.Context, uid string) (logs []joblog.Log, err error) {
	runs, _, err := l.Observe(ctx, uid)
	for _, r := range runs {
		logs = append(logs,
			joblog.Log{Run: r.Run, Read: writer(`WARN  com.example.Parser - record %d is <img src=x onerror="alert(1)">`)},
			joblog.Log{Run: r.Run, TaskManager: 1, ID: "tm-0", Read: writer("+U[red, %d]")})
	}

	return logs, err
}

func writer(format string) func(context.Context, int, bool, io.Writer) error {
	return func(ctx context.Context, _ int, follow bool, w io.Writer) error {
		for n := 1; ; n++ {
			if _, err := fmt.Fprintf(w, format+"\n", n); err != nil || !follow {
				return err
			}
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(300 * time.Millisecond):
			}
		}
	}
}

type measured struct{ sim.Witnesses }

// Gauges implements figures.Flink.
func (measured) Gauges(context.Context, string, string) (g flink.Gauges, _ error) { return g, nil }

// Figures implements figures.Flink with waves that differ from job to job.
func (measured) Figures(_ context.Context, endpoint, _ string, _ flink.Gauges) (flink.Figures, error) { //nolint:unparam // an interface
	f := flink.Unmeasured(time.Now())
	own := float64(crc32.ChecksumIEEE([]byte(endpoint[:strings.LastIndex(endpoint, "r")])) % 97)
	wave := 0.5 + 0.35*math.Sin(float64(f.At.Unix())/170+own) + 0.15*math.Sin(float64(f.At.Unix())/41+own)
	f.Records, f.Busy, f.Heap, f.LagSeconds = (500+300*own)*(2+wave), 0.3+0.3*wave, 0.45+0.1*wave, 0.2+4*wave*wave
	f.Lag = f.Records * f.LagSeconds
	f.Restarts, f.CheckpointTook, f.CheckpointBytes = 0, 0.2+0.3*wave, (40+own)*(1<<20)*(1+wave)

	return f, nil
}

// Load implements figures.Flink.
func (m measured) Load(ctx context.Context, endpoint, jobID string, g flink.Gauges) (f flink.Figures, c flink.Counted, err error) {
	f, err = m.Figures(ctx, endpoint, jobID, g)
	c.At, c.Vertices = f.At, []flink.VertexCounted{{ID: "0", Source: true, Parallelism: 1, Records: float64(f.At.UnixMilli()), Lag: f.Lag}}

	return f, c, err
}

// Sample has a tree of 100 vertices whose names have HTML. The last one ends in a sink.
func (measured) Sample(context.Context, string, string, flink.Gauges) (diagnose.Sample, error) { //nolint:unparam // an interface
	s := diagnose.Sample{At: time.Now()}
	s.Vertices = []diagnose.Vertex{{ID: "0", Name: "Source: clicks", Parallelism: 1, Watermark: s.At.Add(-5 * time.Second)}}
	for i := 1; i < 100; i++ {
		s.Vertices = append(s.Vertices, diagnose.Vertex{
			ID: strconv.Itoa(i), Name: `<img src=x onerror="alert(1)">`, Inputs: []string{strconv.Itoa(i / 2)}, Parallelism: 1,
		})
	}
	s.Vertices[99].Name += " -> Sink: totals"

	return s, nil
}

// Page is the same at every path.
func (measured) Page(context.Context, string, string) (status int, contentType string, body []byte, err error) { //nolint:unparam // an interface
	return http.StatusOK, "text/html", []byte("<h1>Apache Flink Dashboard</h1>"), nil
}
