package preview_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

// copying is a job with a sink of each kind.
func copying(s flink.Spec, state flink.JobState) *preview.Job {
	j := job(s, state)
	j.Status.Fence = flink.Fence{On: true, SinksChecked: true, Repeating: []string{"orders", "log"}, Outputs: []flink.Output{
		{Name: "log", Writing: flink.WritingAppends},
		{Name: "db.shop.orders", Writing: flink.WritingReplaces},
		{Name: "screen", Writing: flink.WritingDiscards},
		{Name: "own"},
	}}
	return j
}

func TestAStartFromAnOlderOrEmptyStateNamesEachSink(t *testing.T) {
	t.Parallel()
	stateless, statelessEdit, consent := first, second, second
	stateless.UpgradeMode = flink.UpgradeStateless
	statelessEdit.UpgradeMode = flink.UpgradeStateless
	consent.StateChange = flink.StateChange{ID: "3f9a1c2b7d10", State: flink.StateEmpty}
	running, resting, asked := copying(first, flink.Running), copying(suspended(first), flink.Suspended), copying(suspended(first), flink.Suspended)
	asked.History = history.With(asked.History, history.NewStart(1, flink.FromNothing, flink.IntentByPerson))
	restart := func(j *preview.Job, from string) []string {
		return preview.OfRestart(j, eu, preview.RestartRequest{From: from}).Warnings
	}
	edit := func(j *preview.Job, want flink.Spec) []string {
		return preview.Edit{Job: j, Want: want, Cluster: eu}.Outcome(preview.Check{}).Warnings
	}
	always := []string{"It is not known what this start does to own:", "restart the job with --empty"}
	empty := slices.Concat(always, []string{"Rows twice in log: the rows of earlier runs", "Deleted rows stay in db.shop.orders:"})
	older := slices.Concat(always, []string{"Rows twice in log: the rows since", "Older values in db.shop.orders ", "roll the table back"})
	partly := slices.Concat(always, []string{"Rows twice in log, if a source", "Deleted rows can stay in db.shop.orders:"})
	for name, c := range map[string]struct{ got, want []string }{
		"empty":               {restart(running, flink.FromNothing), empty},
		"empty, suspended":    {restart(resting, flink.FromNothing), empty},
		"empty, at resume":    {edit(asked, first), empty},
		"older":               {restart(running, "file:/state/old"), older},
		"older, suspended":    {restart(resting, "file:/state/old"), older},
		"stateless edit":      {edit(copying(stateless, flink.Running), statelessEdit), empty},
		"stateless, resumed":  {edit(copying(suspended(stateless), flink.Suspended), stateless), empty},
		"stateless, at rest":  {edit(copying(suspended(stateless), flink.Suspended), suspended(statelessEdit)), empty},
		"consent":             {edit(running, consent), partly},
		"consent, suspended":  {edit(resting, suspended(consent)), partly},
		"older run":           {restart(job(first, flink.Running), flink.FromNothing), []string{"does to the job's sinks:"}},
		"plain restart":       {restart(running, ""), nil},
		"newest, suspended":   {restart(resting, "file:/state/chk-1"), nil},
		"edit with state":     {edit(running, second), nil},
		"resume":              {edit(resting, first), nil},
		"stateless, suspends": {edit(copying(stateless, flink.Running), suspended(stateless)), nil},
	} {
		text := strings.Join(c.got, " ")
		lacks := slices.ContainsFunc(c.want, func(part string) bool { return !strings.Contains(text, part) })
		if lacks || strings.Contains(text, "screen") || c.want == nil && strings.Contains(text, "exact table") {
			t.Errorf("%s: got %q, want %q", name, text, c.want)
		}
	}
}

func TestSinksThatKeepNoRowsGetNoWarning(t *testing.T) {
	t.Parallel()
	s := flink.Status{Fence: flink.Fence{Outputs: []flink.Output{{Name: "screen", Writing: flink.WritingDiscards}}}}
	if got := preview.SinksAtRestart(s, flink.FromNothing); got != nil {
		t.Errorf("got %q", got)
	}
}

func TestAFailoverWritesNoRowTwiceIntoASinkWithAKey(t *testing.T) {
	t.Parallel()
	got := copying(first, flink.Running).Status.Fence.Sentences()
	if len(got) != 2 || !strings.Contains(got[0], "write rows again after a failover: log.") || !strings.Contains(got[1], "no row twice in a failover: orders.") {
		t.Errorf("got %q", got)
	}
}
