package flink_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

func specOverTables(tables string) flink.Spec {
	script, _ := sql.Join([]sql.File{{Name: "tables.sql", Text: tables}, {Text: "INSERT INTO b SELECT * FROM a"}})
	return flink.Spec{Cluster: "north", FlinkVersion: "2.3", SQL: script}
}

const usedTables = "CREATE TABLE a (n INT) WITH ('connector' = 'kafka', 'format' = 'json');\nCREATE TABLE b (n INT) WITH ('connector' = 'print');\n"

func TestOnlyAUsedDeclarationRestartsAJob(t *testing.T) {
	before := specOverTables(usedTables)
	withOther := specOverTables("CREATE TABLE c (n INT) WITH ('connector' = 'jdbc');\n" + usedTables)
	if flink.NeedsNewRun(before, withOther) || before.ProgramDigest() != withOther.ProgramDigest() {
		t.Error("a table that the job does not use restarts it")
	}
	if !flink.NeedsNewRun(before, specOverTables(strings.Replace(usedTables, "json", "csv", 1))) {
		t.Error("another format of its source does not restart the job")
	}
	if got := flink.MovedLines("5", flink.StatementLines(before.SQL), withOther.SQL); got != "6" {
		t.Errorf("the running job's INSERT is in line %q now, want 6", got)
	}
	if got := withOther.WithMissingConnectors(); !slices.Equal(got, []string{"kafka"}) {
		t.Errorf("the job needs the connectors %v", got)
	}
}

func TestWhatSQLFilesCannotHaveIsRefused(t *testing.T) {
	for tables, want := range map[string]string{
		"CREATE TABLE c (n INT) WITH ('password' = 'hunter2-hunter2');": "the hub stores no readable secrets",
		"CREATE FUNCTION a AS 'udfs.a' LANGUAGE PYTHON;":                "cannot run a function in Python",
	} {
		faults := flink.Validate("default", "job", nil, specOverTables(tables))
		if len(faults) != 1 || !strings.Contains(faults[0].Remedy, want) {
			t.Errorf("%s has the faults %v, want %q", tables, faults, want)
		}
	}
}
