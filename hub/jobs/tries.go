package jobs

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/preview"
	"github.com/waterwheel-io/waterwheel/internal/trial"
)

// SQL is tried in the Flink of a separate check, which is kept for the next try after it has passed.

// Limits of the Flinks for tries.
const (
	maxTryFlinks  = 4                // of one tenant
	maxOpenTries  = 32               // of one tenant, with those that wait
	triesPerFlink = 50               // each try loads the connectors anew, and a driver can keep its classes in memory
	tryFlinkStays = 10 * time.Minute // after the latest end of its last try
	usualStart    = 40 * time.Second // after it, a try tells what its Flink waits for
	yieldEvery    = 3 * time.Second
)

// TryFlink is an order that holds a Flink for tries.
type TryFlink struct {
	UID     string
	Cluster store.Cluster

	key     checkKey
	askedAt time.Time
}

// OrderTry validates and audits a try, and orders a Flink for it unless one fits. The Flink stays at least until done is called.
func (s *Service) OrderTry(ctx context.Context, who string, want flink.Job, r trial.Request) (f TryFlink, done func(), err error) {
	uid, err := s.newUID()
	if err != nil {
		return f, nil, err
	}
	want.Spec = r.Whole(want.Spec)
	want.Spec = s.withDefaults(want)
	c := change{want: want, faults: r.Faults()}
	if len(c.faults) == 0 {
		c.faults = s.faultsOf(want)
	}
	done = func() { s.checks.update(f.key, func(r *checkRecord) { r.open-- }) }
	_, err = s.store.Write(ctx, store.Audit{Who: who, Verb: "job.rows", Object: object(want.Tenant, want.Name)}, func(t *store.Txn) error {
		if f.Cluster, err = s.admitTry(t, &c, r); err != nil {
			return err
		}
		c.want.Spec.Cluster = f.Cluster.Name
		c.want.Spec = trial.FlinkFor(c.want.Spec)
		record, err := s.takeTryFlink(t, &f, c.want, uid)
		if err != nil {
			return err
		}
		t.Note(fmt.Sprintf("at most %d rows of each table for %s in %s, as %s", r.Rows, r.Time, f.Cluster.Name, f.UID))
		return s.orderStandBy(t, f.key, record, c.want.Spec)
	})
	if err != nil {
		done()
		return f, nil, fmt.Errorf("try job %s: %w", object(want.Tenant, want.Name), err)
	}
	return f, done, nil
}

// admitTry finds the cluster of a try. It refuses what an apply of the same spec would be refused for, but not for the job's state.
func (s *Service) admitTry(t *store.Txn, c *change, r trial.Request) (store.Cluster, error) {
	have, _ := t.JobByName(c.want.Tenant, c.want.Name)
	faults := slices.Concat(c.faults, pinSecrets(t, c, have))
	home, unplaced := s.home(t, c.want, have)
	spec := c.want.Spec
	if isChosenAnew := spec.Placed() && have.UID == ""; isChosenAnew { // the last try's own Flink would tip that choice
		for key, record := range s.checks.separate() {
			last, _ := t.Cluster(key.clusterUID)
			if record.isForTries() && key.tenant == c.want.Tenant && key.name == c.want.Name && s.stillFits(last, c.want) {
				home, unplaced = last, nil
			}
		}
	}
	if faults = slices.Concat(faults, unplaced); len(faults) == 0 {
		faults = slices.Concat(s.border(t, c.want.Tenant, home.UID).Spec(spec, have.Spec), s.plainPasswords(have.Spec, spec),
			s.notUploaded(have, c.want), unopenable(t, home, c.want.Tenant, spec))
	}
	for i, fault := range faults {
		faults[i] = r.Locate(fault)
	}
	switch owner := s.presence(home.UID).Policy; {
	case len(faults) > 0:
		return home, &Invalid{Faults: faults}
	case s.clusterNow(home).Absence != preview.Present:
		return home, CannotCheck(fmt.Sprintf("cluster %s is not connected: try again when it is", home.Name))
	case owner == nil || !owner.Rows:
		return home, CannotCheck(fmt.Sprintf("the owner of cluster %s has not allowed rows to leave it. That needs inspect.rows: true and "+
			"jobs.failureTexts: masked in the agent's chart. `waterwheel test` needs no cluster", home.Name))
	}
	if why := s.forbidden(t, home.UID, c.want.Tenant, spec, namedPath{}); why != "" {
		return home, CannotCheck(why)
	}
	return home, nil
}

func (s *Service) stillFits(c store.Cluster, want flink.Job) bool {
	takesTheJob := takesNone(c, want.Spec.Placement) == "" && c.Serves(want.Tenant) && s.unserved(c, want.Tenant) == ""
	return takesTheJob && s.clusterNow(c).Absence == preview.Present
}

// takeTryFlink counts a try in the Flink that fits it, or in a new one with the uid.
func (s *Service) takeTryFlink(t *store.Txn, f *TryFlink, want flink.Job, uid string) (checkRecord, error) {
	if _, open := s.checks.triesOf(want.Tenant); open >= maxOpenTries {
		return checkRecord{}, OverQuota(fmt.Sprintf("tenant %s has %d tries under way, which is the most: try again when one has ended", want.Tenant, open))
	}
	wanted := keyOf(outcome{home: f.Cluster}, want)
	take := func(key checkKey, r *checkRecord) {
		r.tries, r.open, r.notAfter = r.tries+1, r.open+1, t.Now().Add(trial.MaxTime+tryFlinkStays)
		f.key, f.UID, f.askedAt = key, r.orderUID, t.Now()
	}
	var taken checkRecord
	s.checks.updateTryFlinks(func(key checkKey, r *checkRecord) {
		other := key
		other.jobUID = ""
		order, _ := t.Order(key.clusterUID, r.orderUID)
		takesMore := !order.Deleted && r.tries < triesPerFlink && r.notAfter.After(t.Now().Add(time.Minute))
		if other == wanted && takesMore && f.UID == "" {
			take(key, r)
			taken = *r
		}
	})
	if f.UID != "" {
		return taken, nil
	}
	s.checks.retire(func(key checkKey) bool { return key.tenant == want.Tenant && key.name == want.Name })
	if n, _ := s.checks.triesOf(want.Tenant); n >= maxTryFlinks {
		s.checks.retire(func(key checkKey) bool { return key.tenant == want.Tenant })
	}
	if n, _ := s.checks.triesOf(want.Tenant); n >= maxTryFlinks {
		return taken, OverQuota(fmt.Sprintf("tenant %s tries %d jobs now, which is the most: try again when one has ended", want.Tenant, n))
	}
	taken = checkRecord{id: uid[:12], orderUID: uid, quotaMemory: want.Spec.MemoryBytes()}
	if err := s.admitMemory(t, want.Tenant, "try", taken.quotaMemory); err != nil {
		return taken, err
	}
	wanted.jobUID = uid // so that a Flink has a record of its own until its order is deleted
	take(wanted, &taken)
	s.checks.put(wanted, taken)
	return taken, nil
}

// AwaitedBy says what a try waits for before its Flink can run it; empty: nothing.
func (s *Service) AwaitedBy(f TryFlink) (waiting string, err error) {
	said, _ := s.store.StatusOf(f.Cluster.UID, f.UID)
	r, _ := s.checks.get(f.key, time.Now())
	result := r.result
	if r.orderUID != "" {
		result = r.answer(said)
	}
	switch {
	case result.Done || r.orderUID == "":
		return "", CannotCheck(fmt.Sprintf("cluster %s cannot start a Flink for the try: %s", f.Cluster.Name, cmp.Or(result.Message, "it took too long")))
	case s.clusterNow(f.Cluster).Absence != preview.Present:
		return "", CannotCheck(fmt.Sprintf("cluster %s is not connected: try again when it is", f.Cluster.Name))
	case said.Status.Situation == string(plan.Standby):
		return "", nil
	case time.Since(f.askedAt) > usualStart && said.Status.Message != "":
		return fmt.Sprintf("Cluster %s still starts a Flink: %s", f.Cluster.Name, said.Status.Message), nil
	}
	return fmt.Sprintf("Cluster %s starts a Flink, which stays for the next try", f.Cluster.Name), nil
}

// yieldToJobs ends the idle Flinks for tries in each cluster where a job waits for room.
func (s *Service) yieldToJobs() {
	for key, r := range s.checks.separate() {
		if !r.isIdle() {
			continue
		}
		orders, _, _ := s.store.Feed(key.clusterUID, 0, math.MaxInt, nil)
		if slices.ContainsFunc(orders, func(o store.FeedRow) bool {
			said, _ := s.store.StatusOf(key.clusterUID, o.UID)
			return said.Status.Situation == string(plan.NoRoom)
		}) {
			s.checks.retire(func(other checkKey) bool { return other == key })
		}
	}
}

func (r checkRecord) isForTries() bool { return r.tries > 0 && r.orderUID != "" }

// isRetired reports whether a Flink for tries takes no more, and only waits for endChecks.
func (r checkRecord) isRetired() bool { return r.isForTries() && r.notAfter.IsZero() }

func (r checkRecord) isIdle() bool { return r.isForTries() && r.open == 0 && !r.isRetired() }

func (b *checkBook) update(key checkKey, change func(*checkRecord)) {
	b.updateTryFlinks(func(other checkKey, r *checkRecord) {
		if other == key {
			change(r)
		}
	})
}

func (b *checkBook) updateTryFlinks(change func(checkKey, *checkRecord)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for key, r := range b.records {
		if r.isForTries() {
			change(key, &r)
			b.records[key] = r
		}
	}
}

// retire has some of the idle Flinks for tries ended.
func (b *checkBook) retire(chosen func(checkKey) bool) {
	b.updateTryFlinks(func(key checkKey, r *checkRecord) {
		if r.isIdle() && chosen(key) {
			r.notAfter = time.Time{}
		}
	})
}

func (b *checkBook) triesOf(tenant string) (flinks, open int) {
	for key, r := range b.separate() {
		if key.tenant == tenant && r.isForTries() && !r.isRetired() {
			flinks, open = flinks+1, open+r.open
		}
	}
	return flinks, open
}
