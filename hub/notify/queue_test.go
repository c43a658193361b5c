package notify

import (
	"fmt"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
)

func TestAStormStaysBoundedAndIsCountedWhole(t *testing.T) {
	var w store.Webhook
	for i := range 8000 {
		before := w
		w = enqueue(w, []store.Event{{ID: fmt.Sprint(i), Type: eventTypes[i/1000], Job: fmt.Sprint("job-", i)}}, start)
		if i > 0 && (w.Queue[0].ID != "0" || before.Waiting() != i) {
			t.Fatalf("event %d changed the one that may be sent, or an earlier row", i)
		}
	}
	last := w.Queue[len(w.Queue)-1]
	if len(w.Queue) > mergeFrom+len(eventTypes) || w.Waiting() != 8000 || last.More != 999 || len(last.Others) != maxOthers || last.Others[0] != "job-7001" {
		t.Errorf("%d in the queue for %d events; the last is %+v", len(w.Queue), w.Waiting(), last)
	}
}

func TestRetriesEnd(t *testing.T) {
	w := enqueue(store.Webhook{}, []store.Event{{ID: "a", More: 4}, {ID: "b"}}, start)
	early, late := store.Delivery{At: start.Add(59 * time.Minute)}, store.Delivery{At: start.Add(time.Hour)}
	for _, test := range []struct {
		attempt
		want    outcome
		left    int
		givenUp int64
	}{
		{attempt{Delivery: early}, failed, 2, 0},
		{attempt{Delivery: late}, givenUp, 1, 5},
		{attempt{Delivery: early, final: true}, givenUp, 1, 5},
		{attempt{At: late.At, Delivered: true}, delivered, 1, 0},
	} {
		if next, got := afterAttempt(w, test.attempt); got != test.want || len(next.Queue) != test.left || next.GivenUp != test.givenUp || next.Last != test.Delivery {
			t.Errorf("%+v: %s, %+v", test.attempt, got, next)
		}
	}
}
