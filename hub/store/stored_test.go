package store

import (
	"encoding/json"
	"testing"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Of each row, the second way that a start reads out of its bytes is that of its value.
func TestAStoredRowIsFoundByTheNamesOfItsValue(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		name := rapid.String()
		for table, value := range map[string]any{
			tableJobs:        Job{Job: flink.Job{UID: name.Draw(t, "uid"), Tenant: name.Draw(t, "tenant"), Name: name.Draw(t, "name")}},
			tableAssignments: flink.Assignment{JobUID: name.Draw(t, "job"), ClusterUID: name.Draw(t, "cluster")},
			tableClusters:    Cluster{UID: name.Draw(t, "cluster uid"), Name: name.Draw(t, "cluster name")},
			tableOrders:      &FeedRow{UID: "j"},
		} {
			header, err := json.Marshal(value)
			if err != nil {
				t.Fatal(err)
			}
			row := Row{Table: table, Key: "k", Header: header}
			payload, err := unframe(encodeRow(7, row))
			if err != nil {
				t.Fatal(err)
			}
			k, v, ok := indexEntry(&stored{row: payload})
			wantK, wantV, want := indexEntry(value)
			if k != wantK || v != wantV || ok != want {
				t.Errorf("%s: %q %q %v, want %q %q %v", table, k, v, ok, wantK, wantV, want)
			}
		}
	})
}

// A text in a row that looks like a member of it is none, and a member is never overlooked.
func TestARowThatMovedIsNeverOverlooked(t *testing.T) {
	for spec, want := range map[string]bool{`plain`: false, `"Move":{`: false, `{"Move":"x"}`: false} {
		header, err := json.Marshal(Job{Job: flink.Job{Name: spec, Labels: map[string]string{"text": spec}}})
		if err != nil {
			t.Fatal(err)
		}
		if got := mayHave(&stored{row: header}, "Move"); got != want {
			t.Errorf("%s: %v", header, got)
		}
	}
	if !mayHave(&stored{row: []byte(`{"UID":"j","Move":{"To":"c"}}`)}, "Move") {
		t.Error("a job that moves is overlooked")
	}
}

func TestARowThatNamesASnapshotIsNeverOverlooked(t *testing.T) {
	for i, j := range []flink.Job{{}, {RestartFrom: "s3://b/a"}, {Spec: flink.Spec{StartFrom: flink.StartFrom{Snapshot: "s3://b/a"}}}} {
		header, err := json.Marshal(Job{Job: j})
		if err != nil {
			t.Fatal(err)
		}
		if got := (&stored{row: header}).namesNoSnapshot(); got != (i == 0) {
			t.Errorf("%s: %v", header, got)
		}
	}
}
