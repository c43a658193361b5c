package move

import "github.com/waterwheel-io/waterwheel/flink"

// mayHaveBeenUndeleted reports whether another job has begun from this one's state, and the hub may have lost how that came about.
// An undelete gives a job a new uid, and so another directory.
func (f *failover) mayHaveBeenUndeleted(sign flink.LifeSign) bool {
	return f.LostTerms && sign.Continued
}

// doubtOfUndelete has no likeliest snapshot: the list shows only the directory from before the undelete.
func (f *failover) doubtOfUndelete() found {
	record := flink.AddressOf(f.Below).Join("fences/continued")
	return found{isUnlisted: true, doubt: "after its last run, another job has begun from its state. If that is this job, and the hub has " +
		"lost its undelete, take the newest snapshot of the uid that is in the file " + record.String()}
}
