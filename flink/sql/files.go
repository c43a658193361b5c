package sql

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A script of several files is one text, in which a comment names each file. So each release can store and run it.

const (
	fileMark   = "-- sqlFiles: "
	inlineMark = "-- sql:"
	inlineName = "spec.sql"
)

var mark = regexp.MustCompile("(?m)^(?:" + fileMark + "([^`\\r\\n]{1,200})|" + inlineMark + ")\\r?$")

// File is a part of a script as its author has saved it.
type File struct {
	Name string // empty: its text stands in the manifest
	Text string
}

// IsFileName reports whether Join can name a file.
func IsFileName(name string) bool {
	return !strings.ContainsFunc(name, func(r rune) bool { return r < ' ' }) && mark.MatchString(fileMark+name)
}

// Unfinished finds a quote or a comment that would go on in the next file.
func (f File) Unfinished() (_ Fault, isFound bool) {
	all := tokens(f.Text)
	if len(all) == 0 || !all[len(all)-1].open {
		return Fault{}, false
	}
	places := newPlaces(f.Text)
	return Fault{Position: places.at(all[len(all)-1].start), Remedy: "this quote or comment has no end in its file"}, true
}

// Join makes one script of files. It also returns the number of lines before each file.
func Join(files []File) (script string, linesBefore []int) {
	var b strings.Builder
	lines := 0
	for _, f := range files {
		head, text := inlineMark, strings.TrimSuffix(f.Text, "\n")+"\n"
		if f.Name != "" {
			head = fileMark + f.Name
		}
		words := slices.DeleteFunc(tokens(text), func(t token) bool { return t.kind == comment })
		if len(words) > 0 && words[len(words)-1].kind != stop {
			text += ";\n"
		}
		b.WriteString(head + "\n" + text)
		linesBefore = append(linesBefore, lines+1)
		lines += 1 + strings.Count(text, "\n")
	}
	return b.String(), linesBefore
}

// Files tell which file a line of a script is from. A script of one file has none.
type Files []fileStart

type fileStart struct {
	name        string
	linesBefore int
}

// FilesOf finds the files that Join has made a script of.
func FilesOf(script string) (files Files) {
	if !strings.Contains(script, fileMark) {
		return nil
	}
	line, counted := 1, 0
	for _, at := range mark.FindAllStringSubmatchIndex(script, -1) {
		line, counted = line+strings.Count(script[counted:at[0]], "\n"), at[0]
		name := inlineName
		if at[2] >= 0 {
			name = script[at[2]:at[3]]
		}
		files = append(files, fileStart{name, line})
	}
	return files
}

// Names are those that spec.sqlFiles has listed.
func (f Files) Names() (names []string) {
	for _, file := range f {
		if file.name != inlineName {
			names = append(names, file.name)
		}
	}
	return names
}

// Place is a line of the script as FILE:LINE; empty: the line is in no file.
func (f Files) Place(line int) string {
	next, _ := slices.BinarySearchFunc(f, line, func(file fileStart, line int) int { return file.linesBefore - line })
	if next == 0 {
		return ""
	}
	return fmt.Sprintf("%s:%d", f[next-1].name, line-f[next-1].linesBefore)
}

var (
	// namedLines has the groups field, table, foreign, numbers and column. What is foreign names a line of another text.
	namedLines = regexp.MustCompile(`(spec\.sql[:,] (table \S+ in )?)?(\b(?:[Aa]t|to|on|From|former) |, )?\b[Ll]ines? ` +
		`(\d+(?:(?:, | or )\d+\b)*)(?:, column (\d+))?(?: of spec\.sql)?`)
	lineNumber = regexp.MustCompile(`\d+`)
)

// Named is a message about the script, in which each line is one of its file.
func (f Files) Named(message string) string {
	if len(f) == 0 {
		return message
	}
	return namedLines.ReplaceAllStringFunc(message, func(found string) string {
		parts := namedLines.FindStringSubmatch(found)
		table, isForeign, numbers, column := parts[2], parts[3] != "", parts[4], parts[5]
		places := lineNumber.ReplaceAllStringFunc(numbers, func(number string) string {
			line, _ := strconv.Atoi(number)
			place := f.Place(line)
			isForeign = isForeign || place == ""
			return place
		})
		switch {
		case isForeign:
			return found
		case column != "":
			return table + places + ":" + column
		}
		return table + places
	})
}
