package flink

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// HasUnusedDeclarations reports whether the job leaves a part of its SQL files out. An older agent runs all of them.
func (s Spec) HasUnusedDeclarations() bool {
	return sql.FilesOf(s.SQL) != nil && len(sql.Parse(s.SQL).Unused) > 0
}

// IsBatch reports whether the spec or its SQL makes the job a batch job. Such a job saves no state.
func (s Spec) IsBatch() bool {
	return strings.EqualFold(strings.TrimSpace(s.setting("execution.runtime-mode")), "BATCH")
}

// SQLWarnings are about statements that run, and give wrong rows without an error.
func SQLWarnings(text string) (warnings []string) {
	if !strings.Contains(strings.ToUpper(text), "TO_TIMESTAMP") {
		return nil
	}
	found := sql.Parse(text).DroppedOffsets()
	for _, at := range found[:min(len(found), maxStatementFaults)] {
		warnings = append(warnings, fmt.Sprintf("spec.sql: %s: Flink drops the offset that this pattern reads, so the time can be wrong by hours. "+
			"Write TO_TIMESTAMP_LTZ(UNIX_TIMESTAMP(text, pattern), 0), which is right to the second. "+
			"`waterwheel discover` writes a column that keeps the milliseconds too.", at))
	}
	return warnings
}

// WithMissingConnectors is spec.connectors with the known ones that the job's tables name, and that nothing else in its spec can
// bring; nil: none is missing.
func (s Spec) WithMissingConnectors() []string {
	var missing []string
	if s.Image != "" || len(s.Jar.Libraries) > 0 {
		return nil
	}
	has := connector.Canonical(s.Connectors)
	add := func(name string) {
		c, isKnown := connector.Find(name)
		if isKnown && slices.Contains(c.Versions(), s.FlinkVersion) && !slices.Contains(has, c.Name) && !slices.Contains(missing, c.Name) {
			missing = append(missing, c.Name)
		}
	}
	for _, l := range sql.Parse(s.SQL).Literals {
		switch {
		case slices.Contains([]string{"connector", "type", "format", "key.format", "value.format"}, l.Name):
			add(l.Text)
		case l.Name == "url" && strings.HasPrefix(l.Text, "jdbc:mysql:") && !slices.Contains(has, "mysql-cdc"):
			add("mysql-driver")
		}
	}
	if len(missing) == 0 {
		return nil
	}
	return slices.Concat(s.Connectors, missing)
}

// StatementLines has the line at which each statement of a script begins. Two scripts of one meaning have as many.
func StatementLines(text string) (lines []int32) {
	for _, step := range SQLSteps(text) {
		if step.Do != sql.Set {
			lines = append(lines, int32(step.Line))
		}
	}
	return lines
}

// MovedLines are lines of statements, separated by commas, in a later text of the same meaning. before has the lines of all
// statements in the earlier text. The result is empty if that is not known.
func MovedLines(lines string, before []int32, text string) string {
	now := StatementLines(text)
	var moved []string
	for number := range strings.SplitSeq(lines, ",") {
		i := slices.IndexFunc(before, func(line int32) bool { return strconv.Itoa(int(line)) == number })
		if i < 0 || len(now) != len(before) {
			return ""
		}
		moved = append(moved, strconv.Itoa(int(now[i])))
	}
	return strings.Join(moved, ",")
}
