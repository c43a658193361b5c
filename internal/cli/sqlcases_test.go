package cli

import (
	"os"
	"strings"
	"testing"
)

// None of these needs Flink. TestSQLCases in e2e/suite has those that do.
func TestWhatCannotBeTestedIsRefusedBeforeFlinkStarts(t *testing.T) {
	const head = "apiVersion: waterwheel.dev/v1\nkind: Job\nmetadata: {name: sums}\nspec:\n  flinkVersion: \"2.3\"\n"
	const withSQL = head + "  sql: INSERT INTO b SELECT * FROM a\n"
	t.Chdir(t.TempDir())
	for _, c := range []struct{ manifest, args, want string }{
		{head + "  jar: {uri: 'local:///a.jar'}\n", "", "job/sums: skipped, since it has no SQL\nerror: no job has spec.sql or spec.sqlFile"},
		{head + "  sqlFile: none.sql\n", "", "job.yaml:6:3: spec.sqlFile: none.sql: no such file"},
		{head + "  sql: |\n    INSERT INTO b SELECT * FROM a;\n    DELETE FROM a;\n", "", "job.yaml:8:5: "},
		{head + "  sql: |\n    ADD JAR 'file:///none/f.jar';\n    INSERT INTO b SELECT * FROM a\n", "", "job.yaml:7:5: a test cannot load file:///none/f.jar"},
		{strings.Replace(withSQL, "2.3", "1.9", 1), "", `job.yaml:5:3: spec.flinkVersion: "1.9"`},
		{strings.Replace(withSQL, "sums", "../sums", 1), "", "metadata.name"},
		{withSQL + "  jar: {libraries: [{file: f.jar}]}\n", "", "spec.jar.libraries[0].file: f.jar: does not exist"},
		{withSQL, "late", "late: is no directory"},
		{withSQL + "---\n" + withSQL, ".", "a case belongs to one job, but -f has 2 jobs with SQL"},
	} {
		if err := os.WriteFile("job.yaml", []byte(c.manifest), 0o644); err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		root := New("test", TestCommand(nil))
		root.SetOut(&out)
		root.SetErr(&out)
		if code := execute(t.Context(), root, strings.Fields("test -f job.yaml "+c.args)); code != ExitUsage || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s\ngives the exit code %d and\n%s\nwant %q", c.manifest, code, out.String(), c.want)
		}
	}
}
