package retain

import (
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Newest is the snapshot that a job continues from, for each term that has one. Only checkpoints and savepoints of stops
// count: a savepoint of a job that keeps running commits nothing, so a start from it can lose output.
//
// If a term has several Candidates, this is only the likeliest.
func Newest(stored []flink.Stored) map[int32]flink.Stored {
	newest := map[int32]flink.Stored{}
	for term, candidates := range Candidates(stored) {
		newest[term] = candidates[0]
	}
	return newest
}

// Candidates are the snapshots that can be the newest committed one, for each term that has any. One candidate is certain.
// Two are a checkpoint and the savepoint of a stop of one run, and the savepoint's number is not known. The one with the later
// file time is first, but that proves nothing: file times come from several clocks, and change when a bucket is copied.
func Candidates(stored []flink.Stored) map[int32][]flink.Stored {
	lastRuns := map[int32]committed{}
	for _, s := range stored {
		if commits(s) {
			lastRuns[s.Term()] = lastRuns[s.Term()].with(s)
		}
	}
	candidates := map[int32][]flink.Stored{}
	for term, c := range lastRuns {
		candidates[term] = c.candidates()
	}
	return candidates
}

func commits(s flink.Stored) bool {
	return s.Path != "" && !s.Void && !strings.Contains(s.Name, asked) && !strings.Contains(s.Name, timed)
}

// committed is what one run left: its newest checkpoint, and the savepoint of its last stop. One that it lacks has no path.
type committed struct {
	run                   int32
	checkpoint, savepoint flink.Stored
}

// with adds a snapshot of the same term. One of a later run replaces all others.
func (c committed) with(s flink.Stored) committed {
	run := s.Writer("").Run
	if run > c.run {
		c = committed{run: run}
	}
	switch {
	case run < c.run:
	case stop(s) < 0:
		c.checkpoint = s
	case stop(s) > stop(c.savepoint):
		c.savepoint = s
	}
	return c
}

func (c committed) candidates() []flink.Stored {
	checkpoint, savepoint := c.checkpoint, c.savepoint
	numbered := number(checkpoint) > 0 && number(savepoint) > 0
	switch {
	case savepoint.Path == "", numbered && number(checkpoint) > number(savepoint):
		return []flink.Stored{checkpoint}
	case checkpoint.Path == "", numbered:
		return []flink.Stored{savepoint}
	case checkpoint.At.After(savepoint.At):
		return []flink.Stored{checkpoint, savepoint}
	}
	return []flink.Stored{savepoint, checkpoint}
}

// stop is the attempt at stopping its run that wrote a savepoint; -1 for checkpoints.
func stop(s flink.Stored) int {
	n, err := strconv.Atoi(s.Name[strings.LastIndex(s.Name, "-")+1:])
	if err != nil {
		return -1
	}
	return n
}

func number(s flink.Stored) int64 {
	if n, ok := flink.CheckpointID(s.Path); ok {
		return n
	}
	return s.Number
}
