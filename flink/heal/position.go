package heal

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// idleAfter is how long a job has to run with checkpoints until sources that stand still count as idle, and not as stuck.
const idleAfter = 3 * time.Minute

// AskPosition is what the next look has to find out about the sources of a job. It asks only while failures may lead to a stop.
func AskPosition(signs []flink.Sign, spec flink.Spec) flink.PositionQuery {
	counting := slices.DeleteFunc(slices.Clone(signs), func(s flink.Sign) bool {
		return s.Count == 0 || !ruleFor(s.ID, s.Source).stopsWithoutProgress()
	})
	if len(counting) == 0 {
		return flink.PositionQuery{}
	}
	oldest := slices.MinFunc(counting, func(a, b flink.Sign) int { return a.Position.At.Compare(b.Position.At) })
	return flink.PositionQuery{Wanted: true, Known: oldest.Position.At, Generated: spec.GeneratesRows()}
}

func (r rule) stopsWithoutProgress() bool { return r.inRow && r.stop != "" }

// notePosition ends the count of a sign if a checkpoint after its first failure has a source at a new position.
func notePosition(s flink.Sign, j *flink.JobObserved) flink.Sign {
	if j == nil || s.Count == 0 {
		return s
	}
	if p := j.Position; !p.At.IsZero() {
		if p.Digest == "" {
			p.Digest = s.Position.Digest
		}
		if p.Digest != s.Position.Digest && p.At.After(s.First) {
			s.Count = 0
		}
		s.Position = p
	}
	if j.Latest.CompletedAt.After(s.First) { // a position that is as before also speaks for the checkpoints that nobody read
		s.Unproven = !knowsPosition(s, j)
	}
	return s
}

// knowsPosition reports whether a sign has the position of all sources in the job's newest checkpoint.
func knowsPosition(s flink.Sign, j *flink.JobObserved) bool {
	return j != nil && s.Position.Complete && s.Position.At.Equal(j.Latest.CompletedAt)
}

// withoutClaim is the rule with words for a job of which it is not known whether it makes progress.
func (r rule) withoutClaim() rule {
	r.unproven = true
	if slices.Contains(r.signs, sameFailure) {
		r.symptom = "the job fails soon after each restart, and no checkpoint shows whether its sources advance"
		r.stop = r.symptom + " (%s): correct the program, its memory or its input"
	}
	return r
}
