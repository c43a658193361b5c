package report_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

func TestStartingEmptyWarnsOnlyOfTheTablesThatItConcerns(t *testing.T) {
	for _, c := range []struct {
		part       string
		lines      []int32
		warnsOfAll bool
	}{{"sums", []int32{9}, false}, {"a table without an output", []int32{9}, true}, {"sums", nil, true}} {
		f := report.Facts{Status: flink.Status{
			Fence: flink.Fence{Outputs: []flink.Output{{Name: "sums", Writing: flink.WritingReplaces}, {Name: "copies", Writing: flink.WritingAppends}}},
			Verdict: &flink.StateVerdict{Parts: []flink.PartVerdict{
				{Name: c.part, Lines: c.lines, Ways: []flink.WayVerdict{{State: flink.StateEmpty}}}, {Name: "copies", Lines: []int32{10}},
			}},
		}}
		advice := report.Advice{Kind: flink.RemedyAllowChange, Change: flink.StateChange{State: flink.StateEmpty}}

		points := strings.Join(f.Points(advice), ". ")
		if !strings.Contains(points, "sums") || strings.Contains(points, "copies") != c.warnsOfAll {
			t.Errorf("%+v: %s", c, points)
		}
	}
}
