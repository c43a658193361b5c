package sqlcases

import (
	"regexp"
	"slices"
	"strings"
)

var (
	separatorLine = regexp.MustCompile(`^sep=([,;|\t])\n`) // as Excel reads it
	inQuotes      = regexp.MustCompile(`"[^"]*"`)
)

// csvFile has the names of its first line, and the rows after it. encoding/csv would not tell "" from NULL, and skips the row of a
// single NULL.
type csvFile struct {
	source

	separator byte
	at        int
	trims     bool // its names have spaces around them, so its values have too
	header    []field
	records   []record
}

func readCSV(s source) (*csvFile, error) {
	f := &csvFile{source: s, trims: true}
	f.at = len(s.text) - len(strings.TrimLeft(s.text, "\r\n"))
	if named := separatorLine.FindStringSubmatch(s.text); named != nil {
		f.at, f.separator = len(named[0]), named[1][0]
	} else {
		first, _, _ := strings.Cut(s.text[f.at:], "\n")
		first = inQuotes.ReplaceAllString(first, "")
		f.separator = slices.MaxFunc([]byte(",;\t"), func(a, b byte) int { return strings.Count(first, string(a)) - strings.Count(first, string(b)) })
	}
	if f.at == len(s.text) {
		return f, nil
	}
	header, err := f.line()
	if err != nil {
		return nil, err
	}
	names := inQuotes.ReplaceAllString(s.text[header.at:f.at], `""`)
	f.header = header.fields
	f.trims = strings.Contains(names, string(f.separator)+" ") || strings.Contains(names, " "+string(f.separator))
	end := len(s.text)
	if last := len(strings.TrimRight(s.text, "\r\n")); last > f.at {
		end = last // empty lines after a value are no rows
	}
	for f.at < end {
		r, err := f.line()
		if err != nil {
			return nil, err
		}
		f.records = append(f.records, r)
	}
	return f, nil
}

func (f *csvFile) line() (record, error) {
	r := record{at: f.at}
	for {
		next, err := f.field()
		if err != nil {
			return r, err
		}
		r.fields = append(r.fields, next)
		if f.at++; f.at > len(f.text) || f.text[f.at-1] == '\n' {
			f.at = min(f.at, len(f.text))
			r.text = strings.TrimRight(f.text[r.at:f.at], "\r\n")
			return r, nil
		}
	}
}

// field reads up to a separator or the end of a line.
func (f *csvFile) field() (field, error) {
	read := field{at: f.at}
	rest := strings.TrimLeft(f.text[f.at:], " ")
	if !strings.HasPrefix(rest, `"`) {
		text := f.upToTheEnd()
		if f.trims {
			text = strings.TrimSpace(text)
		}
		if text != "" {
			read.value = &text
		}
		return read, nil
	}
	var text strings.Builder
	for more := true; more; more = strings.HasPrefix(rest, `"`) {
		part, after, closed := strings.Cut(rest[1:], `"`)
		if !closed {
			return read, f.faultf(read.at, `this quote is never closed: end the value with ", and write "" for a quote within it`)
		}
		text.WriteString(part + `"`)
		rest = after
	}
	f.at = len(f.text) - len(rest)
	if at := f.at; strings.TrimSpace(f.upToTheEnd()) != "" {
		return read, f.faultf(at, `text follows the closing quote: write "" for a quote within a value`)
	}
	read.quoted = true
	read.value = new(strings.TrimSuffix(text.String(), `"`))
	return read, nil
}

func (f *csvFile) upToTheEnd() string {
	text := f.text[f.at:]
	if end := strings.IndexAny(text, string(f.separator)+"\n"); end >= 0 {
		text = text[:end]
	}
	f.at += len(text)
	return strings.TrimSuffix(text, "\r")
}

// named gives each field the name of its column. A line with only separators is an empty row of a spreadsheet, and no row of the
// table. It counts those that have a field for each column.
func (f *csvFile) named() (all []record, empty int, _ error) {
	for _, r := range f.records {
		hasValues := slices.ContainsFunc(r.fields, func(v field) bool { return v.value != nil && strings.TrimSpace(*v.value) != "" })
		isQuoted := slices.ContainsFunc(r.fields, func(v field) bool { return strings.HasPrefix(f.text[v.at:], `"`) })
		if !hasValues && !isQuoted {
			if len(r.fields) == len(f.header) {
				empty++
			}
			continue
		}
		if len(r.fields) < len(f.header) {
			return nil, 0, f.faultf(r.at, "the row has %s, but the first line names %d columns: leave a value empty for NULL",
				counted(len(r.fields), "value"), len(f.header))
		}
		named := record{at: r.at, text: r.text}
		for i, v := range r.fields {
			switch hasName := i < len(f.header) && f.header[i].value != nil; {
			case hasName:
				v.name, v.nameAt = *f.header[i].value, f.header[i].at
				named.fields = append(named.fields, v)
			case v.value != nil && *v.value != "":
				return nil, 0, f.faultf(v.at, "%q: the first line names no column for this value: put a value that contains %q into quotes", *v.value, string(f.separator))
			}
		}
		all = append(all, named)
	}
	return all, empty, nil
}
