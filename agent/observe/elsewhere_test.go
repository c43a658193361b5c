package observe_test

import (
	"context"
	"errors"
	"testing"

	"github.com/waterwheel-io/waterwheel/agent/observe"
	"github.com/waterwheel-io/waterwheel/flink"
)

const dirOfTheRunBefore = "file:/elsewhere"

// twoDirectories answers for the directory that a run was told as place does.
type twoDirectories struct {
	*place

	besideTheRunBefore flink.Snapshot
}

func (d twoDirectories) Newest(ctx context.Context, run flink.Run, dir string) (flink.Snapshot, error) {
	if dir == dirOfTheRunBefore {
		return d.besideTheRunBefore, nil
	}
	return d.place.Newest(ctx, run, dir)
}

func TestARunsOwnRecordOfItsCheckpointsComesFirst(t *testing.T) {
	recorded := flink.Snapshot{Path: "file:/third/chk-3", Kind: flink.KindCheckpoint, ID: 3}
	guessed := flink.Snapshot{Path: dirOfTheRunBefore + "/chk-4", Kind: flink.KindCheckpoint, ID: 4}
	for name, c := range map[string]struct {
		recorded, guessed flink.Snapshot
		recordErr         error
		want              flink.NewestCheckpoint
	}{
		"it has a record":             {recorded: recorded, guessed: guessed, want: flink.NewestCheckpoint{Run: run1, Snapshot: recorded}},
		"it is of an earlier release": {guessed: guessed, want: flink.NewestCheckpoint{Run: run1, Snapshot: guessed}},
		"its record cannot be read":   {recordErr: errors.New("denied"), want: flink.NewestCheckpoint{Run: run1, Err: "denied"}},
	} {
		p := &place{runs: dead(), checkpoint: c.recorded, readErr: c.recordErr}
		memory := over("")
		memory.Current.Elsewhere = dirOfTheRunBefore
		seen, err := observe.New(p, rest{p}, twoDirectories{p, c.guessed}).Observe(t.Context(), order(), memory)
		if err != nil || seen.Newest == nil || *seen.Newest != c.want {
			t.Errorf("%s: got %+v, %v; want %+v", name, seen.Newest, err, c.want)
		}
	}
}
