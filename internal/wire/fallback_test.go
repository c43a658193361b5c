package wire_test

import (
	"reflect"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

func TestTheFallbackOfAnOrderSurvivesEncoding(t *testing.T) {
	one := &flink.Version{Generation: 1, Spec: flink.Spec{SQL: "a"}, Overrides: []flink.Override{{Field: flink.FieldParallelism, Value: "4"}}}
	two := &flink.Version{Generation: 2, Spec: flink.Spec{SQL: "b"}}
	for _, want := range []flink.Fallback{
		{}, {Good: one}, {Running: two}, {Good: one, Running: two}, {Good: one, Running: one, Refused: flink.SpecRefusal{Reason: "Program", Message: "no"}},
	} {
		body, err := wire.OrderBytes(flink.Order{Fallback: want})
		if err != nil {
			t.Fatal(err)
		}
		if got, err := wire.OrderFromBytes(body); err != nil || !reflect.DeepEqual(got.Fallback, want) {
			t.Errorf("got %+v, %v; want %+v", got.Fallback, err, want)
		}
	}
}
