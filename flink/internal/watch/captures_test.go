package watch

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

func capturing(table string) flink.SourceObserved {
	return flink.SourceObserved{Slot: "copy_" + table, Operator: "Source: " + table + "[1]", Captures: true, Database: "db:5432/shop"}
}

func TestASlotIsLeftUntilItsDatabaseLacksIt(t *testing.T) {
	left := time.Date(2027, 1, 4, 12, 0, 0, 0, time.UTC)
	var first, r Sources
	first.takeAnswer(restoredReader(), &flink.SourcesObserved{All: []flink.SourceObserved{capturing("orders"), capturing("shops")}}, left.Add(-time.Hour))
	answer := &flink.SourcesObserved{All: []flink.SourceObserved{capturing("orders")}}
	first.takeAnswer(restoredReader(), answer, left)
	saved, err := json.Marshal(first)
	if err != nil || json.Unmarshal(saved, &r) != nil {
		t.Fatalf("the record cannot be saved and read: %v", err)
	}

	r.takeAnswer(restoredReader(), &flink.SourcesObserved{}, left.Add(time.Hour))
	answer.SlotsIn = map[string][]string{"other:5432/shop": {}, "db:5432/shop": {"copy_shops"}}
	r.takeAnswer(restoredReader(), answer, left.Add(time.Hour))
	want := flink.Slot{Name: "copy_shops", Database: "db:5432/shop", Table: "shops", LeftAt: left}
	if got := r.slots(); len(got) != 2 || got[1] != want {
		t.Fatalf("the slots are %+v", got)
	}
	answer.SlotsIn["db:5432/shop"] = []string{}
	r.takeAnswer(restoredReader(), answer, left.Add(time.Hour))
	if got := r.slots(); len(got) != 1 || got[0].IsLeft() {
		t.Errorf("after the drop: %+v", got)
	}
}

func TestATableThatIsPublishedAgainHasSkippedRows(t *testing.T) {
	var r Sources
	findingsAfter := func(source flink.SourceObserved) []flink.Finding {
		r.takeAnswer(restoredReader(), &flink.SourcesObserved{All: []flink.SourceObserved{source}}, time.Unix(1, 0))
		status := flink.Status{Findings: r.findings()}
		r.tellCaptures(&status, flink.Run{})
		return status.Findings
	}
	lacking, published := capturing("orders"), capturing("orders")
	lacking.Unpublished, published.IsPublished = flink.Finding{Kind: flink.TableNotPublished, Origin: "public.orders"}, true
	findingsAfter(lacking)
	if got := findingsAfter(capturing("orders")); len(got) != 1 || got[0].Kind != flink.TableNotPublished || got[0].Line != 2 {
		t.Fatalf("before the next run has asked: %+v", got)
	}
	findingsAfter(published)
	if got := findingsAfter(published); len(got) != 1 || got[0].Kind != flink.RowsSkipped || got[0].Origin != "public.orders" {
		t.Errorf("when it is back: %+v", got)
	}
}
