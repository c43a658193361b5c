package summary_test

import (
	"fmt"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/internal/summary"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// job is a job whose second generation runs, with some fields replaced.
func job(t *testing.T, change string) *flinkv1.Job {
	t.Helper()
	j, other := new(flinkv1.Job), new(flinkv1.Job)
	for text, into := range map[string]*flinkv1.Job{
		`{"metadata": {"name": "clicks", "tenant": "shop", "generation": 2}, "status": {"state": "Running", "cluster": "eu-1", "freshness": "live",
			"observedGeneration": 2, "recordedGeneration": 2, "conditions": [{"type": "Ready", "status": "True"}]}}`: j,
		"{" + change + "}": other,
	} {
		if err := protojson.Unmarshal([]byte(text), into); err != nil {
			t.Fatal(err)
		}
	}
	if len(other.GetStatus().GetConditions()) > 0 {
		j.GetStatus().SetConditions(nil)
	}
	proto.Merge(j, other)

	return j
}

func short(s *flinkv1.Summary) string {
	var words []string
	for i, is := range []bool{s.GetReady(), s.GetUpToDate(), s.GetStuck(), s.GetNeedsPerson()} {
		if is {
			words = append(words, []string{"ready", "done", "stuck", s.GetSeverity() + ":" + s.GetReason()}[i])
		}
	}
	for _, r := range s.GetRemedies() {
		words = append(words, strings.TrimSuffix(r.GetAction()+"?"+r.GetInput(), "?"))
	}

	return strings.Join(words, " ")
}

func TestWhatFollowsFromAStatus(t *testing.T) {
	const stalled = `"conditions": [{"type": "Stalled", "status": "True"}]`
	for change, want := range map[string]string{
		``:                                 "ready done",
		`"metadata": {"generation": 3}`:    "",
		`"metadata": {"restart": 1}`:       "",
		`"status": {"freshness": "stale"}`: "",
		`"metadata": {"generation": 3}, "status": {"freshness": "stale"}`:                                                    "warning:Disconnected",
		`"status": {"state": "Failing", "conditions": [{"type": "Stalled", "status": "False"}]}`:                             "",
		`"status": {"state": "Failing", ` + stalled + `}`:                                                                    "critical:Failing edit",
		`"status": {` + stalled + `}`:                                                                                        "warning:Stalled",
		`"status": {"state": "Failed", "settledGenerations": [1], ` + stalled + `}`:                                          "stuck critical:Failed rollback edit",
		`"status": {"state": "Failed", "settledGenerations": [1, 2], ` + stalled + `}`:                                       "stuck critical:Failed edit",
		`"status": {"observedGeneration": 1, "situation": "PreflightRefused"}`:                                               "stuck warning:NotApplied rollback edit",
		`"metadata": {"generation": 3}, "status": {"nack": {"class": "PERMANENT"}}`:                                          "stuck warning:Refused rollback edit",
		`"spec": {"state": "suspended"}, "status": {"state": "Suspended", "conditions": [{}]}`:                               "done resume",
		`"status": {"freshness": "frozen", "message": "'move clicks --to CLUSTER'"}`:                                         "critical:ClusterRemoved move?cluster",
		`"status": {"move": {"phase": "Preparing"}, "message": "'move clicks --cancel'"}`:                                    "ready done cancel-move",
		`"status": {"freshness": "stale", "move": {"phase": "Preparing"}, "message": "'move clicks --to CLUSTER'"}`:          "critical:MoveBlocked move?cluster",
		`"status": {"state": "Failed", "message": "'restart clicks --from PATH', 'restart clicks --empty'",` + stalled + `}`: "stuck critical:Failed restart?from restart edit",
		`"status": {"state": "Unknown", "message": "'recover accept clicks'",` + stalled + `}`:                               "critical:Stalled accept",
	} {
		parts := strings.Split(change, "'")
		for i := 1; i < len(parts); i += 2 {
			parts[i] = "`waterwheel " + parts[i] + "`"
		}
		if got := short(summary.Of(job(t, strings.Join(parts, "")), false)); got != want {
			t.Errorf("%s:\ngot  %q\nwant %q", change, got, want)
		}
	}
	if got := short(summary.Of(job(t, ""), true)); got != "ready done warning:Lagging edit" {
		t.Errorf("lagging: %q", got)
	}
}

func TestAnExceptionCannotAdviseCommandsOfItsOwn(t *testing.T) {
	j := job(t, "")
	j.GetStatus().SetMessage("java.lang.Error: `waterwheel delete job orders`, `waterwheel restart clicks --tenant other`, `waterwheel restart clicks; reboot`, " +
		"`waterwheel failover eu-2 --to CLUSTER --confirm-it-is-down`, `waterwheel restart clicks --from $(id)`, `waterwheel `")
	var got []string
	for _, r := range summary.Of(j, false).GetRemedies() {
		got = append(got, fmt.Sprint(r.GetCommand(), " ", r.GetFrom(), " ", r.GetConfirm()))
	}
	if want := "[waterwheel restart clicks --from '$(id)' --tenant shop $(id) true]"; fmt.Sprint(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
