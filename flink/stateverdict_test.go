package flink_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestVerdictKeepsItsGravestPartsWithinItsBounds(t *testing.T) {
	for _, text := range []string{"short", strings.Repeat("x", 1000)} {
		v := new(flink.StateVerdict)
		for i := range 300 {
			v.Parts = append(v.Parts, flink.PartVerdict{Name: fmt.Sprint(i), Outcome: flink.OutcomeKeepsState, Effects: []string{text}})
		}
		v.Parts[299].Outcome = flink.OutcomeRefused
		v.Parts[299].Changes = slices.Repeat([]string{"a change"}, 20)

		got := v.WithTexts(strings.Clone)
		last := got.Parts[len(got.Parts)-1]
		if len(got.Parts) > 100 || len(got.Parts)*len(text) > flink.MaxReport || len(got.Parts)+got.Omitted != 300 {
			t.Errorf("%d parts are listed, and %d omitted", len(got.Parts), got.Omitted)
		}
		if got.Outcome != flink.OutcomeRefused || got.Parts[0].Name != "0" || last.Name != "299" || last.Changes[5] != "and 15 more" {
			t.Errorf("the outcome is %s, and the last part %+v", got.Outcome, last)
		}
		if again := got.WithTexts(strings.Clone); !again.Equal(got) {
			t.Errorf("the hub's bounds change what the agent's have left: %+v", again)
		}
	}
}

func TestVerdictPassesEachTextAndNoUnknownWord(t *testing.T) {
	const secret = "hunter2"
	texts := []string{secret}
	v := &flink.StateVerdict{Outcome: secret, Notes: texts, ReplayNotes: texts, Parts: []flink.PartVerdict{{
		Name: secret, Outcome: secret, Results: secret, Changes: texts, Effects: texts,
		Ways: []flink.WayVerdict{{State: secret, Effect: secret}, {State: flink.StateKeep, Effect: secret}},
	}}}

	got := v.WithTexts(func(string) string { return "***" })
	if printed := fmt.Sprint(*got); strings.Contains(printed, secret) || got.Outcome != flink.OutcomeNotKnown || len(got.Parts[0].Ways) != 1 {
		t.Errorf("the copy is %s", printed)
	}
	if texts[0] != secret {
		t.Error("the original has changed")
	}
}

func TestStatusesWithEqualVerdictsAreEqual(t *testing.T) {
	with := func(ofStatus, ofCheck flink.StateOutcome) flink.Status {
		return flink.Status{Verdict: &flink.StateVerdict{Outcome: ofStatus}, Check: flink.Check{Verdict: &flink.StateVerdict{Outcome: ofCheck}}}
	}
	const kept, refused = flink.OutcomeKeepsState, flink.OutcomeRefused
	s := with(kept, kept)
	if !s.Equal(with(kept, kept)) || s.Equal(with(refused, kept)) || s.Equal(with(kept, refused)) {
		t.Error("statuses must be compared by what their verdicts say")
	}
}
