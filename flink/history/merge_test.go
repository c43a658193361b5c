package history_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

// drawCopies plays a job's life at a hub and an agent that seldom hear of each other. It returns each copy that either has had.
func drawCopies(t *rapid.T) (copies []flink.History) {
	var hub, agent flink.History
	outcomes := rapid.SampledFrom([]flink.IntentOutcome{flink.IntentDone, flink.IntentRefused, flink.IntentNotKnown, flink.IntentTakenBack})
	verdicts := rapid.SampledFrom([]flink.VerdictKind{flink.VersionRan, flink.VersionRefused, flink.VersionSettled})
	anyOpen := func(h flink.History) flink.Intent {
		open := history.OpenIn(h)
		return rapid.SampledFrom([]flink.Intent{open.Restart, open.Arrival, open.Consent}).Draw(t, "intent")
	}
	for n := int32(1); n <= 200; n++ { // far more than a history keeps
		now, path := noon.Add(time.Duration(n)*time.Second), fmt.Sprint("s3://b/savepoint-", n)
		switch rapid.SampledFrom([]string{"allow", "restart", "order", "act", "run", "status", "move", "withdraw"}).Draw(t, "step") {
		case "allow":
			hub = history.Follow(hub, allowing(n, fmt.Sprintf("%012x", n)))
		case "restart":
			hub = history.With(hub, history.NewStart(n, path, flink.IntentByPerson))
		case "move":
			hub = history.Arrived(hub, arrival(n, path))
		case "withdraw":
			hub = history.Close(hub, anyOpen(hub), flink.IntentWithdrawn, now)
		case "order":
			agent = history.OfOrder(agent, flink.Order{History: history.ForOrder(hub)}, true, now)
		case "status":
			hub = history.Merge(hub, *history.ForStatus(agent))
		case "act":
			agent = history.Close(agent, anyOpen(agent), outcomes.Draw(t, "outcome"), now)
		case "run":
			agent = history.Judged(agent, flink.Verdict{Generation: n / 10, Kind: verdicts.Draw(t, "verdict"), Run: n})
			agent.Head = flink.Head{Kind: flink.HeadKnown, Snapshot: path, Term: hub.Head.Term, Run: n}
		}
		copies = append(copies, hub, agent)
	}
	return copies
}

func mergeAll(copies ...flink.History) (all flink.History) {
	for _, h := range copies {
		all = history.Merge(all, h)
	}
	return all
}

func TestOrderAndRepetitionOfMergesDoNotMatter(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		some := rapid.SliceOfN(rapid.SampledFrom(drawCopies(t)), 3, 8).Draw(t, "copies")
		twice := rapid.Permutation(slices.Concat(some, some)).Draw(t, "order")
		cut := rapid.IntRange(0, len(twice)).Draw(t, "cut")
		want, got := mergeAll(some...), history.Merge(mergeAll(twice[cut:]...), mergeAll(twice[:cut]...))
		if !got.Equal(&want) {
			t.Fatalf("in another order:\n%+v\nwant\n%+v", got, want)
		}
	})
}

func TestAnOlderCopyOpensNothingAgain(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		copies, closed := drawCopies(t), map[flink.IntentID]bool{}
		var now flink.History
		for n, h := range copies {
			for _, i := range h.Intents {
				closed[i.ID] = closed[i.ID] || !i.IsOpen()
			}
			now = history.Merge(now, h)
			restored := history.Merge(copies[rapid.IntRange(0, n).Draw(t, "backup")], now)
			if !restored.Equal(&now) {
				t.Fatalf("a backup has changed\n%+v\nto\n%+v", now, restored)
			}
			for _, i := range restored.Intents {
				if i.IsOpen() && closed[i.ID] {
					t.Fatalf("%s is open again", i.ID)
				}
			}
			if len(now.Intents) > 25 || len(now.Versions) > 12 {
				t.Fatalf("it has grown to %d intents and %d versions", len(now.Intents), len(now.Versions))
			}
		}
	})
}

func TestRestartsDoNotPushOutTheStateThatAJobCameWith(t *testing.T) {
	h := history.Arrived(flink.History{}, arrival(1, own))
	for restart := int32(2); restart < 50; restart++ {
		h = history.Close(h, history.NewStart(restart, old, flink.IntentByPerson), flink.IntentRefused, noon)
	}
	if next := history.Next(h, flink.Order{Spec: stateful}); next.Basis != history.ByIntent || next.From != own {
		t.Errorf("it starts from %q", next.From)
	}
}

func TestAnAgentOpensNoIntentAndEndsNoLaterOne(t *testing.T) {
	job := flink.Job{Generation: 1, Restart: 2, History: history.With(flink.History{}, history.NewStart(2, old, flink.IntentByPerson))}
	later := history.NewStart(1000, own, flink.IntentByPerson)
	later.Outcome = flink.IntentDone
	reported := flink.History{
		Head:    flink.Head{Kind: flink.HeadFinished, Term: 1000},
		Intents: []flink.Intent{arrival(1, own), history.NewStart(2, "s3://z/other", flink.IntentByPerson), later},
	}
	if got := history.Heard(job, 1, &reported); !got.Equal(&job.History) {
		t.Errorf("the hub has taken %+v", got)
	}
}
