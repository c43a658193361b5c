package counter

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// counter is a program with state and a module of its own. It writes how many numbers it has seen of each remainder.
const counter = `apiVersion: waterwheel.dev/v1
kind: Job
metadata: {name: %s}
spec:
  cluster: %s
  flinkVersion: %q
  image: %q
  checkpointing: {interval: 3s}
  jobManager: {cpu: "0.05"}
  taskManager: {cpu: "0.05"}
  env: [{name: OUT, value: %q}]
  files:
  - {path: remainder.py, content: "def of(n):\n    return n %% 3\n"}
  flinkConfiguration: {python.executable: %q}
  python: |
    import os
    from pyflink.common import Encoder, Types
    from pyflink.datastream import StreamExecutionEnvironment
    from pyflink.datastream.connectors.file_system import FileSink, RollingPolicy
    from pyflink.datastream.functions import KeyedProcessFunction
    from pyflink.datastream.state import ValueStateDescriptor
    from pyflink.table import StreamTableEnvironment
    import remainder

    class Count(KeyedProcessFunction):
        def open(self, context):
            self.seen = context.get_state(ValueStateDescriptor("seen", Types.LONG()))

        def process_element(self, key, context):
            seen = (self.seen.value() or 0) + 1
            self.seen.update(seen)
            yield "first %%d %%d" %% (key, seen)

    env = StreamExecutionEnvironment.get_execution_environment()
    tables = StreamTableEnvironment.create(env)
    tables.execute_sql("""CREATE TABLE numbers (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '20',
      'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '20000')""")
    numbers = tables.to_data_stream(tables.from_path("numbers"))
    keys = numbers.map(lambda row: remainder.of(row[0]), Types.LONG()).uid("keys")
    out = FileSink.for_row_format(os.environ["OUT"], Encoder.simple_string_encoder())
    out = out.with_rolling_policy(RollingPolicy.on_checkpoint_rolling_policy()).build()
    keys.key_by(lambda key: key, Types.LONG()).process(Count(), Types.STRING()).uid("count").sink_to(out).uid("out")
    env.execute("counter")
`

// Counter is a job whose program is in Python. It writes rows below out, each after a word.
type Counter struct{ Name, Cluster, Version, Image, Python, Out string }

// Manifest is the job as a user would write it. Its rows begin with the word "first".
func (c Counter) Manifest() string {
	return fmt.Sprintf(counter, c.Name, c.Cluster, c.Version, c.Image, c.Out, c.Python)
}

// Changed is the job with a program that goes on with the same state, and begins its rows with the word "second".
func (c Counter) Changed() string { return strings.Replace(c.Manifest(), `"first `, `"second `, 1) }

// Wrong is the job with a program that is no Python, and how the right answer says so.
func (c Counter) Wrong() (manifest, answer string) {
	before, after, _ := strings.Cut(c.Manifest(), "remainder.of(row[0])")
	open := strings.LastIndex(before, "map(") + len("map")
	line := strings.Count(before, "\n") + 1
	column := open - strings.LastIndex(before, "\n")
	return before + "remainder.of(row[0]" + after, fmt.Sprintf("stdin:%d:%d: SyntaxError: ", line, column)
}

// Counts are the rows of a Counter by their word.
type Counts map[string]int

// Counted reads what a Counter wrote below a directory. Each remainder has to be counted without gap or repetition, over the
// change of the program.
func Counted(dir string) (Counts, error) {
	rows, seen, latest := Counts{}, map[string]map[int]string{}, map[string]int{}
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || strings.HasPrefix(e.Name(), ".") || strings.HasPrefix(e.Name(), "_") {
			return err
		}
		text, err := os.ReadFile(path)
		for line := range strings.Lines(string(text)) {
			var word, key string
			var n int
			if _, err := fmt.Sscanf(line, "%s %s %d\n", &word, &key, &n); err != nil {
				return fmt.Errorf("%s has the row %q: %w", path, line, err)
			}
			if seen[key] == nil {
				seen[key] = map[int]string{}
			}
			if seen[key][n] != "" {
				return fmt.Errorf("%s has the row %q again", path, line)
			}
			seen[key][n] = word
			latest[key] = max(latest[key], n)
			rows[word]++
		}
		return err
	})
	if err != nil {
		return rows, err
	}
	for key, words := range seen {
		for n := 1; n <= latest[key]; n++ {
			if words[n] == "" || words[n] == "first" && words[max(1, n-1)] == "second" {
				return rows, fmt.Errorf("%s: remainder %s has %q for number %d of %d", dir, key, words[n], n, latest[key])
			}
		}
	}
	return rows, nil
}
