package jobs

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// dropDeleted drops a job that a person has deleted, and keeps what an undelete needs. hasEnded: its agent has said so, or it never
// had one. It returns the words for the audit record that name the job's last snapshot and its state directory.
func (s *Service) dropDeleted(t *store.Txn, j store.Job, hasEnded bool) (named string) {
	j, holder := s.store.WithHistory(t, j), holderOf(t, j)
	kept := flink.Job{Tenant: j.Tenant, Name: j.Name, Labels: j.Labels, Annotations: j.Annotations, Spec: s.specThatRan(j, holder.UID), History: j.History}
	if !j.Spec.Stateful() { // the version that an undelete brings back may need the state, and so each doubt of it
		j.Spec.UpgradeMode = kept.Spec.UpgradeMode
	}
	row, _ := s.store.Status(j.UID)
	last, hasRun := row.LastWords().Snapshot, row.Status.Run > 0 || row.Before != nil
	deleted := store.DeletedJob{
		UID: j.UID, Tenant: j.Tenant, Name: j.Name, Cluster: holder.Name, At: t.Now(), Snapshot: last.Path,
		Doubt: doubtOf(j, hasEnded, hasRun, last),
	}
	head := j.History.Head
	w := s.world(t, j, t.Now())
	deleted.Snapshot = cmp.Or(w.ArrivedWith(), last.Path, head.Snapshot)
	if arrival := history.OpenIn(j.History).For(j.Spec).Arrival; arrival.Kind == flink.IntentStateNotKnown || arrival.By == flink.IntentByUndeleteInDoubt {
		deleted.Doubt = cmp.Or(deleted.Doubt, store.DoubtUnsaved)
	}
	deleted = addUnreadTerms(w, deleted)
	if deleted.Doubt != store.DoubtMayRun && !row.Status.Inventory.DamageOf(deleted.Snapshot).IsZero() {
		deleted.Doubt = store.DoubtDamaged
	}
	if slots := s.slotsLeftBy(j, row.Status); len(slots) > 0 && j.Policy != flink.DeleteOrphan {
		deleted.Slots = &slots
	}
	t.PutDeletedJob(deleted, store.Remains{Job: kept, Inventory: withLast(row.Status.Inventory, last), KeptJars: j.KeptJars})
	s.drop(t, j)
	return newestText(deleted.Snapshot) + directoryText(deleted)
}

// slotsLeftBy are the slots of a deleted job that no other job is known to need.
func (s *Service) slotsLeftBy(j store.Job, last flink.Status) flink.Slots {
	if s.WithShared != nil {
		last.Gone = false // a job that is gone has no claims to compare
		last = s.WithShared(j, last)
	}
	return slices.DeleteFunc(last.OpenSlots(j.Acknowledged), func(slot flink.Slot) bool { return slot.Shared })
}

// addUnreadTerms adds the doubts of the terms that may have a newer state than a deleted job's snapshot.
func addUnreadTerms(w move.World, deleted store.DeletedJob) store.DeletedJob {
	if w.Job.StartsFromReplaceable() && flink.SamePath(history.LastNamed(w.Job.Job), deleted.Snapshot) {
		deleted.Doubt = cmp.Or(deleted.Doubt, store.DoubtUnsaved)
	}
	for _, term := range w.Unread(deleted.Snapshot) {
		canDiscardState := term.End == move.TermListed && w.Job.Spec.Stateful()
		if term.End == move.TermUnread || canDiscardState {
			deleted.Cluster = w.Clusters[term.Cluster].Name
			deleted.Doubt = store.DoubtMayRun
		}
		if term.End == move.TermUnread && !flink.IsNothing(term.Left) {
			deleted.Snapshot = term.Left
		}
	}
	return deleted
}

// directoryText names where a job's state stays after the hub has forgotten it, below each state root that the job has had.
func directoryText(d store.DeletedJob) string {
	text := "; state directory " + d.Tenant + "/" + d.UID
	if d.Doubt == store.DoubtMayRun {
		text += " (the job may still run)"
	}
	return text
}

// specThatRan is the spec of the version that has a job's state.
func (s *Service) specThatRan(j store.Job, holderUID string) flink.Spec {
	ran, known := s.store.History(j)(history.NextOf(j.Job).Ran)
	if running := s.store.Reported(j, holderUID).Fallback.Running; !known && running != nil { // a restored hub lacks earlier specs
		ran, known = running.Spec, true
	}
	if !known || !flink.NeedsNewRun(ran, j.Spec) {
		return j.Spec
	}
	return ran.RolledBackFrom(j.Spec, true).GivingUpNoMoreThan(j.Spec) // an undelete starts it anew
}

func doubtOf(j store.Job, hasEnded, hasRun bool, last flink.Snapshot) store.Doubt {
	endedWithSavepoint := j.Policy == flink.DeleteSavepoint && last.Kind == flink.KindSavepoint
	wasSuspendedWithState := j.DeletedAs == flink.Suspended && !last.IsZero()
	wasSaved := endedWithSavepoint || wasSuspendedWithState
	switch {
	case !hasEnded || j.Policy == flink.DeleteOrphan:
		return store.DoubtMayRun
	case j.DeletedAs == flink.Finished:
		return store.DoubtFinished
	case hasRun && j.Spec.Stateful() && !wasSaved:
		return store.DoubtUnsaved
	}
	return ""
}

// withLast is the list of a job's snapshots with that of its stop, which no run was left to read.
func withLast(read flink.Inventory, last flink.Snapshot) flink.Inventory {
	have := flink.Inventory{At: read.At, More: read.More, Stored: slices.Clone(read.Stored), Bytes: read.Bytes, Released: read.Released, Partly: read.Partly}
	for i := range have.Stored {
		have.Stored[i].InUse = false
	}
	if _, name, ok := flink.PartOf(last.Path); ok {
		have.Stored = slices.DeleteFunc(have.Stored, func(s flink.Stored) bool { return s.Name == name })
		have.Stored = slices.Insert(have.Stored, 0, flink.Stored{Name: name, Path: last.Path, Kind: last.Kind, At: last.CompletedAt, Damage: read.DamageOf(last.Path)})
		have.At = cmp.Or(have.At, last.CompletedAt)
	}
	return have
}

// PredecessorOf is the newest deleted job of a name that has left state, unless the job would not want it; zero: there is none.
func PredecessorOf(deleted []store.DeletedJob, spec flink.Spec) store.DeletedJob {
	i := slices.IndexFunc(deleted, func(d store.DeletedJob) bool { return d.Snapshot != "" })
	if i < 0 || !spec.Stateful() || spec.StartFrom.Snapshot != "" {
		return store.DeletedJob{}
	}
	return deleted[i]
}

// Undelete creates a job in the place of a deleted one, and has it start from that one's last snapshot. It is suspended unless it is
// proven to continue where the other stopped. Refusals are those of Apply.
func (s *Service) Undelete(ctx context.Context, who string, deleted store.DeletedJob, want flink.Job) (store.Job, error) {
	uid, err := s.newUID()
	if err != nil {
		return store.Job{}, err
	}
	if deleted.Doubt != "" {
		want.Spec.State = flink.StateSuspended
	}
	remains, _, err := s.store.Remains(deleted.UID)
	if err != nil {
		return store.Job{}, err
	}
	want.Spec.SecretVersions = nil // they may have been set anew since
	c := change{want: want, faults: flink.ValidateTaken(want.Tenant, want.Name, want.Labels, want.Spec)}
	var job store.Job // written in the committer's turn: read only after a nil error
	_, err = s.store.Write(ctx, store.Audit{Who: who, Verb: "job.undelete", Object: object(want.Tenant, want.Name)}, func(t *store.Txn) error {
		if _, known := t.DeletedJob(deleted.UID); !known {
			return ErrNotFound
		}
		if have, taken := t.JobByName(want.Tenant, want.Name); taken {
			return nameTaken(have, deleted)
		}
		o, err := s.check(t, &c)
		if err != nil {
			return err
		}
		j := newJob(t, uid, c.want)
		j.UndeletedSlots = deleted.Slots
		j.KeptJars, j.History = remains.KeptJars, history.Undeleted(remains.Job.History)
		i, mayHaveState := arrivalOf(deleted)
		if !want.Spec.Stateful() {
			keepsHeads, isKnown := s.offers(o.home.UID, uid, feed.KeepsHeads)
			i, mayHaveState = keptArrivalOf(deleted, remains.Job.History)
			mayHaveState = mayHaveState && keepsHeads && isKnown
		}
		if mayHaveState {
			i.Term, i.Who, i.At = 1, who, t.Now()
			j.Restart, j.History = 1, history.Arrived(j.History, i)
		}
		t.ForgetDeletedJob(deleted.UID)
		job, err = s.create(t, j, o.home)
		t.Note(fmt.Sprintf("%s as %s on cluster %s%s", deleted.UID, uid, o.home.Name, restartText(history.OpenIn(j.History).For(j.Spec).Arrival.From, false)))
		return err
	})
	if err != nil {
		return store.Job{}, fmt.Errorf("undelete job %s: %w", object(want.Tenant, want.Name), err)
	}
	return job, nil
}

// arrivalOf is the state that a deleted job comes back with. A job can have saved after its last report, so in doubt the lack of a
// snapshot is no proof that it has none.
func arrivalOf(deleted store.DeletedJob) (arrival flink.Intent, mayHaveState bool) {
	arrival = history.NewStart(1, deleted.Snapshot, flink.IntentByUndelete)
	if deleted.Doubt != "" {
		arrival.By = flink.IntentByUndeleteInDoubt
	}
	if deleted.Snapshot != "" {
		return arrival, true
	}
	arrival.Kind = flink.IntentStateNotKnown
	return arrival, deleted.Doubt == store.DoubtMayRun || deleted.Doubt == store.DoubtUnsaved
}

// keptArrivalOf is arrivalOf for a stateless version. No doubt suspends it, since it starts empty anyway.
func keptArrivalOf(deleted store.DeletedJob, h flink.History) (arrival flink.Intent, mayHaveState bool) {
	from, isKnown := history.FindOwnState(h)
	arrival = history.NewStart(1, from, flink.IntentByUndelete)
	if !isKnown || deleted.Doubt != "" {
		arrival.Kind = flink.IntentStateNotKnown
		return arrival, true
	}
	return arrival, from != ""
}

func nameTaken(have store.Job, deleted store.DeletedJob) *Conflict {
	c := &Conflict{Field: "metadata.name", Want: "free", Have: "taken by another job", Remedy: "delete that job first"}
	switch {
	case have.Deleting:
		c.Remedy = "wait until that job is gone"
	case deleted.Snapshot != "":
		c.Remedy = fmt.Sprintf("to give that job the state of the deleted one, run `waterwheel restart %s --from %s`", have.Name, flink.ShellWord(deleted.Snapshot))
	}
	return c
}

// forgetAtOnce bounds one write.
const forgetAtOnce = 1000

// ForgetDeleted drops the deleted jobs that are too old or too many, until ctx ends. failed is told of a write that failed.
func (s *Service) ForgetDeleted(ctx context.Context, failed func(error)) {
	tick := time.NewTicker(time.Minute)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		view := s.store.View()
		for _, tenant := range view.Tenants() {
			for some := range slices.Chunk(outdated(view.DeletedJobs(tenant.Name, ""), time.Now()), forgetAtOnce) {
				if err := s.forget(ctx, tenant.Name, some); err != nil && ctx.Err() == nil {
					failed(err)
				}
			}
		}
	}
}

// outdated takes the deleted jobs of a tenant, newest first.
func outdated(all []store.DeletedJob, now time.Time) (uids []string) {
	for i, d := range all {
		if i >= store.MaxDeletedJobs || now.Sub(d.At) > store.DeletedJobLife {
			uids = append(uids, d.UID)
		}
	}
	return uids
}

func (s *Service) forget(ctx context.Context, tenant string, uids []string) error {
	audit := store.Audit{Who: "hub", Verb: "tenant.forget-deleted", Object: tenant, Detail: fmt.Sprintf("deleted jobs: %d", len(uids))}
	_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
		for _, uid := range uids {
			t.ForgetDeletedJob(uid)
		}
		return nil
	})
	return err
}
