package sim

import (
	"context"
	"slices"

	"github.com/waterwheel-io/waterwheel/internal/rows"
	"github.com/waterwheel-io/waterwheel/internal/trial"
)

// StartTry accepts any statements.
func (r REST) StartTry(_ context.Context, endpoint, _ string, _ trial.Request) error {
	return r.call(endpoint, func(*cluster) error { return nil })
}

// TriedJob runs for ever.
func (r REST) TriedJob(_ context.Context, endpoint, _ string) (trial.Job, error) {
	return trial.Job{Runs: true}, r.call(endpoint, func(*cluster) error { return nil })
}

// TriedTables is one table, with a row for each line that Place.Print got.
func (r REST) TriedTables(_ context.Context, endpoint, _ string) ([]trial.Table, error) {
	table := trial.Table{Name: "sink", Columns: []rows.Column{{Name: "line", Type: "STRING"}}, Line: 1}
	err := r.call(endpoint, func(*cluster) error {
		for _, line := range slices.Clone(r.place.printed) {
			table.Rows = append(table.Rows, []*string{&line})
		}
		return nil
	})
	return []trial.Table{table}, err
}
