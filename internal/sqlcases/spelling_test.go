package sqlcases

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/rows"
)

func TestNoSpellingIsMisread(t *testing.T) {
	for text, want := range map[string]string{
		"id;amount\n2.000;1\n":                  `a.csv:2:1: id: "2.000": the point may separate thousands or decimals: write 2000 or 2`,
		"id;amount\n1;1.200\n2;7,25\n3;1.5":     `a.csv:2:3: amount: "1.200": the point may separate thousands or decimals: write 1200 or 1.2000`,
		"id\tamount\n1\t-1.200\n":               `a.csv:2:3: amount: "-1.200": the point may separate thousands or decimals: write -1200 or -1.2000`,
		"id;amount\n1;1.200\n2;7.25\n":          `+I"1",,"1.200", +I"2",,"7.25",`,
		"id,amount\n1,1.200\n":                  `+I"1",,"1.200",`,
		"id;name\n1;1.200\n":                    `+I"1","1.200",,`,
		"id,name,amount\n1,\\N,\\N\n2,\"\\N\",": `+I"1",,, +I"2","\\N",,`,
	} {
		if got := read(orders(appends), "a.csv", text); got != want {
			t.Errorf("%q gives %s, want %s", text, got, want)
		}
	}
}

func TestNullWithTwoMeaningsGetsANote(t *testing.T) {
	f, err := readFile(orders(appends), "a.csv", []byte("id,name,amount\n1,NULL,NULL\n"))
	if err != nil || !strings.HasPrefix(f.notes.Error(), "a.csv:2:3: name: NULL is a text here") {
		t.Errorf("the notes are %q (%v)", f.notes, err)
	}
}

func TestAFileIsReadAsItsCountryWritesIt(t *testing.T) {
	days := table{Name: "days", Ops: appends, Columns: []rows.Column{{Name: "at", Type: "TIMESTAMP(3)"}, {Name: "amount", Type: "DECIMAL(10, 3)"}}}
	for text, want := range map[string]string{
		"at;amount\n31.01.2030 09:05:00;1,125\n2030/02/03;7,25": `+I"2030-01-31 09:05:00","1.125", +I"2030-02-03","7.25",`,
		"at,amount\n1/31/2030,\"1,250.50\"\n2/3/2030,\"1,250\"": `+I"2030-01-31","1250.50", +I"2030-02-03","1250",`,
		"at;amount\n;1.250,50":                   `+I,"1250.50",`,
		"at;amount\n;1,125":                      `a.csv:2:2: amount: "1,125": the comma may separate thousands or decimals: write 1125 or 1.1250`,
		"at,amount\n2/3/2030,1":                  `a.csv:2:1: at: "2/3/2030": the day may come first or second: write 2030-03-02 or 2030-02-03`,
		"Sales of January\n\nat,amount\n,1\n,\n": `+I,"1",`,
	} {
		if got := read(days, "a.csv", text); got != want {
			t.Errorf("%q gives %s, want %s", text, got, want)
		}
	}
}

func TestAnEmptyLineIsNoRowOfAnyFile(t *testing.T) {
	const text = "id,name,amount\n1,a,1\n,,"
	if input, expected := read(orders(appends), "a.csv", text), read(orders(nil), "a.expected.csv", text); input != expected {
		t.Errorf("as input it has %s, as expected rows %s", input, expected)
	}
	onlyNulls := [][]*string{make([]*string, 3)}
	var updated strings.Builder
	if err := writeExpectedCSV(&updated, rows.Table{Columns: orders(nil).Columns, Rows: onlyNulls}); err != nil {
		t.Fatal(err)
	}
	if got := read(orders(nil), "a.expected.csv", updated.String()); got != "+I,,," {
		t.Errorf("an update writes %q, which has %s", updated.String(), got)
	}
	if d := compare(nil, onlyNulls); d.isEmpty() || !d.excusing(1).isEmpty() {
		t.Error("the empty line of an earlier update does not stand for its row of NULLs")
	}
}

func TestADifferenceThatNobodySeesIsNamed(t *testing.T) {
	for want, pair := range map[string][2]*string{
		"no-break space": {new("a\u00a0b"), new("a b")}, "an accent": {new("e\u0301"), new("\u00e9")}, "an empty field": {new("NULL"), nil},
	} {
		d := compare([][]*string{{new("0"), new("x")}, {new("1"), pair[0]}}, [][]*string{{new("1"), pair[1]}})
		if got := d.hidden(orders(nil).Columns[:2]); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
