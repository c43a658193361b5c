package sqlcases

import (
	"cmp"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/waterwheel-io/waterwheel/internal/rows"
)

// mostShown bounds the rows of each kind in a difference.
const mostShown = 20

// difference is between two tables, in which the order of rows does not count, but their number does.
type difference struct{ missing, unexpected [][]*string }

// compare takes values in the one form that Cells.java gives them.
func compare(expected, results [][]*string) difference {
	return difference{missing: without(expected, results), unexpected: without(results, expected)}
}

// excusing lets each empty line of an expected file stand for a result that has only NULLs.
func (d difference) excusing(emptyLines int) difference {
	for ; emptyLines > 0 && len(d.unexpected) > 0 && hasOnlyNulls(d.unexpected[0]); emptyLines-- {
		d.unexpected = d.unexpected[1:]
	}
	return d
}

func hasOnlyNulls(row []*string) bool {
	return !slices.ContainsFunc(row, func(value *string) bool { return value != nil })
}

func (d difference) isEmpty() bool { return len(d.missing)+len(d.unexpected) == 0 }

func (d difference) first(f file) Difference {
	table := func(all [][]*string) rows.Table {
		return rows.Table{Columns: f.table.Columns, Rows: all[:min(len(all), mostShown)]}
	}
	return Difference{File: f.path, Missing: table(d.missing), Unexpected: table(d.unexpected)}
}

func without(all, others [][]*string) (left [][]*string) {
	counts := map[string]int{}
	for _, r := range others {
		counts[identity(r)]++
	}
	for _, r := range all {
		if counts[identity(r)]--; counts[identity(r)] < 0 {
			left = append(left, r)
		}
	}
	return sorted(left)
}

func identity(values []*string) string {
	var id []byte
	for _, v := range values {
		if v != nil {
			id = strconv.AppendQuote(id, *v)
		}
		id = append(id, ',')
	}
	return string(id)
}

// sorted gives rows an order that does not depend on the plan, so that an updated file differs only where its rows do.
func sorted(all [][]*string) [][]*string {
	return slices.SortedFunc(slices.Values(all), func(a, b []*string) int { return slices.CompareFunc(a, b, compareValues) })
}

// compareValues puts NULL first, then numbers by their value, then texts.
func compareValues(a, b *string) int {
	if a == nil || b == nil {
		return cmp.Compare(identity([]*string{b}), identity([]*string{a}))
	}
	x, _, notX := big.ParseFloat(*a, 10, 128, big.ToNearestEven)
	y, _, notY := big.ParseFloat(*b, 10, 128, big.ToNearestEven)
	switch {
	case notX == nil && notY == nil:
		return cmp.Or(x.Cmp(y), cmp.Compare(*a, *b))
	case notX == nil:
		return -1
	case notY == nil:
		return 1
	}
	return cmp.Compare(*a, *b)
}

// write shows rows that are nearly the same below each other.
func (d difference) write(w io.Writer, columns []rows.Column) error {
	var shown [][]*string
	for label, some := range map[string][][]*string{"missing": d.missing, "unexpected": d.unexpected} {
		for _, r := range some[:min(len(some), mostShown)] {
			shown = append(shown, append(slices.Clone(r), &label))
		}
	}
	t := rows.Table{Columns: append([]rows.Column{{Name: ""}}, columns...)}
	for _, r := range sorted(shown) {
		t.Rows = append(t.Rows, slices.Concat(r[len(columns):], r[:len(columns)]))
	}
	var text strings.Builder
	if err := t.WriteText(&text); err != nil {
		return err
	}
	if more := len(d.missing) + len(d.unexpected) - len(shown); more > 0 {
		fmt.Fprintf(&text, "and %s more\n", counted(more, "row"))
	}
	text.WriteString(d.hidden(columns))
	for line := range strings.Lines(text.String()) {
		fmt.Fprint(w, "        ", line)
	}
	return nil
}

// hidden spells out a difference that a table does not show: in spaces, in accents, past the end of a cell, or from NULL.
func (d difference) hidden(columns []rows.Column) string {
	for i, missing := range d.missing[:min(len(d.missing), mostShown)] {
		for j, unexpected := range d.unexpected[:min(len(d.unexpected), mostShown)] {
			looksAlike := slices.EqualFunc(missing, unexpected, func(a, b *string) bool { return looks(a) == looks(b) })
			for k, c := range columns {
				a, b := missing[k], unexpected[k]
				if (looksAlike || i+j == 0) && identity([]*string{a}) != identity([]*string{b}) && looks(a) == looks(b) {
					return fmt.Sprintf("%s is expected to be %s, but is %s%s\n", c.Name, spelled(a), spelled(b), nameDifference(a, b))
				}
			}
		}
	}
	return ""
}

func looks(value *string) string {
	if value != nil {
		value = new(strings.Join(strings.Fields(norm.NFC.String(*value)), " "))
	}
	var text strings.Builder
	_ = rows.Table{Columns: []rows.Column{{}}, Rows: [][]*string{{value}}}.WriteText(&text)
	return strings.Trim(strings.TrimSpace(text.String()), `"`)
}

func nameDifference(a, b *string) string {
	switch {
	case a == nil || b == nil:
		return ""
	case norm.NFC.String(*a) == norm.NFC.String(*b):
		return ": one has an accent as a character of its own"
	case strings.Contains(*a, "\u00a0") != strings.Contains(*b, "\u00a0"):
		return ": one has a no-break space"
	}
	return ""
}

func spelled(value *string) string {
	if value == nil {
		return "NULL (an empty field in CSV)"
	}
	return strconv.QuoteToASCII(*value)
}

func counted(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
