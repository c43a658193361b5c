package sql_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

const sharedTables = `CREATE TABLE orders (id INT) WITH ('connector' = 'kafka');
CREATE TABLE IF NOT EXISTS lake.shop.` + "`Stock`" + ` (id INT) WITH ('password' = '$(SECRET)');
CREATE CATALOG lake WITH ('type' = 'paimon');
CREATE TEMPORARY VIEW large AS SELECT * FROM orders;
CREATE TEMPORARY SYSTEM FUNCTION mask AS 'Mask';
CREATE TABLE copy (id INT) WITH ('connector' = 'print') -- the last one has no semicolon`

func withSharedTables(statements string) string {
	script, _ := sql.Join([]sql.File{{Name: "../tables.sql", Text: sharedTables}, {Text: statements}})
	return script
}

func TestAJobLeavesOutTheDeclarationsThatItDoesNotUse(t *testing.T) {
	for statements, lines := range map[string][]int{
		"INSERT INTO copy VALUES (1)":                      {7, 10},
		"INSERT INTO copy SELECT mask(id) FROM large":      {2, 5, 6, 7, 10},
		"INSERT INTO copy SELECT id FROM `stock$files`":    {3, 4, 7, 10},
		"INSERT INTO copy SELECT 'orders' /* large */":     {7, 10},
		"INSERT INTO copy VALUES (1); SELECT * FROM large": {2, 5, 7, 10},
		"INSERT INTO copy SELECT id FROM $(TABLE)":         {2, 3, 4, 5, 6, 7, 10},
	} {
		script := sql.Parse(withSharedTables(statements))
		var got []int
		for _, step := range script.Steps {
			got = append(got, step.Line)
		}
		if !slices.Equal(got, lines) || len(script.Faults) > 0 {
			t.Errorf("%s runs the lines %v, want %v (faults: %v)", statements, got, lines, script.Faults)
		}
	}
	script := sql.Parse(withSharedTables("INSERT INTO copy VALUES (1)"))
	isSecret := func(l sql.Literal) bool { return l.Name == "password" }
	if len(script.Variables()) > 0 || slices.ContainsFunc(script.Literals, isSecret) || !slices.ContainsFunc(script.UnusedLiterals, isSecret) {
		t.Errorf("the job has the variables %v and the texts %v", script.Variables(), script.Literals)
	}
	if single := sql.Parse(sharedTables + "\n;INSERT INTO copy VALUES (1)"); len(single.Steps) != 7 {
		t.Errorf("a script of one file has %d steps, want all 7", len(single.Steps))
	}
}

func TestAMessageNamesTheLinesOfFiles(t *testing.T) {
	files := sql.FilesOf(withSharedTables("\nINSERT INTO copy VALUES (1)"))
	for message, want := range map[string]string{
		"spec.sql: line 3, column 7: wrong":               "../tables.sql:2:7: wrong",
		"x; spec.sql, line 2 or 11":                       "x; ../tables.sql:1 or spec.sql:2",
		"spec.sql, table orders in line 2":                "table orders in ../tables.sql:1",
		"lines 2, 3, INSERT INTO a (line 11 of spec.sql)": "../tables.sql:1, ../tables.sql:2, INSERT INTO a (spec.sql:2)",
		"wrong JSON at line 2, in rules.txt, line 3":      "wrong JSON at line 2, in rules.txt, line 3",
		"former line 2, and spec.sql: line 1":             "former line 2, and spec.sql: line 1",
	} {
		if got := files.Named(message); got != want {
			t.Errorf("%q becomes %q, want %q", message, got, want)
		}
	}
}

func TestNoQuoteGoesOnInTheNextFile(t *testing.T) {
	if fault, isFound := (sql.File{Text: "SELECT 1;\nSELECT 'a"}).Unfinished(); !isFound || fault.Line != 2 || fault.Column != 8 {
		t.Errorf("got %v, %t", fault, isFound)
	}
}

func TestOnlyAPatternThatDropsAnOffsetIsFound(t *testing.T) {
	for call, drops := range map[string]bool{
		`TO_TIMESTAMP_LTZ(t, 'yyyy-MM-dd''T''HH:mm:ssXXX')`:                    true,
		`to_timestamp(TRIM(t), 'dd/MMM/yyyy:HH:mm:ss Z')`:                      true,
		`TO_TIMESTAMP_LTZ(t, 'yyyy-MM-dd''T''HH:mm:ss''Z''', 'Europe/Zurich')`: false,
		`TO_TIMESTAMP_LTZ(UNIX_TIMESTAMP(t, 'yyyy-MM-dd''T''HH:mm:ssXXX'), 0)`: false,
	} {
		found := sql.Parse("INSERT INTO a\nSELECT " + call).DroppedOffsets()
		if want := []sql.Position{{Line: 2, Column: 8}}; drops != slices.Equal(found, want) || !drops && len(found) > 0 {
			t.Errorf("%s: found %v", call, found)
		}
	}
}

func TestADeclarationKeepsItsVariables(t *testing.T) {
	const script = "-- a\nCREATE TEMPORARY TABLE db.`t` () WITH ('url' = 'it''s $(HOST)');\nCREATE TABLE u (n INT)"
	all := sql.Declarations(script)
	if len(all) != 2 || !all[1].HasColumns {
		t.Fatalf("%+v", all)
	}
	if d := all[0]; d.Name != "t" || d.HasColumns || d.Option("url") != "it's $(HOST)" || !strings.HasSuffix(script[d.Start:d.End], "$(HOST)')") {
		t.Errorf("%+v", d)
	}
}
