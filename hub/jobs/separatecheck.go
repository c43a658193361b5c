package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

// A job that does not run, or does not exist, is checked by a separate check: an order with a uid of its own and without a job, so
// no list, metric or webhook has it. The order is suspended and asks for a run that stands by, as at the target of a move. So the
// agent submits nothing, and ends the run at the request's time also without the hub.

// CannotCheck refuses a check that cannot begin now.
type CannotCheck string

// Error implements error.
func (e CannotCheck) Error() string { return string(e) }

// StartCheck is Check that also checks a job which is new or does not run. Preview has the result. A separate check is given up
// after 15 minutes at the latest.
func (s *Service) StartCheck(ctx context.Context, who string, want flink.Job, notAfter time.Time) (id string, err error) {
	want.Spec = s.withDefaults(want)
	uid, err := s.newUID()
	if err != nil {
		return "", err
	}
	c := change{want: want, heard: s.heard(want.Tenant, want.Name), faults: s.faultsOf(want), needsJars: true}
	var beside bool
	_, err = s.store.Write(ctx, store.Audit{Who: who, Verb: "job.check", Object: object(want.Tenant, want.Name)}, func(t *store.Txn) error {
		o, err := s.check(t, &c)
		if err != nil || o.same {
			return err
		}
		edit := s.editOf(t, o, c)
		if !edit.NeedsCheck() {
			return nil
		}
		if why := s.whyNoCheck(edit, o); why != "" {
			return CannotCheck(why)
		}
		if beside = edit.ChecksBeside(); !beside {
			id, err = s.orderSeparateCheck(t, keyOf(o, c.want), edit, uid, notAfter)
		}
		return err
	})
	switch {
	case err != nil:
		return "", fmt.Errorf("check job %s: %w", object(want.Tenant, want.Name), err)
	case beside:
		return s.Check(ctx, who, want, notAfter)
	}
	return id, nil
}

// whyNoCheck says why no check of an edit can begin now; empty: one can.
func (s *Service) whyNoCheck(e preview.Edit, o outcome) string {
	switch has, _ := s.offers(o.home.UID, o.have.UID, feed.SeparateChecks); {
	case e.From != nil:
		return fmt.Sprintf("the job moves, and %s checks it then. To check that cluster now, run `waterwheel move %s --to %[1]s --dry-run`", e.Cluster.Name, o.have.Name)
	case e.Cluster.Absence != preview.Present:
		return fmt.Sprintf("cluster %s is not connected: try again when it is", e.Cluster.Name)
	case e.ChecksBeside():
		return ""
	case e.Want.Check == flink.CheckNever:
		return "spec.check is never, so no check may run the program"
	case !has:
		return fmt.Sprintf("the agent of %s can check only a job that runs: upgrade it", e.Cluster.Name)
	}
	return ""
}

// orderSeparateCheck begins a separate check, unless the same one is under way.
func (s *Service) orderSeparateCheck(t *store.Txn, key checkKey, e preview.Edit, uid string, notAfter time.Time) (id string, err error) {
	if r, ok := s.checks.get(key, t.Now()); ok && r.orderUID != "" {
		return r.id, nil
	}
	spec := e.Want
	spec.Cluster, spec.State = e.Cluster.Name, flink.StateRunning
	saved := e.SavedState()
	if e.TakesState() {
		spec.StartFrom = flink.StartFrom{Snapshot: saved} // the spec's own counts only for the first start
	}
	if saved != "" {
		spec.StateChange = history.AsLauncherKnows(e.Job.History, spec.StateChange)
	}
	r := checkRecord{
		id: uid[:12], orderUID: uid, notAfter: t.Now().Add(soon), quotaMemory: spec.MemoryBytes(),
		proves: whatItProves(e.Cluster.Name, e.Want, e.TakesState()), isOfSavedState: saved != "",
	}
	if !notAfter.IsZero() && notAfter.Before(r.notAfter) {
		r.notAfter = notAfter
	}
	if err := s.admitCheck(t, key.tenant, r.quotaMemory); err != nil {
		return "", err
	}
	t.Note(fmt.Sprintf("check %s in %s, as %s", r.id, e.Cluster.Name, uid))
	s.checks.put(key, r) // before the commit, so that no order is without a record; endChecks drops a record without an order
	return r.id, s.orderStandBy(t, key, r, spec)
}

// specThatReadsState is for a separate Flink beside the job: the version that has its state, with secrets that its cluster can open.
func (s *Service) specThatReadsState(t *store.Txn, j store.Job, holder store.Cluster, overrides []flink.Override) flink.Spec {
	return t.VersionIn(holder, t.JobIn(holder, j), s.specThatRan(j, holder.UID)).Tuned(overrides).WithoutConsent()
}

// orderStandBy writes the order of a separate check.
func (s *Service) orderStandBy(t *store.Txn, key checkKey, r checkRecord, spec flink.Spec) error {
	spec.State = flink.StateSuspended
	name, annotations := "check-"+r.id, map[string]string{flink.CheckAnnotation: key.name}
	if r.isForTries() {
		name, annotations[flink.TryAnnotation] = "try-"+r.id, "true"
	}
	if r.seek != "" {
		annotations[flink.SeekAnnotation] = r.seek
	}
	requests := []flink.Request{{ID: r.id, Verb: flink.StandBy, Target: spec.StartFrom.Snapshot, NotAfter: r.notAfter}}
	if r.isForExport() {
		name, requests = "export-"+r.id, append(requests, r.copyRequest())
	}
	body, err := s.encode(withSealed(t, key.clusterUID, flink.OrderFor(flink.Job{
		// Not the job's name, which its Service in Kubernetes has.
		UID: r.orderUID, Tenant: key.tenant, Name: name, Generation: 1, Spec: spec, Annotations: annotations,
		Requests: requests,
	}, flink.Assignment{Term: 1})))
	if err != nil {
		return fmt.Errorf("encode the order: %w", err)
	}
	t.PutOrder(store.FeedRow{ClusterUID: key.clusterUID, UID: r.orderUID, Generation: 1, Term: 1, Body: body, Schema: OrderSchema, Tenant: key.tenant})
	return nil
}

// admitCheck refuses a separate check for which a tenant has no room.
func (s *Service) admitCheck(t *store.Txn, name string, needs int64) error {
	if count, _ := s.checks.usedBy(name); count >= maxSeparateChecks {
		return OverQuota(fmt.Sprintf("tenant %s has %d checks under way, which is the most: try again when one has ended", name, count))
	}
	return s.admitMemory(t, name, "check", needs)
}

// admitMemory refuses a check or a try that exceeds a tenant's quota. Idle Flinks for tries make room for it.
func (s *Service) admitMemory(t *store.Txn, name, what string, needs int64) error {
	tenant, _ := t.Tenant(name)
	limit := tenant.Quota.Memory
	used := func() int64 {
		_, checking := s.checks.usedBy(name)
		return s.memoryOf(t, tenant, "") + checking
	}
	if limit <= 0 || used()+needs <= limit {
		return nil
	}
	if s.checks.retire(func(key checkKey) bool { return key.tenant == name }); used()+needs <= limit {
		return nil
	}
	return overQuota("the %s needs %s of memory, and the jobs and checks of tenant %s take %s of %s. Try again later, suspend a job",
		what, place.Size(needs), name, place.Size(used()), place.Size(limit))
}

// recallChecks has the separate checks of an earlier life of the hub ended: nobody can read their results.
func (s *Service) recallChecks() {
	view := s.store.View()
	for _, c := range view.Clusters() {
		rows, _, _ := s.store.Feed(c.UID, 0, math.MaxInt, func(r store.FeedRow) bool { return r.Tenant != "" && !r.Deleted })
		for _, row := range rows {
			order, err := s.Decode(row.Body)
			if name := order.Annotations[flink.CheckAnnotation]; err == nil && name != "" && !s.checks.has(row.UID) {
				s.checks.put(checkKey{tenant: row.Tenant, name: name, clusterUID: c.UID, jobUID: row.UID}, checkRecord{orderUID: row.UID})
			}
		}
	}
}

// endChecks deletes the orders of the separate checks that have an answer, or whose time is over.
func (s *Service) endChecks(ctx context.Context) error {
	var errs []error
	for key, r := range s.checks.separate() {
		said, _ := s.store.StatusOf(key.clusterUID, r.orderUID)
		row, ordered := s.store.Order(key.clusterUID, r.orderUID)
		result := r.answer(said)
		expired := !time.Now().Before(r.notAfter)
		if ordered && !row.Deleted && !result.Done && !expired {
			continue
		}
		audit := store.Audit{Who: "hub", Verb: "job.check-end", Object: object(key.tenant, key.name)}
		var justOrdered bool
		_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
			row, told := t.Order(key.clusterUID, r.orderUID)
			c, _ := t.Cluster(key.clusterUID)
			switch justOrdered = told && !ordered; {
			case !told, justOrdered, row.Deleted:
			case command.IsRemoved(c):
				t.DropOrder(c.UID, row.UID)
			default:
				t.Note(fmt.Sprintf("answered: %t, passed: %t", result.Done, result.Passed))
				putTombstone(t, row, flink.DeleteCancel)
			}
			return nil
		})
		switch {
		case err != nil:
			errs = append(errs, fmt.Errorf("end the check of job %s: %w", audit.Object, err))
		case justOrdered:
		case result.Done:
			s.checks.put(key, checkRecord{id: r.id, result: result, notAfter: time.Now().Add(resultLasts), isOfSavedState: r.isOfSavedState})
		default:
			s.checks.put(key, checkRecord{}) // it has expired
		}
	}
	return errors.Join(errs...)
}

// answer is the result of a separate check by what its agent said; zero: it has none yet.
func (r checkRecord) answer(said store.StatusRow) flink.Check {
	switch c := said.Status.Check; {
	case said.Nack != nil:
		return flink.Check{ID: r.id, Done: true, Message: "The agent refuses the spec: " + said.Nack.Text}
	case c.ID != r.id || !c.Done, c.Passed && r.isForTries():
		return flink.Check{}
	case c.Passed && r.isForExport():
		return r.exportResult(said.Status.Inventory)
	case c.Passed && r.isOfSavedState:
		c.Message = cmp.Or(c.Message, "The new version starts, and no state is known to be lost. The cluster's agent is too old to prove more")
		return c
	case c.Passed:
		c.Message = r.proves
		return c
	default:
		return c
	}
}
