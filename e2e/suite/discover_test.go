//go:build e2e && !kind

package suite

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/e2e/internal/mysql"
)

// undeclared always has one name and one environment, so that all tries share a Flink.
func undeclared(env *framework.Env, connectors, options string) *framework.Job {
	job := env.NewJob("discovered")
	job.Name, job.Spec.SQL = "discovered", "CREATE TABLE t WITH ("+options+");"
	job.Spec.Sizing, job.Spec.Extra = "", "  connectors: ["+connectors+"]\n"
	return job
}

// discovered has a table discovered, and reads it with that declaration. Each wanted text must be in the rows, as JSON.
func discovered(t *testing.T, env *framework.Env, connectors, options, query string, wanted ...string) (declaration string) {
	t.Helper()
	job := undeclared(env, connectors, options)
	declaration, err := env.Client.Run(framework.Context(t), job.Manifest(), "discover", "t", "-f", "-")
	if t.Log(declaration); err != nil {
		t.Errorf("discover: %v", err)
		return ""
	}
	job.Spec.SQL = "SET 'table.local-time-zone' = 'Asia/Tokyo';\n" + declaration
	out, err := env.Client.Run(framework.Context(t), job.Manifest(), "try", query, "-f", "-", "-o", "json")
	var tables []struct{ Rows []json.RawMessage }
	if err != nil || json.Unmarshal([]byte(out), &struct{ Tables any }{&tables}) != nil || len(tables) != 1 {
		t.Errorf("the declaration cannot be read: %v\n%s", err, out)
		return declaration
	}
	rows, _ := json.Marshal(tables[0].Rows)
	for _, want := range wanted {
		if !strings.Contains(string(rows), want) {
			t.Errorf("%s is not in the rows\n%s", want, rows)
		}
	}
	return declaration
}

const allRows = "SELECT * FROM t"

func TestKafkaDiscoverReadsEachRecordRight(t *testing.T) {
	env := setup(t)
	broker := startKafka(t, env, kafka.Options{Topics: []string{"json", "csv", "avro", "nested", "keyed", "empty"}})
	const connectors = "kafka, avro-confluent"
	useMirror(t, env, "file://"+repository(t, "kafka", "avro-confluent"))
	topic := func(name, format string) string {
		return fmt.Sprintf("'connector' = 'kafka', 'topic' = '%s', %s, 'scan.bounded.mode' = 'latest-offset', %s", name, format, broker.Connection())
	}
	for _, record := range []string{
		`{"order": 1, "at": "2030-01-31T09:05:10.25+01:00", "seen": "2030-01-31T08:00:00.123456Z", "wide": 12345678901234567890123, "price": 12.5,
		  "user": {"zip": "01234", "since": "2030-01-31 09:00:00+05:30"}, "tags": [], "$(HOME)": "a", "ratio": 0.30000000000000004, "any": 1}`,
		`{"order": 2, "at": "2030-01-31T02:05:10-0600", "price": 3, "tags": [{"k": "a"}, {"n": 2}], "by": {"7": 1, "8": 2.5}, "any": {"a": [1]}}`,
		`{"order": 3, "at": "2030-01-31T08:05:10.123456Z", "day": "2030-01-31", "local": "2030-01-31 14:30:00", "user": null, "ok": true}`,
	} {
		broker.Send(t, "json", record)
	}
	discovered(t, env, connectors, topic("json", "'format' = 'json'"), allRows,
		`"at_ltz":"2030-01-31 08:05:10.25Z"`, `"at_ltz":"2030-01-31 08:05:10Z"`, `"at_ltz":"2030-01-31 08:05:10.123Z"`, `"user_since_ltz":"2030-01-31 03:30:00Z"`,
		`"seen":"2030-01-31 08:00:00.123456Z"`, `12345678901234567890123`, `"price":12.50`, `"zip":"01234"`, `"$(HOME)":"a"`, `0.30000000000000004`,
		`{"k":null,"n":2}`, `"8":2.50`, `"any":"{\"a\":[1]}"`, `"local_ts":"2030-01-31 14:30:00"`, `"day":"2030-01-31"`, `"ok":true`)

	broker.Send(t, "csv", `007;"a;b";12,50;;2030-01-31T09:05:10+01`)
	broker.Send(t, "csv", `8;c;3;4;2030-01-31T08:05:11Z`)
	discovered(t, env, connectors, topic("csv", "'format' = 'csv'"), allRows,
		`"column_1":"007","column_2":"a;b"`, `"column_3_number":12.50`, `"column_4":null`, `"column_4":4`, `"column_5_ltz":"2030-01-31 08:05:10Z"`)

	writer := broker.Client(t)
	framework.Must(t, writer.ProduceSync(t.Context(), &kgo.Record{Topic: "keyed", Key: []byte(`{"id": 7}`), Value: []byte(`{"cents": 250}`)}).FirstErr())
	upserts := strings.Replace(topic("keyed", "'key.format' = 'json', 'value.format' = 'json'"), "'kafka'", "'upsert-kafka'", 1)
	discovered(t, env, connectors, upserts, allRows, `{"id":7,"cents":250}`)

	registry := serveSchemas(t)
	for i, record := range avroOrders() {
		framework.Must(t, writer.ProduceSync(t.Context(), &kgo.Record{Topic: []string{"avro", "avro", "nested"}[i], Value: record}).FirstErr())
	}
	discovered(t, env, connectors, topic("nested", "'value.format' = 'avro-confluent', 'value.avro-confluent.url' = '"+registry+"'"), allRows,
		`"from":{"city":"Oslo"},"to":{"city":"Rome"},"day":"1970-01-02"`, `"at_ltz":"2030-01-31 08:05:10.25Z"`)
	discovered(t, env, connectors, topic("avro", "'format' = 'avro-confluent', 'avro-confluent.url' = '"+registry+"'"), allRows,
		`"id":1,"state":"PAID"`, `"total":12.50`, `"at_ltz":"2030-01-31 08:05:10.25Z"`, `"to":{"city":"Oslo"}`, `"note":"old"`, `"tags":["a"]`, `"by":{"k":3}`)

	env.RunFails(t, "no record was found", undeclared(env, connectors, topic("empty", "'format' = 'json'")).Manifest(), "discover", "t", "-f", "-")
}

// serveSchemas answers the one call of a schema registry that a reader makes.
func serveSchemas(t *testing.T) (url string) {
	t.Helper()
	const head = `{"type": "record", "name": "Order", "namespace": "shop", "fields": [{"name": "id", "type": "long"},
	  {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["OPEN", "PAID"]}}, `
	schemas := map[string]string{
		"/schemas/ids/1": head + `{"name": "note", "type": "string"}]}`,
		"/schemas/ids/2": head + `{"name": "total", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
		  {"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}},
		  {"name": "to", "type": ["null", {"type": "record", "name": "Address", "fields": [{"name": "city", "type": "string"}]}]},
		  {"name": "from", "type": ["null", "Address"]}, {"name": "either", "type": ["int", "string"]},
		  {"name": "tags", "type": {"type": "array", "items": "string"}}, {"name": "by", "type": {"type": "map", "values": "int"}}]}`,
		"/schemas/ids/3": `{"type": "record", "name": "Trip", "fields": [
		  {"name": "from", "type": {"type": "record", "name": "Address", "fields": [{"name": "city", "type": "string"}]}}, {"name": "to", "type": ["null", "Address"]},
		  {"name": "day", "type": {"type": "int", "logicalType": "date"}}, {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}}]}`,
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]string{"schema": schemas[r.URL.Path]})
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// avroOrders has a message in each of those schemas.
func avroOrders() [][]byte {
	number := func(n int64) []byte { return binary.AppendVarint(nil, n) }
	text := func(s string) []byte { return append(number(int64(len(s))), s...) }
	return [][]byte{
		slices.Concat([]byte{0, 0, 0, 0, 1}, number(2), number(0), text("old")),
		slices.Concat([]byte{0, 0, 0, 0, 2}, number(1), number(1), text("\x04\xe2"), number(1896077110250000), number(1), text("Oslo"), number(0),
			number(0), number(5), number(1), text("a"), number(0), number(1), text("k"), number(3), number(0)),
		slices.Concat([]byte{0, 0, 0, 0, 3}, text("Oslo"), number(1), text("Rome"), number(1), number(1896077110250)),
	}
}

func TestDiscoverReadsFiles(t *testing.T) {
	env := setup(t)
	dir := t.TempDir()
	for name, text := range map[string]string{
		"csv/day=2030-01-31/a.csv": "\ufeffproduct,select,price\r\n\"tea, green\",1,12.50\r\n", "csv/day=2030-02-01/b.csv": "\ufeffproduct,select,price\nmill,,7\n",
		"json/a.json": `{"id": 1, "at": "2030-01-31T09:05:10.007+01:00"}` + "\n" + `{"id": 2}` + "\n",
	} {
		framework.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		framework.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	files := func(format string) string {
		return fmt.Sprintf("'connector' = 'filesystem', 'path' = 'file://%s/%s', 'format' = '%[2]s'", dir, format)
	}
	declaration := discovered(t, env, "", files("csv"), "SELECT *, COUNT(*) AS n FROM t WHERE price IS NOT NULL GROUP BY product, `select`, price, `day`",
		`{"product":"tea, green","select":1,"price":12.50,"day":"2030-01-31","n":1}`, `{"product":"mill","select":null,"price":7.00,"day":"2030-02-01","n":1}`)
	says(t, declaration, "WHERE `price` IS NOT NULL", "becomes NULL")
	discovered(t, env, "", files("json"), allRows, `"at_ltz":"2030-01-31 08:05:10.007Z"`, `{"id":2,"at":null,"at_ltz":null}`)
}

func TestCopyDiscoversPostgres(t *testing.T) {
	env := setup(t)
	const connectors = "jdbc, postgres-cdc"
	useMirror(t, env, "file://"+repository(t, "jdbc", "postgres-cdc"))
	db := postgres.Start(t)
	db.Run(t, `CREATE TYPE mood AS ENUM ('glad'); CREATE DOMAIN cents AS numeric(12, 2);
CREATE TABLE orders (id bigint PRIMARY KEY, "user" text, "Total" cents, n numeric, small smallint, ratio real, ok boolean, day date, at timestamp(3),
  instant timestamptz, clock time, bytes bytea, uid uuid, doc jsonb, tags text[], ns int[], feels mood, took interval, code char(2));
INSERT INTO orders VALUES (1, 'ann', 12.5, 1234567890123456789012.5, 2, 0.5, true, '2030-01-31', '2030-01-31 09:05:10.25', '2030-01-31 09:05:10.25+01',
  '14:30', 'ab', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '{"a": 1}', '{a,b}', '{1,2}', 'glad', '1 day', 'GB')`)
	login := fmt.Sprintf("'username' = '%s', 'password' = '$(%s)', 'table-name' = 'orders'", postgres.User, postgres.PasswordVariable)
	both := []string{
		`"user":"ann"`, `"Total":12.50`, `1234567890123456789012.5`, `"ratio":0.5,"ok":true,"day":"2030-01-31","at":"2030-01-31 09:05:10.25"`,
		`"clock":"14:30:00","bytes":"YWI="`, `"tags":["a","b"],"ns":[1,2],"feels":"glad","code":"GB"`,
	}
	texts := []string{`"uid":"a0eebc99-`, `"doc":"{\"a\": 1}"`}
	if flinkVersion >= "2.1" {
		both = append(both, texts...)
	}
	declaration := discovered(t, env, connectors, fmt.Sprintf("'connector' = 'jdbc', 'url' = 'jdbc:postgresql://%s:%s/%s', %s", db.Host, db.Port, postgres.Database, login), allRows, both...)
	says(t, declaration, "PRIMARY KEY (`id`)", "The column took is left out")
	discovered(t, env, connectors, fmt.Sprintf("'connector' = 'postgres-cdc', 'hostname' = '%s', 'port' = '%s', 'database-name' = '%s', 'schema-name' = 'public', 'slot.name' = 'a', %s",
		db.Host, db.Port, postgres.Database, login), allRows, slices.Concat(both, texts, []string{`"instant":"2030-01-31 08:05:10.25Z"`})...)
}

func TestCopyDiscoversMySQL(t *testing.T) {
	env := setup(t)
	const connectors = "jdbc, mysql-cdc"
	useMirror(t, env, "file://"+repository(t, "jdbc", "mysql-cdc"))
	db := mysql.Start(t)
	db.Run(t, "CREATE TABLE `order` (id BIGINT UNSIGNED, part INT UNSIGNED, `select` VARCHAR(9), total DECIMAL(12, 2), ok BOOLEAN, tiny TINYINT, small SMALLINT, "+
		"ratio FLOAT, day DATE, at DATETIME(3), plain DATETIME, instant TIMESTAMP(3), clock TIME, doc JSON, feels ENUM('glad'), some SET('a', 'b'), bytes BLOB, born YEAR, "+
		"PRIMARY KEY (part, id)); SET time_zone = '+00:00'; INSERT INTO `order` VALUES (18446744073709551615, 4294967295, 'ann', 12.5, true, -3, 4, 0.5, '2030-01-31', "+
		`'2030-01-31 09:05:10.25', '2030-01-31 09:05:10', '2030-01-31 08:05:10.25', '14:30', '{"a": 1}', 'glad', 'a,b', 'ab', 2030)`)
	login := fmt.Sprintf("'username' = '%s', 'password' = '$(%s)', 'table-name' = 'order'", mysql.User, postgres.PasswordVariable)
	both := []string{
		`"id":18446744073709551615,"part":4294967295,"select":"ann","total":12.50,"ok":true,"tiny":-3,"small":4,"ratio":0.5,"day":"2030-01-31"`,
		`"at":"2030-01-31 09:05:10.25","plain":"2030-01-31 09:05:10"`, `"clock":"14:30:00"`, `"feels":"glad","some":"a,b","bytes":"YWI="`,
	}
	declaration := discovered(t, env, connectors, fmt.Sprintf("'connector' = 'jdbc', 'url' = 'jdbc:mysql://%s:%s/%s', %s", db.Host, db.Port, mysql.Database, login), allRows, both...)
	says(t, declaration, "PRIMARY KEY (`part`, `id`)")
	discovered(t, env, connectors, fmt.Sprintf("'connector' = 'mysql-cdc', 'hostname' = '%s', 'port' = '%s', 'database-name' = '%s', 'server-time-zone' = 'UTC', %s",
		db.Host, db.Port, mysql.Database, login), allRows, append(both, `"instant":"2030-01-31 08:05:10.25Z"`, `"born":2030`)...)
}
