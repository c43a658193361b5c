package sql_test

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

func FuzzParse(f *testing.F) {
	for _, seed := range []string{
		"CREATE TABLE t (a INT) WITH ('connector' = 'jdbc', 'password' = '$(PASSWORD)');\nINSERT INTO t SELECT 1",
		"SET 'a' = 'it''s'; SET b = c -- d\n; RESET 'a'; RESET; INSERT INTO t /*+ OPTIONS('k' = 'v') */ VALUES ($(N), '$$(N)')",
		"EXECUTE STATEMENT SET BEGIN INSERT INTO `a``b` SELECT 1e+3; END; SHOW TABLES; SELECT 1; QUIT;",
		"ADD JAR 'file:///a.jar'; CREATE FUNCTION f AS 'F' USING JAR 's3://b/f.jar'; CREATE TABLE c AS SELECT f(1) // e",
		"\uFEFFINSERT\u00a0INTO t WITH ('j' = 'a.B required u=$(U) p=\"$(P)\";') /* open",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		script := sql.Parse(text)
		lines := strings.Split(text, "\n")
		within := func(p sql.Position) {
			if p.Line < 1 || p.Line > len(lines) || p.Column < 1 || p.Column > 1+len(lines[p.Line-1]) {
				t.Fatalf("%s is outside of the text", p)
			}
		}
		for _, fault := range script.Faults {
			within(fault.Position)
		}
		inserts, size := false, 0
		for _, step := range script.Steps {
			within(step.Position)
			inserts = inserts || step.Do == sql.Insert
			size += len(step.Meaning())
		}
		if !inserts && len(script.Faults) == 0 {
			t.Fatal("a script without an INSERT has no fault")
		}
		if size > 3*len(text) || len(script.Faults) > 2*len(text)+1 {
			t.Fatalf("%d bytes of meanings and %d faults from %d bytes", size, len(script.Faults), len(text))
		}
		if !json.Valid([]byte(script.Argument())) {
			t.Fatalf("the runner's argument is no JSON: %s", script.Argument())
		}
		if len(script.Faults) > 0 || !utf8.ValidString(text) {
			return
		}
		// What Flink gets as one statement is one statement: nothing hides in it.
		for _, step := range script.Steps {
			if step.Do != sql.Insert && step.Do != sql.Run {
				continue
			}
			if again := sql.Parse(step.Text()).Steps; len(again) != 1 || again[0].Do != step.Do {
				t.Fatalf("the statement %q is read again as %+v", step.Text(), again)
			}
		}
	})
}
