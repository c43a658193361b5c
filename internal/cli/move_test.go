package cli

import (
	"context"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (f *fakeHub) MoveJob(_ context.Context, req *adminv1.MoveJobRequest) (*adminv1.MoveJobResponse, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.deleted = append(f.deleted, req.GetCluster())
	return &adminv1.MoveJobResponse{}, f.called("MoveJob")
}

func TestMoveShowsTheStepsAndHowItEnded(t *testing.T) {
	for phase, c := range map[string]struct {
		args, out string
		code      int
	}{
		"Moved":  {"--to eu-2", "job/clicks moved to eu-2; it was down for 3.1s\n", ExitOK},
		"Failed": {"--to eu-2", "job/clicks stays in eu-1: no image", ExitError},
	} {
		f := &fakeHub{jobs: []*flinkv1.Job{runningJob()}}
		looks := 0
		f.fail = func(string) error {
			now := "Preparing"
			if looks++; looks > 4 {
				now = phase
			} else if looks == 4 {
				now = "Releasing"
			}
			j := runningJob()
			j.GetStatus().SetMove(flinkv1.Move_builder{
				From: "eu-1", To: "eu-2", Phase: now, Since: ago(0), Message: "no image", Outage: durationpb.New(3100 * time.Millisecond),
			}.Build())
			f.jobs = []*flinkv1.Job{j}
			return nil
		}
		got := f.do(t.Context(), "", append([]string{"move", "clicks"}, strings.Fields(c.args)...)...)
		if got.code != c.code || !strings.Contains(got.out+got.err, c.out) || !strings.Contains(got.err, "eu-2 starts Flink and checks the program") {
			t.Errorf("%s: exit %d\n%s%s", phase, got.code, got.out, got.err)
		}
		if !strings.Contains(got.err, "eu-1 stops the job\n") { // it may do so at a checkpoint
			t.Errorf("%s: the stop is told as:\n%s", phase, got.err)
		}
	}
	f := &fakeHub{jobs: []*flinkv1.Job{runningJob()}}
	for _, args := range []string{"move clicks", "move clicks --to a --cancel"} {
		if got := f.do(t.Context(), "", strings.Fields(args)...); got.code != ExitUsage || len(f.deleted) > 0 {
			t.Errorf("%s: exit %d\n%s", args, got.code, got.err)
		}
	}
}
