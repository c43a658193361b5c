package discover_test

import (
	"encoding/json"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
	"github.com/waterwheel-io/waterwheel/internal/discover"
)

// The tests in e2e/suite/discover_test.go read such declarations with Flink.

func declare(format string, records ...string) (string, error) {
	script := "CREATE TABLE t WITH ('connector' = 'kafka', 'topic' = '$(TOPIC)', 'format' = '" + format + "')"
	table, err := discover.Run(flink.Spec{SQL: script}, "t", func(string) (sample discover.Sample, _ error) {
		for _, record := range records {
			sample.Rows = append(sample.Rows, []*string{&record})
		}
		return sample, nil
	})
	return table.Declaration, err
}

func TestEachValueFitsItsType(t *testing.T) {
	for values, want := range map[string]string{
		`1 | 2.5`:                        "`a` DECIMAL(18, 2)",
		`9223372036854775807`:            "`a` BIGINT",
		`9223372036854775808`:            "`a` DECIMAL(38, 0)",
		`1e-7 | 2`:                       "`a` DOUBLE",
		`0.12345678901234567890123`:      "`a` DECIMAL(38, 23)",
		strings.Repeat("9", 39):          "`a` STRING",
		`"62.54" | "7.00"`:               "`a` DECIMAL(18, 2)",
		`"1.10" | "1.9"`:                 "`a` STRING",
		`"4711" | "01234"`:               "`a` STRING",
		`null`:                           "its type is a guess",
		`1 | "a"`:                        "several types",
		`"2030-02-30"`:                   "`a` STRING",
		`"2030-01-31T08:00:00Z"`:         "'json.timestamp-format.standard' = 'ISO-8601'",
		`"2030-01-31T08:00:00+01:00"`:    "`a_ltz` AS CASE",
		`["2030-01-31T08:00:00+01:00"]`:  "a[] stays a text",
		`{"b": 1} | {"select": [true]}`:  "`a` ROW<`b` BIGINT, `select` ARRAY<BOOLEAN>>",
		`{"2030-01-31": 1} | {"17": 20}`: "`a` MAP<STRING, BIGINT>",
	} {
		var records []string
		for value := range strings.SplitSeq(values, " | ") {
			records = append(records, `{"a": `+value+`}`)
		}
		if got, err := declare("json", records...); err != nil || !strings.Contains(got, want) {
			t.Errorf("%s gives (%v)\n%s\nwant %q", values, err, got, want)
		}
	}
}

func TestWhatIsNotReadIsTold(t *testing.T) {
	got, err := declare("json", `{"a": 1}`, `{"b": 1}`, "{not json")
	for _, want := range []string{"guessed from 2 records", "a is missing in 1 record", "1 record more", "'topic' = '$(TOPIC)'"} {
		if err != nil || !strings.Contains(got, want) {
			t.Errorf("%q is missing in (%v)\n%s", want, err, got)
		}
	}
	for format, want := range map[string]string{"json": "correct 'format'", "avro-confluent": "names a schema", "protobuf": "must be json, csv or"} {
		if _, err := declare(format, "a,b"); err == nil || !strings.Contains(err.Error(), "line 1, column 1") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", format, err, want)
		}
	}
}

func TestNoRecordWritesAStatementOrReadsAVariable(t *testing.T) {
	pieces := rapid.SampledFrom([]string{"`", "'", ";", "\n", "\r", "--", "/*", "$(HOME)", "$", "a", " ", "\u202e", "DROP TABLE t"})
	name := rapid.Map(rapid.SliceOfN(pieces, 0, 5), func(p []string) string { return strings.Join(p, "") })
	rapid.Check(t, func(t *rapid.T) {
		outer, inner := name.Draw(t, "outer"), name.Draw(t, "inner")
		record, err := json.Marshal(map[string]any{"id": 1, outer: map[string]any{inner: "2030-01-31T08:00:00+01:00"}})
		if err != nil {
			t.Fatal(err)
		}
		declaration, err := declare("json", string(record))
		script := sql.Parse(declaration + "\nINSERT INTO u SELECT * FROM t")
		if err != nil || len(script.Faults) > 0 || len(script.Steps) != 2 || len(script.Variables()) != 1 {
			t.Fatalf("%v, the faults %v and the variables %v in\n%s", err, script.Faults, script.Variables(), declaration)
		}
	})
}
