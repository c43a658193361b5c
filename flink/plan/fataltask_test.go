package plan

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestALostTaskManagerIsExplainedOnlyByATaskOfThatJobAndTime(t *testing.T) {
	const task = "Source: people[1] -> Sink: db[2]"
	now := time.Date(2030, 1, 31, 8, 0, 0, 0, time.UTC)
	lost := Instability{}.with(flink.Cause{Message: "The TaskExecutor is shutting down."}, now)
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
