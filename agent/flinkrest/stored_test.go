package flinkrest_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestOnlyTheSavepointOfAStopIsNewerThanACheckpoint(t *testing.T) {
	for kind, want := range map[string]string{"SAVEPOINT": "s3://b/chk-4", "SYNC_SAVEPOINT": "s3://b/savepoint-1"} {
		w := newWorld(t, "2.3.0").recorded("overview").recorded("jobs-overview-running").says("GET /jobs/ID/checkpoints", 200, `{"latest":{
			"completed":{"id":4,"external_path":"s3://b/chk-4"},
			"savepoint":{"id":5,"is_savepoint":true,"checkpoint_type":"`+kind+`","external_path":"s3://b/savepoint-1"}}}`)
		if r := client().Observe(t.Context(), w.URL, flink.RESTQuery{JobID: job1}); r.Job == nil || r.Job.Latest.Path != want {
			t.Errorf("%s: job %+v, want %s", kind, r.Job, want)
		}
	}
}

func TestAnOccupiedDirectoryIsRefused(t *testing.T) {
	w := newWorld(t, "2.3.0").says(plan, 200, `{"plan":{"name":"{\"occupied\":true}"}}`)
	if done, err := client().Copy(t.Context(), w.URL, "s3://b/a", "s3://b/to"); done || !errors.Is(err, flink.ErrOccupied) {
		t.Errorf("done %t, %v", done, err)
	}
}

func TestARunOfAnOlderAgentExportsOnceToADirectory(t *testing.T) {
	var copies atomic.Int32
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var call struct {
			Class string   `json:"entryClass"`
			Args  []string `json:"programArgsList"`
		}
		if err := json.NewDecoder(r.Body).Decode(&call); err != nil {
			t.Error(err)
			return
		}
		fail := func(cause string) { http.Error(w, `{"errors":["`+cause+`\n"]}`, http.StatusBadRequest) }
		switch {
		case !strings.HasSuffix(call.Class, ".Copy"):
			fail("java.lang.ClassNotFoundException: " + call.Class)
			return
		case call.Args[0] != call.Args[1]:
			copies.Add(1)
		case copies.Load() == 0:
			fail("java.io.FileNotFoundException: There is no complete savepoint at " + call.Args[0])
			return
		}
		fmt.Fprint(w, `{"plan":{"name":"{\"done\":true}"}}`)
	}))
	defer old.Close()
	for _, want := range []error{nil, flink.ErrOccupied} {
		if done, err := client().Copy(t.Context(), old.URL, "s3://b/a", "s3://b/to"); done != (want == nil) || !errors.Is(err, want) || copies.Load() != 1 {
			t.Errorf("done %t after %d copies: %v, want %v", done, copies.Load(), err, want)
		}
	}
}
