package jobs_test

import (
	"encoding/json"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

func TestAnAgentIsToldThePriorityOfAJob(t *testing.T) {
	w, features := newWorld(t), feed.Fences|feed.Fallbacks
	w.Decode = func(body []byte) (flink.Order, error) {
		var o flink.Order
		err := json.Unmarshal(body, &o)
		return o, err
	}
	w.Features = func(string) (uint64, bool) { return features, true }
	job := wanted("clicks")
	w.apply(t, job, jobs.Created)
	orderWith := func(priority int32) flink.Order {
		job.Spec.Priority = priority
		return w.sentTo(t, "c1", w.apply(t, job, jobs.Configured).UID)
	}
	for _, priority := range []int32{10, -1000, 0} {
		if o := orderWith(priority); o.Priority() != priority || o.Spec.Priority != 0 {
			t.Errorf("the order has the priority %d and its spec %d, want %d and 0", o.Priority(), o.Spec.Priority, priority)
		}
	}

	features = 0
	if o := orderWith(10); len(o.Annotations) > 0 {
		t.Errorf("an agent that may refuse annotations gets %v", o.Annotations)
	}
}
