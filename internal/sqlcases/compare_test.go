package sqlcases

import (
	"strconv"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/rows"
)

// tableOf makes rows of texts such as "1|a". An empty value is NULL.
func tableOf(lines ...string) (all [][]*string) {
	for _, line := range lines {
		var values []*string
		for value := range strings.SplitSeq(line, "|") {
			if values = append(values, nil); value != "" {
				values[len(values)-1] = &value
			}
		}
		all = append(all, values)
	}
	return all
}

func shownDifference(expected, results [][]*string) string {
	var out strings.Builder
	compare(expected, results).write(&out, []rows.Column{{Name: "id", Type: "INT"}, {Name: "name", Type: "STRING"}})
	return out.String()
}

func TestTheOrderOfRowsDoesNotCountButTheirNumberDoes(t *testing.T) {
	if d := compare(tableOf("1|a", "2|", "1|a"), tableOf("2|", "1|a", "1|a")); !d.isEmpty() {
		t.Errorf("equal tables differ: %v", d)
	}
	got := shownDifference(tableOf("10|b", "1|a", "9|x"), tableOf("1|a", "9|y", "1|a"))
	if want := `                    id  name
        unexpected   1  a
        missing      9  x
        unexpected   9  y
        missing     10  b
`; got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

func TestADifferenceThatATableHidesIsSpelledOut(t *testing.T) {
	long := strings.Repeat("x", 70)
	for _, c := range []struct{ expected, result, want string }{
		{"1|a ", "1|a", `name is expected to be "a ", but is "a"`},
		{"1|NULL", "1|", `name is expected to be "NULL", but is NULL (an empty field in CSV)`},
		{"1|" + long + "a", "1|" + long + "b", long + `b"`},
	} {
		if got := shownDifference(tableOf(c.expected), tableOf(c.result)); !strings.Contains(got, c.want) {
			t.Errorf("want %s in:\n%s", c.want, got)
		}
	}
}

func TestALargeDifferenceIsCut(t *testing.T) {
	var lines []string
	for i := range mostShown + 5 {
		lines = append(lines, strconv.Itoa(i)+"|a")
	}
	if got := shownDifference(nil, tableOf(lines...)); strings.Count(got, "unexpected") != mostShown || !strings.Contains(got, "and 5 rows more") {
		t.Errorf("got:\n%s", got)
	}
}
