package store

import (
	"maps"
	"strings"

	"github.com/hashicorp/go-memdb"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// writtenSchema is the version of everything this package writes: frames, tables, indexed fields. A golden store of each released
// one stays in testdata. Forward only: a newer one is refused, and Open migrates an older one. Replicas of one schema lead
// in turn, and a leader drops the fields it does not know: so a release that adds a field to a row raises it.
//
//	1  the first
//	2  each file has a sum (sum.go)
//	3  the history of specs has no bucket for each job, which took a page of the file
//	4  the log is a journal, not a bbolt file
//	5  one file and no log; rows carry their indexed fields
//	6  more tables: deleted jobs, roles, secrets, rollouts, and the archive of the audit log
//	7  more fields in specs, statuses and notices: replays and findings; a table of rehearsals
//	8  more fields in jobs, specs and statuses: histories, seeks, and the accounts of replays; in tokens and notices: last use, expiry
const writtenSchema = 8

// WrittenSchema is the version that this package writes. It is a function, since an exported constant must keep its value.
func WrittenSchema() int { return writtenSchema }

// CurrentSchema is the version that release 6bb4da7f writes.
//
// Deprecated: use WrittenSchema.
const CurrentSchema = 6

// Schema is the version that release 3fdd00e9 writes.
//
// Deprecated: use WrittenSchema.
const Schema = 5

// oneFile is the first schema that needs no conversion: a later one only raises its number.
const oneFile = 5

// Tables that are in memory and in the backend, with their keys.
const (
	tableTenants     = "tenants"     // name
	tableAdmins      = "admins"      // name
	tableClusters    = "clusters"    // uid
	tableTokens      = "tokens"      // hash
	tableBindings    = "bindings"    // SPIFFE ID
	tableAuthority   = "authority"   // authorityKey, lossKey
	tableJobs        = "jobs"        // uid
	tableAssignments = "assignments" // job uid
	tableOrders      = "orders"      // cluster uid, job uid

	tableServiceTokens = "servicetokens" // hash
	tableSignOuts      = "signouts"      // name
	tableBrowsers      = "browsers"      // hash
	tableRoles         = "roles"         // tenant, subject

	tableDeletedJobs = "deletedjobs" // uid
	tableSecrets     = "secrets"     // tenant, name

	tableRollouts = "rollouts" // scope, number
	tableSteps    = "steps"    // the same, job uid

	tableRehearsals = "rehearsals" // cluster uid, tenant

	tableWebhooks = "webhooks" // tenant, name
	tableNotices  = "notices"  // tenant, uid of a job or cluster
)

// Tables that are in the backend only.
const (
	tableMeta     = "meta"     // metaSchema, metaHead, metaSum
	tableEpochs   = "epochs"   // number; the last maxSpans
	tableAudit    = "audit"    // revision; a hash chain of the last maxAudit writes
	tableHistory  = "history"  // job uid, generation; the last maxSpecs of each job. Also activityKey, remainsKey
	tableStubs    = "stubs"    // cluster uid, job uid; dropped orders, kept for stubLife
	tableObserved = "observed" // job uid; statuses

	tableAuditArchive = "auditarchive" // see auditarchive.go
)

// Tables that are in memory only. Open derives them.
const (
	tableHead  = "head"  // one row, a *head
	tableFeeds = "feeds" // cluster uid; a *feed, replaced whenever an order of the cluster changes
)

const (
	metaSchema = "schema"
	metaHead   = "head"
	metaSum    = "sum"
)

const (
	indexID        = "id"
	indexName      = "name"
	indexCluster   = "cluster"
	indexFeed      = "feed"
	indexTombstone = "tombstone"
	indexMoving    = "moving"
	indexPlaced    = "placed"
	indexPinned    = "pinned"
	indexSnapshot  = "snapshot"
	indexTenant    = "tenant"
	indexSubject   = "subject"
	indexSupplied  = "supplied"
)

// savedTables are the tables that are in memory and in the backend, with their indexes beside indexID.
var savedTables = map[string]map[string]indexer{
	tableTenants:     nil,
	tableAdmins:      nil,
	tableClusters:    {indexName: byClusterName},
	tableTokens:      {indexCluster: byOwner},
	tableBindings:    nil,
	tableAuthority:   nil,
	tableAssignments: {indexCluster: byOwner},
	tableOrders:      {indexFeed: byRevision, indexTombstone: only(flagTombstone, byRevision)},
	tableJobs: {
		indexName:     byJobName,
		indexMoving:   only(flagMoving, byKey),
		indexPlaced:   only(flagPlaced, byKey),
		indexPinned:   only(flagPinned, byKey),
		indexSnapshot: only(flagNamesSnapshot, byKey),
		indexSupplied: only(flagSupplied, byJobName),
	},
	tableServiceTokens: {indexName: byJobName},
	tableSignOuts:      nil,
	tableBrowsers:      nil,
	tableWebhooks:      nil,
	tableNotices:       nil,
	tableRoles:         {indexSubject: byOwner},
	tableDeletedJobs:   {indexTenant: byJobName},
	tableSecrets:       nil,
	tableRollouts:      nil,
	tableSteps:         nil,
	tableRehearsals:    nil,
}

// indexed are the fields of a row that indexes read. They are saved beside the row's JSON, so that Open decodes none of it.
// Saved rows keep the fields they were written with: to index another property of existing rows, raise writtenSchema.
type indexed struct {
	owner string // the tenant of a job; the cluster of a token, an assignment, an order or a status; the subject of a role
	name  string
	flags flags
}

type flags uint8

const (
	flagMoving flags = 1 << iota
	flagPlaced
	flagPinned
	flagNamesSnapshot
	flagTombstone
	flagRemoved
	flagRefused
	flagSupplied
)

func (f flags) has(flag flags) bool { return f&flag != 0 }

func (f flags) when(is bool) flags {
	if is {
		return f
	}
	return 0
}

func indexedOf(value any) indexed {
	switch v := value.(type) {
	case Cluster:
		return indexed{name: v.Name, flags: flagRemoved.when(v.State == ClusterRemoved)}
	case ServiceToken:
		return indexed{owner: v.Grant.Scope, name: v.Name}
	case RoleBinding:
		return indexed{owner: v.Subject}
	case DeletedJob:
		return indexed{owner: v.Tenant, name: v.Name}
	case Token:
		return indexed{owner: v.ClusterUID}
	case flink.Assignment:
		return indexed{owner: v.ClusterUID}
	case FeedRow:
		return indexed{owner: v.ClusterUID, flags: flagTombstone.when(v.Deleted)}
	case StatusRow:
		return indexed{owner: v.ClusterUID, flags: flagRefused.when(v.Nack != nil)}
	case Job:
		return indexed{owner: v.Tenant, name: v.Name, flags: flagMoving.when(v.Move != nil || v.Trial != nil || v.FailoverWaits != "") |
			flagPlaced.when(v.Spec.Placed()) |
			flagSupplied.when(v.isSupplied()) |
			flagPinned.when(len(v.Pins) > 0) |
			flagNamesSnapshot.when(v.Spec.StartFrom.Snapshot != "" || len(history.NamedByJob(v.Job)) > 0)}
	}
	return indexed{}
}

// indexer returns the key of a row in an index, or nil if the index leaves the row out.
type indexer func(*row) []byte

func byKey(r *row) []byte      { return []byte(r.key) }
func byOwner(r *row) []byte    { return indexKey(r, r.owner) }
func byJobName(r *row) []byte  { return indexKey(r, r.owner, r.name) }
func byRevision(r *row) []byte { return indexKey(r, r.owner, string(be8(r.revision))) }

func byClusterName(r *row) []byte {
	if r.flags.has(flagRemoved) {
		return nil
	}
	return indexKey(r, r.name)
}

// indexKey is prefix(parts...), with room for the row's key, which memdb appends.
func indexKey(r *row, parts ...string) []byte {
	size := len(r.key)
	for _, part := range parts {
		size += len(part) + len(sep)
	}
	k := make([]byte, 0, size)
	for _, part := range parts {
		k = append(append(k, part...), sep...)
	}
	return k
}

// only makes an index sparse.
func only(flag flags, by indexer) indexer {
	return func(r *row) []byte {
		if !r.flags.has(flag) {
			return nil
		}
		return by(r)
	}
}

// FromObject implements memdb.SingleIndexer.
func (by indexer) FromObject(object any) (bool, []byte, error) {
	k := by(object.(*row))
	return k != nil, k, nil
}

// FromArgs implements memdb.Indexer. The one argument is a key of the index, or the start of one.
func (indexer) FromArgs(args ...any) ([]byte, error) { return []byte(args[0].(string)), nil }

// memorySchema declares only indexID as unique, because memdb does not enforce it: see Txn.checkNames.
func memorySchema() *memdb.DBSchema {
	tables := maps.Clone(savedTables)
	tables[tableHead], tables[tableFeeds] = nil, nil
	schema := &memdb.DBSchema{Tables: map[string]*memdb.TableSchema{}}
	for table, more := range tables {
		indexes := map[string]*memdb.IndexSchema{indexID: {Name: indexID, Unique: true, Indexer: indexer(byKey)}}
		for name, by := range more {
			indexes[name] = &memdb.IndexSchema{Name: name, AllowMissing: true, Indexer: by}
		}
		schema.Tables[table] = &memdb.TableSchema{Name: table, Indexes: indexes}
	}
	return schema
}

const sep = "\x00"

// key joins the parts of a key. Only the last part may hold a zero byte.
func key(parts ...string) string { return strings.Join(parts, sep) }

// prefix is the start of all keys that begin with these parts.
func prefix(parts ...string) string { return key(parts...) + sep }
