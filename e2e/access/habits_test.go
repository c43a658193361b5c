package access

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/cli"
)

// declare writes manifests of the tenant acme with a label, and returns their file.
func (v *vendor) declare(team string, names ...string) string {
	v.t.Helper()
	var text strings.Builder
	for _, name := range names {
		text.WriteString("---\n" + read(v.t, v.manifest(fmt.Sprintf("%s, tenant: acme, labels: {team: %s}", name, team), "cluster: acme-1")))
	}
	file := filepath.Join(v.t.TempDir(), "jobs.yaml")
	check(v.t, os.WriteFile(file, []byte(text.String()), 0o600))

	return file
}

func (v *vendor) prints(line, want string) {
	v.t.Helper()
	if got := v.must(v.root, line); got != want {
		v.t.Errorf("waterwheel %s:\n%s\nwant:\n%s", line, got, want)
	}
}

func TestLabelsChooseJobs(t *testing.T) {
	v := newShop(t)
	v.must(v.root, "apply -f "+v.declare("ads", "a", "b"))
	v.prints("get jobs -A -o name", "job/a\njob/acme-job\njob/b\njob/globex-job\n")
	v.prints("get jobs -A -l !team -o name", "job/acme-job\njob/globex-job\n")
	v.prints("get jobs -A -l team=web", "No jobs match -l team=web\n")
	v.says(v.root, "get jobs -A", "\nglobex   globex-job   Pending")
	v.prints("suspend job a --tenant acme", "job/a suspending\n")
	v.refused(v.root, "suspend b --tenant acme --dry-run", "spec.state: running -> suspended")
	v.prints("suspend -l team=ads --tenant acme", "job/a is already suspended\njob/b suspending\n")
	v.refused(v.root, "resume job/c job/b --tenant acme", "job/b resuming\nerror: no job \"c\"")
	v.refused(v.root, "resume -l team=web --tenant acme", "no job of tenant acme matches")
	v.refused(v.root, "delete jobs -l team=ads --tenant acme", "this would delete 2 jobs")
	v.prints("delete -f "+v.declare("ads", "a", "c")+" --ignore-not-found", "job/a deleting\n"+wayBack("a"))
}

func wayBack(job string) string {
	return "To bring it back within 30 days: `waterwheel undelete " + job + " --tenant acme`\n"
}

func TestANameOfTwoTenantsIsPrintedWithThem(t *testing.T) {
	v := newShop(t)
	v.must(v.root, "apply -f "+v.declare("ads", "globex-job"))
	v.prints("get jobs -A -o name", "job/acme-job\njob/acme/globex-job\njob/globex/globex-job\n")
	v.refused(v.root, "delete job/globex/globex-job --tenant acme", "globex/globex-job")
}

func TestPruneDeletesOnlyWhatMatchesAndIsNotDeclared(t *testing.T) {
	v := newShop(t)
	v.must(v.root, "apply -f "+v.declare("ads", "a", "b", "c", "d", "e"))
	prune := func(names ...string) string { return "apply --prune -l team=ads -f " + v.declare("ads", names...) }
	v.refused(v.root, "apply --prune -f "+v.declare("ads", "a"), "--prune needs -l")
	v.refused(v.root, "apply --prune -l team=ads -f "+v.declare("web", "a"), "no manifest matches")
	v.refused(v.root, prune("a", "new"), "nothing was changed: this would delete 4 jobs")
	v.refused(v.root, prune("a", "b", "c", "d", "Wrong"), "No job was pruned")
	v.refused(v.root, prune("a", "b", "c", "d")+" --dry-run", "job/e would be deleted")
	v.prints("get jobs --tenant acme -l team -o name", "job/a\njob/b\njob/c\njob/d\njob/e\n")
	v.prints(prune("a", "b", "c")+" -f "+v.declare("web", "d"),
		"job/d skipped: it does not match -l team=ads\njob/a unchanged\njob/b unchanged\njob/c unchanged\njob/e deleting\n"+wayBack("e"))
	v.prints(prune("a")+" --yes", "job/a unchanged\njob/b deleting\njob/c deleting\njob/d deleting\n"+
		"To bring one back within 30 days: `waterwheel undelete NAME`. `waterwheel get jobs --deleted` names their savepoints.\n")
	if out := v.must(v.root, "get job acme-job --tenant acme"); strings.Contains(out, "Deleting") {
		t.Errorf("a job without the label: %s", out)
	}
}

// editor sets an editor that runs one script of sed each time that it is opened. It returns what the editor was shown.
func editor(t *testing.T, scripts ...string) (shown func(round int) string) {
	t.Helper()
	dir := t.TempDir()
	for i, script := range scripts {
		check(t, os.WriteFile(filepath.Join(dir, fmt.Sprint("sed", i)), []byte(script), 0o600))
	}
	program := `n=$(ls DIR | grep -c shown); cp "$1" DIR/shown$n; sed -f DIR/sed$n DIR/shown$n > "$1.new" && mv "$1.new" "$1"`
	check(t, os.WriteFile(filepath.Join(dir, "edit"), []byte(strings.ReplaceAll(program, "DIR", dir)), 0o600))
	t.Setenv("WATERWHEEL_EDITOR", "sh "+filepath.Join(dir, "edit"))
	t.Setenv("TMPDIR", t.TempDir())

	return func(round int) string { return read(t, filepath.Join(dir, fmt.Sprint("shown", round))) }
}

func TestEditOpensTheFileAgainUntilItIsRight(t *testing.T) {
	v := newShop(t)
	shown := editor(t, "s/parallelism: 1/paralelism: 2000 # mine/", "s/paralelism:/parallelism:/", "s/: 2000/: 3/")
	v.prints("edit job acme-job --tenant acme", "job/acme-job configured\n")
	v.says(v.root, "get job acme-job --tenant acme -o yaml", "parallelism: 3")
	for round, want := range map[int]string{1: "unknown field", 2: "must be"} {
		var line, col int
		lines := strings.Split(shown(round), "\n")
		_, err := fmt.Sscanf(lines[1], "#> line %d:%d:", &line, &col)
		if err != nil || !strings.Contains(lines[1], want) || !strings.Contains(lines[line-1], "2000 # mine") {
			t.Errorf("round %d: %v\n%s", round, err, shown(round))
		}
	}
	editor(t, "")
	v.prints("edit acme-job --tenant acme", "job/acme-job was not changed\n")
	if left, _ := filepath.Glob(filepath.Join(os.TempDir(), "waterwheel-*")); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestEditLosesNothing(t *testing.T) {
	v := newShop(t)
	for want, scripts := range map[string][]string{
		"must be":         {"s/parallelism: 1/parallelism: 2000 # mine/", ""},
		"renames nothing": {"s/name: acme-job/name: other # mine/", ""},
		"editor":          {"s/parallelism: 1/parallelism: 2000 # mine/", "no script"},
	} {
		editor(t, scripts...)
		said := v.refused(v.root, "edit acme-job --tenant acme", want)
		if file := regexp.MustCompile(`apply -f (\S+)`).FindStringSubmatch(said); file == nil || !strings.Contains(read(t, file[1]), "# mine") {
			t.Errorf("the text is not kept: %s", said)
		}
	}
}

func TestWatchAndWaitOutlastTheHub(t *testing.T) {
	v := newShop(t)
	t.Setenv("WATERWHEEL_CONFIG", v.root)
	ctx, stop := context.WithCancel(t.Context())
	start := func(line string) (*lockedBuffer, chan error) {
		out, ended, root := new(lockedBuffer), make(chan error, 1), cli.New("test")
		root.SetArgs(strings.Fields(line))
		root.SetOut(out)
		root.SetErr(out)
		go func() { ended <- root.ExecuteContext(ctx) }()

		return out, ended
	}
	rows, watched := start("get jobs -A -w -l team=ads")
	shows := func(row string) {
		eventually(t, row, func() bool { return regexp.MustCompile(row).MatchString(rows.String()) })
	}
	shows("TENANT")
	v.must(v.root, "apply -f "+v.declare("ads", "a"))
	shows(`acme +a +Pending`)
	v.stop()
	shows("the hub does not answer")
	v.start()
	v.must(v.root, "apply -f "+v.declare("web", "a"))
	shows(`acme +a +Gone`)
	_, waited := start("wait job/a --tenant acme --for deleted --timeout 5m")
	v.must(v.root, "delete job a --tenant acme --policy orphan")
	v.must(v.root, "cluster remove acme-1 --force")
	check(t, <-waited)
	stop()
	if err := <-watched; ctx.Err() == nil || strings.Contains(rows.String(), "acme-job") {
		t.Errorf("%v: %s", err, rows)
	}
}
