package rows_test

import (
	"io"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/rows"
)

func hostileTable() rows.Table {
	return rows.Table{
		Columns: []rows.Column{{Name: "name", Type: "STRING"}, {Name: "n", Type: "DOUBLE NOT NULL"}, {Name: "tags", Type: "ARRAY<INT>"}},
		Rows: [][]*string{
			{new("=1+1"), new("-1.5"), new("[1,2]")},
			{new("\x1b[2J\u202ex\n"), new("NaN"), nil},
			{new(""), new("12345678901234567890"), nil},
			{new("水車"), nil, nil},
		},
	}
}

func TestValuesStayTextInEachFormat(t *testing.T) {
	table := hostileTable()
	for name, c := range map[string]struct {
		write func(io.Writer) error
		want  string
	}{
		"text": {table.WriteText, `name                                   n  tags
=1+1                                -1.5  [1,2]
\x1b[2J\u202ex\x0a                   NaN  NULL
                    12345678901234567890  NULL
水車                                NULL  NULL
`},
		"CSV": {table.WriteCSV, "name,n,tags\n'=1+1,-1.5,\"[1,2]\"\n\"\x1b[2J\u202ex\n\",NaN,\n\"\",12345678901234567890,\n水車,,\n"},
		"JSON": {table.WriteJSONLines, `{"name":"=1+1","n":-1.5,"tags":[1,2]}
{"name":"\u001b[2J\u202ex\n","n":"NaN","tags":null}
{"name":"","n":12345678901234567890,"tags":null}
{"name":"水車","n":null,"tags":null}
`},
	} {
		var out strings.Builder
		if err := c.write(&out); err != nil || out.String() != c.want {
			t.Errorf("as %s (%v):\n%s\nwant:\n%s", name, err, out.String(), c.want)
		}
	}
}

func TestALongLineIsCutToTheCellsOfTheTerminal(t *testing.T) {
	for line, want := range map[string]string{"abcde": "abcde", "abcdef": "abcd…", "水車水車": "水車…"} {
		if got := rows.Shorten(line, 5); got != want {
			t.Errorf("%q becomes %q, want %q", line, got, want)
		}
	}
}
