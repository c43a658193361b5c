package flink_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func withConnectors(names ...string) flink.Spec {
	return flink.Spec{Cluster: "c", FlinkVersion: "2.3", SQL: "INSERT INTO a SELECT 1", Connectors: names}
}

func TestConnectorsWithoutJarsAreRefused(t *testing.T) {
	for name, want := range map[string]string{
		"upsert-kafka": "[]", "json": "[]", "Kafak": `did you mean "kafka"`, "": "spec.connectors[1]",
		"mongodb": "is available for Flink 1.20, not for 2.3", "org.a:b:1": "name a jar in spec.jar.libraries",
	} {
		// An agent with an older table refuses them too.
		if got := fmt.Sprint(flink.ValidateTaken("default", "a", nil, withConnectors("jdbc", name))); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", name, got, want)
		}
	}
}

func TestOnlyOtherConnectorsNeedANewRun(t *testing.T) {
	s := withConnectors("kafka", "jdbc")
	if !flink.SameRun(s, withConnectors("jdbc", "json", "upsert-kafka", "kafka")) || flink.SameRun(s, withConnectors("kafka")) {
		t.Error("a new run must depend on the set of connectors alone")
	}
}

func TestTheJarsOfConnectorsFitTheProgram(t *testing.T) {
	for name, c := range map[string]struct {
		change     func(*flink.Spec)
		has, lacks string
	}{
		"SQL":    {func(*flink.Spec) {}, "flink-sql-connector-kafka", "kafka-clients"},
		"Python": {func(s *flink.Spec) { s.SQL, s.Python = "", "print(1)" }, "flink-sql-connector-kafka", "kafka-clients"},
		"a jar":  {func(s *flink.Spec) { s.SQL, s.Jar.URI = "", "org.a:b:1" }, "kafka-clients", "flink-sql-connector-kafka"},
		"its own driver": {
			func(s *flink.Spec) { s.Jar.Libraries = []flink.Library{{URI: "org.postgresql:postgresql:9"}} },
			`"maven":"org/postgresql/postgresql/9/postgresql-9.jar"`, "postgresql:42",
		},
	} {
		s := withConnectors("kafka", "jdbc")
		c.change(&s)
		text, err := s.JarsText(nil)
		if faults := flink.Validate("default", "a", nil, s); len(faults) > 0 || err != nil || !strings.Contains(text, c.has) || strings.Contains(text, c.lacks) {
			t.Errorf("%s: %v, %v, %s", name, faults, err, text)
		}
	}
}

func TestOnlyAnIncrementalSnapshotOnFlink1GivesUpTheNewerDriver(t *testing.T) {
	const incremental = "'scan.incremental.snapshot.enabled' = 'TRUE'"
	for _, c := range []struct {
		version, capture, options string
		hasNewerDriver            bool
	}{
		{"1.20", "postgres-cdc", incremental, false},
		{"1.20", "postgres-cdc", "'scan.incremental.snapshot.enabled' = 'false'", true},
		{"1.20", "postgres-cdc", "'port' = '1' /* " + incremental + " */", true},
		{"1.20", "mysql-cdc", incremental, true},
		{"2.3", "postgres-cdc", incremental, true},
	} {
		s := withConnectors("jdbc", c.capture)
		s.FlinkVersion, s.SQL = c.version, "CREATE TABLE t (n INT) WITH ("+c.options+");\n"+s.SQL
		if text, err := s.JarsText(nil); err != nil || strings.Contains(text, "postgresql:42") != c.hasNewerDriver {
			t.Errorf("%+v: got %s, %v", c, text, err)
		}
	}
}

func TestLakesGetMoreMemoryByDefault(t *testing.T) {
	for name, want := range map[string]string{"kafka": "512Mi", "paimon": "1Gi", "iceberg-aws": "1Gi"} {
		if got := flink.Default(withConnectors(name)).TaskManager.Memory; got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
