package pairs

import (
	"fmt"
	"maps"
	"slices"
)

// Copy is a row of a sink that gets each appended row.
type Copy struct{ ID, Edition int64 }

// Total is a row of a sink with a key, without that key.
type Total struct {
	Count   int64 `json:"c"`
	Sum     int64 `json:"s"`
	Extreme int64 `json:"m"`
}

// applyAll returns the rows that the sources have after all changes.
func (in *Input) applyAll(kinds []Item) map[int64]Row {
	rows := map[int64]Row{}
	for _, c := range slices.Concat(in.batches...) {
		delete(rows, c.ID())
		if c.After != nil && slices.Contains(kinds, c.Source) {
			rows[c.ID()] = *c.After
		}
	}
	return rows
}

// CheckCopies compares a sink's rows with all appended rows. The version must have written those of the last batch.
func (in *Input) CheckCopies(got []Copy, v Version) error {
	want, times := map[int64]int64{}, map[int64]int64{}
	for id := range in.applyAll(appending) {
		want[id] = 1 + in.copied[id]
	}
	for _, row := range got {
		times[row.ID]++
		isNewest := slices.ContainsFunc(in.batches[len(in.batches)-1], func(c Change) bool { return c.ID() == row.ID })
		if isNewest && row.Edition != int64(v.Edition) {
			return fmt.Errorf("edition %d has written row %d, want edition %d", row.Edition, row.ID, v.Edition)
		}
	}
	maps.DeleteFunc(want, func(_, times int64) bool { return times == 0 })
	return compare("how often a row is there", times, want)
}

// CheckTotals compares a sink's table with the totals of all rows.
func (in *Input) CheckTotals(got map[string]Total, v Version) error {
	want := map[string]Total{}
	for id, row := range in.applyAll(sources) {
		for range 1 + in.counted[id] {
			total := want[row.Key]
			if total.Count == 0 || v.Least == (row.Value < total.Extreme) {
				total.Extreme = row.Value
			}
			total.Count++
			total.Sum += row.Value
			want[row.Key] = total
		}
	}
	return compare("count, sum and extreme", got, want)
}

func compare[K, V comparable](what string, got, want map[K]V) error {
	const shown = 8
	var wrong []string
	for key, value := range got {
		if right, isWanted := want[key]; !isWanted {
			wrong = append(wrong, fmt.Sprintf("%v has %v, want no row", key, value))
		} else if value != right {
			wrong = append(wrong, fmt.Sprintf("%v has %v, want %v", key, value, right))
		}
	}
	for key, right := range want {
		if _, isThere := got[key]; !isThere {
			wrong = append(wrong, fmt.Sprintf("%v is missing, want %v", key, right))
		}
	}
	if wrong == nil {
		return nil
	}
	slices.Sort(wrong)
	return fmt.Errorf("%s: %d differences in %d keys, first %q", what, len(wrong), len(want), wrong[:min(len(wrong), shown)])
}
