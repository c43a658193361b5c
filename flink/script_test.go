package flink

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// openSpec leaves open what a script can set.
func openSpec(text string) Spec {
	return Spec{Cluster: "eu-1", FlinkVersion: "2.3", SQL: text, Env: []Variable{{Name: "TAG", Value: "3"}}}
}

func TestScriptsForTheSQLClientAreTaken(t *testing.T) {
	for _, c := range []struct{ text, sets, note string }{
		{"SET table.local-time-zone = Europe/Lisbon;" + insert, "table.local-time-zone=Europe/Lisbon", ""},
		{"SET state.backend = filesystem; SET restart-strategy = none;" + insert, "state.backend.type=hashmap restart-strategy.type=none", ""},
		{"SET table.exec.iceberg.infer-source-parallelism = false;" + insert, "table.exec.iceberg.infer-source-parallelism=false", ""},
		{"SET parallelism.default = 2; SET execution.checkpointing.interval = 3s;" + insert, "", ""},
		{"SET a = 1; SET b = 2; RESET 'a';" + insert, "b=2", ""},
		{"SET table.sql-dialect = hive; SET a = 1; RESET;" + insert, "table.sql-dialect=hive table.sql-dialect=default", ""},
		{"SET table.exec.state.ttl = 1h;" + insert + "SET table.exec.state.ttl = 60 min;" + insert, "table.exec.state.ttl=1h", ""},
		{"SET pipeline.name = a;" + insert + "SET pipeline.name = b;" + insert, "pipeline.name=a", "line 3: SET 'pipeline.name' has no effect"},
		{insert + "SET execution.runtime-mode = batch;\nSELECT * FROM t;", "", "no INSERT follows. spec.sql, line 4: the query is skipped"},
		{"SET 'sql-client.execution.result-mode' = 'tableau';" + insert, "", "has no effect: Waterwheel runs no SQL client"},
		{"SET state.checkpoints.dir = file:///tmp/a;" + insert, "", "has no effect: set spec.stateStorage.root"},
		{"SET taskmanager.memory.managed.size = 1g;" + insert, "", "has no effect: write it into spec.flinkConfiguration"},
		{"SET pipeline.time-characteristic = EventTime;" + insert, "pipeline.time-characteristic=EventTime", "Flink 2.3 has no option"},
		{"SET table.planner = blink;" + insert, "table.planner=blink", "Flink 2.3 has no option 'table.planner'"},
		{"INSERT INTO t SELECT '${OTHER}' -- ${TAG}", "", "${OTHER} is not replaced"},
		{"-- password: from the environment\nINSERT INTO t SELECT REGEXP_REPLACE(u, 'password=[^&]*', 'password=***') FROM v WHERE 'token' = 'BTC'", "", ""},
	} {
		s := openSpec(c.text)
		var sets []string
		for _, step := range SQLSteps(c.text) {
			if step.Do != sql.Insert && step.Do != sql.Run {
				sets = append(sets, step.Key+"="+step.Text())
			}
		}
		found, notes := Validate("default", "clicks", nil, s), strings.Join(Notes(s), " ")
		if len(found) > 0 || strings.Join(sets, " ") != c.sets || !strings.Contains(notes, c.note) || c.note == "" && notes != "" {
			t.Errorf("%s\nfaults %v, options %q, notes %q", c.text, found, sets, notes)
		}
	}
}

func TestAScriptThatWouldDoSomethingElseIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		insert + "SET a = b;":                       "line 3, column 1: all INSERTs run as one job",
		"SET a = b;" + insert + "RESET;":            "line 3, column 1: all INSERTs run as one job",
		"SET execution.savepoint.path = /tmp/a;":    "set spec.startFrom.snapshot",
		"SET 'table.exec.state.tll' = '1 h';":       `did you mean "table.exec.state.ttl"`,
		"SET execution.checkpointing.interval = 0;": "is '0': must be 100 ms to 24 h",
		"SET parallelism.default = $(N);":           "is '$(N)': must be 1 to 1024",
		"INSERT INTO t SELECT '${TAG}';":            "line 1, column 22: ${TAG} is not replaced: write $(TAG)",
		"INSERT INTO t SELECT ${TAG};":              "line 1, column 22: ${TAG} is not replaced: write $(TAG)",
		strings.Repeat("RESET;\n", maxSets+1):       "line 1001, column 1: a script can have at most 1000",
		"SET s3.secret-key = made-up-1;":            "line 1, column 21: looks like the value of a secret",
	} {
		for _, version := range flinkVersions {
			s := openSpec(text + insert)
			s.FlinkVersion = version
			if found := Validate("default", "clicks", nil, s); len(found) != 1 || !strings.Contains(found[0].Remedy, want) {
				t.Errorf("%s on %s: %v, want %q", text, version, found, want)
			}
		}
	}
}

func TestASetCountsAsItsField(t *testing.T) {
	s := openSpec("SET parallelism.default = $(TAG);\nSET 'execution.checkpointing.interval' = '30000';" + insert)
	if got := Default(s); got.Parallelism != 3 || got.CheckpointInterval() != 30*time.Second {
		t.Errorf("got %+v", got)
	}
	s.Parallelism, s.Checkpointing.Interval = 3, "0.5 min"
	s.Healing.Rules = []HealingRule{{Name: "wider", When: "true", Set: HealingValues{Parallelism: 4}}}
	if found := Validate("default", "clicks", nil, s); len(found) > 0 {
		t.Error(found)
	}
	s.Parallelism, s.Checkpointing.Interval = 2, "10s"
	found := fmt.Sprint(Validate("default", "clicks", nil, s))
	if !strings.Contains(found, "is '30000', but spec.checkpointing.interval is 10s") || !strings.Contains(found, "but spec.parallelism is 2") {
		t.Error(found)
	}
	if found := ValidateTaken("default", "clicks", nil, s); len(found) > 0 {
		t.Errorf("after scaling: %v", found)
	}
}
