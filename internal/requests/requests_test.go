package requests_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/internal/requests"
)

func TestARequestSaysOnlyWhatIsTrueNow(t *testing.T) {
	t.Parallel()
	const path = "file:/state/savepoint-1"
	withdrawn := func(f *requests.Facts, i *flink.Intent) {
		i.Outcome = flink.IntentWithdrawn
		f.Reported.History = history.ForStatus(f.Job.History)
	}
	for want, change := range map[string]func(*requests.Facts, *flink.Intent){
		"(by admin/ann). To withdraw it: `waterwheel withdraw clicks restart-1 --tenant acme`": func(*requests.Facts, *flink.Intent) {},

		"would start as a new job":   func(f *requests.Facts, _ *flink.Intent) { f.Job.History.Head = flink.Head{} },
		"An operator of the tenant":  func(f *requests.Facts, _ *flink.Intent) { f.ForViewer = true },
		"while the job moves":        func(f *requests.Facts, _ *flink.Intent) { f.TakesNoEdit = true },
		"agent is too old":           func(f *requests.Facts, _ *flink.Intent) { f.Withdrawable = nil },
		"restart clicks --from PATH": func(_ *requests.Facts, i *flink.Intent) { i.Term = 2 },
		"a caller who is not known":  func(_ *requests.Facts, i *flink.Intent) { i.Who = "" },
		"has not confirmed":          func(_ *requests.Facts, i *flink.Intent) { i.Outcome = flink.IntentWithdrawn },
		"only a later release":       func(_ *requests.Facts, i *flink.Intent) { i.Outcome = "Expired" },
		"no later effect":            withdrawn,
		"a plain restart":            func(f *requests.Facts, i *flink.Intent) { withdrawn(f, i); f.OlderAgent = true },
		"too late": func(f *requests.Facts, i *flink.Intent) {
			withdrawn(f, i)
			f.Reported.Run, f.Reported.Restored.Intended = 1, path
		},
	} {
		i := history.NewStart(1, path, flink.IntentByPerson)
		i.Who = "spiffe://hub/admin/ann"
		h := history.With(flink.History{Head: flink.Head{Kind: flink.HeadKnown}}, i)
		f := requests.Facts{Job: flink.Job{Tenant: "acme", Name: "clicks", Restart: 1, History: h}, Withdrawable: h.Intents}
		change(&f, &h.Intents[0])
		r := f.All()[0]
		text := r.Message()
		if !strings.Contains(text, want) || r.Withdrawable != strings.Contains(text, "waterwheel withdraw") {
			t.Errorf("want %q; withdrawable: %t: %s", want, r.Withdrawable, text)
		}
		if canAct := r.IsOpen() || r.Unconfirmed; canAct != strings.Contains(text, "is still open") {
			t.Errorf("it can act: %t: %s", canAct, text)
		}
	}
}

func TestTheArrivalOfAMoveIsNoRequest(t *testing.T) {
	t.Parallel()
	i := history.NewStart(1, "file:/state/savepoint-1", flink.IntentByMove)
	i.Term = 2
	if all := requests.OfPeople(history.Arrived(flink.History{}, i)); len(all) > 0 {
		t.Error(all)
	}
}

func TestNoConsentIsUsedUpForAnOlderAgent(t *testing.T) {
	t.Parallel()
	spec := flink.Spec{StateChange: flink.StateChange{ID: "3f9a1c2b7d10", State: flink.StateEmpty}}
	h := history.Follow(history.Follow(flink.History{}, history.Edit{Generation: 2, Spec: spec}), history.Edit{Generation: 3})
	for isOlder, want := range map[bool]int{false: 1, true: 0} {
		if got := (requests.Facts{Job: flink.Job{History: h}, OlderAgent: isOlder}).OfSpec(spec); len(got) != want {
			t.Errorf("older agent: %t: %q", isOlder, got)
		}
	}
}
