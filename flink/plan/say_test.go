package plan_test

import (
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

func TestAJobThatIsCreatedSuspendedIsUpToDate(t *testing.T) {
	now := time.Unix(1e9, 0)
	spec := flink.Default(flink.Spec{State: flink.StateSuspended, StateStorage: flink.StateStorage{Root: "s3://b"}})
	order := flink.Order{UID: "uid", Tenant: "default", Generation: 1, Term: 1, Spec: spec}
	s := plan.Next(order, flink.Observed{At: now}, plan.Memory{}, now).Status
	if s.ObservedGeneration != 1 || s.Links.SavepointsDir != "s3://b/default/uid/savepoints" {
		t.Errorf("generation %d, savepoints in %q", s.ObservedGeneration, s.Links.SavepointsDir)
	}
}
