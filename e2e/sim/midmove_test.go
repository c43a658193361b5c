package sim_test

import (
	"flag"
	"math/rand/v2"
	"testing"
	"time"
)

var midMoveSeeds = flag.String("mid-move-seeds", "", "seeds of TestAClusterIsLostInMidMove")

// TestAClusterIsLostInMidMove destroys one end of a move or a failover, which the steps of TestMix seldom do.
func TestAClusterIsLostInMidMove(t *testing.T) {
	t.Parallel()
	playMixes(t, "mid-move-seeds", seedsOr(*midMoveSeeds, 40), newMidMoveMix)
}

func newMidMoveMix(seed uint64) mix {
	m, r := newMix(seed), rand.New(rand.NewPCG(seed, 4))
	m.steps = []step{m.steps[0], {verb{do: (*scenario).loseEndOfMove}, r.Uint64(), settle}}
	if r.IntN(2) == 0 {
		return m.withManualFailovers()
	}
	return m
}

// loseEndOfMove may cut the cluster off first, so that it works for a while without the hub's knowledge.
func (s *scenario) loseEndOfMove() {
	s.leave()
	s.waitAMoment()
	m := s.job.GetStatus().GetMove()
	if m == nil {
		return
	}
	cluster := pick(s, m.GetFrom(), m.GetTo(), m.GetTo())
	if s.rand.IntN(2) == 0 {
		s.awaitRun(m.GetTo())
	}
	s.cutOff(cluster)
	if s.rand.IntN(3) == 0 {
		s.run("move clicks --cancel")
	}
	s.wait(pick(s, 0, time.Minute))
	pick(s, s.replace, s.removeAndJoin)(cluster)
}

// awaitRun returns as soon as the job works in a cluster, which the hub cannot know yet, or after five seconds.
func (s *scenario) awaitRun(cluster string) {
	for end := time.Now().Add(5 * time.Second); s.member(cluster).Place.Working(s.uid()) == 0 && time.Now().Before(end); {
		s.wait(20 * time.Millisecond)
	}
}
