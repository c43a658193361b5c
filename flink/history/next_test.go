package history_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

const (
	own, old = "s3://b/savepoint-own", "s3://b/savepoint-old"
	compared = "0123456789ab" // the launcher's id of a change
)

var stateful = flink.Spec{UpgradeMode: flink.UpgradeSavepoint}

func arrival(n int32, from string) flink.Intent {
	i := history.NewStart(n, from, flink.IntentByMove)
	i.Term = n
	return i
}

func allowing(generation int32, id string) history.Edit {
	return history.Edit{Generation: generation, Restart: 1, Spec: flink.Spec{StateChange: flink.StateChange{ID: id, State: flink.StateEmpty}}}
}

func TestFromWhichStateARunStarts(t *testing.T) {
	saved := flink.History{Head: flink.Head{Kind: flink.HeadKnown, Snapshot: own, Generation: 1}}
	empty := history.NewStart(1, flink.FromNothing, flink.IntentByPerson)
	headed := func(kind flink.HeadKind) flink.History { return flink.History{Head: flink.Head{Kind: kind}} }
	seeded := stateful
	seeded.StartFrom.Snapshot = old
	for name, c := range map[string]struct {
		h     flink.History
		spec  flink.Spec
		basis history.Basis
		from  string
	}{
		"a new job":                     {spec: stateful, basis: history.FirstRun},
		"a new job with startFrom":      {spec: seeded, basis: history.FromSpec, from: old},
		"a job with state":              {saved, seeded, history.FromHead, own},
		"an open restart":               {history.With(saved, empty), seeded, history.ByIntent, ""},
		"a refused restart":             {history.Close(saved, empty, flink.IntentRefused, noon), seeded, history.FromHead, own},
		"a restart that moved along":    {history.Arrived(history.With(saved, empty), arrival(2, own)), seeded, history.ByIntent, ""},
		"a restart without a savepoint": {history.With(saved, history.NewStart(1, "", flink.IntentByPerson)), seeded, history.FromHead, own},
		"an emptied job":                {headed(flink.HeadEmptied), seeded, history.Emptied, ""},
		"a finished job":                {headed(flink.HeadFinished), seeded, history.AskPerson, ""},
		"a state that may be older":     {headed(flink.HeadMayBeOlder), seeded, history.AskPerson, ""},
		"an edit of a stateless job":    {saved, flink.Spec{UpgradeMode: flink.UpgradeStateless}, history.ByMode, ""},
	} {
		if next := history.Next(c.h, flink.Order{Generation: 2, Spec: c.spec}); next.Basis != c.basis || next.From != c.from {
			t.Errorf("%s: basis %d and %q, want %d and %q", name, next.Basis, next.From, c.basis, c.from)
		}
	}
}

func TestAChangeThatComesAgainNeedsANewConsent(t *testing.T) {
	var h flink.History
	shown := map[string]bool{}
	for generation := int32(2); generation < 100; generation += 2 { // more often than a history remembers
		id := history.Offered(h, flink.RefusedChange{ID: compared}, flink.IntentID{}).ID
		edit := allowing(generation, id)
		h = history.Follow(h, edit)
		if told := history.OpenIn(h).Allowed(edit.Spec.StateChange); shown[id] || told.ID != compared {
			t.Fatalf("generation %d: %s was shown before: %t; the launcher is told %q", generation, id, shown[id], told.ID)
		}
		shown[id], h = true, history.Close(h, history.OpenIn(h).Consent, flink.IntentDone, noon)
		for name, later := range map[string]flink.History{"an old manifest": h, "an undelete": history.Undeleted(h)} {
			if history.OpenIn(history.Follow(later, allowing(generation+1, id))).Consent.IsOpen() {
				t.Fatalf("%s has revived %s", name, id)
			}
		}
	}
}

func TestOnlyTheAnswerToItsRefusalOpensARestartAnew(t *testing.T) {
	restart := history.NewStart(1, old, flink.IntentByPerson)
	h := history.RefusedFor(history.Close(flink.History{}, restart, flink.IntentRefused, noon), restart.ID, compared)
	answer := allowing(3, history.Offered(h, flink.RefusedChange{ID: compared}, restart.ID).ID)

	if open := history.OpenIn(history.Follow(h, answer)); open.NamedPath() != old || open.Allowed(answer.Spec.StateChange).ID != compared {
		t.Errorf("after the answer: %+v", open)
	}
	if history.OpenIn(history.Follow(h, allowing(3, compared))).Restart.IsOpen() {
		t.Error("a consent for the job's own state has opened it")
	}
	movedOn := history.Judged(h, flink.Verdict{Generation: 2, Restart: 1, Kind: flink.VersionRan})
	if history.OpenIn(history.Follow(movedOn, answer)).Restart.IsOpen() {
		t.Error("it was opened after another edit had run")
	}
}

func TestTheHubsConsentReplacesOneThatTheAgentHasDerived(t *testing.T) {
	atHub, derived := history.Follow(flink.History{}, allowing(2, compared)), history.Follow(flink.History{}, allowing(3, compared))
	consent := history.OpenIn(atHub).Consent
	for name, c := range map[string]struct {
		told flink.History
		want flink.IntentID
	}{
		"an open one":          {atHub, consent.ID},
		"a withdrawn one":      {history.Close(atHub, consent, flink.IntentWithdrawn, noon), flink.IntentID{}},
		"one to another value": {history.Follow(flink.History{}, allowing(2, "ba9876543210")), flink.IntentID{Generation: 3}},
	} {
		h := history.OfOrder(derived, flink.Order{History: history.ForOrder(c.told)}, true, noon)
		if open := history.OpenIn(h).Consent.ID; open != c.want {
			t.Errorf("the hub tells of %s: %v is open, want %v", name, open, c.want)
		}
	}
}
