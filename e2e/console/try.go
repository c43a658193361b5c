package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/rows"
	"github.com/waterwheel-io/waterwheel/internal/trial"
)

// StartTry refuses a script that reads the table nowhere, as the planner would.
func (measured) StartTry(_ context.Context, _, _ string, r trial.Request) error {
	before, _, found := strings.Cut(r.SQL, "nowhere")
	if !found {
		return nil
	}
	text := fmt.Sprintf("spec.sql: line %d, column 1: Object 'nowhere' not found", strings.Count(before, "\n")+1)

	return &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{Message: text}}
}

// TriedJob runs for ever, and its second output gets no row.
func (measured) TriedJob(context.Context, string, string) (trial.Job, error) { //nolint:unparam // an interface
	return trial.Job{Runs: true, Operators: []trial.Operator{
		{ID: "source", Description: "Table `balls` TableSourceScan"},
		{Name: "Output 1", Inputs: []string{"source"}},
	}}, nil
}

// TriedTables has values that must stay text, a number that changes, and an empty table.
func (measured) TriedTables(context.Context, string, string) ([]trial.Table, error) { //nolint:unparam // an interface
	columns := []rows.Column{{Name: "colour", Type: "STRING"}, {Name: "balls", Type: "BIGINT"}}
	counts := rows.Table{Name: "counts", Columns: columns, Rows: [][]*string{
		{new(`<img src=x onerror="alert(1)">`), new(strconv.FormatInt(time.Now().Unix(), 10))},
		{new("NULL"), nil},
		{new("\x1b[2J\u202e"), new("3")},
		{new(strings.Repeat("long", 1000)), new("4")},
	}}

	return []trial.Table{{Table: counts, Line: 9, Changes: true}, {Columns: columns, Line: 13}}, nil
}
