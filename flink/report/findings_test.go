package report_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/report"
)

func reportWithFindings(silence string, findings ...flink.Finding) report.Report {
	return report.Of(report.Facts{
		Job:     report.Job{Name: "pulse", IsSQL: true},
		Status:  flink.Status{State: flink.Running, Findings: flink.WithSilence(findings, map[string]string{flink.SilenceAnnotation: silence})},
		Cluster: report.Cluster{Freshness: report.Live}, Caller: report.AllRights(),
	})
}

func TestStateThatGrowsOnTheHeapIsSentToRocksDB(t *testing.T) {
	for _, onHeap := range []bool{true, false} {
		got := report.Of(report.Facts{
			Job:     report.Job{Name: "pulse", StateIsOnHeap: onHeap},
			Status:  flink.Status{State: flink.Running, Findings: []flink.Finding{{Kind: flink.StateGrows}}},
			Cluster: report.Cluster{Freshness: report.Live}, Caller: report.AllRights(),
		})
		if len(got.Advice) != 1 || strings.Contains(got.Advice[0].Note, "state.backend.type: rocksdb") != onHeap {
			t.Errorf("on the heap %t: the advice is %+v", onHeap, got.Advice)
		}
	}
}

func TestSlowTotalsAreAdvisedADelay(t *testing.T) {
	for cause, isAdvised := range map[string]bool{flink.CauseTotals: true, "": false} {
		got := reportWithFindings("", flink.Finding{Kind: flink.SlowStep, Cause: cause})
		if len(got.Advice) != 1 || strings.Contains(got.Advice[0].Note, "spec.maxDelay: 1s") != isAdvised {
			t.Errorf("with the cause %q, the advice is %+v", cause, got.Advice)
		}
	}
}

func TestAGapWithACauseOfItsConnectorIsTold(t *testing.T) {
	got := reportWithFindings("", flink.Finding{Kind: flink.RowsSkipped, Cause: "JournalCut", Origin: "orders"})
	if got.Reason != string(flink.RowsSkipped) || !strings.Contains(got.Message(), "did not confirm the saved position in orders") {
		t.Errorf("the reason is %q, and the message %q", got.Reason, got.Message())
	}
}

func TestEachFindingHasItsPlaceAndACure(t *testing.T) {
	for kind, needsPerson := range map[flink.FindingKind]bool{
		flink.EventTimeStands: true, flink.RowsAreLate: true, flink.SourcePassesNothing: true, flink.NoOutput: true, flink.CheckpointsStall: true,
		flink.SlowStep: false, flink.Skew: false, flink.StateGrows: false,
	} {
		found := flink.Finding{Kind: kind, Line: 3, Table: "beats", Operator: "`waterwheel delete job pulse`"}
		got := reportWithFindings("", found)
		if (got.Reason == string(kind)) != needsPerson || !strings.HasPrefix(got.Quote.Text, "line 3, table beats, ") {
			t.Errorf("%s: the reason is %q, and the quote %q", kind, got.Reason, got.Quote.Text)
		}
		if len(got.Advice) != 1 || got.Advice[0].Note == "" || got.Advice[0].Command != "waterwheel edit pulse" {
			t.Errorf("%s: the advice is %+v", kind, got.Advice)
		}
		if strings.Contains(got.Headline, "beats") || strings.Contains(got.Message()+got.Status.Message, "`waterwheel delete") {
			t.Errorf("%s: a text of the job passes for ours: %s", kind, got.Message())
		}
		if silent := reportWithFindings("Skew, "+string(kind), found); silent.Reason != "" || len(silent.Advice) > 0 || silent.Quote.Text != "" {
			t.Errorf("%s: silenced, it says %s", kind, silent.Message())
		}
	}
}

func TestOnlyKnownKindsCanBeSilenced(t *testing.T) {
	faults := flink.ValidateAnnotations(map[string]string{flink.SilenceAnnotation: "Skew, late"})
	if len(faults) != 1 || faults[0].Value != "late" || !strings.Contains(faults[0].Remedy, "RowsAreLate") {
		t.Errorf("the faults are %v", faults)
	}
}

func TestARereadNamesItsSinksAndTheWayToAnExactTable(t *testing.T) {
	got := reportWithFindings("", flink.Finding{Kind: flink.RowsMayBeSkipped, Cause: flink.CauseReadAgain, Origin: "orders_copy"})
	for _, want := range []string{"began again", "can stay in orders_copy", "For an exact table"} {
		if !strings.Contains(got.Message(), want) {
			t.Errorf("%q is not in: %s", want, got.Message())
		}
	}
	if len(got.Advice) != 1 || got.Advice[0].Kind != flink.RemedyAcknowledge || !strings.Contains(got.Advice[0].Warning, "deleted rows stay") {
		t.Errorf("the advice is %+v", got.Advice)
	}
}

func TestTheCauseOfARestartDoesNotHideAGap(t *testing.T) {
	got := report.Of(report.Facts{
		Job: report.Job{Name: "pulse", IsSQL: true},
		Status: flink.Status{
			State: flink.Running, Explanation: &flink.Explanation{Quote: flink.Quote{Text: "the TaskManager is gone"}},
			Findings: []flink.Finding{{Kind: flink.RowsMayBeSkipped, Cause: flink.CauseReadAgain, Origin: "orders_copy"}},
		},
		Cluster: report.Cluster{Freshness: report.Live}, Caller: report.AllRights(),
	})
	for _, want := range []string{"the TaskManager is gone", "can stay in orders_copy"} {
		if !strings.Contains(got.Quote.Text, want) {
			t.Errorf("%q is not in: %s", want, got.Quote.Text)
		}
	}
}

func TestANoteCallsNobodyAndNoFirstRemedyGivesUpState(t *testing.T) {
	for _, note := range []flink.Finding{
		{Kind: flink.NotWatched, Cause: flink.CauseNoAnswer},
		{Kind: flink.NotWatched},
		{Kind: flink.SourceFiltersAll},
		{Kind: flink.RowsMayBeSkipped, Cause: flink.CauseSlotUnused},
	} {
		if got := reportWithFindings("", note); got.Reason != "" || got.Quote.Text == "" {
			t.Errorf("%+v: the reason is %q, and the message %s", note, got.Reason, got.Message())
		}
	}
	for _, cause := range []string{flink.CauseRetention, flink.CauseShorterTopic, flink.CauseSlotAhead, flink.CauseSlotLost} {
		if got := reportWithFindings("", flink.Finding{Kind: flink.RowsSkipped, Cause: cause}); got.Advice[0].Kind != flink.RemedyAcknowledge {
			t.Errorf("%s: the advice is %+v", cause, got.Advice)
		}
	}
}
