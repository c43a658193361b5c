package pairs

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func makeInput(batches int, kinds ...Item) *Input {
	in := NewInput(Job{Traits: kinds})
	for range batches {
		in.Next()
	}
	return in
}

func checkVerdict(t *testing.T, name string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got %v, want %q", name, err, want)
	}
}

func TestCopiesHaveEachRowAsOftenAsItWasRead(t *testing.T) {
	in, v := makeInput(3, FromKafka), Version{Edition: 2}
	each := []Copy{{1_000_000, 1}, {1_000_001, 1}, {1_000_010, 1}, {1_000_011, 2}, {1_000_020, 2}, {1_000_021, 2}}
	checkVerdict(t, "each row", in.CheckCopies(each, v), "")
	checkVerdict(t, "a lost row", in.CheckCopies(each[1:], v), "1000000 is missing")
	checkVerdict(t, "a row twice", in.CheckCopies(slices.Concat(each, each[:1]), v), "1000000 has 2, want 1")
	checkVerdict(t, "an old version", in.CheckCopies(each, Version{Edition: 3}), "want edition 3")

	in.Seek()
	in.Replay()
	checkVerdict(t, "no seek", in.CheckCopies(each, v), "1000010 has 1, want no row")
	checkVerdict(t, "the seek", in.CheckCopies(slices.Concat(each[:2], each[1:2], each[3:]), v), "")
}

// The values of the rows are 65, 1, 31, 68, 98 and 34.
func TestTotalsFollowASeekAndAReplay(t *testing.T) {
	in := makeInput(3, FromKafka)
	check := func(name string, v Version, first, second Total) {
		t.Helper()
		checkVerdict(t, name, in.CheckTotals(map[string]Total{"from-kafka-0": first, "from-kafka-1": second}, v), "")
	}
	check("each row", Version{}, Total{3, 194, 98}, Total{3, 103, 68})
	in.Seek()
	check("the seek", Version{}, Total{2, 163, 98}, Total{4, 104, 68})
	in.Replay()
	check("the replay", Version{Least: true}, Total{2, 163, 65}, Total{3, 103, 1})
}

func TestTotalsOfChangesHaveOnlyRowsThatExist(t *testing.T) {
	in := makeInput(1, FromChanges)
	right := map[string]Total{}
	for _, c := range in.batches[0] {
		if c.After != nil {
			right[c.After.Key] = Total{1, c.After.Value, c.After.Value}
		}
	}
	checkVerdict(t, "the first batch", in.CheckTotals(right, Version{}), "")
	negative := maps.Clone(right)
	negative["midway-0-0"] = Total{Count: -1}
	checkVerdict(t, "a deletion without its insert", in.CheckTotals(negative, Version{}), "midway-0-0 has {-1 0 0}, want no row")
	in.Next()
	checkVerdict(t, "a key without rows", in.CheckTotals(right, Version{}), "from-changes-0-new-0 has")
}
