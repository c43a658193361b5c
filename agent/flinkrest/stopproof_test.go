package flinkrest

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

// stopExample is an answer that the launcher's tests expect too.
func stopExample(t *testing.T, name string) string {
	t.Helper()
	var all map[string]json.RawMessage
	text, err := os.ReadFile("../../flink/testdata/stop.json")
	if err == nil {
		err = json.Unmarshal(text, &all)
	}
	if err != nil {
		t.Fatal(err)
	}
	return string(all[name])
}

func TestASnapshotIsWholeOnlyIfItsJobManagerSaysSo(t *testing.T) {
	for answer, want := range map[string]flink.Verified{
		stopExample(t, "whole"):   {Whole: true},
		stopExample(t, "damaged"): {Damage: flink.Damage{File: "FILE", Kind: flink.DamageMissing, Files: 1}},
		`{}`:                      {Unknown: flink.SwitchUnverified},
	} {
		got, err := New(Config{}).Verify(t.Context(), answering(t, answer, "s3://b/chk-9", "all"), "s3://b/chk-9", true)
		if err != nil || got != want {
			t.Errorf("%s: %+v, %v", answer, got, err)
		}
	}
}

func TestACheckNamesTheFirstOptionThatNoRuleExcuses(t *testing.T) {
	jm := answering(t, stopExample(t, "compared"), "s3://b/checkpoints", "s3://b/chk-9")
	want := flink.OptionsCheck{
		Writer: flink.StateLayout{Backend: "rocksdb"}, Reader: flink.StateLayout{Backend: "rocksdb", HeapTimers: true},
		Option: "state.backend.rocksdb.timer-service.factory", Bytes: 4096, Unfit: flink.SwitchTimersToHeap,
	}
	if got := New(Config{}).compareOptions(t.Context(), jm, flink.Program{Follows: "s3://b/checkpoints"}, "s3://b/chk-9"); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}

func TestAStartFromAnotherFormatIsRefusedForGood(t *testing.T) {
	got := readStateRefusal([]byte(`{"errors": [` + stopExample(t, "refused") + `]}`))
	if got == nil || got.Kind != flink.RefusedFormat || got.Format != flink.SwitchTimersToHeap {
		t.Errorf("%+v", got)
	}
}

func TestACheckTellsOfKeyGroupsThatDoNotFit(t *testing.T) {
	want := flink.KeyGroupMismatch{Saved: 128, Max: 2, Parallelism: 1}
	if got := New(Config{}).compared(t.Context(), stopExample(t, "checked")).KeyGroups; got != want {
		t.Errorf("%+v, want %+v", got, want)
	}
}
