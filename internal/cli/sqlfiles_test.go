package cli

import (
	"os"
	"strings"
	"testing"
)

func TestAFaultIsInItsSQLFile(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Mkdir("jobs", 0o755); err != nil {
		t.Fatal(err)
	}
	const head = "apiVersion: waterwheel.dev/v1\nkind: Job\nmetadata: {name: sums}\nspec:\n  flinkVersion: \"2.3\"\n"
	files := map[string]string{
		"good.sql": "\ufeffCREATE TABLE a (n INT)", "wrong.sql": "-- saved with CR\r\r  DELETE FROM a;\r", "open.sql": "SELECT 'a", "key": "a secret",
		"jobs/own.sql": "\nDELETE FROM a;",
	}
	for spec, want := range map[string]string{
		"  sqlFiles: [../good.sql, ../wrong.sql]\n":                             "wrong.sql:3:3: ",
		"  sqlFiles: [../good.sql]\n  sqlFile: own.sql\n":                       "jobs/own.sql:2:1: ",
		"  sqlFiles: [../good.sql]\n  sql: |\n    USE b;\n    DELETE FROM a;\n": "jobs/job.yaml:9:5: ",
		"  sqlFiles: [../open.sql, ../good.sql]\n":                              "open.sql:1:8: this quote or comment has no end",
		"  sqlFiles: [../good.sql, ../jobs/../good.sql]\n":                      "is named twice",
		"  sqlFiles: [../key]\n":                                                `spec.sqlFiles[0]: "../key": must end in .sql`,
		"  sqlFiles: [../none.sql]\n":                                           "none.sql: no such file",
		"  sql:\u00a0a\n":                                                       "jobs/job.yaml:6:7: this is a no-break space",
	} {
		files["jobs/job.yaml"] = head + spec
		for name, text := range files {
			if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		var out strings.Builder
		root := New("test", TestCommand(nil))
		root.SetOut(&out)
		root.SetErr(&out)
		if code := execute(t.Context(), root, []string{"test", "-f", "jobs"}); code != ExitUsage || !strings.Contains(out.String(), want) {
			t.Errorf("%s\ngives the exit code %d and\n%s\nwant %q", spec, code, out.String(), want)
		}
	}
}
