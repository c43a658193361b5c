package move

import (
	"cmp"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// witness is a run that stands by for a job whose cluster is silent. It reads the job's heartbeat, and can take the job over.
type witness struct {
	journey
	Below   string // the job's directory in the state storage
	Until   time.Time
	ReadyAt time.Time
	Storage string // what is known of the target's, see flink.LifeSign
}

// StartWitness starts a witness. It changes nothing if the target could not read the job's heartbeat.
type StartWitness struct {
	To, By string
	Until  time.Time
}

func (e StartWitness) decide(d *draft) {
	w := &witness{journey: d.beginJourney(e.To, e.By, 0), Until: e.Until}
	if w.Below = d.watchableDirectory(&w.journey); w.Below != "" {
		d.writes.Note = "from " + d.clusters[e.To].Name
		d.carryOutCheck(w)
	}
}

// EndWitness has the job's witness stop.
type EndWitness struct{ Why string }

func (e EndWitness) decide(d *draft) {
	if d.job.witness() != nil {
		d.job.Check, d.writes.Note = asCanceled(d.job.Check), "ends: "+e.Why
	}
}

// witness is the one that stands by for the job; nil: none does.
func (j Job) witness() *witness {
	if j.Check == nil || !j.Check.Watches() || j.Check.Canceled {
		return nil
	}
	w, _ := j.Check.read().(*witness)
	return w
}

func (w *witness) advance(f Facts) {
	if w.Phase != Preparing {
		w.awaitCleanUp(f)
		return
	}
	w.Storage = cmp.Or(w.sign(f.Target).Storage, w.Storage)
	switch passed, failed := w.answer(f.Target); {
	case w.Canceled, f.Now.After(w.Until):
		w.enter(Undoing, f.Now, "")
	case failed:
		w.Ready = false
		w.enter(Undoing, f.Now, f.Target.Check.Explanation())
	case w.Ready:
	case passed:
		w.Ready, w.ReadyAt = true, f.Now
	case w.late(f.Now, PrepareWithin):
		w.enter(Undoing, f.Now, notReady(f.Target))
	}
}

func (w *witness) carryOut(d *draft) {
	switch hasOrder := w.Ready || w.Storage != ""; {
	case w.Phase == Preparing && !hasOrder:
		w.standBy(d, nil, flink.Request{Below: w.Below, Watch: w.Term})
	case w.Phase == Undoing:
		w.noteFinding(d)
		d.order(tombstone(d.job.Job), w.To, w.Arrival)
	}
}

func (w *witness) noteFinding(d *draft) {
	d.noteFinding(&w.journey, cmp.Or(w.ReadyAt, d.now), w.Storage)
}
