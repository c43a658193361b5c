package failure_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/failure"
)

func TestAMissingJarIsAnsweredWithTheLineToAdd(t *testing.T) {
	const statement = "dev.waterwheel.sql.StatementException: spec.sql: line 1, column 1: "
	for text, want := range map[string]string{
		statement + "Could not find any factory for identifier 'upsert-kafka' that implements":       "`connectors: [kafka]`",
		statement + "Could not find any format factory for identifier 'parquet' in the classpath.":   "`connectors: [parquet]`",
		statement + "Could not find any factory for identifier 'mongodb' that implements":            "(for Flink 1.20)",
		statement + "Could not find any factory for identifier 'pulsar' that implements":             "flink-sql-connector-pulsar:VERSION",
		statement + "Could not find any factory for identifier 'kafak' that implements":              "correct its name",
		statement + "java.lang.ClassNotFoundException: org.apache.hadoop.conf.Configuration":         "`connectors: [hadoop]`",
		"java.lang.ClassNotFoundException: com.mysql.cj.jdbc.Driver":                                 "`connectors: [mysql-driver]`",
		"java.lang.NoClassDefFoundError: org/apache/flink/connector/kafka/source/KafkaSourceBuilder": "`connectors: [kafka]`",
		"java.lang.NoClassDefFoundError: Could not initialize class org.postgresql.Driver":           "static initializer",
		"java.sql.SQLException: No suitable driver found for jdbc:sqlserver://db":                    "mssql-jdbc:VERSION",
	} {
		cause := failure.Telling(failure.Parse(text), failure.AtStart)
		if got := failure.ClassifyCause(&cause, failure.AtStart).Sentence; !strings.Contains(got, want) {
			t.Errorf("%s:\ngot %q, want %q", text, got, want)
		}
	}
}

func TestAnIncrementalSnapshotThatNeedsAnOlderDriverNamesIt(t *testing.T) {
	const read = "org.apache.flink.util.FlinkRuntimeException: Read split SnapshotSplit{tableId=postgres.public.payments} error due to "
	for innermost, want := range map[string]bool{
		"java.lang.NullPointerException":                                            true,
		`java.lang.NullPointerException: Cannot invoke "Table.primaryKeyColumns()"`: false,
		"org.postgresql.util.PSQLException: permission denied for table payments":   false,
	} {
		cause := failure.OfJob(read+innermost+".\nCaused by: "+innermost, "Source: payments[1]")
		if got := failure.ClassifyCause(&cause, failure.AtRunning).Sentence; strings.Contains(got, "postgresql:42.7.3") != want {
			t.Errorf("%s: got %q; want the older driver in it: %t", innermost, got, want)
		}
	}
}
