package sqlcases

import (
	"slices"
	"strings"
)

// mostTitleLines is how far down a report can have its names.
const mostTitleLines = 20

// passOverTitle empties the lines above the one that names the columns. All other lines keep their numbers.
func (f *file) passOverTitle() {
	if separatorLine.MatchString(f.text) {
		return
	}
	lines := strings.SplitN(f.text, "\n", mostTitleLines+1)
	for i, line := range lines[:min(len(lines), mostTitleLines)] {
		named, others := f.countNames(line)
		isHeader := others == 0 && named >= min(2, len(f.table.Columns))
		mayBeWrongHeader := named >= 2
		if isHeader {
			f.text = strings.Repeat("\n", i) + strings.Join(lines[i:], "\n")
		}
		if isHeader || mayBeWrongHeader {
			return
		}
	}
}

func (f *file) countNames(line string) (named, others int) {
	csv, err := readCSV(source{text: line})
	if err != nil {
		return 0, 1
	}
	for _, name := range slices.DeleteFunc(csv.header, func(name field) bool { return name.value == nil }) {
		if _, err := f.column(unguarded(strings.TrimSpace(*name.value)), 0); err == nil {
			named++
		} else {
			others++
		}
	}
	return named, others
}
