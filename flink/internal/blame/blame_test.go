package blame_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/internal/blame"
)

func TestOnlyWhatCanWorkIsOffered(t *testing.T) {
	const sql = "INSERT INTO t SELECT CAST(v AS INT) FROM buys"
	provenBy := func(by string) flink.FailedRecord { return flink.FailedRecord{Place: "eu/pay:0:7", By: by} }
	cast := flink.Cause{Class: "java.lang.NumberFormatException"}
	for _, c := range []struct {
		facts          blame.Facts
		says, remedies string
	}{
		{blame.Facts{SQL: sql, MayCheck: true, Cause: cast, Proven: provenBy("step")}, "TRY_CAST", "[skip-record skip-failing]"},
		{blame.Facts{SQL: sql, MayCheck: true, HasOthers: true, Proven: provenBy("format")}, "to NULL", "[skip-failing skip-record]"},
		{blame.Facts{SQL: sql, HasOthers: true, Proven: provenBy("step")}, "WHERE", "[skip-record]"},
		{blame.Facts{SQL: sql, MayCheck: true, Cause: cast, Proven: provenBy("sink")}, "WHERE", "[skip-record]"},
		{blame.Facts{MayCheck: true, Proven: provenBy("step")}, "topic pay of source eu, partition 0, offset 7", "[skip-record]"},
		{blame.Facts{Proven: flink.FailedRecord{Place: "pay", By: "step"}}, "topic pay, partition ?", "[skip-record]"},
		{blame.Facts{SQL: sql, Failures: 2, Unsaved: "offsets 1 to 9", Proven: provenBy("")}, "offsets 1 to 9", "[]"},
		{blame.Facts{Failures: 4, Unsaved: "offsets 1 to 9", Cause: flink.Cause{Record: provenBy("step")}}, "No single record", "[]"},
	} {
		e := blame.Explain(flink.Explanation{}, c.facts)
		var kinds []flink.RemedyKind
		for _, r := range e.Remedies {
			kinds = append(kinds, r.Kind)
		}
		if !strings.Contains(e.Why+e.Quote.Text, c.says) || fmt.Sprint(kinds) != c.remedies {
			t.Errorf("%+v: got %+v, want %q and %s", c.facts, e, c.says, c.remedies)
		}
	}
}
