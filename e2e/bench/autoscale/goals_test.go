package autoscale

import (
	"math"
	"strings"
	"testing"
)

// goals are what a rule must reach on a load.
type goals struct {
	kept float64 // least part of the time in which the goal is kept
	cost float64 // most, over that of somebody who knows the future
}

var each = goals{kept: 0.99, cost: 1.2}

// missed are loads on which we do not reach the usual goals, with what we do reach and why.
var missed = map[string]goals{
	// The job may take half as long to catch up as it is behind: at once would take the limit's 128 tasks.
	"constant, starts with a backlog": {0.95, 1.2},
	// The burst after the pause is as high as six minutes of records, and nobody tells that it will end.
	"nothing arrives for 10 minutes": {0.97, 2},
	// Tasks that were added stay for ten minutes, and longer if they were missed before.
	"peaks ×4 for 1 minute, each half hour":   {0.99, 1.7},
	"peaks ×4 for 5 minutes, each hour":       {0.99, 1.5},
	"peaks ×3 for 20 minutes, each hour":      {0.99, 1.4},
	"peaks ×2 for 15 minutes, each half hour": {0.99, 1.8},
	"saw ×3 in 20 minutes":                    {0.99, 1.5},
	// How uneven the keys are shows only with more tasks, so a second change is needed.
	"step ×4, a key with 4 % of all records": {0.9, 1.2},
	// That tasks do not help is learned by trying some.
	"step ×3, slow service":                   {0.99, 1.8},
	"day ×3 in 12 hours, slow service":        {0.99, 1.8},
	"step ×4, a vertex with fixed tasks":      {0.99, 1.6},
	"step ×4, a key with 30 % of all records": {0.95, 1.2},
	// Whether the source is full shows only when tasks are missing.
	"step ×4, slow source without busy time": each,
	// How many records arrive is a guess.
	"step ×4, one vertex, source without lag":       {0.99, 2},
	"constant, source without lag, fails each hour": {0.99, 1.5},
	// The backlog of ten minutes over the limit takes an hour.
	"step ×40: over the limit": {0.98, 1.2},
}

// The numbers of the rule were chosen with seeds 1 to 6. The second seed has other loads, and its misses were looked at too.
func TestTheRuleReachesItsGoalsWithTheShortestWait(t *testing.T) {
	for _, seed := range []uint64{1, 90210} {
		all := scenarios(seed)
		if len(all) < 50 {
			t.Errorf("only %d loads", len(all))
		}
		var sum result
		for i, r := range tryAll(all, rules[1].new) {
			check(t, all[i], r[0], seed)
			sum.add(r[0])
		}
		n := float64(len(all))
		t.Logf("seed %d: goal kept %.2f%%, cost %.2f, %d changes on %d loads", seed, 100*sum.kept/n, sum.over/n, sum.rescales, len(all))
		if sum.kept/n < 0.995 || sum.over/n > 1.1 {
			t.Errorf("seed %d: on average the goal is kept %.2f%% of the time, at %.2f times the least cost", seed, 100*sum.kept/n, sum.over/n)
		}
	}
}

// With the default wait a job keeps its goal as well, and has far fewer changes. It pays with idle tasks.
func TestAnHoursWaitSavesRescales(t *testing.T) {
	all := scenarios(1)
	var sum result
	for i, r := range tryAll(all, rules[0].new) {
		sum.add(r[0])
		if all[i].name == busyDay && (r[0].rescales > 10 || r[0].kept < each.kept) {
			t.Errorf("%s: %d changes, goal kept %.1f%%", busyDay, r[0].rescales, 100*r[0].kept)
		}
	}
	if n := float64(len(all)); sum.kept/n < 0.995 || sum.over/n > 1.25 {
		t.Errorf("on average the goal is kept %.2f%% of the time, at %.2f times the least cost", 100*sum.kept/n, sum.over/n)
	}
}

func check(t *testing.T, s *scenario, r result, seed uint64) {
	t.Helper()
	mixture := strings.HasPrefix(s.name, "mixture")
	want, known := missed[s.name]
	switch {
	case mixture && s.job.deaf: // each rise of the load may be a jump
		want = goals{0.99, 2.5}
	case !known:
		want = each
	}
	switch {
	case r.outside:
		t.Errorf("%s (seed %d): a parallelism is outside of the limits", s.name, seed)
	case r.kept < want.kept, r.over > want.cost || math.IsNaN(r.over):
		t.Errorf("%s (seed %d): goal kept %.1f%%, cost %.2f", s.name, seed, 100*r.kept, r.over)
	}
	ordinary := !known && !mixture
	switch {
	case ordinary && strings.HasPrefix(s.name, "step ×") && (r.slow < 0 || r.slow > 180 || r.turns > 2*max(len(s.steps), 1)):
		t.Errorf("%s (seed %d): enough capacity after %s, %d changes back", s.name, seed, r.reached(), r.turns)
	case ordinary && strings.HasPrefix(s.name, "constant") && float64(r.turns) > s.hours:
		t.Errorf("%s (seed %d): %d changes, %d of them back", s.name, seed, r.rescales, r.turns)
	}
}
