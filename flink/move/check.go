package move

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	auto "github.com/waterwheel-io/waterwheel/flink/failover"
)

// check asks a cluster whether it could take the job over. The job's own order stays as it is.
type check struct {
	journey
	Probes  bool   // whether both clusters use one storage
	Below   string // the job's directory there
	Storage string // what the probe found, see flink.LifeSign
}

// Finding is what a check or a witness has found out about a cluster.
type Finding struct {
	Cluster string
	Ready   bool
	Why     string        // it is not ready
	Took    time.Duration // until it was
	Storage string        // see flink.LifeSign; empty: what was known before stands
}

// StartCheck has a cluster check whether it can take the job over.
type StartCheck struct{ To, By string }

func (e StartCheck) decide(d *draft) {
	c := &check{journey: d.beginJourney(e.To, e.By, 0)}
	c.Below = d.watchableDirectory(&c.journey)
	c.Probes = c.Below != ""
	d.writes.Note = "in " + d.clusters[e.To].Name
	d.carryOutCheck(c)
}

// DropCheck ends a check or a witness at once, and keeps no finding.
type DropCheck struct{}

func (DropCheck) decide(d *draft) {
	if c := d.job.Check; c != nil && c.Phase == Preparing {
		d.job.Check = nil
		d.dismiss(tombstone(d.job.Job), c.To, c.ArrivalTerm())
	}
}

// watchableDirectory is the job's directory, if the target can read the heartbeat in it; otherwise empty.
func (d *draft) watchableDirectory(j *journey) string {
	if agent := d.clusters[j.To].Agent; agent.Known && agent.Fences && d.clusters[j.From].Report.Status.Fence.On {
		return d.directory(j)
	}
	return ""
}

func (c *check) advance(f Facts) {
	if c.Phase != Preparing {
		c.awaitCleanUp(f)
		return
	}
	sign := c.sign(f.Target)
	probed := sign.Request != "" && auto.Probed(sign)
	probing := c.Probes && !probed && !c.late(f.Now, PrepareWithin)
	if c.awaitTarget(f) && !probing {
		c.Ready, c.Storage = true, sign.Storage
		c.enter(Undoing, f.Now, "")
	}
}

func (c *check) carryOut(d *draft) {
	switch c.Phase {
	case Preparing:
		r := flink.Request{Target: c.Snapshot, Below: c.Below}
		if c.Probes {
			r.Watch = c.Term
		}
		c.standBy(d, nil, r)
	case Undoing:
		d.noteFinding(&c.journey, d.now, c.Storage)
		d.order(tombstone(d.job.Job), c.To, c.Arrival)
	default:
	}
}

func (d *draft) noteFinding(j *journey, answeredAt time.Time, storage string) {
	if endedEarly := !j.Ready && j.Why == ""; !endedEarly {
		d.writes.Finding = &Finding{Cluster: j.To, Ready: j.Ready, Why: j.Why, Took: answeredAt.Sub(j.Began), Storage: storage}
	}
}
