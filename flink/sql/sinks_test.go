package sql_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

func TestSinksAreTheTablesWhoseOptionsAreCertain(t *testing.T) {
	const with = " (n INT) WITH ('connector' = 'print');"
	const table, insert = "CREATE TABLE t" + with, "INSERT INTO t SELECT 1;"
	for script, want := range map[string]string{
		table + insert:          "t=print",
		table + insert + insert: "t=print",
		table + "CREATE TABLE s" + with + "INSERT OVERWRITE T SELECT n FROM s;":                                    "t=print",
		"CREATE TEMPORARY TABLE IF NOT EXISTS `t`" + with + "INSERT INTO t(n) SELECT 1;":                           "t=print",
		"/* INTO x */ CREATE TABLE c.d.t" + with + "INSERT INTO `c`.d.t SELECT 1;":                                 "c.d.t=print",
		table + "CREATE TABLE u" + with + "EXECUTE STATEMENT SET BEGIN " + insert + "INSERT INTO u SELECT 1; END;": "t=print u=print",
		table:                  "",
		insert:                 "",
		table + table + insert: "",
		table + "ALTER TABLE t SET ('connector' = 'filesystem');" + insert:           "",
		"CREATE TABLE t WITH ('connector' = 'kafka') LIKE s;" + insert:               "",
		table + "INSERT INTO t /*+ OPTIONS('connector' = 'filesystem') */ SELECT 1;": "",
		"CREATE TABLE; INSERT INTO; CREATE TABLE IF NOT EXISTS;":                     "",
	} {
		var got []string
		for _, s := range sql.Parse(script).Sinks() {
			got = append(got, s.Name+"="+s.Options["connector"])
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %q, want %q", script, got, want)
		}
	}
}
