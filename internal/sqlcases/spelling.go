package sqlcases

import (
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/rows"
)

var (
	guarded        = regexp.MustCompile(`^'('?[=+\-@\t\r]|'')`)
	decimalComma   = regexp.MustCompile(`^-?(\d+,(\d{1,2}|\d{4,})|(0|\d{4,}),\d{3})$`) // 1,234 may be a thousand
	decimalPoint   = regexp.MustCompile(`^-?(\d+\.(\d{1,2}|\d{4,})|(0|\d{4,})\.\d{3})$`)
	maybeThousands = regexp.MustCompile(`^'?[+-]?[1-9]\d{0,2}\.\d{3}$`)
	spelledNull    = regexp.MustCompile(`^\s*(NULL|null|\\N)?\s*$`)
)

// cell is a value in CSV that is not empty.
type cell struct {
	*field

	column rows.Column
}

// respell turns the spellings of spreadsheets and exports into those that Values.java reads.
func (f *file) respell(records []record, separator byte) error {
	var cells []cell
	for _, r := range records {
		for i, v := range r.fields {
			if c, _ := f.column(v.name, 0); c >= 0 && v.value != nil {
				cells = append(cells, cell{&r.fields[i], f.table.Columns[c]})
			}
		}
	}
	if c, found := ambiguousNumber(cells, separator); found {
		text := strings.TrimSpace(*c.value)
		return f.faultf(c.at, "%s: %q: the point may separate thousands or decimals: write %s or %s",
			c.column.Name, text, strings.Replace(text, ".", "", 1), strings.TrimSuffix(text+"0", ".0000"))
	}
	if err := f.respellLocal(cells); err != nil {
		return err
	}
	if c, found := ambiguousNull(cells); found {
		f.notef(c.at, "%s: %s is a text here, but no value in a column of another type. Leave the field empty, or put it into quotes", c.column.Name, *c.value)
	}
	for _, c := range cells {
		c.value = c.respelled(separator)
	}
	return nil
}

// ambiguousNumber finds one such as 1.200. Countries that write a thousand like this separate values by semicolons or tabs.
func ambiguousNumber(cells []cell, separator byte) (cell, bool) {
	hasNumber := func(form *regexp.Regexp) bool {
		return slices.ContainsFunc(cells, func(c cell) bool { return c.isNumberLike(form) })
	}
	pointIsDecimal := hasNumber(decimalPoint) && !hasNumber(decimalComma)
	if separator == ',' || pointIsDecimal {
		return cell{}, false
	}
	for _, c := range cells {
		if c.isNumberLike(maybeThousands) {
			return c, true
		}
	}
	return cell{}, false
}

func (c cell) isNumberLike(form *regexp.Regexp) bool {
	return c.column.IsNumber() && form.MatchString(strings.TrimSpace(*c.value))
}

// ambiguousNull finds the text NULL in a file that also writes it for a missing value.
func ambiguousNull(cells []cell) (cell, bool) {
	saysNull := func(c cell) bool { return !c.quoted && strings.EqualFold(*c.value, "null") }
	asText := slices.IndexFunc(cells, func(c cell) bool { return saysNull(c) && c.column.IsText() })
	if asText < 0 {
		return cell{}, false
	}
	return cells[asText], slices.ContainsFunc(cells, func(c cell) bool { return saysNull(c) && !c.column.IsText() })
}

func (c cell) respelled(separator byte) *string {
	text := *c.value
	switch {
	case text == `\N` && !c.quoted:
		return nil
	case c.column.IsText(), c.column.IsBytes() && text == "":
		return new(unguarded(text))
	case spelledNull.MatchString(text):
		return nil
	case separator == ';' && decimalComma.MatchString(text):
		return new(strings.Replace(text, ",", ".", 1))
	}
	return new(unguarded(text))
}

// unguarded takes away the quote that rows.Table.WriteCSV puts before a formula.
func unguarded(text string) string {
	if guarded.MatchString(text) {
		return text[1:]
	}
	return text
}
