package flink

import (
	"strings"
	"testing"
)

func TestSQLNeedsANewRunOnlyForAnotherMeaning(t *testing.T) {
	const text = `SET 'table.exec.state.ttl' = '1 h'; SET 'a' = '$(A)';
CREATE TABLE t (a INT) WITH ('connector' = 'print');
INSERT INTO t SELECT a + 1.5e-3, x'0A', 'b c', n$(N) FROM u /*+ OPTIONS('k' = 'v') */
WHERE a <= 2;`
	for _, c := range []struct {
		from, to string
		same     bool
	}{
		{"\n", "\r\n\r\n", true},
		{"\n", " -- it's; new\n", true},
		{" FROM ", "/* b */from\n\t", true},
		{" = ", "=", true},
		{"a + 1", "a+1", true},
		{"(a INT)", "(\n  a int\n)", true},
		{"2;", "2", true},
		{"2;", "2; SHOW TABLES;", true},
		{"SET 'table.exec.state.ttl' = '1 h'; SET 'a' = '$(A)';", "set a=$(A); set table.exec.state.ttl=60min;", true},
		{"1 h", "2 h", false},
		{"$(A)", "$$(A)", false},
		{"'b c'", "'b  c'", false},
		{"'v'", "'w'", false},
		{"/*+", "/*", false},
		{"FROM u", "FROM U", false},
		{"WHERE", "-- WHERE", false},
		{"<=", "< =", false},
		{"1.5", "1 .5", false},
		{"e-3", "e- 3", false},
		{"x'", "x '", false},
		{"n$", "n $", false},
		{"2;", "2; CRATE;", false},
	} {
		a, b := withSQL(text), withSQL(strings.ReplaceAll(text, c.from, c.to))
		if SameRun(a, b) != c.same || SameRun(b, a) != c.same || SameRunAsWritten(a, b) {
			t.Errorf("%q to %q: want same = %t", c.from, c.to, c.same)
		}
	}
}

func TestAnotherSpellingNeedsNoNewRun(t *testing.T) {
	before := Default(withPython(program))
	before.TaskManager.Resources, before.Checkpointing.Interval = Resources{CPU: "0.5", Memory: "512Mi"}, "5s"
	before.FlinkConfiguration = map[string]string{"heartbeat.timeout": "1 min", "my.own": "1 min"}
	before.Env = []Variable{{Name: "A", Value: "1"}, {Name: "B"}}
	for _, c := range []struct {
		same bool
		edit func(*Spec)
	}{
		{true, func(s *Spec) { s.TaskManager.Resources = Resources{CPU: "500m", Memory: "0.5Gi"} }},
		{true, func(s *Spec) { s.Checkpointing.Interval = "5000ms" }},
		{true, func(s *Spec) { s.FlinkConfiguration["heartbeat.timeout"] = "60000" }},
		{true, func(s *Spec) { s.LogLevels = map[string]string{"root": "INFO"} }},
		{true, func(s *Spec) { s.Env[0], s.Env[1] = s.Env[1], s.Env[0] }},
		{true, func(s *Spec) { s.Python = strings.ReplaceAll(s.Python, "\n", "\r\n") }},
		{false, func(s *Spec) { s.TaskManager.Memory = "512M" }},
		{false, func(s *Spec) { s.FlinkConfiguration["my.own"] = "60000" }},
		{false, func(s *Spec) { s.FlinkConfiguration["pipeline.object-reuse"] = "false" }},
		{false, func(s *Spec) { s.Env = s.Env[:1] }},
	} {
		after := before.Clone()
		c.edit(&after)
		if SameRun(before, after) != c.same || SameRun(after, before) != c.same || SpecEqual(before, after) {
			t.Errorf("%v: want same = %t", Changes(before, after), c.same)
		}
	}
}

func TestAnOverrideOutlivesAnotherSpelling(t *testing.T) {
	s := validSpec()
	s.TaskManager.Memory = "0.5Gi"
	if got := s.Tuned([]Override{{Field: FieldTaskManagerMemory, Spec: "512Mi", Value: "704Mi"}}).TaskManager.Memory; got != "704Mi" {
		t.Errorf("the job runs with %s", got)
	}
}
