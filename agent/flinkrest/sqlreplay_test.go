package flinkrest_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestPlanPassesARequestForAReplayAndReadsTheOffer(t *testing.T) {
	w := newWorld(t, "2.3.0").says(run, 200, `{}`).tool(`{"lost": [{"name": "count"}], "fromNowOn": ["mirror"],
		"change": {"id": "` + changeID + `", "accepted": "replay"},
		"replay": {"offered": true, "operators": ["source carts", "count"], "notes": ["source carts reaches back to noon", "Readers wait."]}}`)
	way := flink.StateChange{ID: changeID, State: flink.StateReplay, Since: "1970-01-02"}
	p := flink.Program{EntryClass: "M", StateChange: way, RequestsReplay: true, ComparesRun: true}
	got, err := client().Plan(t.Context(), w.URL, p, "")
	got.Vertices = nil
	const notes = "These start empty: source carts; count. Source carts reaches back to noon. Readers wait"
	want := flink.Graph{
		Lost: []flink.LostState{{Name: "count"}}, FromNowOn: "mirror", Accepted: flink.StateReplay,
		Change: flink.RefusedChange{ID: changeID, Replay: true, ReplayNotes: notes}, Replay: flink.ReplayOffer{Offered: true, Accepted: true, Notes: notes},
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v (-want +got)\n%s", err, diff)
	}
	settings := map[string]any{
		"waterwheel.state-change.id": changeID, "waterwheel.state-change.state": "replay",
		"waterwheel.state-change.since": "86400000", "waterwheel.state-change.requested": "true",
	}
	if diff := cmp.Diff(settings, w.body(plan)["flinkConfiguration"]); diff != "" {
		t.Errorf("asked (-want +got)\n%s", diff)
	}
}

func TestObserveReadsWhichReplayAJobHas(t *testing.T) {
	const begun = `{"id":"` + changeID + `","began":1000,"sources":[{"operator":"Source: a[1]","records":5},{"operator":"Source: b[3]","records":%d}]}`
	began, operators := time.Unix(1, 0).UTC(), []string{"Source: a[1]", "Source: b[3]"}
	for parameter, want := range map[string]flink.ReplayStart{
		fmt.Sprintf(begun, 7):         {ID: changeID, BeganAt: began, Records: 12, Operators: operators},
		fmt.Sprintf(begun, -1):        {ID: changeID, BeganAt: began, Records: -1, Operators: operators},
		`{"id":"no id","began":1000}`: {},
		"":                            {},
	} {
		w := newWorld(t, "2.3.0").
			says("GET /jobs/overview", 200, `{"jobs":[{"jid":"`+job1+`","state":"RUNNING","tasks":{"running":1,"total":1}}]}`).
			says("GET /jobs/ID", 200, `{"vertices":[{"id":"v","name":"Source: a[1]","tasks":{"RUNNING":1}}]}`).
			says("GET /jobs/ID/config", 200, fmt.Sprintf(`{"execution-config":{"user-config":{"waterwheel.replay":%q}}}`, parameter))
		got := client().Observe(t.Context(), w.URL, flink.RESTQuery{JobID: job1, Replay: &flink.ReplayQuery{Start: true}})
		if got.Job == nil {
			t.Fatalf("no job: %s", got.Err)
		}
		if diff := cmp.Diff(&want, got.Job.Replay.Start); diff != "" {
			t.Errorf("%s (-want +got)\n%s", parameter, diff)
		}
	}
}
