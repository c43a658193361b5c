package retain

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Newest is the snapshot that a job continues from, for each term that has one. Only checkpoints and savepoints of stops
// count: a savepoint of a job that keeps running commits nothing, so a start from it can lose output.
func Newest(stored []flink.Stored) map[int32]flink.Stored {
	newest := map[int32]flink.Stored{}
	for _, s := range stored {
		if s.Path == "" || s.Void || strings.Contains(s.Name, asked) || strings.Contains(s.Name, timed) {
			continue
		}
		if best, ok := newest[s.Term()]; !ok || compare(s, best) > 0 {
			newest[s.Term()] = s
		}
	}
	return newest
}

// compare orders two snapshots of one term. File times come from several clocks, and change when a bucket is copied. So
// they count only between a checkpoint and a savepoint of one run whose number is unknown.
func compare(a, b flink.Stored) int {
	runs, stops := cmp.Compare(a.Writer("").Run, b.Writer("").Run), cmp.Compare(stop(a), stop(b))
	switch {
	case runs != 0:
		return runs
	case stop(a) >= 0 && stop(b) >= 0:
		return stops
	case number(a) > 0 && number(b) > 0:
		return cmp.Or(cmp.Compare(number(a), number(b)), stops)
	}
	return cmp.Or(a.At.Compare(b.At), stops)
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
