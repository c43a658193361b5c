package plan_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// hopeless has the agent know that the current run fails for ever.
func (s *script) hopeless(why string) error {
	s.w.mem.Tuning.Hopeless = &flink.Hopeless{Run: s.w.mem.Current.Run, Why: why}
	return nil
}

// tune has other values than the spec's apply from now on, by a decision of the agent; without any, those of the spec.
func (s *script) tune(rest string) error {
	t := &s.w.mem.Tuning
	t.Version, t.Overrides = t.Version+1, nil
	for pair := range strings.FieldsSeq(rest) {
		field, value, _ := strings.Cut(pair, "=")
		t.Overrides = append(t.Overrides, flink.Override{Field: "spec." + field, Spec: s.w.order.Spec.Field("spec." + field), Value: value})
	}
	return nil
}

// planDown has the job autoscaled, and its agent plan fewer tasks: from, to, and after how long.
func (s *script) planDown(rest string) error {
	down, after := &s.w.mem.Tuning.Needs.Down, ""
	if _, err := fmt.Sscan(rest, &down.From, &down.To, &after); err != nil {
		return err
	}
	wait, err := time.ParseDuration(after)
	down.At, s.w.order.Spec.Autoscale.MaxParallelism = s.w.now.Add(wait), down.From
	return err
}

// podsLeft is how many more TaskManagers a quota of CPU takes.
func (s *script) podsLeft(rest string) error {
	s.w.podRoom.Limit = "requests.cpu of resource quota jobs"
	_, err := fmt.Sscan(rest, &s.w.podRoom.TaskManagers)
	return err
}
