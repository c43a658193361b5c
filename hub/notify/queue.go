package notify

import (
	"cmp"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
)

// Limits of a webhook's queue.
const (
	mergeFrom   = 20 // waiting events; so a queue has at most that many, and one more of each type
	maxOthers   = 100
	maxMessage  = 1500 // characters
	giveUpAfter = time.Hour
)

// enqueue returns a webhook with the events that it wants. In a storm, an event joins the last waiting one of its type.
func enqueue(w store.Webhook, events []store.Event, now time.Time) store.Webhook {
	w.Queue = slices.Clone(w.Queue)
	for _, e := range events {
		if !wants(w, e.Type) {
			continue
		}
		i := len(w.Queue) - 1
		for i > 0 && w.Queue[i].Type != e.Type {
			i--
		}
		if len(w.Queue) < mergeFrom || i == 0 { // the first one may have been sent, so it must not change
			e.QueuedAt, e.Message = now, cut(e.Message, maxMessage)
			w.Queue = append(w.Queue, e)

			continue
		}
		group := &w.Queue[i]
		group.ID, group.QueuedAt, group.More = digest(group.ID, e.ID), now, group.More+1
		if len(group.Others) < maxOthers {
			group.Others = append(slices.Clip(group.Others), cmp.Or(e.Job, e.Cluster, e.Credential))
		}
	}

	return w
}

func wants(w store.Webhook, typ string) bool {
	return slices.Contains(w.Events, typ) || len(w.Events) == 0 && !IsHubEvent(typ)
}

// outcome is what follows from an attempt.
type outcome string

const (
	delivered outcome = "delivered"
	failed    outcome = "failed" // it is tried again
	givenUp   outcome = "given_up"
)

// afterAttempt returns a webhook after an attempt to deliver its first event.
func afterAttempt(w store.Webhook, a attempt) (store.Webhook, outcome) {
	e := w.Queue[0]
	w.Last = a.Delivery
	switch {
	case a.Delivered:
		w.Queue = w.Queue[1:]

		return w, delivered
	case a.final || a.At.Sub(e.QueuedAt) >= giveUpAfter:
		w.Queue, w.GivenUp = w.Queue[1:], w.GivenUp+1+int64(e.More)

		return w, givenUp
	}

	return w, failed
}

func cut(text string, characters int) string {
	if runes := []rune(text); len(runes) > characters {
		return string(runes[:characters-1]) + "…"
	}

	return text
}
