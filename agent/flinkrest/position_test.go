package flinkrest

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestThePositionOfSourcesIsKnownOrSaidNotToBe(t *testing.T) {
	const saved, unsaved = `{"digest":"d1","complete":true}`, `{"digest":"","complete":false}`
	at := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		query  flink.PositionQuery
		answer string
		want   flink.Position
	}{
		"not asked":      {flink.PositionQuery{}, saved, flink.Position{}},
		"known already":  {flink.PositionQuery{Wanted: true, Known: at}, saved, flink.Position{}},
		"saved":          {flink.PositionQuery{Wanted: true, Generated: true}, saved, flink.Position{At: at, Digest: "d1", Complete: true}},
		"not saved":      {flink.PositionQuery{Wanted: true}, unsaved, flink.Position{At: at}},
		"random rows":    {flink.PositionQuery{Wanted: true, Generated: true}, unsaved, flink.Position{At: at, Digest: "20260102120000.000"}},
		"the tool fails": {flink.PositionQuery{Wanted: true, Generated: true}, "no JSON", flink.Position{At: at}},
	} {
		jm := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				_, _ = io.WriteString(w, `{"plan":{"nodes":[{"id":"sum","inputs":[{"id":"source"}]},{"id":"source"}]}}`)
				return
			}
			if body, _ := io.ReadAll(r.Body); !strings.Contains(string(body), `["s3://b/chk-1","source"]`) {
				t.Errorf("%s: asked %s", name, body)
			}
			_ = json.NewEncoder(w).Encode(map[string]any{"plan": map[string]string{"name": c.answer}})
		}))
		job := flink.JobObserved{ID: "1", State: flink.JobRunning, Latest: flink.Snapshot{Path: "s3://b/chk-1", CompletedAt: at}}
		New(Config{}).position(t.Context(), jm.URL, c.query, &job)
		if jm.Close(); job.Position != c.want {
			t.Errorf("%s: %+v", name, job.Position)
		}
	}
}
