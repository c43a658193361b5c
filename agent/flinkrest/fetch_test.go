package flinkrest

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

// answering is a JobManager whose tools give one answer to the arguments that are expected.
func answering(t *testing.T, answer string, args ...string) string {
	t.Helper()
	jm := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body programBody
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil || !slices.Equal(body.Args, args) {
			t.Errorf("asked %q, want %q: %v", body.Args, args, err)
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"plan": map[string]string{"name": answer}})
	}))
	t.Cleanup(jm.Close)
	return jm.URL
}

func TestALastCheckpointIsUnderWayTakenOrFailed(t *testing.T) {
	for answer, want := range map[string]flink.LastCheckpoint{
		`{"path":"","failed":false}`:                           {},
		`{"path":"s3://b/chk-9","failed":false,"pooled":true}`: {Path: "s3://b/chk-9", PooledIDs: true},
		`{"path":"","failed":true}`:                            {Obstacle: flink.SwitchCheckpointFailed},
		`{"obstacle":"a text of the program"}`:                 {Obstacle: "FlinkBuild"},
	} {
		got, err := New(Config{}).LastCheckpoint(t.Context(), answering(t, answer, "1", "hold"), "1", flink.FetchHold)
		if err != nil || got.Path != want.Path || got.Obstacle != want.Obstacle || got.PooledIDs != want.PooledIDs {
			t.Errorf("%s: %+v, %v", answer, got, err)
		}
	}
}

func TestAFetchSaysHowFarItIs(t *testing.T) {
	jm := answering(t, `{"bytes":100,"missing":40,"diskFull":true,"commits":["c1"]}`, "s3://b/chk-9", "1")
	got, commits, err := New(Config{}).FetchAhead(t.Context(), jm, "s3://b/chk-9", "1")
	if err != nil || got != (flink.Fetched{Bytes: 100, Missing: 40, DiskFull: true}) || !slices.Equal(commits, []string{"c1"}) {
		t.Errorf("%+v, %q, %v", got, commits, err)
	}
}
