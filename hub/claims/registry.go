package claims

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/claim"
)

// reportsLag is for how long after a grant a status can arrive that was made before it.
const reportsLag = 10 * time.Second

// Registry knows the claims of all jobs. It may be used from many goroutines.
type Registry struct {
	store  *store.Store
	loaded sync.Once

	mu     sync.Mutex               // guards the maps, and puts requests in an order
	held   map[string][]flink.Claim // by job uid; absent: the job's status has none
	grants map[string]grant         // by job uid
}

// grant is what a job may use, and its status may not show yet.
type grant struct {
	claims []flink.Claim
	at     time.Time
}

// New makes a Registry. It reads the saved statuses when it first needs them.
func New(s *store.Store) *Registry {
	return &Registry{store: s, held: map[string][]flink.Claim{}, grants: map[string]grant{}}
}

// Heard takes the newest status of a job from the store.
func (r *Registry) Heard(uid string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	row, _ := r.store.Status(uid)
	if held := claim.Held(row.Status); len(held) > 0 {
		r.held[uid] = held
	} else {
		delete(r.held, uid)
	}
	if g, has := r.grants[uid]; has && (row.Status.Gone || row.ReceivedAt.Sub(g.at) > reportsLag) {
		delete(r.grants, uid)
	}
}

func (r *Registry) load() {
	view := r.store.View()
	for _, tenant := range view.Tenants() {
		for _, job := range view.Jobs(tenant.Name, "", 0) {
			r.Heard(job.UID)
		}
	}
}

// Ask decides what a job wants, and grants it unless that is a trial. The uid is empty for the check of a job that does not exist.
func (r *Registry) Ask(tenant, uid string, wanted []flink.Claim, occasion flink.ClaimOccasion) (flink.ClaimRival, bool) {
	r.loaded.Do(r.load)
	r.mu.Lock()
	defer r.mu.Unlock()
	row, _ := r.store.Status(uid)
	request := claim.Request{Tenant: tenant, Status: row.Status, Wanted: wanted, Occasion: occasion}
	rival, isRefused := claim.Decide(request, r.findOthers(uid, wanted, true))
	if !isRefused && occasion != flink.ClaimAtTrial {
		r.grants[uid] = grant{wanted, time.Now()}
	}
	return rival, isRefused
}

// WithShared adds to a job's status what it shares with other jobs. A nil Registry adds nothing.
func (r *Registry) WithShared(job store.Job, s flink.Status) flink.Status {
	own := slices.Concat(claim.Held(s), claim.Left(s))
	if r == nil || len(own) == 0 {
		return s
	}
	r.loaded.Do(r.load)
	r.mu.Lock()
	defer r.mu.Unlock()
	return claim.WithShared(job.Tenant, s, r.findOthers(job.UID, own, false))
}

// findOthers returns the other jobs that have something like some claims, in the order of their names. It forgets those that
// no longer exist.
func (r *Registry) findOthers(uid string, claims []flink.Claim, withGrants bool) (others []claim.Holder) {
	view := r.store.View()
	add := func(other string, held []flink.Claim) {
		if other == uid || !claim.Touches(claims, held) {
			return
		}
		if job, exists := view.Job(other); exists {
			others = append(others, claim.Holder{Tenant: job.Tenant, Name: job.Name, Claims: held, Deleting: job.Deleting})
			return
		}
		delete(r.held, other)
		delete(r.grants, other)
	}
	for other, held := range r.held {
		add(other, held)
	}
	for other, g := range r.grants {
		if withGrants {
			add(other, g.claims)
		}
	}
	slices.SortFunc(others, func(a, b claim.Holder) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Tenant, b.Tenant))
	})
	return others
}
