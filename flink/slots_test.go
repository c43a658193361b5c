package flink_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

var slotsBegin = time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)

func slotsNamed(names ...string) (all flink.Slots) {
	for _, name := range names {
		all = append(all, flink.Slot{Name: name})
	}
	return all
}

func slotsInWords(all flink.Slots) string {
	var words []string
	for _, slot := range all {
		words = append(words, fmt.Sprintf("%s:%t", slot.Name, slot.IsLeft()))
	}
	return fmt.Sprint(words)
}

func TestTheHubKeepsSlotsThroughMoves(t *testing.T) {
	var kept flink.Status
	for i, step := range []struct {
		what string
		said flink.Status
		want string
	}{
		{"an agent of 1.0", flink.Status{Term: 1, Sources: []flink.Source{{Slot: "a"}, {Slot: "b"}}}, "[a:false b:false]"},
		{"a new cluster", flink.Status{Term: 2}, "[a:false b:false]"},
		{"its run lacks a source", flink.Status{Term: 2, Slots: slotsNamed("a"), SlotsKnown: true}, "[a:false b:true]"},
		{"its next status", flink.Status{Term: 2, Slots: slotsNamed("a", "c"), SlotsKnown: true}, "[a:false c:false b:true]"},
		{"its agent has forgotten one", flink.Status{Term: 2, Slots: slotsNamed("a"), SlotsKnown: true}, "[a:false b:true]"},
		{"the job is gone", flink.Status{Term: 2, Gone: true}, "[a:false b:true]"},
		{"the source is back", flink.Status{Term: 3, Slots: slotsNamed("a", "b"), SlotsKnown: true}, "[a:false b:false]"},
	} {
		step.said.AsOf = slotsBegin.Add(time.Duration(i) * time.Minute)
		kept = step.said.Inheriting(kept)
		if got := slotsInWords(kept.AllSlots()); got != step.want {
			t.Errorf("%s: %s, want %s", step.what, got, step.want)
		}
	}
}

func TestSlotsArePairedOneToOneByName(t *testing.T) {
	before := flink.Slots{{Name: "u"}, {Name: "s", Database: "old"}, {Name: "s", Database: "kept"}, {Name: "t", Database: "alias"}}
	left := flink.Slots{{Name: "s", Database: "kept"}, {Name: "t", Database: "renamed"}, {Name: "***"}}.Leaving(before, slotsBegin).LeftAfter(time.Time{})
	if want := (flink.Slots{{Name: "s", Database: "old", LeftAt: slotsBegin}}); !slices.Equal(left, want) {
		t.Errorf("left are %+v, want %+v", left, want)
	}
}

func TestARestIsAcknowledgedOnceAndLastsThroughAMove(t *testing.T) {
	kept := flink.Status{Term: 1, State: flink.Running, Slots: slotsNamed("a"), SlotsKnown: true}
	sees := func(term int32, state flink.JobState, minute int) {
		kept = flink.Status{Term: term, State: state, AsOf: slotsBegin.Add(time.Duration(minute) * time.Minute)}.Inheriting(kept)
	}
	sees(1, flink.Suspended, 0)
	sees(2, flink.Pending, 1)
	sees(2, flink.Suspended, 2)
	if got := kept.SlotFindings(time.Time{}); len(got) != 1 || got[0].Kind != flink.SlotRests || !got[0].Since.Equal(slotsBegin) {
		t.Fatalf("after a move: %+v", got)
	}
	if got := kept.SlotFindings(slotsBegin); got != nil {
		t.Errorf("acknowledged: %+v", got)
	}
	sees(2, flink.Running, 3)
	sees(2, flink.Failed, 4)
	if got := kept.SlotFindings(slotsBegin); len(got) != 1 {
		t.Errorf("the next rest: %+v", got)
	}
}

func TestWhichSlotsASpecDoesNotShowToRead(t *testing.T) {
	const table = "CREATE TABLE refunds (id INT) WITH ('slot.name' = '%s'); CREATE TABLE dst (id INT) WITH ('table-name' = 'refunds');"
	const insert = "INSERT INTO dst SELECT * FROM `refunds`;"
	for text, want := range map[string]int{
		fmt.Sprintf(table, "copy") + insert:                        0,
		fmt.Sprintf(table, "$(SLOT)") + insert:                     0,
		fmt.Sprintf(table, "copy_2") + insert:                      1,
		fmt.Sprintf(table, "copy") + "INSERT INTO dst VALUES (1);": 1,
		"INSERT INTO dst VALUES (1); -- 'copy'":                    1,
	} {
		spec := flink.Spec{SQL: text, Env: []flink.Variable{{Name: "SLOT", Value: "copy"}}}
		if got := (flink.Slots{{Name: "copy", Table: "refunds"}}).NotReadBy(spec); len(got) != want {
			t.Errorf("%s: %+v", text, got)
		}
	}
}

func TestAnUndeletedJobHasTheSlotsOfTheDeletedOne(t *testing.T) {
	kept := flink.Status{Term: 1}.Inheriting(slotsNamed("a", "b").BeforeFirstTerm())
	kept = flink.Status{Term: 1, AsOf: slotsBegin, Slots: slotsNamed("a"), SlotsKnown: true}.Inheriting(kept)
	if got := slotsInWords(kept.AllSlots()); got != "[a:false b:true]" {
		t.Errorf("after its first run: %s", got)
	}
}
