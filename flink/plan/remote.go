package plan

import "github.com/waterwheel-io/waterwheel/flink"

// An agent on a host has no client for a bucket. So the JobManager of the next run lists the checkpoints of a dead one, and its
// answer counts as the agent's own listing of a directory does. That is the usual way back for such a job, so no obstacle on it
// makes the job wait for a person. Only a listing that lacks a checkpoint does.

// noteRemote records that only a JobManager can read what a dead run left, and that one has read it.
func (p *ledger) noteRemote(c *RunRecord, n flink.NewestCheckpoint) {
	if n.Remote {
		c.End.Remote = true
	}
	if n.Read {
		p.searched(c)
	}
}

// awaitRemote handles what keeps the next run from reading the bucket. It returns nil while that run only has to come up.
func awaitRemote(p *pass, c, reader *RunRecord) *Plan {
	n := p.seen.Newest
	switch hasTried := !n.Remote; {
	case reader.Denied != nil:
		return obeyRefusal(p, reader)
	case !hasTried:
		return giveUpLate(p, reader)
	case p.now.Sub(reader.PhaseSince) > warmLimit:
		p.dropNext() // A new process reads the keys again.
	}
	return p.sayUnread(c, n.Err)
}

// sayRemoteUnread says why no run reads the bucket.
func (p *pass) sayRemoteUnread(c *RunRecord) *Plan {
	if !c.End.Searched && p.refused() {
		return p.impossible()
	}
	return p.askPerson(c, SnapshotsUnread, ownWords(newestUnknown))
}
