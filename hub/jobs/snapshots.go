package jobs

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// deleteWithin is long, since the job's cluster may be away.
const deleteWithin = 7 * 24 * time.Hour

// TakeSnapshot asks for a savepoint of a job that runs on. It is given up at notAfter; zero: after 15 minutes. The name of the
// snapshot ends with the id.
func (s *Service) TakeSnapshot(ctx context.Context, who, tenant, name string, notAfter time.Time) (id string, err error) {
	err = s.ask(ctx, store.Audit{Who: who, Verb: "job.snapshot", Object: object(tenant, name)}, tenant, name, func(t *store.Txn, j store.Job) ([]flink.Request, error) {
		if j.Spec.State == flink.StateSuspended {
			return nil, &Conflict{
				Field: "spec.state", Want: flink.StateRunning, Have: j.Spec.State,
				Remedy: "only a running job can take a savepoint; the one of its stop is in `waterwheel snapshot list " + name + "`",
			}
		}
		id = retain.FreshID(j.Requests, t.Now())
		t.Note("savepoint " + id)
		return []flink.Request{{ID: id, Verb: flink.TakeSnapshot, NotAfter: orSoon(notAfter, t.Now())}}, nil
	})
	return id, err
}

// DeleteSnapshots asks for parts of a job's state storage to be deleted, by the names that its inventory has.
func (s *Service) DeleteSnapshots(ctx context.Context, who, tenant, name string, names []string) error {
	audit := store.Audit{Who: who, Verb: "job.delete-snapshots", Object: object(tenant, name)}
	return s.ask(ctx, audit, tenant, name, func(t *store.Txn, j store.Job) ([]flink.Request, error) {
		row, _ := s.store.Status(j.UID)
		if faults := deletable(name, names, row.Status.Inventory, pinnedBy(t, j)); len(faults) > 0 {
			return nil, &Invalid{Faults: faults}
		}
		var asked []flink.Request
		for _, n := range slices.Compact(slices.Sorted(slices.Values(names))) {
			asked = append(asked, flink.Request{ID: flink.DeletionID(n), Verb: flink.DeleteSnapshot, Target: n, NotAfter: t.Now().Add(deleteWithin)})
		}
		t.Note(strings.Join(names, ", "))
		return asked, nil
	})
}

// PruneSnapshots asks for the old snapshots of a job to be deleted, also those that its inventory does not list. It replaces an
// earlier prune, and is given up at notAfter; zero: after 15 minutes. The inventory has the result by the id.
func (s *Service) PruneSnapshots(ctx context.Context, who, tenant, name string, p flink.Prune, notAfter time.Time) (id string, err error) {
	audit := store.Audit{Who: who, Verb: "job.prune-snapshots", Object: object(tenant, name)}
	err = s.ask(ctx, audit, tenant, name, func(t *store.Txn, j store.Job) ([]flink.Request, error) {
		switch {
		case p.Keep < 0:
			return nil, &Invalid{Faults: []flink.Fault{{Field: "keep", Value: fmt.Sprint(p.Keep), Remedy: "must be at least 0"}}}
		case j.Spec.State == flink.StateSuspended:
			return nil, &Conflict{Field: "spec.state", Want: flink.StateRunning, Have: j.Spec.State, Remedy: "only a running job can read its state storage"}
		}
		id = fmt.Sprintf("prune-%d-%d", t.Epoch().Number, t.Revision())
		t.Note(p.Target())
		return []flink.Request{{ID: id, Verb: flink.DeleteSnapshot, Target: p.Target(), NotAfter: orSoon(notAfter, t.Now())}}, nil
	})
	return id, err
}

// ExportSnapshot asks for a copy of a snapshot in another directory. It is given up at notAfter; zero: after 15 minutes.
func (s *Service) ExportSnapshot(ctx context.Context, who, tenant, name, snapshot, to string, notAfter time.Time) (id string, err error) {
	if faults := flink.ValidateSnapshot("to", to); len(faults) > 0 {
		return "", fmt.Errorf("job %s: %w", object(tenant, name), &Invalid{Faults: faults})
	}
	audit := store.Audit{Who: who, Verb: "job.export-snapshot", Object: object(tenant, name)}
	err = s.ask(ctx, audit, tenant, name, func(t *store.Txn, j store.Job) ([]flink.Request, error) {
		row, _ := s.store.Status(j.UID)
		i := slices.IndexFunc(row.Status.Inventory.Stored, func(p flink.Stored) bool { return p.Name == snapshot })
		if faults := s.exportTargetFaults(t, j, to); len(faults) > 0 {
			return nil, &Invalid{Faults: faults}
		}
		remedy := ""
		switch {
		case i < 0 && row.Status.Inventory.More > 0 && flink.IsStoredName(snapshot): // the agent knows the older ones
		case i < 0:
			remedy = "is not in the job's state storage: see `waterwheel snapshot list " + name + "`"
		case row.Status.Inventory.Stored[i].Path == "":
			remedy = "must be a complete savepoint, or the checkpoint of a run that is over. To copy the current state, run `waterwheel snapshot create " + name + "` first"
		}
		if remedy != "" {
			return nil, &Invalid{Faults: []flink.Fault{{Field: "snapshot", Value: snapshot, Remedy: remedy}}}
		}
		id = retain.FreshID(j.Requests, t.Now())
		t.Note(snapshot + " to " + to)
		return []flink.Request{{ID: id, Verb: flink.CopySnapshot, Target: snapshot, To: to, NotAfter: orSoon(notAfter, t.Now())}}, nil
	})
	return id, err
}

// exportTargetFaults says why a job's snapshots may not be copied to a directory.
func (s *Service) exportTargetFaults(t *store.Txn, j store.Job, to string) []flink.Fault {
	if faults := s.border(t, j.Tenant, holderOf(t, j).UID).Path("to", to); len(faults) > 0 {
		return faults
	}
	uid, _, _ := flink.PartOf(to)
	if _, managed := t.Job(uid); managed {
		return []flink.Fault{{Field: "to", Value: to, Remedy: "must be outside the state directory of any job: old snapshots are deleted there"}}
	}
	return nil
}

// pinnedBy says for each pinned snapshot of a job which job starts from it.
func pinnedBy(t *store.Txn, owner store.Job) map[string]string {
	by := map[string]string{}
	for _, pin := range owner.Pins {
		j, exists := t.Job(pin.For)
		d, _ := t.DeletedJob(pin.For)
		switch {
		case pin.For == "":
			by[pin.Name] = cmp.Or(by[pin.Name], "a job that the hub may have lost at its restore")
		case exists && j.Tenant == owner.Tenant:
			by[pin.Name] = "job " + j.Name
		case !exists && !isPinned(owner, pin, d.Snapshot):
		case d.Tenant == owner.Tenant:
			by[pin.Name] = "an undelete of job " + d.Name
		default:
			by[pin.Name] = "a job of another tenant"
		}
	}
	return by
}

// deletable says what stands against deleting snapshots, by what is known of them.
func deletable(name string, names []string, have flink.Inventory, pinned map[string]string) []flink.Fault {
	if n := len(names); n == 0 || n > flink.MaxStored {
		return []flink.Fault{{Field: "snapshots", Value: fmt.Sprint(n), Remedy: fmt.Sprintf("must name 1 to %d snapshots", flink.MaxStored)}}
	}
	var faults []flink.Fault
	for _, n := range names {
		i := slices.IndexFunc(have.Stored, func(s flink.Stored) bool { return s.Name == n })
		switch {
		case !flink.IsStoredName(n):
			faults = append(faults, flink.Fault{Field: "snapshots", Value: n, Remedy: "must be a name as `waterwheel snapshot list " + name + "` shows it, such as savepoints/t1-r3-0"})
		case i < 0 && have.More == 0:
			faults = append(faults, flink.Fault{Field: "snapshots", Value: n, Remedy: "is not in the job's state storage: see `waterwheel snapshot list " + name + "`"})
		case pinned[n] != "":
			faults = append(faults, flink.Fault{Field: "snapshots", Value: n, Remedy: "cannot be deleted: " + pinned[n] + " starts from it"})
		case i >= 0 && have.Stored[i].InUse:
			faults = append(faults, flink.Fault{Field: "snapshots", Value: n, Remedy: "cannot be deleted: the job may still need it"})
		}
	}
	return faults
}
