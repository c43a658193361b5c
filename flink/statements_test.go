package flink

import (
	"slices"
	"strings"
	"testing"
)

const insert = "CREATE TABLE t (a INT) WITH ('connector' = 'print');\nINSERT INTO t SELECT 1;\n"

func withSQL(text string) Spec {
	s := validSpec()
	s.Jar, s.SQL = Jar{}, text
	return s
}

func TestStatementsAreCheckedBeforeTheyReachFlink(t *testing.T) {
	for name, c := range map[string]struct {
		spec Spec
		want string // empty: it is taken
	}{
		"statements":           {withSQL("SET 'table.exec.state.ttl' = '1 h';\nSET 'pipeline.name' = 'x';\n" + insert), ""},
		"a variable":           {withSQL("CREATE TABLE u (a INT) WITH ('password' = '$(DB_PASSWORD)');\n" + insert), ""},
		"a login":              {withSQL(`CREATE TABLE u (a INT) WITH ('properties.sasl.jaas.config' = 'a.PlainLoginModule required username="job" password="$(P)";');` + insert), ""},
		"a column of secrets":  {withSQL(insert + "INSERT INTO t SELECT a.password FROM a JOIN b ON a.password = b.password WHERE a.api_key = b.api_key"), ""},
		"a query":              {withSQL("SELECT 1"), "spec.sql: line 1, column 1: SELECT shows its rows to nobody"},
		"a login in two texts": {withSQL("CREATE TABLE u (a INT) WITH (\n'sasl.jaas.config' = 'a.B required '\n'password=\"made-up-1\";');\n" + insert), "spec.sql: line 2, column 22: looks like a password"},
		"a password":           {withSQL("CREATE TABLE u (a INT) WITH (\n'password' = 'hunter2');\n" + insert), "spec.sql: line 2, column 14: looks like the value of a secret"},
		"a key in a comment":   {withSQL("-- AKIAIOSFODNN7EXAMPLE\n" + insert), "spec.sql: line 1, column 1: looks like an AWS access key"},
		"braces":               {withSQL("CREATE TABLE u (a INT) WITH ('path' = '${DIR}');\n" + insert), "spec.sql: line 1, column 39: ${DIR} is not replaced: write $(DIR)"},
		"a variable of ours":   {withSQL("CREATE TABLE u (a INT) WITH ('path' = '$(REST_PASSWORD)');\n" + insert), `spec.sql: "$(REST_PASSWORD)": is set by Waterwheel`},
		"a control character":  {withSQL(insert + "\x00"), "spec.sql: line 3, column 1: must be UTF-8"},
		"with a jar":           {func() Spec { s := validSpec(); s.SQL = insert; return s }(), "must not be set with spec.sql"},
		"a file for the hub":   {func() Spec { s := withSQL(""); s.SQLFile = "a.sql"; return s }(), "spec.sqlFile: \"a.sql\": is read by the command line alone"},
		"too large":            {withSQL(insert + strings.Repeat("-- x\n", MaxSpecBytes/5)), "spec: is "},
		"neither jar nor SQL":  {withSQL(""), "spec.jar.uri: is required"},
	} {
		found := Validate("default", "clicks", nil, c.spec)
		if c.want == "" && len(found) > 0 || c.want != "" && (len(found) != 1 || !strings.Contains(found[0].String(), c.want)) {
			t.Errorf("%s: %v, want %q", name, found, c.want)
		}
	}
}

func TestChangedStatementsNeedANewRunAndAreShownAlone(t *testing.T) {
	before, after := withSQL(insert), withSQL(strings.Replace(insert, "SELECT 1", "SELECT 2", 1))
	if SameRun(before, after) {
		t.Error("the old run has the old statements")
	}
	want := []Change{{"spec.sql", "INSERT INTO t SELECT 1;", "INSERT INTO t SELECT 2;"}}
	if got := Changes(before, after); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestStatementsAreAProgram(t *testing.T) {
	p := ProgramOf(withSQL("INSERT INTO t SELECT 1"))
	if p.EntryClass != SQLRunner || len(p.Args) != 1 || !strings.Contains(p.Args[0], `"do":"insert"`) {
		t.Errorf("got %+v", p)
	}
}
