package watch

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestALostTaskManagerIsExplainedOnlyByAnEvictionOfThatTime(t *testing.T) {
	now := time.Date(2030, 1, 31, 8, 0, 0, 0, time.UTC)
	lost := Instability{}.With(flink.Cause{Class: "java.util.concurrent.TimeoutException", Message: "Heartbeat of TaskManager with id tm-1 timed out."}, now)
	for ago, isTheCause := range map[time.Duration]bool{10 * time.Second: true, -5 * time.Second: true, time.Hour: false} {
		evicted := flink.Process{State: flink.ProcessExited, EndedAt: now.Add(-ago), Reason: `Evicted: Usage of EmptyDir volume "tmp" exceeds the limit "10Gi".`}
		got := lost.withEviction([]flink.Process{evicted, {State: flink.ProcessRunning}})
		if (got.verdict().ID == failure.DiskFull) != isTheCause {
			t.Errorf("evicted %s before: the cause is %+v", ago, got.Cause)
		}
	}
}

func TestALostTaskManagerIsExplainedOnlyByATaskOfThatJobAndTime(t *testing.T) {
	const task = "Source: people[1] -> Sink: db[2]"
	now := time.Date(2030, 1, 31, 8, 0, 0, 0, time.UTC)
	lost := Instability{}.With(flink.Cause{Message: "The TaskExecutor is shutting down."}, now)
	shared := &flink.Sharing{Jobs: []string{"other"}}
	for name, c := range map[string]struct {
		ago    time.Duration
		shared *flink.Sharing
		vertex string
		want   string
	}{
		"alone":              {time.Second, nil, "", "Sink: db[2]"},
		"long before":        {time.Hour, nil, task, ""},
		"its task, shared":   {time.Second, shared, task, "Sink: db[2]"},
		"a neighbour's task": {time.Second, shared, "Source: clicks[1]", ""},
	} {
		seen := flink.RunObserved{
			TaskManagers: []flink.Process{{FatalTask: &flink.Cause{Class: "a.Refused", Task: task, At: now.Add(-c.ago)}}, {}},
			Shared:       c.shared, REST: flink.REST{Job: &flink.JobObserved{Vertices: []flink.Vertex{{Name: c.vertex}}}},
		}
		if got := lost.withFatalTask(seen).Cause; got.Task != c.want {
			t.Errorf("%s: the cause is %+v, want the task %q", name, got, c.want)
		}
	}
}
