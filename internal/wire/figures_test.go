package wire

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func TestTheLagOfAnOlderAgentIsALowerBoundWithoutATime(t *testing.T) {
	f := flink.Figures{Lag: 157, WatermarkDelay: -1, LateRows: -1}
	p := FiguresToProto(f)
	if got := FiguresFromProto(p); got != f {
		t.Errorf("%+v, want %+v", got, f)
	}
	p.ClearLagSeconds()
	if got := FiguresFromProto(p); got.LagSeconds >= 0 || !got.LagAtLeast {
		t.Errorf("%+v", got)
	}
}

func TestOnlyAJobWithWatermarksHasFiguresOfEventTime(t *testing.T) {
	all := []flink.Figures{flink.Unmeasured(time.Time{}), flink.Unmeasured(time.Time{})}
	sent := []*flinkv1.Figures{FiguresToProto(all[0]), FiguresToProto(all[1])}
	if got := EventTimeToProto(all); got != nil || !slices.Equal(AllFiguresFromProto(sent, got), all) {
		t.Errorf("without watermarks: %v", got)
	}
	all[1].WatermarkDelay, all[1].LateRows = 5.5, 0
	if got := AllFiguresFromProto(sent, EventTimeToProto(all)); !slices.Equal(got, all) {
		t.Errorf("%+v, want %+v", got, all)
	}
}

// TestTheFiguresOfAJobAreSmall: 10,000 jobs send them every 10 seconds.
func TestTheFiguresOfAJobAreSmall(t *testing.T) {
	const most = 40_000 // bytes of one job in an hour
	f := flink.Figures{
		At: time.Unix(1_800_000_000, 123_456_789), Records: 1234.5, Lag: 98_765, Busy: 0.4321, BackPressure: 0.1234, Heap: 0.5678, CPU: 0.9876,
		CheckpointTook: 1.234, CheckpointBytes: 123_456_789, Restarts: 3, LagSeconds: 12.5, LagAtLeast: true,
	}
	got := proto.Size(FiguresToProto(f)) * int(time.Hour/(10*time.Second))
	t.Logf("bytes_per_job_and_hour=%d", got)
	if got > most {
		t.Errorf("%d bytes for each job in an hour, want at most %d", got, most)
	}
}
