package recovery

// Step is what the hub does about a job in one cluster.
type Step string

// The steps.
const (
	Keep     Step = "keep"     // the hub's records stand
	Adopt    Step = "adopt"    // the offered order becomes the job
	Replace  Step = "replace"  // the same, in place of the deleted job that had its name
	Resend   Step = "resend"   // the hub's order becomes newer than the offered one
	Queue    Step = "queue"    // the offered order stays in force, and becomes the job when its name is free
	Flag     Step = "flag"     // the offered order stays in force, and a person is told
	Stop     Step = "stop"     // the cluster gets a tombstone
	Hold     Step = "hold"     // the hub's order is not sent; a person settles the job
	Forget   Step = "forget"   // the job was deleted
	Withdraw Step = "withdraw" // the hub's order is dropped; the job is in another cluster
)

// Job is what the hub has of the job that an order is for.
type Job struct {
	Here     bool  // it is assigned to the order's cluster
	Term     int32 // of that assignment, wherever it is
	Deleting bool
}

// Offer is an order that an agent has and that is not in the hub's history, beside what the hub has.
type Offer struct {
	Signed  bool // the hub signed it for this cluster, and can read it
	StandBy bool // it only prepares a move to this cluster
	Closed  bool // the cluster does not serve the job's tenant
	Term    int32

	Overruled   bool // the hub has a later order for this cluster, of at least this term
	Preparing   bool // the hub is preparing a move to this cluster, in this term
	Job         *Job // nil: the hub has none with this uid
	NameTaken   bool // another job has its name,
	NameMissing bool // and that job is Missing, or its cluster was removed
}

// JudgeOffer decides about an offered order.
func JudgeOffer(o Offer) Step {
	step := judgeOffer(o)
	if o.Closed && step != Keep && step != Stop {
		return Flag // the others would send the job to that cluster again
	}
	return step
}

func judgeOffer(o Offer) Step {
	j := o.Job
	switch {
	case o.Overruled:
		return Keep
	case !o.Signed && j != nil && j.Here && j.Term == o.Term:
		return Keep // an edit that the agent refused; the next one repairs it
	case !o.Signed:
		return Flag
	case o.StandBy && o.Preparing:
		return Resend
	case o.StandBy: // its move was lost, so the job never comes
		return Stop
	case j == nil && o.NameMissing: // a name is free only after its job is gone
		return Replace
	case j == nil && o.NameTaken:
		return Queue
	case j == nil:
		return Adopt
	case j.Deleting:
		return Stop
	case o.Term > j.Term, j.Here && o.Term == j.Term:
		return Adopt
	case j.Here:
		return Keep
	}
	return Stop
}

// Order is a live order that the hub has for a cluster whose offer is complete.
type Order struct {
	Offered bool // the agent has the job
	Closed  bool // the cluster no longer serves the job's tenant
	Unseen  bool // the agent cannot have had it: it is of a later epoch than any the agent saw, and never ran there

	Job       *Job // nil: the order is queued for its name
	InMove    bool // the cluster is an end of the job's move, or is being checked for it
	Namesakes bool // a later job with its name is queued
	Inherits  bool // the job's cluster was removed, and this one is to take it over
}

// JudgeOrder decides about an order of the hub.
func JudgeOrder(o Order) Step {
	here := o.Job != nil && o.Job.Here
	answersForJob := here || o.Inherits
	switch missing := !o.Offered && (!o.Unseen || o.Closed); {
	case o.Closed && o.Offered: // it had a tombstone when the tenant was taken off
		return Stop
	case missing && answersForJob && o.Namesakes:
		return Forget
	case missing && answersForJob:
		return Hold
	case missing:
		return Withdraw
	case o.Job != nil && !here && !o.InMove:
		return Stop
	}
	return Keep
}
