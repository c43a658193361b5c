package sql_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"unicode"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// steps are those of a script, each in a line of its own.
func steps(s sql.Script) string {
	var b strings.Builder
	for _, step := range s.Steps {
		fmt.Fprintf(&b, "%d:%d %s %s", step.Line, step.Column, step.Do, step.Key)
		for _, part := range step.Parts {
			if part.Variable != "" {
				fmt.Fprintf(&b, "<%s%s%s>", part.Quote, part.Variable, part.Quote)
			}
			b.WriteString(part.Text)
		}
		b.WriteString("\n")
	}
	return b.String()
}

func TestAScriptBecomesSteps(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"semicolons in quotes and comments": {
			"-- a; b\nCREATE TABLE t (`x;y` INT) /* ; */ WITH ('a' = 'it''s; so'); // c;\n  INSERT INTO t SELECT 1",
			"2:1 run CREATE TABLE t (`x;y` INT) /* ; */ WITH ('a' = 'it''s; so')\n3:3 insert INSERT INTO t SELECT 1\n",
		},
		"options": {
			"SET 'a.b' = 'it''s $(X)';;INSERT INTO t VALUES (1);",
			"1:1 set a.bit's <X>\n1:27 insert INSERT INTO t VALUES (1)\n",
		},
		"a statement set": {
			"execute statement set begin INSERT INTO a SELECT 1; INSERT INTO b SELECT 2; end;",
			"1:29 insert INSERT INTO a SELECT 1\n1:53 insert INSERT INTO b SELECT 2\n",
		},
		"a statement set of the SQL client": {
			"BEGIN STATEMENT SET;\nINSERT INTO a SELECT 1;\nEND",
			"2:1 insert INSERT INTO a SELECT 1\n",
		},
		"options without quotes": {
			"set a.b-c=s3://d/*/$(X) ;\nSET e = 30 s -- f\n;SET \"g\" = \"h\";SET i='j';RESET i;INSERT a",
			"1:1 set a.b-cs3://d/*/<X>\n2:1 set e30 s\n3:2 set gh\n3:16 set ij\n3:26 reset i\n3:34 insert INSERT a\n",
		},
		"hints, also at the end": {
			"/*+ it's a banner */ INSERT INTO a /*+ OPTIONS('b' = '$(B)') */ SELECT * FROM c /*+ OPTIONS('d' = '/*/;') */ /* e */",
			"1:22 insert INSERT INTO a /*+ OPTIONS('b' = '<'B'>') */ SELECT * FROM c /*+ OPTIONS('d' = '/*/;') */\n",
		},
		"a table from a query": {
			"SHOW CREATE TABLE b;\nCREATE TABLE a WITH ('x' = 'y') AS SELECT 1; SELECT * FROM a; QUIT;",
			"2:1 insert CREATE TABLE a WITH ('x' = 'y') AS SELECT 1\n",
		},
		"spaces of a web page": {"\uFEFFINSERT\u00a0a\u3000'\u00a0'", "1:2 insert INSERT a '\u00a0'\n"},
		"variables": {
			"INSERT INTO `$(T)` SELECT $(N), '$$(N) é$(S)' -- $(C)",
			"1:1 insert INSERT INTO `<`T`>` SELECT <N>, '$(N) é<'S'>'\n",
		},
	} {
		s := sql.Parse(c.text)
		if len(s.Faults) > 0 {
			t.Errorf("%s: %+v", name, s.Faults)
		}
		if diff := cmp.Diff(c.want, steps(s)); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
	}
}

func TestWhatCannotRunIsNamedWithItsPlace(t *testing.T) {
	const insert = "INSERT INTO t SELECT 1;\n"
	for text, want := range map[string]string{
		"":                          "line 1, column 1: has no INSERT",
		"CREATE TABLE t (a INT);":   "line 1, column 1: has no INSERT",
		"\n  SELECT 1":              "line 2, column 3: SELECT shows its rows to nobody here: write INSERT INTO",
		"\n(SELECT 1)":              "line 2, column 1: SELECT shows",
		insert + "INSERT INTO 'a":   "line 2, column 13: this quote has no end: write ' after the text",
		insert + "/* a":             "line 2, column 1: this comment has no end",
		insert + "CRATE TABLE t;":   `line 2, column 1: "CRATE" begins no statement`,
		insert + `INSERT INTO "a";`: "line 2, column 13: Flink has no double quotes",
		"SET a = b\n" + insert:      "line 1, column 1: write SET 'KEY' = 'VALUE';",
		"## orders\n" + insert:      "line 1, column 1: # begins no comment in SQL: write --",
		"SET a b;" + insert:         "line 1, column 1: write SET 'KEY' = 'VALUE'",
		"SHOW TABLES\n" + insert:    "line 2, column 1: INSERT must begin its statement",
		"QUIT;\n" + insert:          "line 2, column 1: Flink's SQL client runs nothing after QUIT",
		insert + "EXECUTE STATEMENT SET BEGIN INSERT INTO t SELECT 1": "line 2, column 1: this statement set has no end",
		insert + "EXECUTE STATEMENT SET BEGIN END":                    "line 2, column 1: this statement set has no INSERT",
		insert + "END;": "line 2, column 1: END ends nothing",
		"BEGIN STATEMENT SET; DROP TABLE t; END;" + insert: "line 1, column 22: only INSERT can be in a statement set",
	} {
		found := sql.Parse(text).Faults
		if len(found) == 0 || !strings.HasPrefix(found[0].String()+": "+found[0].Remedy, want) {
			t.Errorf("%q: got %+v, want %q", text, found, want)
		}
	}
}

func TestAViewOfAQueryIsNoTable(t *testing.T) {
	for _, text := range []string{
		"CREATE TEMPORARY VIEW `table` AS SELECT 1", "CREATE VIEW v AS (SELECT * FROM TABLE(f()))", "CREATE FUNCTION f AS 'a.B'",
		"CREATE TABLE t (a INT, b AS a + 1, PRIMARY KEY (a) NOT ENFORCED) WITH ('x' = 'y')",
		"CREATE TABLE t (a INT) ROW FORMAT DELIMITED NULL DEFINED AS '-' STORED AS parquet",
	} {
		if s := sql.Parse(text + "; INSERT INTO t SELECT 1"); len(s.Faults) > 0 || s.Steps[0].Do != sql.Run {
			t.Errorf("%s: %+v", text, s.Faults)
		}
	}
}

func TestATableFromAQueryIsAnInsert(t *testing.T) {
	for _, text := range []string{"CREATE TABLE stored AS SELECT 1", "CREATE TABLE t STORED AS orc AS SELECT 1"} {
		if s := sql.Parse(text); len(s.Faults) > 0 || s.Steps[0].Do != sql.Insert {
			t.Errorf("%s: %+v", text, s)
		}
	}
}

// What stands between two semicolons outside of quotes and comments comes out as it went in, whatever it is.
func TestStatementsAreCutAtTheirEndsAlone(t *testing.T) {
	piece := rapid.SampledFrom([]string{
		" ", "\n", "a", "é", "1.5", "(", ")", ",", "=", "- ", "/ ", "*", "$ ", "$( ", "';'", "'it''s'", "'--'", "`;`", "`a``;`", "/* ; ' */", "/**/", "-- ' ; `\n", "//;\n", "'/*'",
	})
	rapid.Check(t, func(t *rapid.T) {
		var want []string
		for _, rest := range rapid.SliceOfN(rapid.SliceOfN(piece, 0, 12), 1, 5).Draw(t, "statements") {
			want = append(want, "INSERT "+strings.Join(rest, "")+" z")
		}
		s := sql.Parse(strings.Join(want, ";"))
		if len(s.Faults) > 0 || len(s.Steps) != len(want) {
			t.Fatalf("%q: %d steps, %+v", want, len(s.Steps), s.Faults)
		}
		for i, step := range s.Steps {
			if len(step.Parts) != 1 || step.Parts[0].Text != want[i] {
				t.Fatalf("%q became %+v", want[i], step.Parts)
			}
		}
	})
}

func TestEachPartStandsWhereItSays(t *testing.T) {
	piece := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{
		"INSERT INTO t ", ";", "'", "`", "$(A)", "$$(A)", "\n", "SET 'a' = '", "SET ", "RESET ", "=", "WITH (", "${", "/*+ a", "--", "/*", "*/", "é", "CREATE TABLE ", "END", "BEGIN STATEMENT SET;",
	}))
	rapid.Check(t, func(t *rapid.T) {
		text := strings.Join(rapid.SliceOfN(piece, 0, 20).Draw(t, "text"), "")
		text = strings.Map(func(r rune) rune { // Parse replaces these
			if r > unicode.MaxASCII && !unicode.IsPrint(r) {
				return ' '
			}
			return r
		}, text)
		s := sql.Parse(text)
		lines := strings.Split(text, "\n")
		at := func(p sql.Position) string {
			runes := []rune(strings.ToValidUTF8(lines[p.Line-1], "?"))
			return string(runes[min(p.Column-1, len(runes)):]) + "\n" + strings.Join(lines[p.Line:], "\n")
		}
		for _, f := range s.Faults {
			at(f.Position)
		}
		for _, step := range s.Steps {
			for _, part := range step.Parts {
				want := part.Text
				if part.Variable != "" {
					want = "$(" + part.Variable + ")"
				}
				if step.Do != sql.Set && !strings.HasPrefix(at(part.Position), want) {
					t.Fatalf("%q is not at %s of %q", want, part.Position, text)
				}
			}
		}
		var back []sql.Step
		if err := json.Unmarshal([]byte(s.Argument()), &back); err != nil {
			t.Fatal(err)
		}
	})
}

func TestAVariableKnowsItsPlaceInALogin(t *testing.T) {
	for value, want := range map[string]string{
		`a.Plain required username="$(U)" password="x\"$(P)";`: "quoted,quoted",
		`a.Plain required username=$(U) password=''$(P)'';`:    "bare,quoted",
		`$(MODULE) required username="a" $(REST) b=$(B)c;`:     ",,",
		`$(JAAS)`:            "",
		`is required "$(P)"`: "",
	} {
		for _, form := range []string{"INSERT a /*+ OPTIONS('k' = '%s') */", "SET 'k' = '%s'"} {
			var got []string
			for _, part := range sql.Parse(fmt.Sprintf(form, value)).Steps[0].Parts {
				if part.Variable != "" {
					got = append(got, part.Login)
				}
			}
			if strings.Join(got, ",") != want {
				t.Errorf("%s in %s: %q, want %s", value, form, got, want)
			}
		}
	}
}
