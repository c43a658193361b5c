//go:build e2e && !kind

package suite

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// drawnColumns have their spellings between bars. Flink reads those before the # without an error, if the table has no options.
var drawnColumns = []struct{ name, kind, json, csv string }{
	{"city", "STRING", `"Oslo"|""|" Zo\u00eb 水"|1.50|true|{"a": [1]}|null|"a\nb"#'x'`, `Oslo||""| Zoë 水 |"a,""b"""|\N|NULL|n/a|'=1#"a"b|'x y'|a\,b`},
	{"paid", "BOOLEAN", `true|false|1|"TRUE"|"yes"|null#[]`, `true|FALSE|1|t| true|#n/a`},
	{"qty", "INT", `7|-0|"12"|" 3 "|2.9|null#1e2|2147483648|"many"|""|007`, `7|-007|+3| 4 |"5"#|2.000|2147483648|\N|n/a`},
	{"amount", "DECIMAL(6, 2)", `1.5|1.005|"2.50"|1e2|123456789#"1,5"|true`, `1.5|1.005|1.200|1E2|123456789#"7,25"||n/a`},
	{"ratio", "DOUBLE", `0.1|-0.0|3|"NaN"|1e400#NaN|"x"`, `0.1|-0.0|NaN|1d|1e400#|5%`},
	{"due", "DATE", `"2025-01-31"|null#"2025-02-30"|20119`, `2025-01-31|2025-2-3|2025-02-30#31.01.2025|`},
	{"ts", "TIMESTAMP(3)", `"2025-01-31 14:30:00"|"2025-01-31 14:30:00.123456"#"2025-01-31T14:30:00"|1738333800`, `2025-01-31 14:30:00|2025-01-31 14:30:00.5#2025-01-31T14:30:00|`},
	{"seen", "TIMESTAMP_LTZ(3)", `"2025-01-31 14:30:00Z"#"2025-01-31T14:30:00Z"|"2025-01-31T14:30:00+01:00"`, `2025-01-31 14:30:00Z#2025-01-31 14:30:00`},
	{"tags", "ARRAY<INT>", `[]|[1, null, "2"]#3|["x"]`, `1|1;2#[1]|1;x|`},
	{"pair", "ROW<a INT, b STRING>", `{"a": 1, "b": 2}|{"A": 1, "c": {}}|{}#[1]|{"a": "x"}`, `1;x#1|x;y;z`},
}

type recordDraw struct {
	*rand.Rand

	breaks bool // it also draws what Flink cannot read
}

func (d recordDraw) spelling(all string) string {
	some, wrong, _ := strings.Cut(all, "#")
	if d.breaks && d.IntN(8) == 0 {
		some = wrong
	}
	spellings := strings.Split(some, "|")
	return spellings[d.IntN(len(spellings))]
}

func (d recordDraw) json(id int) string {
	fields := []string{`"id": ` + strconv.Itoa(id)}
	for _, c := range drawnColumns {
		name := c.name
		if d.IntN(8) == 0 {
			name = d.spelling(strings.ToUpper(name) + "|other|op#city")
		}
		fields = append(fields, fmt.Sprintf("%q: %s", name, d.spelling(c.json)))
	}
	d.Shuffle(len(fields), func(i, j int) { fields[i], fields[j] = fields[j], fields[i] })
	return strings.ReplaceAll(d.spelling(`{@}| {@} #{@|{@,}|[{@}]|{@}{@}|null|text`), "@", strings.Join(fields, ","))
}

func (d recordDraw) csv(id int) string {
	fields := []string{strconv.Itoa(id)}
	for _, c := range drawnColumns {
		fields = append(fields, d.spelling(c.csv))
	}
	return strings.ReplaceAll(d.spelling("@#@,more|@,|#@|1,short|text"), "@", strings.Join(fields, ","))
}

func (d recordDraw) csvWithTabs(id int) string { return strings.ReplaceAll(d.csv(id), ",", "\t") }

// Plain Flink reads 200 records for each table, from a file or from Kafka. What it writes are the expected files of a test.
func TestSQLCasesReadRecordsAsAJobDoes(t *testing.T) {
	c := newSQLCases(t)
	broker := kafka.Start(t, kafka.Options{})
	random := rand.New(rand.NewPCG(*seed, 0))
	odd, broken := recordDraw{random, false}, recordDraw{random, true}
	var script strings.Builder
	var names []string
	for i, table := range []struct {
		suffix, options string
		draw            func(int) string
	}{
		{".jsonl", "'json'", odd.json},
		{".jsonl", "'json', 'json.ignore-parse-errors' = 'true'", broken.json},
		{".records", "'json', 'json.ignore-parse-errors' = 'true', 'json.timestamp-format.standard' = 'ISO-8601'", broken.json},
		{".csv", "'csv'", odd.csv},
		{".csv", "'csv', 'csv.ignore-parse-errors' = 'true'", broken.csv},
		{".records", `'csv', 'csv.ignore-parse-errors' = 'true', 'csv.field-delimiter' = '\t', 'csv.null-literal' = 'n/a', 'csv.allow-comments' = 'true'`, broken.csvWithTabs},
	} {
		file, topic := fmt.Sprint("file", i), fmt.Sprint("topic", i)
		broker.CreateTopics(t, topic)
		var records []string
		for id := range 200 {
			records = append(records, table.draw(id))
			broker.Send(t, topic, records[id])
		}
		for _, source := range [][2]string{
			{file, fmt.Sprintf("'filesystem', 'path' = '%s/tests/drawn/a/%s'", c.dir, file+table.suffix)},
			{topic, fmt.Sprintf("'kafka', 'topic' = '%s', 'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset', %s", topic, broker.Connection())},
		} {
			names = append(names, source[0])
			c.write(t, "tests/drawn/a/"+source[0]+table.suffix, strings.Join(records, "\n")+"\n")
			script.WriteString(c.copyAsTexts(source[0], "'connector' = "+source[1]+", 'format' = "+table.options))
		}
	}
	runInserts(t, script.String())
	total := 0
	for _, name := range names {
		var written []byte
		for _, part := range glob(t, c.dir, "written", name, "part-*") {
			text, err := os.ReadFile(part)
			framework.Must(t, err)
			written = append(written, text...)
		}
		rows := strings.Count(string(written), "\n")
		if total += rows; rows < 100 {
			t.Errorf("the job made only %d rows of the records of %s", rows, name)
		}
		c.write(t, "tests/drawn/a/of_"+name+".expected.jsonl", string(written))
	}
	t.Logf("seed %d: the job made %d rows of %d records", *seed, total, 200*len(names))
	c.script(t, "drawn", script.String())
	c.test(t, 0, "-f drawn.yaml", fmt.Sprintf("ok tests/drawn/a (%d rows)", total))
}

// copyAsTexts casts each column, so that no reader of ours can hide a difference. A cast can hide digits past the precision.
func (c sqlCases) copyAsTexts(name, options string) string {
	typed, texts, casts := []string{"id INT"}, []string{"id INT"}, []string{"id"}
	for _, column := range drawnColumns {
		typed, texts = append(typed, column.name+" "+column.kind), append(texts, column.name+" STRING")
		casts = append(casts, "CAST("+column.name+" AS STRING)")
	}
	texts, casts = append(texts, "micros STRING"), append(casts, "DATE_FORMAT(ts, 'SSSSSS')")
	return fmt.Sprintf(`CREATE TABLE %[1]s (%[2]s) WITH (%[3]s);
CREATE TABLE of_%[1]s (%[4]s) WITH ('connector' = 'filesystem', 'format' = 'json', 'path' = '%[5]s/written/%[1]s');
INSERT INTO of_%[1]s SELECT %[6]s FROM %[1]s;
`, name, strings.Join(typed, ", "), options, strings.Join(texts, ", "), c.dir, strings.Join(casts, ", "))
}

func runInserts(t *testing.T, script string) {
	t.Helper()
	classPath, root := []string{filepath.Join(flinkLib, "*")}, repository(t, "kafka")
	for _, jar := range connector.Jars([]string{"kafka"}, flinkVersion, false) {
		classPath = append(classPath, filepath.Join(root, jar.Path()))
	}
	jdk, err := flinkdist.FindJDK(t.Context(), flinkdist.Compiler, nil)
	framework.Must(t, err)
	java := exec.CommandContext(framework.Context(t), jdk.Java, "-XX:TieredStopAtLevel=1", "-Duser.timezone=UTC", "-Djava.io.tmpdir="+t.TempDir(),
		"-cp", strings.Join(classPath, ":"), "testdata/RunInserts.java")
	java.Stdin = strings.NewReader(script)
	if out, err := java.CombinedOutput(); err != nil {
		t.Fatalf("%v:\n%s", err, out)
	}
}
