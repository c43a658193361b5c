//go:build e2e && !kind

package suite

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// sqlCases is a copy of testdata/sqlcases, for the Flink under test.
type sqlCases struct{ dir string }

func newSQLCases(t *testing.T) sqlCases {
	t.Helper()
	t.Parallel()
	c := sqlCases{t.TempDir()}
	framework.Must(t, os.CopyFS(c.dir, os.DirFS("testdata/sqlcases")))
	for _, manifest := range []string{"nexmark.yaml", "order.yaml"} {
		c.replace(t, manifest, `flinkVersion: "2.3"`, `flinkVersion: "`+flinkVersion+`"`)
	}
	return c
}

func (c sqlCases) replace(t *testing.T, file, from, to string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(c.dir, file))
	if err != nil || !strings.Contains(string(text), from) {
		t.Fatalf("%s lacks %q (%v)", file, from, err)
	}
	c.write(t, file, strings.Replace(string(text), from, to, 1))
}

func (c sqlCases) write(t *testing.T, file, text string) {
	t.Helper()
	path := filepath.Join(c.dir, file)
	framework.Must(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)))
}

func (c sqlCases) copyCase(t *testing.T, from, to string) {
	t.Helper()
	framework.Must(t, os.CopyFS(filepath.Join(c.dir, to), os.DirFS(filepath.Join(c.dir, from))))
}

// test runs the command without a context, in a time zone that no job has. White space in what it prints does not count.
func (c sqlCases) test(t *testing.T, code int, args string, wanted ...string) {
	t.Helper()
	cmd := exec.CommandContext(framework.Context(t), filepath.Join(bin, "waterwheel"), strings.Fields("test "+args)...)
	cmd.Dir, cmd.Env = c.dir, append(os.Environ(), "TZ=America/St_Johns", "WATERWHEEL_CONFIG="+filepath.Join(c.dir, "none"))
	out, err := cmd.CombinedOutput()
	if got := cmd.ProcessState.ExitCode(); got != code {
		t.Errorf("test %s: exit code %d (%v), want %d:\n%s", args, got, err, code, out)
	}
	for _, want := range wanted {
		if !strings.Contains(strings.Join(strings.Fields(string(out)), " "), want) {
			t.Errorf("test %s: want %q in:\n%s", args, want, out)
		}
	}
}

func TestSQLCases(t *testing.T) {
	c := newSQLCases(t)
	for query, row := range map[string][2]string{"q5": {"11,1,", "11,2,"}, "q7": {"10,150,", "10,999,"}, "q8": {"Cy", "Bob"}, "q11": {"3,1,", "3,2,"}} {
		c.copyCase(t, "tests/nexmark/auctions", "tests/nexmark/"+query)
		c.replace(t, "tests/nexmark/"+query+"/"+query+".expected.csv", row[0], row[1])
	}
	c.test(t, 1, "-f .",
		"ok tests/nexmark/auctions (24 rows)",
		"FAIL tests/nexmark/q5 q5.expected.csv: 1 missing, 1 unexpected",
		"FAIL tests/nexmark/q7 q7.expected.csv: 1 missing, 1 unexpected (the job wrote 3 rows) auction price bidder ts "+
			"unexpected 10 150 1 2025-01-01 10:00:05 missing 10 999 1 2025-01-01 10:00:05",
		"FAIL tests/nexmark/q8 q8.expected.csv: 1 missing, 1 unexpected",
		"FAIL tests/nexmark/q11 q11.expected.csv: 1 missing, 1 unexpected",
		"job/order: note: the job sets a TTL",
		"ok tests/order/changes", "ok tests/order/late",
		"4 of 7 failed")
}
