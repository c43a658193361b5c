package sqlcases

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/rows"
)

// Test has the cases of one job.
type Test struct {
	Spec   flink.Spec // with valid SQL. A library's File is an absolute path
	Dir    string     // has a directory for each case
	Cases  []string   // directories to take instead
	Update bool       // writes the results into the expected files

	Runner   []byte                   // the jar of agent/launcher/sql
	Out      io.Writer                // gets the results
	Progress func(line string)        // is told what takes time, and how the test differs from the job
	Place    func(text string) string // turns places in spec.sql into those of a file
	Ended    func(Result)             // is told of each case; it may be nil

	result *Result // of the case that runs
}

// Result is what Out is told of a case, as data.
type Result struct {
	Dir         string
	Verdict     string // Passed, Updated, Different, Crashed or Wrong
	Details     []string
	Differences []Difference
}

// Difference has the first rows that an expected file has too many, and those that it lacks.
type Difference struct {
	File                string
	Missing, Unexpected rows.Table
}

// verdict is how a case has ended.
type verdict int

const (
	passed    verdict = iota // or updated
	different                // a table is not the expected one
	crashed                  // the job has failed
	wrong                    // a file cannot be read
)

// Counts are of cases, by their verdicts.
type Counts [wrong + 1]int

// Failed is how many cases have run and not passed.
func (c Counts) Failed() int { return c[different] + c[crashed] }

// Wrong is how many cases have not run because of their files.
func (c Counts) Wrong() int { return c[wrong] }

// Summary is the last line of a test. It is empty if the lines of the cases say everything.
func (c Counts) Summary(updated bool) string {
	var sentences []string
	if c.Failed()+c.Wrong() > 0 {
		sentences = append(sentences, fmt.Sprintf("%d of %d failed.", c.Failed()+c.Wrong(), c[passed]+c.Failed()+c.Wrong()))
	}
	if c[different] > 0 {
		sentences = append(sentences, "If the job's results are right, run this again with --update.")
	}
	if updated && c[passed] > 0 {
		sentences = append(sentences, "Read the expected files before you commit them.")
	}
	return strings.Join(sentences, " ")
}

// Refusal says why a job cannot be tested. It can have several lines.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// Run prints the result of each case.
func (t Test) Run(ctx context.Context, counts *Counts) error {
	dirs, err := t.directories()
	if err != nil {
		return err
	}
	p, job, err := t.plan(ctx)
	if err != nil {
		return err
	}
	defer p.stop()
	if len(dirs) == 0 {
		return Refusal(fmt.Sprintf("The job has no test yet. A case is a directory in %s. Create these files, with a line for each row:\n%s\n"+
			"With --update, this command writes the expected files from the job's results.", t.Dir, job.firstSteps(filepath.Join(t.Dir, "first"))))
	}
	for _, dir := range dirs {
		t.result = &Result{Dir: dir}
		v, err := testCase{Test: t, job: job, dir: dir}.run(ctx, p)
		if faults, ok := errors.AsType[manifest.Faults](err); ok {
			t.say("ERROR", dir, strings.Split(faults.Error(), "\n")...)
		} else if err != nil {
			return err
		}
		counts[v]++
		t.tellEnd(v)
	}
	return nil
}

func (t Test) tellEnd(v verdict) {
	t.result.Verdict = [...]string{"Passed", "Different", "Crashed", "Wrong"}[v]
	if v == passed && t.Update {
		t.result.Verdict = "Updated"
	}
	if t.Ended != nil {
		t.Ended(*t.result)
	}
}

func (t Test) directories() (dirs []string, _ error) {
	for _, dir := range t.Cases {
		if info, err := os.Stat(dir); err != nil || !info.IsDir() {
			return nil, Refusal(fmt.Sprintf("%s: is no directory: name the directory of a case, such as %s", dir, filepath.Join(t.Dir, "first")))
		}
		dirs = append(dirs, filepath.Clean(dir))
	}
	if len(dirs) > 0 {
		return dirs, nil
	}
	entries, err := os.ReadDir(t.Dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, entry := range entries {
		path := filepath.Join(t.Dir, entry.Name())
		switch info, err := os.Stat(path); {
		case isNote(entry.Name()), entry.Name() == clockFile:
		case err != nil:
			return nil, err
		case !info.IsDir():
			return nil, Refusal(fmt.Sprintf("%s: belongs to no case: move it into a directory, such as %s", path, filepath.Join(t.Dir, "first")))
		default:
			dirs = append(dirs, path)
		}
	}
	return dirs, nil
}

// connectorCheck has names of tables. See ConnectorCheck.java.
type connectorCheck struct{ Unchecked, WithoutGroup []string }

func (c connectorCheck) notes() (notes []string) {
	if len(c.Unchecked) > 0 {
		notes = append(notes, "no connector has checked the options of "+strings.Join(c.Unchecked, ", ")+". `waterwheel diff --check` does that")
	}
	for _, name := range c.WithoutGroup {
		notes = append(notes, "the job cannot start until the table "+name+" has 'properties.group.id', or a 'scan.startup.mode' such as 'earliest-offset'")
	}
	return notes
}

// plan starts Flink, which answers the script with its tables.
func (t Test) plan(ctx context.Context) (*process, tables, error) {
	var answer struct {
		tables
		connectorCheck

		Error string
	}
	s, err := scriptOf(t.Spec)
	if err != nil {
		return nil, answer.tables, err
	}
	if s.Clock, err = readClock(t.Dir); err != nil {
		return nil, answer.tables, err
	}
	libraries, err := t.libraries(s)
	if err != nil {
		return nil, answer.tables, err
	}
	m, err := prepare(ctx, t.Spec, libraries, t.Progress)
	if err != nil {
		return nil, answer.tables, err
	}
	for _, note := range s.notes() {
		t.Progress("note: " + note)
	}
	t.Progress("starting Flink " + m.version)
	p, err := m.start(ctx, t.Runner)
	if err != nil {
		return nil, answer.tables, err
	}
	if err := p.ask(ctx, s, &answer); err != nil || answer.Error == "" {
		for _, note := range answer.notes() {
			t.Progress("note: " + note)
		}
		return p, answer.tables, err
	}
	p.stop()
	lines := []string{t.Place(answer.Error)}
	for _, uri := range m.lacking {
		lines = append(lines, "A test cannot load the library "+uri+". If the job needs it, save it beside the manifest and name it with file: in spec.jar.libraries.")
	}
	return nil, answer.tables, Refusal(strings.Join(lines, "\n"))
}

// libraries are those that the script needs. One that a statement loads itself must be a file of this machine.
func (t Test) libraries(s script) (all []flink.Library, _ error) {
	if s.needsLibraries() {
		all = append(all, t.Spec.Jar.Libraries...)
	}
	for _, step := range s.Steps {
		for _, address := range sql.Jars(step.Resolved(s.Variables)) {
			path := strings.TrimPrefix(address, "file://")
			if _, err := os.Stat(path); err != nil || !filepath.IsAbs(path) {
				return nil, Refusal(t.Place(fmt.Sprintf("spec.sql: %s: a test cannot load %s, which is no file of this machine. "+
					"Name the jar with file: in spec.jar.libraries instead", step.Position, address)))
			}
			all = append(all, flink.Library{File: path})
		}
	}
	return all, nil
}
