package flink_test

import (
	"fmt"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAStatusTellsOfSkipsFirstAndCountsTheSourcesThatItLeavesOut(t *testing.T) {
	var seen flink.SourcesObserved
	add := func(past flink.InputPast) { seen.All = append(seen.All, flink.SourceObserved{Past: past}) }
	add(flink.InputPast{Source: "untouched"})
	for n := range flink.MaxInputPasts + 1 {
		add(flink.InputPast{Source: fmt.Sprint("late", n), BeganByOptions: true})
	}
	skipping := flink.InputPast{Source: "eu", Skipped: 1, Places: "pay:0:3"}
	add(skipping)
	add(skipping) // the reader of a replay

	told := seen.InputPasts()
	if len(told) != flink.MaxInputPasts || told[0] != skipping || told[1].Source != "late0" || told[len(told)-1].More != 2 {
		t.Errorf("the status has %+v", told)
	}
}
