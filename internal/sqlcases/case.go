package sqlcases

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/printable"
	"github.com/waterwheel-io/waterwheel/internal/rows"
)

const largestFile = 16 << 20

// outcome is what Case.java answers. Its tables are in the order of the outputs.
type outcome struct {
	Faults            []fault // the first wrong value of each column
	Notes             []fault
	Failure           *fault // of the job
	Error             string // no case of the job can be tested
	Expected, Results [][][]*string
}

// fault has indexes, which are -1 if they are not known.
type fault struct {
	File, Row, Column int
	Text              string
}

type testCase struct {
	Test

	job tables
	dir string
}

// run returns manifest.Faults for wrong files.
func (c testCase) run(ctx context.Context, p *process) (verdict, error) {
	files, err := c.read()
	if err != nil {
		return wrong, err
	}
	request := make([]content, len(files))
	for i, f := range files {
		request[i] = f.content()
	}
	var got outcome
	if err := p.ask(ctx, request, &got); err != nil {
		return wrong, err
	}
	if len(got.Faults) > 0 {
		return wrong, placed(files, got.Faults)
	}
	v, err := c.report(files, got)
	if err == nil {
		c.sayNotes(files, got.Notes)
	}
	return v, err
}

// placed gives each fault its file and line.
func placed(files []file, all []fault) (faults manifest.Faults) {
	for i, f := range files {
		before := len(faults)
		for _, found := range all {
			if found.File == i {
				faults = append(faults, f.fault(found))
			}
		}
		if len(faults) > before {
			faults = append(faults, f.otherReading()...)
		}
	}
	return faults
}

func (c testCase) sayNotes(files []file, ofRun []fault) {
	var notes manifest.Faults
	for _, f := range files {
		notes = append(notes, f.notes...)
	}
	for _, note := range ofRun {
		notes = append(notes, files[note.File].fault(note))
	}
	for _, note := range notes {
		c.detail("note: " + note.Error())
	}
}

func (c testCase) report(files []file, got outcome) (verdict, error) {
	switch {
	case got.Error != "":
		return wrong, Refusal(c.Place(got.Error))
	case got.Failure != nil:
		lines := []string{c.Place(got.Failure.Text)}
		if got.Failure.File >= 0 {
			lines = append(lines, files[got.Failure.File].fault(fault{Row: got.Failure.Row, Column: -1, Text: "the job had just read this row"}).Error())
		}
		c.say("FAIL", c.dir, lines...)
		return crashed, nil
	case c.Update:
		return passed, c.update(files[len(c.job.Inputs):], got)
	}
	return c.judge(files[len(c.job.Inputs):], got)
}

func (c testCase) read() ([]file, error) {
	entries, err := os.ReadDir(c.dir)
	if err != nil {
		return nil, err
	}
	var present []string
	for _, entry := range entries {
		present = append(present, entry.Name())
	}
	names, faults := c.job.choose(c.dir, present, c.Update)
	if len(faults) > 0 {
		return nil, faults
	}
	var files []file
	for i, t := range c.job.all() {
		f := file{path: filepath.Join(c.dir, names[i]), table: t}
		if t.isRead() || !c.Update { // an update replaces also a file that cannot be read
			f, err = load(t, f.path)
		}
		if found, ok := errors.AsType[*manifest.Fault](err); ok {
			faults, err = slices.Concat(faults, manifest.Faults{found}, f.otherReading()), nil
		}
		if f.isInDoubt && c.Update {
			faults = slices.Concat(faults, f.notes[:1], manifest.Faults{{File: f.path, Text: "--update saves no result of a file that may be misread"}}, f.otherReading())
		}
		files = append(files, f)
	}
	hasRows := slices.ContainsFunc(files, func(f file) bool { return len(f.rows) > 0 })
	switch {
	case len(faults) > 0:
		return nil, faults
	case !hasRows && !(c.Update && len(c.job.Inputs) == 0):
		return nil, manifest.Faults{{File: c.dir, Text: "no file has a row, so the case would test nothing: add rows to an input"}}
	}
	return files, nil
}

func load(t table, path string) (file, error) {
	if info, err := os.Stat(path); err == nil && (!info.Mode().IsRegular() || info.Size() > largestFile) {
		return file{}, &manifest.Fault{File: path, Text: fmt.Sprintf("must be a file of at most %d MiB", largestFile>>20)}
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return file{}, &manifest.Fault{File: path, Text: errors.Unwrap(err).Error()}
	}
	return readFile(t, path, data)
}

func (c testCase) judge(expected []file, got outcome) (verdict, error) {
	v, compared := passed, 0
	for i, f := range expected {
		compared += len(got.Results[i])
		d := compare(got.Expected[i], got.Results[i]).excusing(f.emptyLines)
		if d.isEmpty() {
			continue
		}
		if v == passed {
			c.say("FAIL", c.dir)
		}
		v = different
		c.detail(fmt.Sprintf("%s: %d missing, %d unexpected (the job wrote %s)", filepath.Base(f.path), len(d.missing), len(d.unexpected), counted(len(got.Results[i]), "row")))
		if c.result != nil {
			c.result.Differences = append(c.result.Differences, d.first(f))
		}
		if err := d.write(c.Out, f.table.Columns); err != nil {
			return wrong, err
		}
	}
	if v == passed {
		c.say("ok", fmt.Sprintf("%s (%s)", c.dir, counted(compared, "row")))
	}
	return v, nil
}

// update follows no link out of the case's directory.
func (c testCase) update(expected []file, got outcome) error {
	root, err := os.OpenRoot(c.dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for i, f := range expected {
		t := rows.Table{Columns: f.table.Columns, Rows: sorted(got.Results[i])}
		write := func(w io.Writer) error { return writeExpectedCSV(w, t) }
		if filepath.Ext(f.path) == ".jsonl" {
			write = t.WriteJSONLines
		}
		var text bytes.Buffer
		if err := write(&text); err != nil {
			return err
		}
		name, verb := filepath.Base(f.path), "same"
		if before, err := root.ReadFile(name); err != nil || !bytes.Equal(before, text.Bytes()) {
			if err := root.WriteFile(name, text.Bytes(), 0o644); err != nil {
				return fmt.Errorf("write %s: %w", f.path, errors.Unwrap(err))
			}
			verb = "wrote"
		}
		c.say(verb, fmt.Sprintf("%s (%s)", f.path, counted(len(t.Rows), "row")))
	}
	return nil
}

// writeExpectedCSV spells out a row that has only NULLs, which an empty line would not stand for. Such rows are sorted first.
func writeExpectedCSV(w io.Writer, t rows.Table) error {
	var text strings.Builder
	nulls := len(t.Rows)
	t.Rows = slices.DeleteFunc(slices.Clone(t.Rows), hasOnlyNulls)
	if err := t.WriteCSV(&text); err != nil {
		return err
	}
	names, others, _ := strings.Cut(text.String(), "\n")
	row := strings.Join(slices.Repeat([]string{`\N`}, len(t.Columns)), ",") + "\n"
	_, err := io.WriteString(w, names+"\n"+strings.Repeat(row, nulls-len(t.Rows))+others)
	return err
}

func (t Test) say(verdict, subject string, details ...string) {
	fmt.Fprintf(t.Out, "%-5s %s\n", verdict, printable.Line(subject))
	for _, line := range details {
		t.detail(line)
	}
}

func (t Test) detail(line string) {
	fmt.Fprintln(t.Out, "     ", printable.Line(line))
	if t.result != nil {
		t.result.Details = append(t.result.Details, line)
	}
}
