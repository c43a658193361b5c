package store

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
)

// Revision is a place in the log: one per write, strictly increasing, without gaps. 0 is before everything.
type Revision int64

// Epoch is one life of the store, new at every Open. The number fences older writers; the id names a branch of history.
type Epoch struct {
	Number int64
	ID     string // 32 hex digits, random
}

// Span is the part of the log that one epoch wrote. Last is First-1 while it wrote nothing.
type Span struct {
	Epoch       Epoch
	First, Last Revision
}

// Version orders rows, also across histories: compare it as a pair.
type Version struct {
	EpochNumber int64
	Revision    Revision
}

// Before orders versions.
func (v Version) Before(o Version) bool {
	return v.EpochNumber < o.EpochNumber || v.EpochNumber == o.EpochNumber && v.Revision < o.Revision
}

// Tenant owns jobs.
type Tenant struct {
	Name         string
	HealingRules []flink.HealingRule `json:",omitempty"` // for all of its jobs
	Untold       Revision            `json:",omitzero"`  // that changed the rules, until the orders of all its jobs have them
	Quota        flink.Quota         `json:",omitzero"`
	Since        Revision            `json:",omitzero"` // that created it; earlier audit records are of a deleted tenant of its name
}

// Admin is the newest SVID that was given to an admin over the network.
type Admin struct {
	Name     string
	Serial   string
	Root     int `json:",omitzero"` // number of the root that signed it; 0: the first
	IssuedAt time.Time
	NotAfter time.Time
	By       string      // who asked
	Revoked  *Revocation `json:",omitempty"`
}

// Values of Cluster.State.
const (
	ClusterInvited = "invited"
	ClusterJoined  = "joined"
	ClusterRemoved = "removed"
)

// Cluster is a data plane that was invited. Its name may be used again once it is removed, its UID never.
type Cluster struct {
	UID          string
	Name         string
	State        string
	CreatedAt    time.Time
	JoinedAt     time.Time
	RemovedAt    time.Time
	SiteUID      string // where it joined from
	CertSerial   string
	CertNotAfter time.Time
	CertRoot     int    `json:",omitzero"`  // number of the root that signed it; 0: the first
	SPIFFEID     string `json:",omitempty"` // that it joined with, instead of a token
	InvitedID    string `json:",omitempty"` // SPIFFE ID of an invitation that is not used yet
	KeyHash      string // of the key that its first certificate was asked for with
	EnrolmentKey string `json:",omitempty"` // hash of the key that proves it after its certificate ended; empty: it has none
	Banned       bool
	Labels       map[string]string `json:",omitempty"`
	Cordoned     bool              `json:",omitzero"`  // it gets no new jobs
	Drain        *Drain            `json:",omitempty"` // nil: its jobs stay
	Replaced     bool              `json:",omitzero"`  // its agent joined with a new token after another one had joined
	Recovery     Recovery          `json:",omitzero"`
	Tenants      []string          `json:",omitempty"` // that own it, sorted; none: it is open, and can have jobs of any tenant
	TenantsAt    time.Time         `json:",omitzero"`  // when Tenants last changed
	SilentSince  time.Time         `json:",omitzero"`  // when its agent was last heard of; zero unless that is long ago
	Events       []ClusterEvent    `json:",omitempty"` // the newest, in the order of their writes
	SealingKey   SealingKey        `json:",omitzero"`
	KeptOut      *KeptOut          `json:",omitempty"` // nil: no other cluster has asked for its name
}

// KeptOut is a cluster that the backup lacks, and that cannot return while another one has its name.
type KeptOut struct {
	Receipt      string // its text, without the signature, which was verified
	CertSerial   string
	CertNotAfter time.Time
	AskedAt      time.Time // when its agent last asked, to the hour
}

// Recovery is how far a cluster has repaired a hub that lost changes.
type Recovery struct {
	Unconfirmed bool             `json:",omitzero"`  // its agent has not offered its orders since the hub was restored
	Skipped     bool             `json:",omitzero"`  // a person said not to wait for that
	Outdated    bool             `json:",omitzero"`  // its orders lack changes of healing rules or pins, which wait for that too
	Epoch       int64            `json:",omitzero"`  // in which its agent last offered them; orders of earlier epochs are not adopted again
	Cursor      string           `json:",omitempty"` // that its agent had then
	Unverified  map[string]int32 `json:",omitempty"` // terms of offered orders that the hub cannot verify, by uid
}

// Awaited reports whether changes wait until the cluster has offered its orders.
func (c Cluster) Awaited() bool {
	return c.Recovery.Unconfirmed && !c.Recovery.Skipped && c.State != ClusterRemoved
}

// Drain is a person's order to have all jobs of a cluster move away.
type Drain struct {
	By     string
	Since  time.Time
	AtOnce int32    // jobs that move at the same time
	To     []string `json:",omitempty"` // names of clusters; none: those that the spec of each job allows
	Paused bool     `json:",omitzero"`
}

// Home is what came of the last check whether a cluster can take a job over.
type Home struct {
	ClusterUID string
	At         time.Time
	Ready      bool
	Why        string        `json:",omitempty"` // it is not ready
	Took       time.Duration // until it was
	Copy       bool          `json:",omitzero"` // it reads a copy of the job's state storage
}

// maxHomes is how many clusters a job keeps the last check of.
const maxHomes = 20

// NewerHome puts a check in the place of the one before of the same cluster, or of the oldest of all.
func NewerHome(have []Home, h Home) []Home {
	have = slices.DeleteFunc(slices.Clone(have), func(o Home) bool { return o.ClusterUID == h.ClusterUID })
	return append(have[max(0, len(have)+1-maxHomes):], h)
}

// Token is a join token. The token itself is never stored.
type Token struct {
	Hash       string // hex SHA-256
	ClusterUID string
	CreatedAt  time.Time
	ExpiresAt  time.Time
	UsedAt     time.Time
	KeyHash    string   // of the key that used it
	Chain      [][]byte // DER, the certificate given, for a retry with the same key
	Void       bool     // replaced by a later invitation

	EnrolmentKey string `json:",omitempty"` // hash of the one that was shown with it
}

// Job is a declared job. A deleted one stays, Deleting, until its cluster reports it gone.
type Job struct {
	flink.Job
	Revision  Revision // of the write that last changed it
	DeletedAt time.Time
	Move      *move.Move  `json:",omitempty"` // to another cluster: the one under way, or the last one
	Moves     []move.Move `json:",omitempty"` // earlier ones, oldest first
	Trial     *move.Move  `json:",omitempty"` // the last check whether another cluster can take the job over
	LastTerm  int32       `json:",omitzero"`  // highest term that any cluster ever got; 0: that of the assignment
	Wish      move.Wish   `json:",omitzero"`  // of its last restart
	Homes     []Home      `json:",omitempty"` // what came of the last check in each cluster, newest last
	// FailoverWaits is why the hub holds back the job's automatic failover; empty: it does not.
	FailoverWaits string `json:",omitempty"`

	Pins     []Pin           `json:",omitempty"` // its snapshots that other jobs start from
	OldState *flink.OldState `json:",omitempty"` // as of its last change of cluster; nil: it had none
	// SourceFallback is what the job gets back if a move that came with an edit is undone.
	SourceFallback flink.Fallback `json:",omitzero"`

	Unclear    recovery.Reason `json:",omitempty"` // why a person has to settle it after a restore; until then it gets no order
	MayHaveRun int32           `json:",omitzero"`  // a term in which it may have run, though the restored hub has no report of that
	Namesakes  []Namesake      `json:",omitempty"` // get its name when it is gone

	// Replaceable is a checkpoint that a failover found which the hub has lost: see move.ReplaceableAnnotation.
	Replaceable string `json:",omitempty"`

	Rollback *Rollback `json:",omitempty"` // the last one by a person

	DeletedAs flink.JobState `json:",omitempty"` // its reported state when it was deleted
	// Predecessor is the uid of a deleted job of its name that left state, until a restart names where to start.
	Predecessor string `json:",omitempty"`

	// SecretsChosen is the write that last chose the versions of its secrets. A value that is set later is news for it.
	SecretsChosen Revision   `json:",omitzero"`
	KeptJars      []KeptJars `json:",omitempty"` // the directory that was reported last comes first

	// Acknowledged is when the last rows were skipped that a person has accepted, or the last slot began to rest or was left.
	Acknowledged time.Time `json:",omitzero"`
	// UndeletedSlots are the replication slots of the deleted job that it continues. Its first status takes them over.
	UndeletedSlots *flink.Slots `json:",omitempty"`
	// AcknowledgedLoss is when the possible loss of output was found that a person has accepted.
	AcknowledgedLoss time.Time `json:",omitzero"`

	ReturnsTo int32                `json:",omitzero"` // see flink.ReturnsToAnnotation; until the next edit or restart
	Planned   flink.PlannedRestart `json:",omitzero"` // its last one

	// DefaultKeep is how many snapshots it keeps if its spec does not say; 0: all, as for each job of an earlier hub.
	DefaultKeep int32 `json:",omitzero"`
	// DefaultIndependent counts if spec.snapshots.independent is empty. Each job of an earlier hub has none.
	DefaultIndependent string `json:",omitzero"`
}

// Namesake is an order that a cluster offered after a restore, for an unknown job whose name was taken.
type Namesake struct{ ClusterUID, UID string }

// FeedRow is an order as it is shipped, keyed by (ClusterUID, UID). Body is exactly the bytes that were written.
type FeedRow struct {
	ClusterUID string
	UID        string
	Version    Version
	Generation int32
	Term       int32
	Deleted    bool // a tombstone
	Policy     flink.DeletePolicy
	Hash       []byte // SHA-256 of Body
	Body       []byte `json:"-"`
	MAC        []byte
	Schema     int32  // of Body
	MayHaveRun bool   `json:",omitzero"`  // see Job.MayHaveRun
	Tenant     string `json:",omitempty"` // of an order that an agent offered, whose job the hub may not have
}

// Audit says who did what. Every write has one; it is a row of the write.
type Audit struct {
	At     time.Time // zero: the time of the write
	Who    string
	Verb   string
	Object string
	Detail string
	Tenant string `json:",omitempty"` // that the change concerns, where Verb and Object do not tell: see Subject

	// Owners are the tenants of the cluster that the change concerns, and FormerOwners those that it took the cluster from. Both
	// are joined by commas, and set by the store.
	Owners       string `json:",omitempty"`
	FormerOwners string `json:",omitempty"`
}

// AuditRecord is an Audit as kept: Prev is the hash of the record before it, so that none can be changed or taken out unseen.
type AuditRecord struct {
	Audit
	Revision Revision
	Prev     []byte `json:",omitempty"`
}

// StatusRow is the newest that is known about one job, observed: it has no revision.
type StatusRow struct {
	ClusterUID string
	JobUID     string
	Term       int32
	Status     flink.Status
	ReceivedAt time.Time
	Features   uint64 `json:",omitzero"` // that the agent offered
	Nack       *Nack  // the agent's refusal of the newest order, nil: none
	// Before is what was known until the agent said that it has no record of the job; nil: it did not say so.
	Before *LastWords `json:",omitempty"`
	// WasForgotten is set if the agent has said so in this term. It stays when an edit starts the job. In memory only.
	WasForgotten bool `json:"-"`
	// Forgotten is the history of earlier reports, if this one knows less.
	Forgotten *flink.History `json:",omitempty"`
	// Away are the numbers of the decisions that the agent made while the hub had no connection to it. In memory only.
	Away []int32 `json:"-"`
	// Failures came with the report. PutStatuses moves them into the job's Activity.
	Failures *flink.FailureLog `json:"-"`
	// FailuresSince is since when the job's agents report its failures; zero: this one does not.
	FailuresSince time.Time `json:",omitzero"`
}

// LastWords are the part of a status that a job can be brought back with.
type LastWords struct {
	State          flink.JobState
	Snapshot       flink.Snapshot
	CheckpointsDir string
	AsOf           time.Time
}

// LastWords of the job, whoever has its record now.
func (r StatusRow) LastWords() LastWords {
	if r.Before != nil {
		return *r.Before
	}
	return LastWords{r.Status.State, r.Status.Snapshot, r.Status.Links.CheckpointsDir, r.Status.AsOf}
}

// Nack is an agent's refusal of one version of an order. It is over when the order has another version.
type Nack struct {
	Version Version
	Code    string
	Class   string
	Text    string
	At      time.Time
}

// SpecVersion is one spec of a job's history.
type SpecVersion struct {
	Generation int32
	At         time.Time
	By         string // whom the audit names; "" when that record is no longer kept
	Spec       flink.Spec
	RollbackTo int32 // the generation that a rollback made it from; 0: it is none
}

// Moving reports whether a job is on its way to another cluster. Once it is settled where it stays, it can be changed, though one
// of the clusters may still have to forget it.
func (j Job) Moving() bool { return j.Move != nil && !j.Move.Settled() }

// Watched reports whether a run stands by for a job whose cluster is silent.
func (j Job) Watched() bool { return j.Trial != nil && j.Trial.Watches() && !j.Trial.Canceled }

// AwaitsTarget reports whether a job fails over, and its target is not starting it yet. Until then a person can change its spec,
// its snapshot and the target.
func (j Job) AwaitsTarget() bool { return j.Moving() && j.Move.IsFailover() }
