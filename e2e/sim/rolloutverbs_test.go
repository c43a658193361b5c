package sim_test

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/internal/summary"
)

var rolloutVerbs = []verb{
	{3, (*scenario).rollOut},
	{2, func(s *scenario) {
		s.rollOut()
		s.wait(2 * time.Second) // the hub restarts the job about now
		s.waitAMoment()
		pick(s, s.steerRollout, s.steerRollout, s.leave)()
	}},
	{1, (*scenario).steerRollout},
}

// rollOut restarts all jobs. Clusters that have images get a new one before, which may be bad.
func (s *scenario) rollOut() {
	if s.clusters.image != "" {
		good := fmt.Sprint("flink:", s.rand.Uint32())
		s.offerImage(pick(s, good, good, sim.ImageThatThrows, sim.ImageThatCrashes))
		s.wait(10 * time.Second)
	}
	s.run("rollout restart %s --yes", pick(s, "--all", "--all", "--outdated"))
}

func (s *scenario) steerRollout() {
	s.run("rollout %s", pick(s, "pause", "resume", "resume --skip-failed", "abort"))
}

func (s *scenario) offerImage(image string) {
	s.look()
	s.log("! the clusters get the image %s", image)
	s.clusters.image = image
	for _, m := range s.world.Agents {
		m.Place.Configure(image, "first")
	}
}

func (s *scenario) withdrawBadImage() {
	if s.clusters.offerBadImage() {
		s.offerImage("flink:mended")
	}
}

func (c clusters) offerBadImage() bool {
	return c.image == sim.ImageThatThrows || c.image == sim.ImageThatCrashes
}

// noteImage notes whether the job has come to a cluster whose image is bad. An image does not follow a job, so no version of the job
// has a good one there, and the job keeps the bad one until a person acts.
func (s *scenario) noteImage() {
	term, hasSettledHere := s.shownRun().Term, false
	s.oracle.with(func() {
		for run := range s.oracle.settled {
			hasSettledHere = hasSettledHere || run.Term == term
		}
	})
	isArriving := !hasSettledHere || summary.Moving(s.job.GetStatus())
	s.cameToBadImage = isArriving && (s.cameToBadImage || s.clusters.offerBadImage())
}
