package pairs

import (
	"fmt"
	"slices"
	"strings"
)

// Version is what edits change in a job's SQL.
type Version struct {
	Edition int  // a column of each copied row
	Fails   bool // that column divides by zero
	Least   bool // the totals have the least value of each key, and not the greatest; the change needs a replay
}

// Systems are the addresses in a job's SQL.
type Systems struct {
	Kafka, PostgresPort string
	Dir                 string // URI below which the files are
}

// The variables in a job's SQL, which the agent or the program fills in.
const (
	TermVariable     = "WATERWHEEL_TERM"
	PasswordVariable = "POSTGRES_PASSWORD"
)

// Table is the name of a source or a sink in SQL, and of its topic, directory or table.
func (i Item) Table() string { return strings.ReplaceAll(string(i), "-", "_") }

const (
	rowColumns    = "id BIGINT, k STRING, v BIGINT"
	keyedRows     = rowColumns + ", PRIMARY KEY (id) NOT ENFORCED"
	copyColumns   = "id BIGINT, edition BIGINT"
	totalsColumns = "k STRING, c BIGINT, s BIGINT, m BIGINT, PRIMARY KEY (k) NOT ENFORCED"

	inTopic    = "'topic' = '{table}', 'properties.bootstrap.servers' = '{kafka}'"
	fromOldest = "'connector' = 'kafka', 'scan.startup.mode' = 'earliest-offset', " + inTopic
	upserted   = "'connector' = 'upsert-kafka', 'key.format' = 'json', 'value.format' = 'json', " + inTopic
	inFiles    = "'connector' = 'filesystem', 'path' = '{dir}/{table}', 'format' = 'json'"
	inPostgres = "'table-name' = '{table}', 'username' = 'postgres', 'password' = '$(" + PasswordVariable + ")'"

	exactlyOnce = "'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = '{table}-$(" + TermVariable + ")-tx', " +
		"'properties.transaction.timeout.ms' = '900000'"
)

var tables = map[Item]struct{ columns, options string }{
	FromKafka:   {rowColumns, fromOldest + ", 'format' = 'json'"},
	FromFiles:   {rowColumns, inFiles + ", 'source.monitor-interval' = '1s'"},
	FromChanges: {rowColumns, fromOldest + ", 'format' = 'debezium-json'"},
	FromUpserts: {keyedRows, upserted},
	FromCapture: {keyedRows, "'connector' = 'postgres-cdc', 'hostname' = '127.0.0.1', 'port' = '{port}', 'database-name' = 'postgres', " +
		"'schema-name' = 'public', 'slot.name' = 'pairs', 'decoding.plugin.name' = 'pgoutput', " + inPostgres},
	ToTransactions: {copyColumns, "'connector' = 'kafka', 'format' = 'json', " + exactlyOnce + ", " + inTopic},
	ToFiles:        {copyColumns, inFiles + ", 'sink.rolling-policy.rollover-interval' = '1s'"},
	ToUpserts:      {totalsColumns, upserted},
	ToJDBC:         {totalsColumns, "'connector' = 'jdbc', 'url' = 'jdbc:postgresql://127.0.0.1:{port}/postgres', " + inPostgres},
	ToLake:         {totalsColumns, "'bucket' = '2'"},
}

// CopySinks are the job's sinks that get each appended row once.
func (j Job) CopySinks() []Item { return j.among(copySinks) }

// TotalsSinks are the job's sinks that get the totals of all its sources.
func (j Job) TotalsSinks() []Item { return j.among(totalsSinks) }

// Connectors is the job's spec.connectors.
func (j Job) Connectors() []string {
	names := map[Item]string{FromKafka: "kafka", FromCapture: "postgres-cdc", ToJDBC: "jdbc", ToLake: "paimon"}
	var all []string
	for _, kind := range j.among(connectors) {
		if names[kind] != "" {
			all = append(all, names[kind])
		}
	}
	return all
}

// Statements returns the job's SQL, each statement in one line. A program in Python must have the function same.
func (j Job) Statements(v Version, s Systems) (all []string) {
	if j.Has(ToLake) {
		all = append(all, fmt.Sprintf("CREATE CATALOG lake WITH ('type' = 'paimon', 'warehouse' = '%s/lake')", s.Dir), "CREATE DATABASE IF NOT EXISTS lake.shop")
	}
	for _, kind := range j.among(connectors) {
		name := qualify(kind)
		if kind == ToLake {
			name = "IF NOT EXISTS " + name
		}
		options := tables[kind].options
		if kind == ToUpserts && j.Has(FromUpserts) && j.HasBatches() {
			options += ", " + exactlyOnce
		}
		fill := strings.NewReplacer("{table}", kind.Table(), "{kafka}", s.Kafka, "{port}", s.PostgresPort, "{dir}", s.Dir)
		all = append(all, fmt.Sprintf("CREATE TABLE %s (%s) WITH (%s)", name, tables[kind].columns, fill.Replace(options)))
	}
	return slices.Concat(all, j.writeCopies(v), j.writeTotals(v))
}

func (j Job) writeCopies(v Version) (all []string) {
	id, edition := "id", fmt.Sprintf("CAST(%d AS BIGINT)", v.Edition)
	if j.Has(Python) {
		id = "same(id)"
	}
	if v.Fails {
		edition = "id / (id - id)"
	}
	for _, sink := range j.CopySinks() {
		all = append(all, fmt.Sprintf("INSERT INTO %s SELECT %s, %s FROM (%s)", qualify(sink), id, edition, j.unite("id", appending)))
	}
	return all
}

func (j Job) writeTotals(v Version) (all []string) {
	extreme := "MAX"
	if v.Least {
		extreme = "MIN"
	}
	for _, sink := range j.TotalsSinks() {
		all = append(all, fmt.Sprintf("INSERT INTO %s SELECT k, COUNT(*), SUM(v), %s(v) FROM (%s) GROUP BY k", qualify(sink), extreme, j.unite("k, v", sources)))
	}
	return all
}

func (j Job) unite(columns string, kinds []Item) string {
	var reads []string
	for _, source := range j.among(kinds) {
		read := fmt.Sprintf("SELECT %s FROM %s", columns, source.Table())
		if source == FromFiles { // Statements that read different columns of one file are not proven to fit a delay.
			read += " WHERE id IS NOT NULL OR k IS NOT NULL OR v IS NOT NULL"
		}
		reads = append(reads, read)
	}
	return strings.Join(reads, " UNION ALL ")
}

func qualify(kind Item) string {
	if kind == ToLake {
		return "lake.shop." + kind.Table()
	}
	return kind.Table()
}
