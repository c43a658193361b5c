package trial_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/trial"
)

const script = `SET 'execution.checkpointing.mode' = 'EXACTLY_ONCE';
SET 'table.local-time-zone' = 'UTC';
CREATE TABLE t (n INT) WITH ('connector' = 'filesystem', 'path' = 's3://$(BUCKET)/private');
SELECT * FROM t;
INSERT INTO u SELECT n FROM t -- no semicolon`

func TestAQueryRunsInPlaceOfTheInsertsAndQueries(t *testing.T) {
	for query, want := range map[string]string{"": "2 set, 3 run, 4 show, 5 insert", "SELECT n FROM t": "2 set, 3 run, 7 show"} {
		var got []string
		for _, step := range (trial.Request{SQL: script, Query: query}).Script().Steps {
			got = append(got, fmt.Sprint(step.Line, " ", step.Do))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("with the query %q the steps are %v, want %s", query, got, want)
		}
	}
}

func TestAQueryIsOneSelect(t *testing.T) {
	for query, isTaken := range map[string]bool{
		"select 1;": true, "WITH a AS (SELECT 1) SELECT * FROM a": true,
		"SELECT 1; SELECT 2": false, "DROP TABLE t": false, "SELECT 1; INSERT INTO u VALUES (1)": false, "-- nothing": false,
	} {
		r := trial.Request{SQL: script, Query: query, Rows: 1, Time: time.Second}
		if faults := r.Faults(); (len(faults) == 0) != isTaken {
			t.Errorf("%s: %v", query, faults)
		}
	}
}

func TestAFaultIsInTheTextThatHasIt(t *testing.T) {
	r := trial.Request{SQL: script, Query: "SELECT\n nope"}
	for failure, want := range map[string]string{
		"cluster a: spec.sql: line 8, column 2: no such column": "query: line 2, column 2: no such column",
		"spec.sql: line 5, column 1: sink 'u' takes no update":  "spec.sql: line 5, column 1: sink 'u' takes no update",
	} {
		if got, _ := r.FaultIn(failure); got.String() != want {
			t.Errorf("%s is told as %s", failure, got)
		}
	}
}

func TestTheFlinkOfATryDependsOnlyOnWhatTheStatementsNeed(t *testing.T) {
	spec := flink.Spec{Cluster: "a", FlinkVersion: "2.3", SQL: script, Parallelism: 8, Standby: true}
	first := trial.FlinkFor(spec)
	if faults := flink.Validate("default", "a", nil, first); len(faults) > 0 || first.TaskManagers() != 1 || strings.Contains(first.SQL, "private") {
		t.Errorf("it has the faults %v, %d TaskManagers, and the statements %s", faults, first.TaskManagers(), first.SQL)
	}
	for edit, isSame := range map[string]bool{" ": true, "\n;SELECT 2": true, "\n;SELECT '$(OTHER)'": false, "\n;SELECT 'gs://b'": false} {
		spec.SQL = script + edit
		if flink.SpecEqual(trial.FlinkFor(spec), first) != isSame {
			t.Errorf("after adding %q the Flink is the same: %t", edit, !isSame)
		}
	}
}

func TestATryEndsWhenNoTableCanShowMore(t *testing.T) {
	r := trial.Request{Rows: 2, Time: time.Minute}
	full, short := trial.Table{Rows: make([][]*string, 2)}, trial.Table{Rows: make([][]*string, 1)}
	changing, large := full, short
	changing.Changes, large.More = true, true
	for want, p := range map[string]trial.Progress{
		"2 rows":     {Tables: []trial.Table{full, full}},
		"KiB":        {Tables: []trial.Table{full, large}},
		"1m0s":       {Tables: []trial.Table{changing}, Ran: time.Minute},
		"MiB":        {Tables: []trial.Table{changing}, SentBytes: trial.MaxSentBytes},
		"have ended": {Tables: []trial.Table{short}, Job: trial.Job{Finished: true}},
	} {
		if got := r.End(p); !strings.Contains(got, want) {
			t.Errorf("the end is %q, want %q in it", got, want)
		}
	}
	for _, open := range []trial.Table{short, changing} {
		if got := r.End(trial.Progress{Tables: []trial.Table{full, open}}); got != "" {
			t.Errorf("it ends too early: %s", got)
		}
	}
}

func TestAnEmptyTableNamesWhereItsRowsStop(t *testing.T) {
	orders := trial.Operator{ID: "s", Description: "Table `orders` Source: KafkaSource-c.d.orders<br/>", Written: 5}
	unrelated := trial.Operator{ID: "x", Description: "Table `other` Source"}
	output := trial.Operator{ID: "o", Name: "Output 1", Inputs: []string{"m"}}
	for want, middle := range map[string]trial.Operator{
		"The filter (n > 9) has dropped all of 5 rows.": {Name: "Calc[2]", Description: "[2]:Calc(select=[n], where=[(n > 9)])<br/>"},
		"its watermark is 2026-01-01 10:00:00.":         {Name: "WindowAggregate[2]", Watermark: time.Date(2026, 1, 1, 10, 0, 0, 0, time.UTC)},
		"'table.exec.source.idle-timeout'.":             {Name: "IntervalJoin[2]"},
		"the clock to end its window.":                  {Name: "WindowAggregate[2]", Description: "ProcessingTime [2]:WindowAggregate()"},
		"found no match.":                               {Name: "IntervalJoin[2]", Description: "[2]:IntervalJoin(joinType=[InnerJoin], isRowTime=true)"},
		"Join has got 5 rows, and found no match.":      {Name: "Join[2]"},
	} {
		middle.ID, middle.Inputs, middle.Read = "m", []string{"s"}, 5
		got := trial.Progress{Job: trial.Job{Operators: []trial.Operator{orders, unrelated, middle, output}}, Tables: make([]trial.Table, 2)}.WhyEmpty(1)
		if !strings.HasPrefix(got, "The source orders has given 5 rows. ") || !strings.HasSuffix(got, want) || strings.Contains(got, "other") {
			t.Errorf("the reason is %q, want it to end in %q", got, want)
		}
	}
}

func TestAnEmptyTableGetsOnlyReasonsThatAreKnown(t *testing.T) {
	const files, earliest, latest = "Table `t` Source", "Table `t` kafka=[earliest-offset] Source", "Table `t` kafka=[latest-offset] Source"
	for _, c := range []struct {
		source  trial.Operator
		hadRows bool
		end     string
	}{
		{trial.Operator{Description: files}, false, "has given 0 rows."},
		{trial.Operator{Description: earliest, HasMetrics: true, HasPartitions: true}, false, "has given 0 rows."},
		{trial.Operator{Description: latest, HasMetrics: true, HasPartitions: true}, false, "= 'earliest-offset'."},
		{trial.Operator{Description: latest, HasMetrics: true}, false, "check 'properties.bootstrap.servers' and the topic."},
		{trial.Operator{Description: latest, Uncounted: true}, false, "has not counted the rows yet."},
		{trial.Operator{Description: files, Written: 8}, false, "are on their way."},
		{trial.Operator{Description: files, Written: 8}, true, "have deleted each of its rows."},
	} {
		c.source.ID = "s"
		job := trial.Job{Operators: []trial.Operator{c.source, {Name: "Output 0", Inputs: []string{"s"}, Read: c.source.Written}}}
		if got := (trial.Progress{Job: job, Tables: []trial.Table{{HadRows: c.hadRows}}}).WhyEmpty(0); !strings.HasSuffix(got, c.end) {
			t.Errorf("%+v: the reason is %q, want it to end in %q", c.source, got, c.end)
		}
	}
}

func TestTheEndOfATryTellsOfLateRows(t *testing.T) {
	end := func(ran time.Duration, late int64, finished bool) string {
		job := trial.Job{Finished: finished, Operators: []trial.Operator{{Name: "WindowAggregate[2]", HasMetrics: true, Late: late}}}
		full := trial.Table{Rows: make([][]*string, 1)}

		return trial.Request{Rows: 1, Time: time.Minute}.End(trial.Progress{Job: job, Tables: []trial.Table{full}, Ran: ran})
	}
	if got := end(time.Second, 0, false); got != "" {
		t.Errorf("it ends before Flink has counted: %s", got)
	}
	if got := end(trial.CountsAfter, 0, false); got != "The try has reached its limit of 1 row." {
		t.Errorf("without late rows the end is %q", got)
	}
	if got := end(trial.CountsAfter, 11, false); !strings.Contains(got, "at least 11 rows as late") {
		t.Errorf("with late rows the end is %q", got)
	}
	if got := end(time.Second, 0, true); !strings.Contains(got, "not known") {
		t.Errorf("without a last count the end is %q", got)
	}
}
