package store

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-memdb"

	"github.com/waterwheel-io/waterwheel/flink"
)

// MaxFrameBytes bounds the orders that one write may hold for one cluster, so that they always fit one frame.
const MaxFrameBytes = 448 << 10

// Txn is one write under way. It reads what it and the writes before it wrote. It lives while fn runs and belongs to
// fn's goroutine. A Txn that put nothing takes no revision and leaves no audit record.
type Txn struct {
	reads
	revision Revision
	now      time.Time
	mac      func(FeedRow) []byte

	edits    []edit   // done in memory
	changes  []change // for the backend
	named    []edit   // rows that took a name
	rowBytes int
	size     map[string]int
	detail   string   // for the audit record
	object   string   // the same
	verb     string   // the same
	former   []string // the tenants that a cluster had before this write changed them
	err      error

	who       string
	auditOnly bool       // it takes a revision without any row
	rollback  rollbackOf // zero: it is none
}

// edit is a row put into a table of memdb, or deleted from it.
type edit struct {
	table   string
	row     *row
	deleted bool
}

func (e edit) apply(txn *memdb.Txn) {
	if e.deleted {
		must(txn.Delete(e.table, e.row))
	} else {
		must(txn.Insert(e.table, e.row))
	}
}

func newTxn(txn *memdb.Txn, h *head, now time.Time, mac func(FeedRow) []byte) *Txn {
	return &Txn{reads: readsOf(txn, h), revision: h.revision + 1, now: now, mac: mac, size: map[string]int{}}
}

// Now is the time of this write.
func (t *Txn) Now() time.Time { return t.now }

// Revision is the revision that this write gets, if it puts anything.
func (t *Txn) Revision() Revision { return t.revision }

// Note says in the audit record what this write came to, for a Detail that is not known before.
func (t *Txn) Note(detail string) { t.detail = detail }

// About says in the audit record what this write concerns, for an Object that is not known before.
func (t *Txn) About(object string) { t.object = object }

// Did says in the audit record what this write did, for a Verb that is not known before.
func (t *Txn) Did(verb string) { t.verb = verb }

// PutAdmin adds or replaces an admin.
func (t *Txn) PutAdmin(v Admin) { t.put(tableAdmins, v.Name, v, nil) }

// PutTenant adds or replaces a tenant.
func (t *Txn) PutTenant(v Tenant) { t.put(tableTenants, v.Name, v, nil) }

// PutCluster adds or replaces a cluster. Subscribers of the cluster are woken: it may have been banned.
func (t *Txn) PutCluster(v Cluster) { t.put(tableClusters, v.UID, v, nil) }

// Who is the caller that the audit log names for the write.
func (t *Txn) Who() string { return t.who }

// PutToken adds or replaces a join token.
func (t *Txn) PutToken(v Token) { t.put(tableTokens, v.Hash, v, nil) }

// DeleteToken drops a join token; an unknown one is no change.
func (t *Txn) DeleteToken(hash string) { t.delete(tableTokens, hash) }

// PutJob adds or replaces a job and sets its Revision. The spec of each generation goes to the job's history.
func (t *Txn) PutJob(v Job) {
	v.Revision = t.revision
	v.Spec, v.Labels, v.Annotations = v.Spec.Clone(), maps.Clone(v.Labels), maps.Clone(v.Annotations)
	t.put(tableJobs, v.UID, v, nil)
}

// DeleteJob drops a job, what was observed of it and its history. Its assignment and orders are rows of their own.
func (t *Txn) DeleteJob(uid string) { t.delete(tableJobs, uid) }

// PutAssignment says which cluster holds a job.
func (t *Txn) PutAssignment(v flink.Assignment) { t.put(tableAssignments, v.JobUID, v, nil) }

// DeleteAssignment drops a job's assignment; an unknown one is no change.
func (t *Txn) DeleteAssignment(jobUID string) { t.delete(tableAssignments, jobUID) }

// PutOrder writes what a cluster is told about a job. Version, Hash and MAC are filled in here. If the cluster does not serve
// the job's tenant, the write fails with ErrNotServed.
func (t *Txn) PutOrder(v FeedRow) {
	if !t.admit(&v) {
		return
	}
	v.Version = Version{EpochNumber: t.epoch.Number, Revision: t.revision}
	v.Body = slices.Clone(v.Body)
	sum := sha256.Sum256(v.Body)
	v.Hash = sum[:]
	v.MAC = nil
	if t.mac != nil {
		v.MAC = t.mac(v)
	}
	if t.size[v.ClusterUID] += len(v.Body); t.size[v.ClusterUID] > MaxFrameBytes {
		t.fail(fmt.Errorf("%w: more than %d bytes", ErrTooLarge, MaxFrameBytes))
		return
	}
	t.put(tableOrders, key(v.ClusterUID, v.UID), v, v.Body)
}

// DropOrder takes an order out of a cluster's feed once the agent reported the job gone, or when no agent can ever have
// it. Its uid and version stay on disk for 180 days, so that a copy that turns up again can be told from an unknown one.
func (t *Txn) DropOrder(clusterUID, uid string) {
	order, ok := t.Order(clusterUID, uid)
	if !ok {
		return
	}
	t.delete(tableOrders, key(clusterUID, uid))
	t.write(Row{Table: tableStubs, Key: key(clusterUID, uid)}, stub{Version: order.Version, At: t.now})
}

// stub is what is left of a dropped order.
type stub struct {
	Version Version
	At      time.Time
}

// fail makes the write fail once fn returns; the first reason stands.
func (t *Txn) fail(err error) {
	if t.err == nil {
		t.err = err
	}
}

func (t *Txn) put(table, key string, value any, body []byte) {
	if key == "" {
		t.fail(fmt.Errorf("a row of %s needs a key", table)) // bbolt would fail the whole commit
		return
	}
	header := t.write(Row{Table: table, Key: key, Body: body}, value)
	e := edit{table: table, row: &row{indexed: indexedOf(value), key: key, revision: t.revision, size: len(header), body: body, value: value}}
	if name := nameOf(table, e.row); name != "" && name != nameOf(table, rowByKey(t.txn, table, key)) {
		t.named = append(t.named, e)
	}
	t.edit(e)
}

func (t *Txn) delete(table, key string) {
	if old := rowByKey(t.txn, table, key); old != nil {
		t.changes = append(t.changes, changesOf(t.revision, Row{Table: table, Key: key, Deleted: true}, nil)...)
		t.edit(edit{table: table, row: old, deleted: true})
	}
}

func (t *Txn) edit(e edit) {
	e.apply(t.txn)
	t.edits = append(t.edits, e)
}

// write adds a row to the changes for the backend, and returns its JSON.
func (t *Txn) write(r Row, value any) []byte {
	var err error
	if r.Header, err = json.Marshal(value); err != nil {
		t.fail(fmt.Errorf("encode %s: %w", r.Table, err))
	}
	t.changes = append(t.changes, changesOf(t.revision, r, value)...)
	t.rowBytes += len(r.Header) + len(r.Body)
	return r.Header
}

// finish checks the write and adds its audit record. It takes the hash of the record before, and returns that of this one.
func (t *Txn) finish(a Audit, prev []byte) (auditHash []byte, err error) {
	t.checkNames()
	if a.At.IsZero() {
		a.At = t.now
	}
	a.Verb, a.Object, a.Detail = cmp.Or(t.verb, a.Verb), cmp.Or(t.object, a.Object), cmp.Or(t.detail, a.Detail)
	a.Owners, a.FormerOwners = strings.Join(t.ownersOf(a), ","), strings.Join(t.former, ",")
	header := t.write(Row{Table: tableAudit}, AuditRecord{Audit: a, Revision: t.revision, Prev: prev})
	return link(header), t.err
}

// checkNames fails a write that leaves two jobs of a tenant, or two clusters, with one name.
func (t *Txn) checkNames() {
	for _, e := range t.named {
		if count(rowsUnder(t.txn, e.table, indexName, nameOf(e.table, e.row))) > 1 {
			t.fail(fmt.Errorf("refused: two %s would have the name %q", e.table, e.row.name))
		}
	}
}

// nameOf is the key of a row in its table's index of names; empty if it has no name there.
func nameOf(table string, r *row) string {
	if by := savedTables[table][indexName]; by != nil && r != nil && r.name != "" {
		return string(by(r))
	}
	return ""
}
