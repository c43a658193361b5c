package jobs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

// An export for plain Flink runs in the Flink of a separate check. A job that leaves must stop first, or it would write its output
// twice, and then it has no Flink of its own.

// longestPlainExport bounds how long such a Flink can stay.
const longestPlainExport = 24 * time.Hour

// plainExport is what a separate check exports.
type plainExport struct{ from, to string }

// ExportPlain asks for a copy of a snapshot that a Flink without Waterwheel can start from. An empty snapshot is the last one of a
// suspended job. It is given up at notAfter; zero: after 15 minutes. PlainExports has the result by the id.
func (s *Service) ExportPlain(ctx context.Context, who, tenant, name, snapshot, to string, notAfter time.Time) (id, path string, err error) {
	if faults := flink.ValidateSnapshot("to", to); len(faults) > 0 {
		return "", "", fmt.Errorf("job %s: %w", object(tenant, name), &Invalid{Faults: faults})
	}
	uid, err := s.newUID()
	if err != nil {
		return "", "", err
	}
	audit := store.Audit{Who: who, Verb: "job.export-snapshot", Object: object(tenant, name)}
	err = s.ask(ctx, audit, tenant, name, func(t *store.Txn, j store.Job) ([]flink.Request, error) {
		if faults := s.exportTargetFaults(t, j, to); len(faults) > 0 {
			return nil, &Invalid{Faults: faults}
		}
		row, _ := s.store.Status(j.UID)
		from, remedy := snapshotToLeaveWith(j, row, snapshot)
		if remedy != "" {
			return nil, &Invalid{Faults: []flink.Fault{{Field: "snapshot", Value: snapshot, Remedy: remedy}}}
		}
		id, path = uid[:12], from
		within := min(orSoon(notAfter, t.Now()).Sub(t.Now()), longestPlainExport)
		r := checkRecord{id: id, orderUID: uid, notAfter: t.Now().Add(within), export: plainExport{from: from, to: to}}
		return nil, s.orderPlainExport(t, j, r, row.Status.Overrides)
	})
	return id, path, err
}

// snapshotToLeaveWith is the path of a snapshot that the job's last run has written, since the export takes that run's spec.
// Otherwise the remedy says what would be right.
func snapshotToLeaveWith(j store.Job, row store.StatusRow, name string) (path, remedy string) {
	last := row.LastWords()
	if name == "" {
		switch {
		case j.Spec.State != flink.StateSuspended || last.State != flink.Suspended:
			return "", fmt.Sprintf("is required unless the job is suspended. To leave with its final state, run `waterwheel suspend %s --wait` first", j.Name)
		case last.Snapshot.IsZero() || !j.Spec.Stateful():
			return "", "cannot be chosen: the job has kept no state"
		}
		return last.Snapshot.Path, ""
	}
	stored := withLast(row.Status.Inventory, last.Snapshot).Stored
	i := slices.IndexFunc(stored, func(p flink.Stored) bool { return p.Name == name && p.Path != "" })
	if i < 0 {
		return "", fmt.Sprintf("is no complete snapshot in the job's state storage: see `waterwheel snapshot list %s`", j.Name)
	}
	isOfLastRun := strings.HasPrefix(name, fmt.Sprintf("savepoints/t%d-r%d-", row.Status.Term, row.Status.Run))
	if !isOfLastRun {
		return "", fmt.Sprintf("must be a savepoint of the job's last run. Take one with `waterwheel snapshot create %s`, or suspend the job and name none", j.Name)
	}
	return stored[i].Path, ""
}

func (s *Service) orderPlainExport(t *store.Txn, j store.Job, r checkRecord, overrides []flink.Override) error {
	holder := holderOf(t, j)
	if s.clusterNow(holder).Absence != preview.Present {
		return CannotCheck(fmt.Sprintf("cluster %s is not connected: try again when it is", holder.Name))
	}
	if has, _ := s.offers(holder.UID, j.UID, feed.PlainExports); !has {
		return CannotCheck(fmt.Sprintf("the agent of %s cannot export for plain Flink: upgrade it", holder.Name))
	}
	spec := s.specThatReadsState(t, j, holder, overrides)
	spec.Cluster, spec.State, spec.StartFrom = holder.Name, flink.StateRunning, flink.StartFrom{Snapshot: r.export.from}
	spec.Check, spec.ShareWith = flink.CheckNever, "" // no main() runs, and a shared Flink can have an older launcher
	if why := s.forbidden(t, holder.UID, j.Tenant, spec, namedPath{field: "--to", path: r.export.to}); why != "" {
		return CannotCheck(why)
	}
	r.quotaMemory = spec.MemoryBytes()
	if err := s.admitCheck(t, j.Tenant, r.quotaMemory); err != nil {
		return err
	}
	t.Note(fmt.Sprintf("%s to %s for plain Flink, as %s", r.export.from, r.export.to, r.orderUID))
	key := checkKey{tenant: j.Tenant, name: j.Name, clusterUID: holder.UID, jobUID: j.UID, exportID: r.id}
	s.checks.put(key, r)
	return s.orderStandBy(t, key, r, spec)
}

func (r checkRecord) isForExport() bool { return r.export != plainExport{} }

func (r checkRecord) copyRequest() flink.Request {
	return flink.Request{ID: "copy-" + r.id, Verb: flink.CopySnapshot, Target: r.export.from, To: r.export.to, NotAfter: r.notAfter}
}

// exportResult is the end of the copy; zero: it has none yet.
func (r checkRecord) exportResult(have flink.Inventory) flink.Check {
	request := r.copyRequest().ID
	if slices.Contains(have.Copied, request) {
		return flink.Check{ID: r.id, Done: true, Passed: true}
	}
	for _, result := range have.Results {
		if result.ID == request {
			return flink.Check{ID: r.id, Done: true, Message: strings.TrimSuffix(result.Refused+". "+have.Trouble, ". ")}
		}
	}
	return flink.Check{}
}

// PlainExports are a job's exports for plain Flink that are under way, or have just ended. A restart of the hub ends and forgets them.
func (s *Service) PlainExports(jobUID string) []flink.Check {
	return s.checks.exportsOf(jobUID, time.Now())
}

func (b *checkBook) exportsOf(jobUID string, now time.Time) []flink.Check {
	b.mu.Lock()
	defer b.mu.Unlock()
	var exports []flink.Check
	for key, r := range b.records {
		if key.jobUID == jobUID && key.exportID != "" && now.Before(r.notAfter) {
			r.result.ID = key.exportID
			exports = append(exports, r.result)
		}
	}
	slices.SortFunc(exports, func(x, y flink.Check) int { return strings.Compare(x.ID, y.ID) })
	return exports
}
