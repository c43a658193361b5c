package snapshots

import "github.com/waterwheel-io/waterwheel/flink/retain"

// chore is a kind of work in the state storage. They are numbered by precedence, so no housekeeping holds up a savepoint.
type chore int

const (
	choreSave chore = iota
	choreExport
	choreDelete
	choreSweep
	choreNone
)

func (c chore) isHousekeeping() bool { return c == choreDelete || c == choreSweep }

// work is what is wanted now.
type work struct {
	retain.Step

	hasExport  bool
	deletable  []string
	isChecking bool // A JobManager is checking the files of snapshots.
}

func (w work) has(c chore) bool {
	if w.isChecking { // The results decide what is worth keeping, and how an independent savepoint is written.
		return c == choreSave && w.Take != "" && !retain.IsIndependent(w.Take)
	}
	return [...]bool{choreSave: w.Take != "", choreExport: w.hasExport, choreDelete: len(w.deletable) > 0, choreSweep: w.Sweep}[c]
}

// turns lets the later chores go first after one has failed: a savepoint may need the room that a deletion makes.
type turns struct{ first chore }

// next returns the chore to do now.
func (t turns) next(w work) chore {
	for i := range choreNone {
		if c := (t.first + i) % choreNone; w.has(c) {
			return c
		}
	}
	return choreNone
}

// begin restores the usual order once the later chores have had their turn.
func (t *turns) begin(c chore) {
	if c < t.first || c == choreNone {
		t.first = choreSave
	}
}

// noteResult takes the error of a chore, and returns it.
func (t *turns) noteResult(c chore, err error) error {
	if err != nil {
		t.first = c + 1
	}
	return err
}
