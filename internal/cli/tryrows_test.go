package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/structpb"

	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func tried(value string, names ...string) *flinkv1.TryProgress {
	var p flinkv1.TryProgress_builder
	for _, name := range names {
		p.Tables = append(p.Tables, flinkv1.TriedTable_builder{
			Name: name, Columns: []*flinkv1.TriedColumn{flinkv1.TriedColumn_builder{Name: "v", Type: "STRING"}.Build()},
			Rows: []*structpb.ListValue{{Values: []*structpb.Value{structpb.NewStringValue(value)}}},
		}.Build())
	}
	return p.Build()
}

func TestTheCSVOfATryCannotSteerATerminal(t *testing.T) {
	tables := tried("\x1b[2J", "sink", "sink").GetTables()
	if file, screen := csvOf(tables, false), csvOf(tables, true); file != "v\n\x1b[2J\n\x1b[2J\n" || screen != "v\n\\x1b[2J\n\\x1b[2J\n" {
		t.Errorf("a file gets %q, and a terminal %q", file, screen)
	}
}

func TestATryRefusesTablesThatItCannotDeliver(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "saved.jsonl"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for want, c := range map[string]struct {
		options tryOptions
		tables  []string
	}{
		"choose one with --table: a, b":         {tryOptions{form: "csv"}, []string{"a", "b"}},
		"must be one of the try's tables: a, b": {tryOptions{table: "c"}, []string{"a", "b"}},
		"saved.jsonl exists":                    {tryOptions{save: dir}, []string{"a", "saved"}},
		"a name that no file can have":          {tryOptions{save: dir}, []string{"../a"}},
		"would have one file":                   {tryOptions{save: dir}, []string{"a", "a"}},
	} {
		if _, err := c.options.tablesOf(tried("x", c.tables...)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v with the tables %v: %v, want %q", c.options, c.tables, err, want)
		}
	}
}
