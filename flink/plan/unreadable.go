package plan

import (
	"fmt"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// retained is how many checkpoints Flink keeps of a run unless its configuration says otherwise.
const retained = 3

// takeNewest takes a snapshot as the job's newest. The one before it is remembered as long as Flink keeps it.
func (p *ledger) takeNewest(s flink.Snapshot) {
	p.hasSaved()
	was := p.m.Snapshot
	switch dropped := was.Run == s.Run && was.Kind == flink.KindCheckpoint && s.Kind == flink.KindCheckpoint && s.ID-was.ID >= retained; {
	case flink.SamePath(was.Path, s.Path):
	case dropped:
		p.m.Earlier = flink.Snapshot{}
	case !was.IsZero():
		p.m.Earlier = was
	}
	p.record(history.Saved{Snapshot: s.Path}, s)
}

// otherSnapshot says, of a run that could not read the snapshot it was to start from, how to start from another one. It
// is empty if something else was wrong.
func (p *facts) otherSnapshot(c *RunRecord) (ways flink.Explanation) {
	v := failure.ClassifyCause(c.End.Cause, failure.AtRestore)
	// Which program and which Flink wrote the snapshot of an arrival is not known here, so no change of the spec is sure to help.
	_, part, _ := flink.PartOf(c.Intended)
	term := flink.Stored{Name: part}.Term()
	isOfEarlierTerm := term > 0 && term < p.order.Term // after a restart the order no longer names it
	isFromElsewhere := isOfEarlierTerm || flink.SamePath(c.Intended, history.LastStart(p.m.History).From)
	cameWithIt := p.broughtState() && c.Reads == "" && isFromElsewhere
	switch before, damaged := failure.Damage(c.End.Cause); {
	case c.Intended == "":
		return ways
	case damaged && isCheckpointBefore(before, c.Intended):
		return advisingSnapshot(ways, flink.AddressOf(c.Intended).Dir().Join(before).String())
	case damaged && flink.SamePath(p.m.Snapshot.Path, c.Intended):
		return advisingSnapshot(ways, p.savedBefore(p.m.Snapshot.Run))
	case damaged:
		return advisingAnySnapshot(ways)
	case v.ID == "state-type" && cameWithIt:
		return advisingAnySnapshot(ways)
	case !v.OfSnapshot():
		return ways
	case flink.SamePath(p.m.Earlier.Path, c.Intended):
		return advisingAnySnapshot(ways)
	}
	return advisingSnapshot(ways, p.m.Earlier.Path)
}

func isCheckpointBefore(name, path string) bool {
	earlier, ok := flink.CheckpointID(name)
	later, _ := flink.CheckpointID(path)
	return ok && earlier < later
}

// savedBefore is the newest snapshot that is remembered of a run before this one; empty: none is. Nothing deletes it while it is
// remembered, whereas Flink deletes the checkpoints of the run itself.
func (p *facts) savedBefore(run flink.Run) string {
	for _, s := range []flink.Snapshot{p.m.Snapshot, p.m.Earlier} {
		if !s.IsZero() && s.Run != run {
			return s.Path
		}
	}
	return ""
}

// sayDamaged leaves it to a person to start from an earlier snapshot: the damaged one may have committed output.
func (p *pass) sayDamaged(c *RunRecord, n *flink.NewestCheckpoint) *Plan {
	p.dropNext()
	about := advisingSnapshot(ledBy(failure.MetadataDamaged, naming(n.Err)), or(n.Before, p.savedBefore(c.Run)))
	about.Detail = fmt.Sprintf("%s (%s)", failure.MetadataDamaged, n.Err)
	about.Quote.Text += p.notNamed()
	return p.say(SnapshotMissing, flink.Failed, fmt.Sprintf(cannotStartAfter, c.Run, p.why(c), about.Detail, p.notNamed()),
		said{stalled: string(SnapshotMissing), requeue: slow, about: about})
}

// failOnDamage counts a start that the launcher has refused for a damaged snapshot like a restore that failed. No other spec and
// no further try can help.
func failOnDamage(p *pass, c *RunRecord) *Plan {
	if rest := p.look(c).REST; c.Denied == nil || rest.Job != nil || !rest.JobsListed {
		return nil
	}
	if _, damaged := failure.Damage(&c.Denied.Cause); !damaged {
		return nil
	}
	p.endUnread(c, EndFailed, &c.Denied.Cause)
	return again
}
