package wire

import (
	"reflect"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestNothingOfAFenceIsLostOnTheWire(t *testing.T) {
	var want flink.Status
	filled(t, reflect.ValueOf(&want.Fence).Elem())
	filled(t, reflect.ValueOf(&want.Inventory.Sign).Elem())
	want.Inventory.At, want.Inventory.Stored = time.Unix(1, 0), []flink.Stored{{Void: true}}
	got := StatusFromProto("", StatusToProto(want))
	if !got.Fence.Equal(want.Fence) || !got.Inventory.Equal(want.Inventory) {
		t.Errorf("%+v, %+v", got.Fence, got.Inventory)
	}
	requests := []flink.Request{{ID: "1", Verb: flink.StandBy, Watch: 3, Fence: true}}
	if diff := cmp.Diff(requests, requestsFromProto(requestsToProto(requests))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if p := StatusToProto(flink.Status{}); p.HasFence() || p.GetInventory().HasSign() {
		t.Errorf("no fence is sent as %v", p)
	}
}

func TestTheListsOfAFenceAreBounded(t *testing.T) {
	got := fenceFromProto(fenceToProto(flink.Fence{Limits: make([]flink.Limit, 99), Repeating: make([]string, 99), Sinks: make([]flink.SinkLimit, 99)}))
	if len(got.Limits) != maxLimits || len(got.Repeating) != flink.MaxRepeating || len(got.Sinks) != flink.MaxRepeating {
		t.Errorf("%d limits, %d sinks", len(got.Limits), len(got.Repeating))
	}
}
