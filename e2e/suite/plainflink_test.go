//go:build e2e && !kind

package suite

import (
	"context"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/internal/example/compile"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

//go:embed testdata/Script.java
var scriptSource []byte

func TestSQLLeavesForPlainFlink(t *testing.T) {
	l := newLeaver(t, "", false)
	l.start(t)
	l.leave(t)
}

func TestSQLLeavesForPlainFlinkAfterAnEditOnRocksDB(t *testing.T) {
	l := newLeaver(t, ", state.backend.type: rocksdb, execution.checkpointing.data-inline-threshold: '0'", false)
	l.start(t)
	l.job.Spec.Parallelism = 2
	l.edit(t)
	l.leave(t)
}

func TestProgramLeavesForPlainFlinkAfterAnEdit(t *testing.T) {
	l := newLeaver(t, "", true)
	l.start(t)
	l.edit(t)
	l.leave(t)
}

// leaver is a job with a count, a window and a join, from files to files.
type leaver struct {
	env        *framework.Env
	job        *framework.Job
	dir        string // of its tables
	jar        string // empty: the job has SQL
	statements []string
}

func watchedTable(name, columns string) string {
	return fmt.Sprintf(`CREATE TABLE %s (%s) WITH ('connector' = 'filesystem', 'path' = '$(OUT)/%[1]s', 'format' = 'csv',
  'source.monitor-interval' = '200ms')`, name, columns)
}

func writtenTable(name, columns, format string) string {
	return fmt.Sprintf(`CREATE TABLE %s (%s) WITH ('connector' = 'filesystem', 'path' = '$(OUT)/%[1]s', 'format' = '%[3]s',
  'sink.rolling-policy.rollover-interval' = '1s', 'sink.rolling-policy.check-interval' = '1s')`, name, columns, format)
}

func newLeaver(t *testing.T, moreOptions string, asJar bool) *leaver {
	t.Helper()
	env := setup(t)
	l := &leaver{env: env, job: sqlJob(env, "leaver", "")}
	l.dir = env.Path(t, l.job.Output)
	// With two readers, the window closes on plain Flink only if the export has this option.
	l.job.Spec.Extra = "  flinkConfiguration: {table.exec.source.idle-timeout: 1s" + moreOptions + "}\n"
	if asJar {
		l.jar = jarOfClass(t, "Statements", statementsSource)
		l.job.Spec.Jar, l.job.Spec.SHA256, l.job.Spec.Class = "file://"+l.jar, "", "Statements"
	}
	l.prepend(
		watchedTable("clicks", "who STRING, sec BIGINT, t AS TO_TIMESTAMP_LTZ(sec * 1000, 3), WATERMARK FOR t AS t"),
		watchedTable("people", "who STRING, name STRING"),
		writtenTable("counts", "who STRING, n BIGINT", "debezium-json"),
		"INSERT INTO counts SELECT who, COUNT(*) FROM clicks GROUP BY who",
		writtenTable("windows", "who STRING, total BIGINT", "csv"),
		`INSERT INTO windows SELECT who, SUM(sec) FROM TABLE(TUMBLE(TABLE clicks, DESCRIPTOR(t), INTERVAL '1' MINUTE))
  GROUP BY who, window_start, window_end`,
		writtenTable("joined", "name STRING, sec BIGINT", "csv"),
		"INSERT INTO joined SELECT name, sec FROM clicks JOIN people ON clicks.who = people.who",
	)
	return l
}

func jarOfClass(t *testing.T, class string, source []byte) string {
	t.Helper()
	program := compile.Program{Name: strings.ToLower(class), Sources: fstest.MapFS{class + ".java": {Data: source}}}
	path, err := compile.Jar(t.Context(), program, compile.Options{FlinkLib: flinkLib})
	framework.Must(t, err)
	return path
}

func (l *leaver) prepend(statements ...string) {
	l.statements = slices.Concat(statements, l.statements)
	if l.jar == "" {
		l.job.Spec.SQL = strings.Join(l.statements, ";\n")
		return
	}
	l.job.Spec.Args = nil
	for _, statement := range l.statements {
		l.job.Spec.Args = append(l.job.Spec.Args, strings.NewReplacer("$(OUT)", l.job.Output, "\n", "").Replace(statement))
	}
}

// feed adds a file to a table in one step.
func (l *leaver) feed(t *testing.T, table, file, rows string) {
	t.Helper()
	draft := filepath.Join(l.dir, "draft")
	framework.Must(t, os.MkdirAll(filepath.Join(l.dir, table), 0o755))
	framework.Must(t, os.WriteFile(draft, []byte(rows), 0o644))
	framework.Must(t, os.Rename(draft, filepath.Join(l.dir, table, file)))
}

// await waits until a table has these rows, each once, and no other. Of a changelog it takes the rows that were added.
func (l *leaver) await(t *testing.T, ended <-chan struct{}, table string, want ...string) {
	t.Helper()
	asCSV := strings.NewReplacer(`{"before":null,"after":{"who":"`, "", `","n":`, ",", `},"op":"c"}`, "")
	framework.Eventually(t, fmt.Sprint(table, want), func(context.Context) error {
		select {
		case <-ended:
			t.Fatal("plain Flink has ended")
		default:
		}
		files, err := filepath.Glob(filepath.Join(l.dir, table, "part-*"))
		var rows []string
		for _, file := range files {
			text, err := os.ReadFile(file)
			framework.Must(t, err)
			rows = append(rows, strings.Fields(asCSV.Replace(string(text)))...)
		}
		rows = slices.DeleteFunc(rows, func(row string) bool { return strings.HasSuffix(row, `"op":"d"}`) })
		slices.Sort(rows)
		return framework.Unless(slices.Equal(rows, want), err, "it has %q", rows)
	})
}

func (l *leaver) start(t *testing.T) {
	t.Helper()
	l.feed(t, "clicks", "first", "b,1\na,2\na,3\n")
	l.feed(t, "people", "first", "a,Ann\n")
	l.job.Start(t)
	l.await(t, nil, "joined", "Ann,2", "Ann,3")
}

// edit adds a statement before the others, so that Flink would give all operators other ids.
func (l *leaver) edit(t *testing.T) {
	t.Helper()
	l.feed(t, "notes", "first", "x\n")
	l.prepend(watchedTable("notes", "note STRING"), writtenTable("copies", "note STRING", "csv"), "INSERT INTO copies SELECT note FROM notes")
	l.job.Upgrade(t)
	l.await(t, nil, "copies", "x")
}

func (l *leaver) leave(t *testing.T) {
	t.Helper()
	l.env.Run(t, "suspend", l.job.Name, "--wait", timeout)
	t.Log(l.env.Run(t, "snapshot", "export", l.job.Name, "--plain", "--to", l.job.Output+"/export", timeout))
	l.job.Delete(t, "cancel")
	framework.Must(t, os.RemoveAll(filepath.Join(l.env.Path(t, l.env.StateRoot), "default", l.job.Metadata.UID)))
	export := filepath.Join(l.dir, "moved")
	framework.Must(t, os.Rename(filepath.Join(l.dir, "export"), export))

	// The first files stay: a job that starts without its positions writes their rows twice.
	l.feed(t, "clicks", "second", "a,10\nb,20\nz,100\n")
	l.feed(t, "people", "second", "b,Bob\n")
	ended := l.continueFrom(t, export)
	l.await(t, ended, "counts", "a,1", "a,2", "a,3", "b,1", "b,2", "z,1")
	l.await(t, ended, "windows", "a,15", "b,21")
	l.await(t, ended, "joined", "Ann,10", "Ann,2", "Ann,3", "Bob,1", "Bob,20")
}

func (l *leaver) continueFrom(t *testing.T, export string) (ended <-chan struct{}) {
	t.Helper()
	if l.jar != "" {
		options, err := os.ReadFile(filepath.Join(export, "options.yaml"))
		framework.Must(t, err)
		return runPlainFlink(t, string(options), append([]string{"-s", export, "-c", "Statements", l.jar}, l.job.Spec.Args...))
	}
	script, err := os.ReadFile(filepath.Join(export, "job.sql"))
	framework.Must(t, err)
	t.Logf("job.sql:\n%s", script)
	if strings.Contains(string(script), l.dir) {
		t.Error("the script has the value of a variable")
	}
	filled := filepath.Join(l.dir, "filled.sql")
	framework.Must(t, os.WriteFile(filled, []byte(strings.ReplaceAll(string(script), "${OUT}", l.job.Output)), 0o644))
	return runPlainFlink(t, "", []string{"-s", export, "-c", "Script", jarOfClass(t, "Script", scriptSource), filled})
}

// runPlainFlink runs `flink run` with a cluster in its own process, and only the distribution and these jars, until the test ends.
func runPlainFlink(t *testing.T, options string, args []string, jars ...string) (ended <-chan struct{}) {
	t.Helper()
	jdk, err := flinkdist.FindJDK(t.Context(), flinkdist.Compiler, nil)
	framework.Must(t, err)
	home := t.TempDir()
	options += fmt.Sprintf(`execution.checkpointing.dir: file://%s/checkpoints
table.dml-sync: true
restart-strategy.type: none
taskmanager.numberOfTaskSlots: 2
rest.bind-address: 127.0.0.1
jobmanager.bind-host: 127.0.0.1
`, home)
	framework.Must(t, os.WriteFile(filepath.Join(home, "config.yaml"), []byte(options), 0o644))
	java := exec.CommandContext(t.Context(), jdk.Java, append([]string{
		"-XX:TieredStopAtLevel=1", "-Djava.io.tmpdir=" + home, "--add-opens=java.base/java.util=ALL-UNNAMED", "--add-opens=java.base/java.lang=ALL-UNNAMED",
		"-cp", strings.Join(append(jars, filepath.Join(flinkLib, "*")), ":"), "org.apache.flink.client.cli.CliFrontend", "run", "-t", "local",
	}, args...)...)
	java.Env, java.Stdout, java.Stderr = []string{"FLINK_CONF_DIR=" + home}, t.Output(), t.Output()
	for _, jar := range jars {
		if strings.HasPrefix(filepath.Base(jar), "flink-python-") { // Flink looks for it there, and its workers need a shell.
			java.Env = append(java.Env, "FLINK_OPT_DIR="+filepath.Dir(jar), "PATH="+os.Getenv("PATH"))
		}
	}
	framework.Must(t, java.Start())
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = java.Wait() // the end of the test kills it
	}()
	t.Cleanup(func() { <-done })
	return done
}
