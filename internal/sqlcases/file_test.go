package sqlcases

import (
	"bytes"
	"encoding/binary"
	"io"
	"strings"
	"testing"
	"unicode/utf16"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/internal/rows"
)

var (
	appends = []string{insert}
	upserts = []string{updateAfter, deletion}
	changes = []string{insert, updateBefore, updateAfter, deletion}
)

func orders(ops []string) table {
	return table{
		Name: "orders", Ops: ops, Key: []int{0}, Computed: []string{"cents"},
		Columns: []rows.Column{{Name: "id", Type: "INT NOT NULL"}, {Name: "name", Type: "STRING"}, {Name: "amount", Type: "DECIMAL(10, 2)"}},
	}
}

// read returns the rows of a file as one text, or its fault.
func read(t table, name, text string) string {
	f, err := readFile(t, name, []byte(text))
	if err != nil {
		return err.Error()
	}
	var lines []string
	for _, r := range f.rows {
		lines = append(lines, r.Op+identity(r.Values))
	}
	return strings.Join(lines, " ")
}

func inUTF16(text string) string {
	data, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))
	return string(data)
}

func TestFilesAreReadAsPeopleSaveThem(t *testing.T) {
	const want = `+I"1","Zoë, Z","1.5", +I"2",,,`
	for name, text := range map[string]string{
		"plain.csv":           "id,name,amount\n1,\"Zoë, Z\",1.5\n2,,\n",
		"no last newline.csv": "id,name,amount\n1,\"Zoë, Z\",1.5\n2,,",
		"Windows.csv":         "\ufeffid,name,amount\r\n1,\"Zoë, Z\",1.5\r\n2,,\r\n",
		"old Mac.csv":         "id,name,amount\r1,\"Zoë, Z\",1.5\r2,,\r",
		"UTF-16 and tabs.csv": inUTF16("id\tname\tamount\r\n1\tZoë, Z\t1.5\r\n2\t\t\r\n"),
		"decimal comma.csv":   "id;name;amount\n1;Zoë, Z;1,5\n2;;\n;;\n",
		"named separator.csv": "sep=;\nid;name;amount;\n1;Zoë, Z;1.5;\n2;;;\n",
		"other order.csv":     "Amount,NAME,id,cents\n1.5,\"Zoë, Z\",1,150\nNULL,,2,\n",
		"typed by hand.csv":   "\nid, name,     amount\n1,  \"Zoë, Z\", 1.5\n\n2,  ,\n\n",
		"plain.jsonl":         `{"id": 1, "name": "Zo\u00eb, Z", "amount": 1.5}` + "\n" + `{"id": 2, "name": null}`,
		"array.jsonl":         inUTF16("[\r\n{\"amount\": \"1.5\",\r\n\"name\": \"Zoë, Z\", \"id\": 1},\r\n{\"id\": 2}\r\n]\r\n"),
	} {
		if got := read(orders(appends), name, text); got != want {
			t.Errorf("%s has %s, want %s", name, got, want)
		}
	}
}

func TestEmptyBytesAreNotNull(t *testing.T) {
	blobs := table{Name: "blobs", Ops: appends, Columns: []rows.Column{{Name: "a", Type: "BYTES"}, {Name: "b", Type: "BYTES"}}}
	if got, want := read(blobs, "blobs.csv", "a,b\n\"\",\n"), `+I"",,`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAWrongFileIsNamedWithItsPlace(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"a.csv", "", "a.csv:1:1: the file is empty: its first line must name the columns, as in id,name,amount"},
		{"a.csv", "id,nmae\n", `a.csv:1:4: the table orders has no column "nmae" (did you mean "name"?)`},
		{"a.csv", "id,name,ID\n1,a,2\n", `a.csv:1:9: the column "ID" is there twice`},
		{"a.csv", "id,name\n1,a\n2\n", "a.csv:3:1: the row has 1 value, but the first line names 2 columns"},
		{"a.csv", "id,name\n1,ä,b\n", `a.csv:2:5: "b": the first line names no column for this value`},
		{"a.csv", "id,name\n1,\"a\n2,b\n", "a.csv:2:3: this quote is never closed"},
		{"a.csv", "id,name\n1,\"a\"b\"\n", "a.csv:2:6: text follows the closing quote"},
		{"a.csv", "id,name\n1,Zo\xeb\n", "a.csv:2:5: is not text in UTF-8"},
		{"a.csv", "i\x00d\x00\n\x00", "a.csv:1:1: is not text in UTF-8"},
		{"a.csv", "name,id\n\"a\nb\",\n", "a.csv:3:4: id: needs a value, since it is INT NOT NULL"},
		{"a.csv", "op,id\nD,1\n", `a.csv:2:1: op: "D": must be +I, -U, +U or -D`},
		{"a.csv", "op,id\n-D,1\n", `a.csv:2:1: op: "-D": must be +I, since the connector and format of orders only append rows`},
		{"a.jsonl", "{\"id\": 1}\n{\"id\": 2,}\n", "a.jsonl:2:10: is not JSON"},
		{"a.jsonl", "{\"id\": 1}\n{\"id\": 2", "a.jsonl:2:1: is not JSON"},
		{"a.jsonl", "{\"id\": 1}}\n{\"id\": 2}", "a.jsonl:1:10: is not JSON"},
		{"a.jsonl", "{\"id\": 1}\n7\n", "a.jsonl:2:1: must be one object for each row"},
		{"a.jsonl", "{\"id\": 1}\n{\"id\": 2, \"amout\": 1}\n", `a.jsonl:2:11: the table orders has no column "amout" (did you mean "amount"?)`},
		{"a.jsonl", `{"name": "a", "id": null}`, "a.jsonl:1:21: id: needs a value"},
	} {
		if got := read(orders(appends), c.name, c.text); !strings.HasPrefix(got, c.want) {
			t.Errorf("%q gives %s, want %s", c.text, got, c.want)
		}
	}
}

func TestAnotherNumberOfTheFileProvesADecimalComma(t *testing.T) {
	if got, want := read(orders(appends), "a.csv", "id;amount\n1;1,234\n2;0,234\n"), `+I"1",,"1.234", +I"2",,"0.234",`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestEmptyLinesAreNoExpectedRows(t *testing.T) {
	if got, want := read(table{Columns: orders(nil).Columns[:1]}, "a.csv", "id\n\n1\n\n\n"), `+I"1",`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestEventTimeNeedsAValue(t *testing.T) {
	timed := table{Name: "clicks", Ops: appends, Time: "ts", Columns: []rows.Column{{Name: "op", Type: "STRING"}, {Name: "ts", Type: "TIMESTAMP(3)"}}}
	if got, want := read(timed, "a.csv", "op,_op\nclick,+I\n"), "a.csv:2:1: ts: needs a value, since it is the event time of clicks"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestChangesAreThoseOfTheConnector(t *testing.T) {
	for _, c := range []struct {
		ops        []string
		text, want string
	}{
		{changes, ",1\n'-U,1\n+u,2\n-D,2\n", `+I"1",,, -U"1",,, +U"2",,, -D"2",,,`},
		{changes, "+I,1\n+U,1\n", "a.csv:3:1: in orders, a +U row needs a -U row before it, with the old values"},
		{changes, "+I,1\n-U,1\n", "a.csv:3:1: a -U row needs a +U row after it, with the new values"},
		{upserts, "+I,1\n+U,1\n-U,1\n+U,1\n", `+U"1",,, +U"1",,, +U"1",,,`},
		{upserts, "+I,1\n-U,1\n+U,2\n", `+U"1",,, -D"1",,, +U"2",,,`},
	} {
		if got := read(orders(c.ops), "a.csv", "op,id\n"+c.text); got != c.want {
			t.Errorf("%q with %v gives %s, want %s", c.text, c.ops, got, c.want)
		}
	}
}

func TestWhatAnUpdateWritesIsReadBack(t *testing.T) {
	text := rapid.StringOfN(rapid.RuneFrom([]rune("a '\"=+-@,;|\t\r\n\\Nä")), 0, 4, -1)
	rapid.Check(t, func(t *rapid.T) {
		var written rows.Table
		for _, name := range rapid.SliceOfNDistinct(rapid.SampledFrom([]string{"a", "op", "=b", "c;d", "e|f", "g, h"}), 1, 3, rapid.ID).Draw(t, "names") {
			written.Columns = append(written.Columns, rows.Column{Name: name, Type: "STRING"})
		}
		written.Rows = rapid.SliceOfN(rapid.SliceOfN(rapid.Ptr(text, true), len(written.Columns), len(written.Columns)), 0, 3).Draw(t, "rows")
		written.Rows = sorted(written.Rows)
		var want []string
		for _, r := range written.Rows {
			want = append(want, insert+identity(r))
		}
		for name, write := range map[string]func(io.Writer) error{"a.csv": func(w io.Writer) error { return writeExpectedCSV(w, written) }, "a.jsonl": written.WriteJSONLines} {
			var file bytes.Buffer
			write(&file)
			if got := read(table{Columns: written.Columns}, name, file.String()); got != strings.Join(want, " ") {
				t.Fatalf("%q is read as %s, want %s", file.String(), got, want)
			}
		}
	})
}

func FuzzReadFile(f *testing.F) {
	f.Add("op,id,name\n-U,1,\"a\"\"\"\n+U,1,b")
	f.Add(`[{"id": 1, "name": {"a": [null]}}]`)
	f.Fuzz(func(t *testing.T, text string) {
		for _, name := range []string{"a.csv", "a.jsonl", "orders.jsonl"} {
			table := orders(upserts)
			table.Format = format{Name: formatJSON, Columns: []int{1, 2}}
			if _, err := readFile(table, name, []byte(text)); err != nil && !strings.HasPrefix(err.Error(), name+":") {
				t.Errorf("the fault has no place: %v", err)
			}
		}
	})
}
