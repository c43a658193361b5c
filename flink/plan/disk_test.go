package plan

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestALostTaskManagerIsExplainedOnlyByAnEvictionOfThatTime(t *testing.T) {
	now := time.Date(2030, 1, 31, 8, 0, 0, 0, time.UTC)
	lost := Instability{}.with(flink.Cause{Class: "java.util.concurrent.TimeoutException", Message: "Heartbeat of TaskManager with id tm-1 timed out."}, now)
	for ago, isTheCause := range map[time.Duration]bool{10 * time.Second: true, -5 * time.Second: true, time.Hour: false} {
		evicted := flink.Process{State: flink.ProcessExited, EndedAt: now.Add(-ago), Reason: `Evicted: Usage of EmptyDir volume "tmp" exceeds the limit "10Gi".`}
		got := lost.withEviction([]flink.Process{evicted, {State: flink.ProcessRunning}})
		if (got.verdict().ID == failure.DiskFull) != isTheCause {
			t.Errorf("evicted %s before: the cause is %+v", ago, got.Cause)
		}
	}
}
