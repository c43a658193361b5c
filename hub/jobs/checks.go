package jobs

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Limits of checks.
const (
	maxSeparateChecks = 4    // of one tenant at a time
	maxKeptChecks     = 1000 // whose results are remembered
	resultLasts       = 15 * time.Minute
)

// checkKey names exactly what was checked: a spec, in a cluster, for one version of a job.
type checkKey struct {
	tenant, name        string
	clusterUID, jobUID  string // jobUID is empty for a new job
	generation, restart int32
	spec                [sha256.Size]byte
	exportID            string // empty: it is no export for plain Flink
	seekID              string // empty: it shows no seek
}

func keyOf(o outcome, want flink.Job) checkKey {
	text, _ := json.Marshal(want.Spec) //nolint:errchkjson // the store saves specs this way
	return checkKey{
		tenant: want.Tenant, name: want.Name, clusterUID: o.home.UID, jobUID: o.have.UID,
		generation: o.have.Generation, restart: o.have.Restart, spec: sha256.Sum256(text),
	}
}

// checkRecord is a check that somebody asked for.
type checkRecord struct {
	id       string
	notAfter time.Time
	result   flink.Check   // of a check that has ended, unless the job's status still has it
	waiting  *waitingCheck // nil: it has had its turn

	// A separate check has an order of its own, which belongs to no job.
	orderUID       string // empty: it is beside the job's run, or has ended
	quotaMemory    int64
	proves         string // the message if it passes
	isOfSavedState bool   // it compares the spec with the state of a job that does not run
	// A separate check can hold a Flink for tries. These count all of them, and those that have not ended.
	tries, open int
	export      plainExport // zero: its Flink exports nothing
	seek        string      // see flink.SeekAnnotation; empty: it shows none
}

// checkBook remembers checks, so that a preview knows what was checked. It is not saved: after a restart of the hub a spec is
// "not checked yet" again. The zero value is empty.
type checkBook struct {
	mu      sync.Mutex
	records map[checkKey]checkRecord
}

func (b *checkBook) get(key checkKey, now time.Time) (checkRecord, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	r, ok := b.records[key]
	return r, ok && (r.orderUID != "" || now.Before(r.notAfter))
}

// put makes room by forgetting the result that would expire first. It forgets no check that still has an order.
func (b *checkBook) put(key checkKey, r checkRecord) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.records == nil {
		b.records = map[checkKey]checkRecord{}
	}
	if len(b.records) >= maxKeptChecks {
		ended := slices.DeleteFunc(slices.Collect(maps.Keys(b.records)), func(k checkKey) bool { return b.records[k].orderUID != "" })
		if len(ended) > 0 {
			delete(b.records, slices.MinFunc(ended, func(x, y checkKey) int { return b.records[x].notAfter.Compare(b.records[y].notAfter) }))
		}
	}
	b.records[key] = r
}

// separate are the checks that have an order of their own.
func (b *checkBook) separate() map[checkKey]checkRecord {
	b.mu.Lock()
	defer b.mu.Unlock()
	open := map[checkKey]checkRecord{}
	for key, r := range b.records {
		if r.orderUID != "" {
			open[key] = r
		}
	}
	return open
}

// usedBy is how many separate checks a tenant has, and how many bytes of its quota they and its Flinks for tries take.
func (b *checkBook) usedBy(tenant string) (count int, memory int64) {
	for key, r := range b.separate() {
		if key.tenant != tenant || r.isRetired() {
			continue
		}
		if memory += r.quotaMemory; !r.isForTries() {
			count++
		}
	}
	return count, memory
}

// whatItProves is the message of a separate check that passes.
func whatItProves(cluster string, spec flink.Spec, leavesOutState bool) string {
	text := fmt.Sprintf("Flink starts in %s and accepts the program. None of its tasks ran", cluster)
	switch {
	case leavesOutState:
		text += ". Whether it can take the job's state is not known, since the job does not run and has no snapshot"
	case spec.StartFrom.Snapshot != "":
		text += ". No state of spec.startFrom is known to be lost"
	}
	return text
}

// has reports whether an order is that of a known check.
func (b *checkBook) has(orderUID string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(b.separate())), func(r checkRecord) bool { return r.orderUID == orderUID })
}

// isSeparate reports whether a check of the key has an order of its own now.
func (b *checkBook) isSeparate(key checkKey) bool {
	_, ok := b.separate()[key]
	return ok
}
