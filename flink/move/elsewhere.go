package move

import (
	"cmp"

	"github.com/waterwheel-io/waterwheel/flink"
)

// mayHaveNewerStateElsewhere reports whether the last run's program chose its own directory for checkpoints, so that the newest
// snapshot in the job's directory, inOwn, proves nothing. Only the savepoint of a stop does: no run with a fence goes on after it.
func (f *failover) mayHaveNewerStateElsewhere(sign flink.LifeSign, inOwn found) bool {
	_, isCheckpoint := flink.CheckpointID(inOwn.path)
	hasStoppedBehindFence := inOwn.path != "" && !isCheckpoint && inOwn.place.run >= sign.Run && sign.State != ""
	return (sign.SavedElsewhere || f.wasReportedElsewhere(sign)) && !hasStoppedBehindFence
}

// wasReportedElsewhere reports whether the hub itself knows such a checkpoint. Earlier releases neither write nor read a record.
func (f *failover) wasReportedElsewhere(sign flink.LifeSign) bool {
	reported, home := flink.AddressOf(f.Snapshot), flink.AddressOf(f.Below)
	_, own := reported.Below(home)
	return !own && reported.IsCheckpointOf(f.lastRun(sign))
}

func (f *failover) lastRun(sign flink.LifeSign) flink.Run {
	return flink.Run{UID: flink.AddressOf(f.Below).Name(), Term: cmp.Or(f.Watched, f.Term), Run: sign.Run}
}

// doubtOfElsewhere leaves the choice to a person. A program can write the record of its directory, and so name any job's state.
func (f *failover) doubtOfElsewhere(sign flink.LifeSign) found {
	const cause = "its last run wrote checkpoints outside of the job's state storage"
	const unseen = cause + ". The target has found none of them, and they may be newer than each candidate"
	switch {
	case flink.AddressOf(sign.NewestElsewhere).IsCheckpointOf(f.lastRun(sign)):
		return found{path: sign.NewestElsewhere, doubt: cause}
	case f.wasReportedElsewhere(sign):
		return found{doubt: unseen + ". Look for the newest one in " + flink.AddressOf(f.Snapshot).Dir().String()}
	}
	return found{doubt: unseen}
}
