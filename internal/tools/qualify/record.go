package main

import (
	"slices"
	"strconv"
	"time"
)

// result is what an attempt or a part came to, in the words of the page.
type result string

const (
	passed      result = "passed"
	failed      result = "failed"
	dueAgain    result = "due again"                   // a later change can affect what has passed
	interrupted result = "interrupted"                 // only of an attempt
	notRun      result = "not run"                     // only of a part
	secondTry   result = "passed only at a second try" // only of a part; it is a fault to find
)

// record has all attempts for one release, and for its candidates.
type record struct {
	Release string              `json:"release"`
	Parts   map[string]attempts `json:"parts"`
}

// revision is what an attempt has tested.
type revision struct {
	Commit string `json:"commit"`
	Files  string `json:"files"` // sum of all files but the gate's own, so committing the page changes nothing
}

type attempt struct {
	revision

	Began    time.Time `json:"began"`
	Seconds  int       `json:"seconds"`
	Hardware string    `json:"hardware,omitempty"`
	Seed     uint64    `json:"seed,omitempty"`
	Result   result    `json:"result"`
	Faults   []string  `json:"faults,omitempty"`
	Mend     string    `json:"mend,omitempty"`   // what a person has mended since the failure before it
	Change   string    `json:"change,omitempty"` // why the part is due again; such an entry has run nothing
}

// attempts are those of one part, the oldest first.
type attempts []attempt

// openFailure is the newest failure, unless the part has passed after a mend. A mend is named by a person, and changes
// a file: another commit alone does not explain a failure.
func (all attempts) openFailure() (failure attempt, isOpen bool) {
	hasMend := false
	for _, a := range all {
		hasChanged := a.Files != failure.Files
		if a.Mend != "" && hasChanged {
			hasMend = true
		}
		switch {
		case a.Result == failed:
			failure, isOpen, hasMend = a, true, false
		case a.Result == passed && hasMend && hasChanged:
			isOpen = false
		}
	}
	return failure, isOpen
}

// result counts no earlier pass after an interruption: the part was started again because a change can affect it.
func (all attempts) result() result {
	if len(all) == 0 {
		return notRun
	}
	last := all[len(all)-1].Result
	switch _, hasFailed := all.openFailure(); {
	case hasFailed && last == passed:
		return secondTry
	case hasFailed:
		return failed
	case last == passed, last == dueAgain:
		return last
	default:
		return notRun
	}
}

// isDue reports whether the part has no attempt, its last one did not end, or a change has outdated it.
func (all attempts) isDue() bool {
	return len(all) == 0 || all[len(all)-1].Result == interrupted || all[len(all)-1].Result == dueAgain
}

// outdate takes back the passes of the parts. Each other result stays, so that it can hide no failure.
func (r record) outdate(parts []part, change string, at revision, now time.Time) {
	for _, p := range parts {
		if r.Parts[p.name].result() == passed {
			r.Parts[p.name] = append(r.Parts[p.name], attempt{revision: at, Began: now, Result: dueAgain, Change: change})
		}
	}
}

// nextSeed follows from the commit. A part that has failed keeps its seed, or each mend would draw other cases.
func (all attempts) nextSeed(p part, commit string) (uint64, error) {
	if failure, isOpen := all.openFailure(); isOpen || !p.isSeeded() {
		return failure.Seed, nil
	}
	first, err := strconv.ParseUint(commit, 16, 64)
	return first + uint64(p.shard*seedsOfAShard), err
}

func (r record) due(parts []part) []part {
	return slices.DeleteFunc(slices.Clone(parts), func(p part) bool { return !r.Parts[p.name].isDue() })
}

func (r record) count(parts []part, wanted result) (n int) {
	for _, p := range parts {
		if r.Parts[p.name].result() == wanted {
			n++
		}
	}
	return n
}
