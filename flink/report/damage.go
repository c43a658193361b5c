package report

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// repairIsNewsFor is long, since the cause of the damage is likely to be still there.
const repairIsNewsFor = 7 * 24 * time.Hour

// isDownForDamage reports whether the job fails, and the snapshot that it has to start from is damaged.
func (f *Facts) isDownForDamage() bool {
	s := f.Status
	isDown := s.State == flink.Failed || s.State == flink.Failing
	return isDown && (f.Scrub.Covers(s.Snapshot.Path) || f.Scrub.Covers(s.Restored.Intended))
}

// blamingDamage replaces what Flink's error suggests. No other spec can help, and only a person may go back to an older snapshot.
func blamingDamage(f *Facts, found finding) finding {
	ways, outlook := flink.Remedies(flink.RemedyRestart), "Restore the file and restart the job"
	if whole := f.Scrub.Whole; whole != "" {
		ways = append([]flink.Remedy{{Kind: flink.RemedyRestartFromSnapshot, Target: whole}}, ways...)
		outlook += ", or start it from the newest snapshot that is whole"
	} else {
		ways = append(ways, flink.Remedies(flink.RemedyRestartFromPath, flink.RemedyRestartEmpty)...)
		outlook += ". No snapshot of the job is known to be whole"
	}
	found.says = sentences("The job cannot recover: "+f.Scrub.Damage.Sentence("the snapshot to start from"), outlook)
	found.detail = sentences(found.says, found.detail)
	found.quote, found.remedies = flink.Quote{Text: f.Scrub.Damage.File}, f.allowed(ways)
	return found
}

func stateIsDamaged(f *Facts, _ *flink.Explanation) (finding, bool) {
	s := f.Scrub
	if !s.Covers(f.Status.Snapshot.Path) || f.isDownForDamage() {
		return finding{}, false
	}
	outlook := "The agent has the state written in full"
	switch {
	case f.Status.State != flink.Running:
		outlook = "No run can start from it"
	case s.RepairFails:
		outlook = "The job cannot recover from a failure now. Writing its state in full has failed, and the agent tries again"
	}
	says := sentences(capitalized(s.Damage.Sentence("its newest snapshot")), outlook)
	return finding{reason: StateDamaged, since: s.FoundAt, says: says, quote: flink.Quote{Text: s.Damage.File}}, true
}

func stateWasRepaired(f *Facts, _ *flink.Explanation) (finding, bool) {
	s := f.Scrub
	if s.RepairedAt.IsZero() || f.Now.Sub(s.RepairedAt) > repairIsNewsFor || f.Status.State != flink.Running {
		return finding{}, false
	}
	says := fmt.Sprintf("Its checkpoints are whole again since %s, but %s", moment(s.RepairedAt), s.Damage.Sentence("earlier ones"))
	return finding{says: says, quote: flink.Quote{Text: s.Damage.File}}, true
}
