package store

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestKubectlShowsControlAndDirectionCharactersWrittenOut(t *testing.T) {
	const text, want = "failed: \x1b[2J\u202eevil שלום", `failed: \x1b[2J\u202eevil שלום`
	got := show(flink.Status{Message: text, Conditions: []flink.Condition{{Message: text}}, Snapshot: flink.Snapshot{Path: text}})
	if got.Message != want || got.Conditions[0].Message != want || got.Snapshot.Path != want {
		t.Errorf("message %q, condition %q, snapshot %q; want %q", got.Message, got.Conditions[0].Message, got.Snapshot.Path, want)
	}
}
