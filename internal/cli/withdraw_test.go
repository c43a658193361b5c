package cli

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func TestAnOlderHubHasNoRequests(t *testing.T) {
	f := &fakeHub{jobs: sampleJobs()}
	if got := f.do(t.Context(), "", "withdraw", "clicks"); got.code != ExitError || !strings.Contains(got.err, "too old") {
		t.Errorf("withdraw: %+v", got)
	}
	if got, _ := during(t, f, nil, "restart", "clicks", "--empty", "--wait"); got.code != ExitTimeout || strings.Count(got.err, "\n") != 1 {
		t.Errorf("restart: %+v", got)
	}
}

// The fake hub refuses each withdrawal.
func TestAFailedWaitSaysThatItsRequestIsStillOpen(t *testing.T) {
	for head, wantsToWithdraw := range map[flink.HeadKind]bool{flink.HeadKnown: true, flink.HeadNone: false} {
		j := runningJob()
		h := history.With(flink.History{Head: flink.Head{Kind: head}}, history.NewStart(1, "file:/named", flink.IntentByPerson))
		j.GetStatus().SetState(string(flink.Failed))
		j.GetStatus().SetConditions(nil)
		j.GetStatus().SetRecordedRestart(1)
		j.GetStatus().SetHistory(wire.HistoryToProto(&h))
		j.GetStatus().SetRequests([]*flinkv1.JobRequest{
			flinkv1.JobRequest_builder{Id: "restart-1", Open: true, Withdrawable: true, Message: "Request restart-1 is still open"}.Build(),
		})
		got, _ := during(t, &fakeHub{jobs: []*flinkv1.Job{j}}, nil, "restart", "clicks", "--from", "file:/named", "--wait")
		if got.code != ExitError || !strings.Contains(got.err, "is still open") || strings.Contains(got.err, "Cannot withdraw") != wantsToWithdraw {
			t.Errorf("head %q: %+v", head, got)
		}
	}
}
