package flink

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/option"
	"github.com/waterwheel-io/waterwheel/flink/secret"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// SQLRunner is the class that runs the statements of a job without a jar, see agent/launcher/sql.
const SQLRunner = "dev.waterwheel.sql.Sql"

// maxStatementFaults is how many faults of one text are told at once.
const maxStatementFaults = 20

// statements checks what can be known without Flink. Each remedy begins with the place in the text.
func (f *faults) statements(s Spec) {
	const field = "spec.sql"
	switch {
	case len(s.SQLFiles) > 0:
		f.add("spec.sqlFiles", s.SQLFiles[0], "is read by the command line alone: send the texts as sql")
		return
	case s.SQLFile != "" && s.SQL != "":
		f.add("spec.sqlFile", s.SQLFile, "must not be set with spec.sql: remove one of them")
		return
	case s.SQLFile != "":
		f.add("spec.sqlFile", s.SQLFile, "is read by the command line alone: send the text as sql")
		return
	case s.Jar.URI != "" || s.Jar.File != "" || s.Jar.SHA256 != "" || s.Jar.EntryClass != "" || len(s.Jar.Args) > 0:
		f.add("spec.jar", s.Jar.URI, "must not be set with spec.sql: remove uri, entryClass and args, or sql")
	}
	f.libraries(s.Jar)
	if !f.manyLines(field, s.SQL) {
		return
	}
	script := readScript(s.SQL)
	found := f.nested()
	for _, fault := range script.Faults {
		found.add(field, "", fault.String()+": "+fault.Remedy)
	}
	for _, l := range slices.Concat(script.Literals, script.UnusedLiterals) {
		found.statementText(s, l)
	}
	for _, at := range script.FunctionsInPython() {
		if mayBringPython := s.Image != "" || len(s.Jar.Libraries) > 0; !mayBringPython && !f.taken {
			found.idleAt(at, "a job with spec.sql cannot run a function in Python: write it in Java, or write the job in spec.python")
		}
	}
	for _, step := range script.Steps {
		if step.Do != sql.Set || f.taken || option.Missing(s.FlinkVersion, step.Key) { // a script for another version gets a note
			continue
		}
		if why := withoutEffect(s.FlinkVersion, step.Key, braces.ReplaceAllString(step.Text(), ""), option.Of(step.Key)); why != "" {
			found.idleAt(step.Position, fmt.Sprintf("the option '%s': %s", shortened(step.Key), why))
		}
	}
	for _, name := range script.Variables() {
		switch {
		case name == EnvFiles && len(s.Files) == 0:
			found.add(field, FilesDir, "the job has no files: add them to spec.files")
		case name != EnvFiles && name != EnvTerm && IsOwnVariable(name):
			found.add(field, "$("+name+")", "is set by Waterwheel: choose another name")
		}
	}
	f.list = append(f.list, found.list[:min(len(found.list), maxStatementFaults)]...)
}

// manyLines refuses what is no text.
func (f *faults) manyLines(field, value string) bool {
	for i, line := range strings.Split(strings.ReplaceAll(value, "\r\n", "\n"), "\n") {
		if hasControls(line) {
			remedy := "must be UTF-8 without control characters"
			if strings.Contains(line, "\r") {
				remedy = "has a CR without an LF: end each line with LF, or with CR and LF"
			}
			f.add(field, "", fmt.Sprintf("line %d, column 1: %s", i+1, remedy))
			return false
		}
	}
	return true
}

// statementText refuses secrets in quotes and comments, and variables that are written as in a shell.
func (f *faults) statementText(s Spec, l sql.Literal) {
	if f.taken {
		return
	}
	what := secret.InProse(l.Text)
	if l.Name != "" {
		what = secret.InOption(l.Name, l.Text)
	}
	if what != "" && !f.excused(strings.TrimSpace(l.Text)) {
		f.add("spec.sql", "", fmt.Sprintf("%s: looks like %s: the hub stores no readable secrets. Write $(VARIABLE). %s", l.Position, what, sealRemedy))
		return
	}
	for _, name := range braces.FindAllStringSubmatch(l.Text, -1) {
		inOption := l.Name != "" && !strings.HasPrefix(l.Name, "debezium.") // Debezium has such gaps of its own
		if !l.Comment && (inOption || slices.ContainsFunc(s.Env, func(v Variable) bool { return v.Name == name[1] })) {
			f.idleAt(l.Position, fmt.Sprintf("${%s} is not replaced: write $(%[1]s)", name[1]))
		}
	}
}

// idleAt is idle for a place in SQL. The fault stays the same when its line moves.
func (f *faults) idleAt(at sql.Position, remedy string) {
	if !f.excused(remedy) {
		f.add("spec.sql", "", at.String()+": "+remedy)
	}
}

// gap begins a variable of a shell or a template.
var gap = regexp.MustCompile(`\$\{([\w.]{1,100})`)

// Notes are sentences about the parts of a valid spec that have no effect or burden Kafka, and about its plain passwords.
func Notes(s Spec) []string {
	notes := append(statementNotes(s), transactionalIDNotes(s)...)
	for _, v := range s.PlainPasswords() {
		notes = append(notes, plainPasswordWarning(v.Name)+".")
	}
	return notes
}

func statementNotes(s Spec) []string {
	if s.SQL == "" {
		return nil
	}
	script := readScript(s.SQL)
	notes := script.Notes
	for key, step := range script.options {
		if option.Missing(s.FlinkVersion, key) || len(option.Resembling(s.FlinkVersion, key)) > 0 {
			notes = append(notes, sql.Fault{Position: step.Position, Remedy: fmt.Sprintf("Flink %s has no option '%s'", s.FlinkVersion, shortened(key))})
		}
	}
	for _, l := range script.Literals {
		if name := gap.FindStringSubmatch(l.Text); name != nil && !l.Comment {
			notes = append(notes, sql.Fault{Position: l.Position, Remedy: fmt.Sprintf("${%s} is not replaced: for an environment variable write $(NAME)", name[1])})
		}
	}
	slices.SortStableFunc(notes, func(a, b sql.Fault) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
	var out []string
	for i, n := range notes {
		if i == maxStatementFaults {
			return append(out, fmt.Sprintf("spec.sql: %d more notes.", len(notes)-i))
		}
		out = append(out, fmt.Sprintf("spec.sql, line %d: %s.", n.Line, n.Remedy))
	}
	return out
}

func shortened(key string) string {
	if len(key) > 100 || credentialIn(key) != "" {
		return masked(key)
	}
	return key
}

// changedLines are the lines that two texts do not begin or end with alike.
func changedLines(before, after string) (was, is string) {
	a, b := strings.Split(before, "\n"), strings.Split(after, "\n")
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	return strings.Join(a, "\n"), strings.Join(b, "\n")
}
