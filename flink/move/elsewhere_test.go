package move_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

func TestAFailoverTakesNoOlderStateIfTheProgramSavedElsewhere(t *testing.T) {
	chosenBy := func(run int32) string { return "s3://own/" + flink.Run{UID: "j", Term: 3, Run: run}.JobID() }
	stopOf := func(run string) flink.Stored {
		return flink.Stored{Name: "savepoints/t3-" + run + "-0", Path: below + "/savepoints/t3-" + run + "-0/sp"}
	}
	edit, stop, chk4, chk9 := stopOf("r1"), stopOf("r2"), chosenBy(2)+"/chk-4", chosenBy(2)+"/chk-9"
	recorded := func(newest string) flink.LifeSign {
		sign := lastRun(2, edit.Path)
		sign.SavedElsewhere, sign.NewestElsewhere = true, newest
		return sign
	}
	withoutFence := flink.LifeSign{Run: 2, SavedElsewhere: true}
	for name, c := range map[string]struct {
		heard  string
		sign   flink.LifeSign
		stored []flink.Stored
		from   string
		says   string // empty: it starts
	}{
		"the hub has heard of none":        {heard: edit.Path, sign: recorded(chk9), says: "the likeliest first: " + chk9},
		"it has heard of an older one":     {heard: chk4, sign: recorded(chk9), says: "the likeliest first: " + chk9},
		"it has heard of the newest":       {heard: chk9, sign: recorded(chk9), says: "the likeliest first: " + chk9},
		"the target cannot read them":      {heard: edit.Path, sign: recorded(""), says: "has found none of them"},
		"the record names another job":     {heard: edit.Path, sign: recorded("s3://own/other/chk-9"), says: "has found none of them"},
		"an earlier release has no record": {heard: chk4, sign: lastRun(2, edit.Path), says: "Look for the newest one in " + chosenBy(2)},
		"a stop ended the run":             {heard: chk4, sign: recorded(""), stored: []flink.Stored{stop}, from: stop.Path},
		"it may go on without a fence":     {heard: chk4, sign: withoutFence, stored: []flink.Stored{stop}, says: "the likeliest first: " + stop.Path},
		"only the run before saved there":  {heard: chosenBy(1) + "/chk-3", sign: lastRun(2, edit.Path), from: edit.Path},
	} {
		m := fencing()
		m.Snapshot = c.heard
		switch m, _ = move.Next(m, marks(m, c.sign, append(c.stored, edit)...)); {
		case c.says == "" && (m.Phase != move.Starting || m.StartsFrom() != c.from):
			t.Errorf("%s: %s from %q, want %q: %s", name, m.Phase, m.StartsFrom(), c.from, m.Why)
		case c.says != "" && (m.Phase != move.Preparing || !strings.Contains(m.Why, c.says)):
			t.Errorf("%s: %s from %q, and says %q; want it to wait and say %q", name, m.Phase, m.StartsFrom(), m.Why, c.says)
		}
	}
}
