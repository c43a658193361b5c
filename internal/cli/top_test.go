package cli

import (
	"context"
	"strings"
	"testing"
	"time"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func figuresAt(before time.Duration, records, busy float64) *flinkv1.Figures {
	return flinkv1.Figures_builder{
		At: ago(before), Records: records, Lag: -1, Busy: busy, BackPressure: 0, Heap: 0.4, Cpu: 0.2, CheckpointTook: 0.8, CheckpointBytes: 10, Restarts: 2,
	}.Build()
}

func (f *fakeHub) GetJobFigures(context.Context, *adminv1.GetJobFiguresRequest) (*adminv1.GetJobFiguresResponse, error) {
	return adminv1.GetJobFiguresResponse_builder{Hour: []*flinkv1.Figures{
		figuresAt(59*time.Minute, 0, 0), figuresAt(30*time.Minute, 500, 0.5), figuresAt(0, 1000, 1),
	}}.Build(), nil
}

func TestTopShowsTheBusiestFirst(t *testing.T) {
	idle, busy := runningJob(), runningJob()
	idle.GetMetadata().SetName("idle")
	busy.GetStatus().SetFigures(figuresAt(0, 1_234_567, 0.97))
	f := &fakeHub{jobs: []*flinkv1.Job{idle, busy}, clusters: []*adminv1.Cluster{adminv1.Cluster_builder{Name: busy.GetStatus().GetCluster()}.Build()}}
	got := f.do(t.Context(), "", "top", "jobs")
	lines := strings.Split(got.out, "\n")
	if got.code != ExitOK || len(lines) < 3 || !strings.HasPrefix(lines[1], "clicks") || !strings.Contains(lines[1], "1.2M") || !strings.Contains(lines[1], "97%") || strings.Contains(lines[2], "%") {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
	if got := f.do(t.Context(), "", "top", "clusters"); got.code != ExitOK || !strings.Contains(got.out, "1.2M") || !strings.Contains(got.out, " 2 ") {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
}

func TestTopMarksALagThatIsALowerBound(t *testing.T) {
	j := runningJob()
	j.GetStatus().SetFigures(flinkv1.Figures_builder{Lag: 157, LagSeconds: new(271.4), LagAtLeast: true}.Build())
	got := (&fakeHub{jobs: []*flinkv1.Job{j}}).do(t.Context(), "", "top", "jobs")
	if !strings.Contains(got.out, " ≥157 ") || !strings.Contains(got.out, " ≥4m31s ") {
		t.Errorf("exit %d\n%s%s", got.code, got.out, got.err)
	}
}

func TestDescribeDrawsTheLastHour(t *testing.T) {
	f := &fakeHub{jobs: []*flinkv1.Job{runningJob()}}
	got := f.do(t.Context(), "", "describe", "job", "clicks")
	for _, line := range []string{"Last hour", "▁·············▅··············█ 0 to 1000", "0% to 100%"} {
		if !strings.Contains(got.out, line) {
			t.Errorf("%q is missing in\n%s%s", line, got.out, got.err)
		}
	}
	if strings.Contains(got.out, "Lag:") {
		t.Error("a lag that nobody knows is drawn")
	}
}
