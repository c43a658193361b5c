package flink_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestARequestForAReplayNeedsOneNewRunOfItsOwnSQL(t *testing.T) {
	plain := flink.Spec{SQL: "INSERT INTO a SELECT * FROM b;"}
	with := func(s flink.Spec, c flink.StateChange) flink.Spec { s.StateChange = c; return s }
	first, second := with(plain, plain.ReplayRequest("uid", 2)), with(plain, plain.ReplayRequest("uid", 3))
	other := flink.Spec{SQL: "INSERT INTO a SELECT * FROM c;"}
	respelled := flink.Spec{SQL: "-- a comment\ninsert into a select * from b;", StateChange: first.StateChange}
	wider := first
	wider.Parallelism = 2
	if !flink.IsChangeID(first.StateChange.ID) || !respelled.RequestsReplay() || flink.OnlyRescales(plain, wider) {
		t.Errorf("%s is no request for the same statements, or can be done in place", first.StateChange)
	}
	for name, c := range map[string]struct {
		running, wanted flink.Spec
		want            bool
	}{
		"added":               {plain, first, true},
		"repeated":            {first, second, true},
		"kept":                {first, respelled, false},
		"removed":             {first, plain, false},
		"of other SQL":        {other, with(other, first.StateChange), false},
		"answer to a refusal": {plain, with(plain, flink.StateChange{ID: "3f9a1c2b7d10", State: flink.StateReplay}), false},
	} {
		if got := flink.NeedsNewRun(c.running, c.wanted); got != c.want {
			t.Errorf("%s: needs a new run: %t, want %t", name, got, c.want)
		}
	}
}

func TestSinceIsATimeOrADateOfAReplay(t *testing.T) {
	for way, want := range map[flink.StateChange]string{
		{State: flink.StateReplay, Since: "2026-12-20"}:                "[]",
		{State: flink.StateReplay, Since: "2026-12-20T10:00:00+01:00"}: "[]",
		{State: flink.StateReplay, Since: "7d"}:                        `c.since: "7d": must be a time such as`,
		{State: flink.StateReplay, Since: "1969-12-31"}:                "must not be before 1970",
		{State: flink.StateEmpty, Since: "2026-12-20"}:                 "is only for state: replay",
	} {
		way.ID = "3f9a1c2b7d10"
		if got := fmt.Sprint(flink.ValidateStateChange("c", way)); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", way, got, want)
		}
	}
}
