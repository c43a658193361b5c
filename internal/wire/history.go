package wire

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// historyAnnotation carries the history of an order. An agent that is rolled back would refuse its saved orders for a new field.
const historyAnnotation = "waterwheel.dev/history"

// maxHistoryList is more than a history keeps of versions or intents.
const maxHistoryList = 32

// annotationsOf are the annotations of an order with its history.
func annotationsOf(o flink.Order) (map[string]string, error) {
	if o.History == nil {
		return o.Annotations, nil
	}
	text, err := json.Marshal(o.History)
	all := map[string]string{historyAnnotation: string(text)}
	maps.Copy(all, o.Annotations)
	return all, err
}

// takeHistory moves the history of an order from its annotations to its field.
func takeHistory(o *flink.Order) error {
	text, has := o.Annotations[historyAnnotation]
	if !has {
		return nil
	}
	delete(o.Annotations, historyAnnotation)
	o.Annotations, o.History = table(o.Annotations), new(flink.History)
	if err := json.Unmarshal([]byte(text), o.History); err != nil {
		return fmt.Errorf("its history is %w: %w", ErrUnknown, err)
	}
	known := []flink.IntentKind{flink.IntentStartFrom, flink.IntentStartEmpty, flink.IntentStartUnsaved, flink.IntentStateNotKnown, flink.IntentAllow, flink.IntentSeek}
	for _, i := range o.History.Intents {
		if i.IsOpen() && !slices.Contains(known, i.Kind) {
			return fmt.Errorf("request %q: %w", i.Kind, ErrUnknown)
		}
	}
	return nil
}

// HistoryToProto gives nil for nil.
func HistoryToProto(h *flink.History) *flinkv1.History {
	if h == nil {
		return nil
	}
	var p flinkv1.History_builder
	if head := h.Head; head != (flink.Head{}) {
		p.Head = flinkv1.Head_builder{
			Kind: string(head.Kind), Snapshot: head.Snapshot, Generation: head.Generation, Term: head.Term, Run: head.Run, Number: head.Number,
			Forgone: head.Forgone,
		}.Build()
	}
	for _, v := range h.Versions {
		p.Versions = append(p.Versions, flinkv1.VersionVerdict_builder{
			Generation: v.Generation, Restart: v.Restart, Tuned: v.Tuned, Kind: string(v.Kind), Term: v.Term, Run: v.Run,
		}.Build())
	}
	for _, i := range h.Intents {
		p.Intents = append(p.Intents, flinkv1.Intent_builder{
			Restart: i.ID.Restart, Generation: i.ID.Generation, Kind: string(i.Kind), From: i.From, Term: i.Term,
			ChangeId: i.Change.ID, ChangeState: i.Change.State, ChangeSince: i.Change.Since, ChangeLoseHistory: i.Change.LoseHistory,
			ComparedId: i.For, SqlDigest: i.SQL, Seek: SeekToProto(i.Seek),
			By: string(i.By), Who: i.Who, At: stamp(i.At), AfterRun: i.AfterRun, Outcome: string(i.Outcome), ClosedAt: stamp(i.ClosedAt),
		}.Build())
	}
	return p.Build()
}

// HistoryFromProto gives nil for nil, and cuts lists that are too long.
func HistoryFromProto(p *flinkv1.History) *flink.History {
	if p == nil {
		return nil
	}
	head, versions, intents := p.GetHead(), p.GetVersions(), p.GetIntents()
	h := &flink.History{Head: flink.Head{
		Kind: flink.HeadKind(head.GetKind()), Snapshot: head.GetSnapshot(), Generation: head.GetGeneration(),
		Term: head.GetTerm(), Run: head.GetRun(), Number: head.GetNumber(), Forgone: head.GetForgone(),
	}}
	for _, v := range versions[max(0, len(versions)-maxHistoryList):] {
		h.Versions = append(h.Versions, flink.Verdict{
			Generation: v.GetGeneration(), Restart: v.GetRestart(), Tuned: v.GetTuned(), Kind: flink.VerdictKind(v.GetKind()),
			Term: v.GetTerm(), Run: v.GetRun(),
		})
	}
	for _, i := range intents[max(0, len(intents)-maxHistoryList):] {
		h.Intents = append(h.Intents, flink.Intent{
			ID:   flink.IntentID{Restart: i.GetRestart(), Generation: i.GetGeneration()},
			Kind: flink.IntentKind(i.GetKind()), From: i.GetFrom(), Term: i.GetTerm(), For: i.GetComparedId(), SQL: i.GetSqlDigest(),
			Change: flink.StateChange{ID: i.GetChangeId(), State: i.GetChangeState(), Since: i.GetChangeSince(), LoseHistory: i.GetChangeLoseHistory()},
			By:     flink.IntentOrigin(i.GetBy()), Who: i.GetWho(), At: moment(i.GetAt()), AfterRun: i.GetAfterRun(),
			Outcome: flink.IntentOutcome(i.GetOutcome()), ClosedAt: moment(i.GetClosedAt()), Seek: SeekFromProto(i.GetSeek()),
		})
	}
	return h
}
