package confine

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// historyOf has only ids of changes in the fields that the launcher fills. Paths checks its head.
func historyOf(h *flink.History) *flink.History {
	if h == nil {
		return nil
	}
	h = history.ForStatus(*h)
	for n := range h.Intents {
		withholdOtherIDs(&h.Intents[n].For, &h.Intents[n].Change.ID)
	}
	return h
}

func withholdOtherIDs(ids ...*string) {
	for _, id := range ids {
		if *id != "" && !flink.IsChangeID(*id) {
			*id = withheld
		}
	}
}
