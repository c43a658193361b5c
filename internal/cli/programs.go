package cli

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// readFiles puts what manifests have in files beside them into them, and returns the jars that they name.
func readFiles(docs []document) ([]*jarFile, error) {
	all := &exitError{code: ExitUsage}
	jars, unreadJars := readJars(docs)
	for _, err := range []error{readBeside(docs), readPrograms(docs), unreadJars} {
		if e, ok := errors.AsType[*exitError](err); ok {
			all.bare = append(all.bare, e.bare...)
		}
	}
	if len(all.bare) > 0 {
		return nil, all
	}
	return jars, nil
}

// programTexts are the fields that have the text of a program, and those that name a file with it.
var programTexts = []struct {
	field, fileField string
	text, file       func(*flinkv1.JobSpec) string
	setText, setFile func(*flinkv1.JobSpec, string)
}{
	{"spec.sql", "spec.sqlFile", (*flinkv1.JobSpec).GetSql, (*flinkv1.JobSpec).GetSqlFile, (*flinkv1.JobSpec).SetSql, (*flinkv1.JobSpec).SetSqlFile},
	{"spec.python", "spec.pythonFile", (*flinkv1.JobSpec).GetPython, (*flinkv1.JobSpec).GetPythonFile, (*flinkv1.JobSpec).SetPython, (*flinkv1.JobSpec).SetPythonFile},
}

// readPrograms puts the text of each spec.sqlFile into spec.sql, and so on. All that cannot be read is told at once.
func readPrograms(docs []document) error {
	wrong := &exitError{code: ExitUsage}
	for _, d := range docs {
		s := d.Value.GetSpec()
		ownFile := s.GetSqlFile()
		for _, p := range programTexts {
			name := p.file(s)
			if name == "" || p.text(s) != "" { // of both, the hub says what is wrong
				continue
			}
			text, err := programBeside(d.File, name)
			if err == nil && strings.TrimSpace(text) == "" {
				err = fmt.Errorf("%q: is empty", name)
			}
			if err != nil {
				wrong.bare = append(wrong.bare, fmt.Sprintf("%s: %s: %v", d.Where(p.fileField), p.fileField, err))
				continue
			}
			d.Include(p.field, filepath.Join(filepath.Dir(d.File), name))
			p.setText(s, text)
			p.setFile(s, "")
		}
		if len(s.GetSqlFiles()) > 0 {
			wrong.bare = append(wrong.bare, joinSQLFiles(d, ownFile)...)
		}
	}
	if len(wrong.bare) > 0 {
		return wrong
	}
	return nil
}

// inProgram is a place in the text of a program.
var inProgram = regexp.MustCompile(`(spec\.(?:sql|python)): line ([0-9]+)(?:, column ([0-9]+))?: `)

// inFile has an error name places in the text of a program as those of the file that it stands in.
func inFile(d document, err error) error {
	e, ok := errors.AsType[*exitError](err)
	if !ok {
		return err
	}
	place := func(text string) string {
		return inProgram.ReplaceAllStringFunc(text, func(found string) string {
			parts := inProgram.FindStringSubmatch(found)
			line, _ := strconv.Atoi(parts[2])
			col, _ := strconv.Atoi(parts[3])
			at, ok := d.Within(parts[1], line, max(col, 1))
			switch {
			case !ok:
				return found
			case col == 0: // only the line is known
				at = at[:strings.LastIndex(at, ":")]
			}
			return at + ": "
		})
	}
	out := *e
	out.text, out.bare = place(e.text), nil
	for _, line := range e.bare {
		placed := place(line)
		if placed != line {
			for _, p := range programTexts {
				placed = strings.TrimPrefix(placed, d.Where(p.field)+": ")
			}
		}
		out.bare = append(out.bare, placed)
	}
	return &out
}
