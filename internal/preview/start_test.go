package preview_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

func TestAnEditSaysFromWhichStateTheNextRunStarts(t *testing.T) {
	t.Parallel()
	own := flink.History{Head: flink.Head{Kind: flink.HeadKnown, Snapshot: "file:/own"}}
	restart := history.NewStart(1, "file:/named", flink.IntentByPerson)
	arrival := restart
	arrival.Term = 2
	for want, h := range map[string]flink.History{
		"The last one reported is file:/own":      own,
		"from file:/named, as request restart-1":  history.With(own, restart),
		"in this cluster starts from file:/named": history.Arrived(own, arrival),
		"a restart has given that up":             {Head: flink.Head{Kind: flink.HeadEmptied}},
		"only by a restart with --from":           {Head: flink.Head{Kind: flink.HeadMayBeOlder}},
		"has reported no state yet":               {},
	} {
		j := job(first, flink.Failed)
		j.History = h
		wanted{"Start NotChecked", want}.check(t, want, preview.Edit{Job: j, Want: second, Cluster: eu}.Outcome(preview.Check{}))
	}
}
