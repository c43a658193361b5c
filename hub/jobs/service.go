package jobs

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/internal/command"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

// OrderSchema is the version of the bytes that encode makes.
const OrderSchema = 1

// Result says what an Apply came to.
type Result string

// The results of Apply.
const (
	Created    Result = "created"
	Configured Result = "configured"
	Unchanged  Result = "unchanged"
)

// Service changes jobs. Make one with New.
type Service struct {
	store  *store.Store
	encode func(flink.Order) ([]byte, error)
	random io.Reader

	// Choose finds clusters for jobs with spec.placement; nil: they are refused. Set it before the first call.
	Choose Chooser
	// Away reports whether a cluster has been silent for too long to get jobs; nil: none has. Set it before the first call.
	Away func(clusterUID string) bool
	// Next are the rules of moves.
	Next func(move.Move, move.Facts) (next move.Move, changed bool)
	// Moved is told of each job whose move is over; nil: nobody is. It must not block. Set it before Moves.
	Moved func(store.Job)
	// Features tells what the agent of a cluster offers; nil: everything. Set it before the first call.
	Features func(clusterUID string) (features uint64, known bool)
	// Site tells what the agent of a cluster last said about it; nil: nothing. Set it before the first call.
	Site func(clusterUID string) Site
	// Presence tells how the agent of a cluster is now; nil: connected. Set it before the first call.
	Presence func(clusterUID string) Presence
	// Signed reports whether this hub signed a row, and Decode reads its body. Set both before the first offer.
	Signed func(store.FeedRow) bool
	Decode func(body []byte) (flink.Order, error)
	// HasJar reports whether the hub has an uploaded jar, and keeps it; nil: it has all. Set it before the first call.
	HasJar func(tenant, checksum string) bool
	// WithShared adds to a status what its job shares with other jobs; nil: nothing. Set it before the first call.
	WithShared func(store.Job, flink.Status) flink.Status
	// RefusePlainPasswords refuses new variables that hold a password. Set it before the first call.
	RefusePlainPasswords bool

	checks checkBook

	secretsAreRenewed atomic.Bool // no job waits for a new value

	pinned sync.Map    // its keys are the uids of the jobs that may have pins
	repin  atomic.Bool // adopted jobs may need pins

	mu       sync.Mutex           // guards those below
	reported map[string]bool      // jobs with a report that SaveFallbacks has not seen
	moving   map[string]time.Time // jobs whose move is under way, and when to look at each again
}

// New makes a Service. encode gives an order's bytes as they are shipped: the same order, the same bytes. random is
// where uids come from, nil: the system's source.
func New(s *store.Store, encode func(flink.Order) ([]byte, error), random io.Reader) *Service {
	if random == nil {
		random = rand.Reader
	}
	return &Service{store: s, encode: encode, random: random, moving: map[string]time.Time{}, reported: map[string]bool{}, Next: move.Next}
}

// Delete puts a tombstone for the job, which stands until its agent reports it gone. An empty policy is the default:
// savepoint, or cancel for a stateless job; asked again, it keeps the one that stands. A job whose cluster never joined,
// or was removed or banned, is dropped at once: nobody is left to report it gone.
func (s *Service) Delete(ctx context.Context, who, tenant, name string, policy flink.DeletePolicy, expect *int32) (store.Job, error) {
	if err := checkPolicy(policy); err != nil {
		return store.Job{}, fmt.Errorf("delete job %s: %w", object(tenant, name), err)
	}
	return s.carryOut(ctx, "job.delete", tenant, name, command.Command{Verb: command.Delete, By: who, Policy: policy}, func(t *store.Txn, d *decided) error {
		if expect != nil && *expect != d.Job.Generation {
			return generationConflict(*expect, d.Job.Generation)
		}
		return s.saveDeletion(t, d)
	})
}

func (s *Service) saveDeletion(t *store.Txn, d *decided) (err error) {
	if err := s.saveEvent(t, d); err != nil {
		return err
	}
	j, policy := &d.Job, d.Decision.Policy
	if !j.Deleting {
		j.DeletedAt, j.DeletedAs = t.Now(), d.Heard.State
	}
	same := j.Deleting && j.Policy == policy
	j.Deleting, j.Policy = true, policy
	if c := holderOf(t, *j); c.State != store.ClusterJoined || c.Banned {
		t.Note("deleted at once: its cluster never joined or was removed" + s.dropDeleted(t, *j, c.UID != "" && c.JoinedAt.IsZero()))
	} else if !same {
		j.UpdatedAt = t.Now()
		t.Note("policy " + string(policy))
		*j, err = s.rewrite(t, *j)
	}
	return err
}

func checkPolicy(p flink.DeletePolicy) error {
	known := []string{string(flink.DeleteSavepoint), string(flink.DeleteCancel), string(flink.DeleteOrphan)}
	switch p {
	case "", flink.DeleteSavepoint, flink.DeleteCancel, flink.DeleteOrphan:
		return nil
	}
	remedy := "must be savepoint, cancel or orphan" + flink.Meant(string(p), known)
	return &Invalid{Faults: []flink.Fault{{Field: "policy", Value: string(p), Remedy: remedy}}}
}

// Gone drops a deleted job, once the agent that held it reported that nothing of it is left: job, assignment and order
// in one write. Said again it is no change. It drops nothing for a job that nobody deleted, for a cluster that does not
// hold it, or for an earlier term: ErrNotDeleting.
func (s *Service) Gone(ctx context.Context, clusterUID, jobUID string, term int32) error {
	audit := store.Audit{Who: "cluster/" + clusterUID, Verb: "job.gone", Object: jobUID}
	_, err := s.store.Write(ctx, audit, func(t *store.Txn) error {
		j, ok := t.Job(jobUID)
		if !ok {
			if row, told := t.Order(clusterUID, jobUID); told && row.Deleted { // it was deleted while it left this cluster
				t.DropOrder(clusterUID, jobUID)
			}
			return nil // said before, and the answer was lost
		}
		t.About(object(j.Tenant, j.Name))
		a, _ := t.Assignment(jobUID)
		if row, ok := t.Order(clusterUID, jobUID); ok && (a.ClusterUID != clusterUID || j.Unclear != "") && row.Deleted && row.Term == term {
			t.Note(object(j.Tenant, j.Name) + " has left the cluster")
			t.DropOrder(clusterUID, jobUID)
			return nil
		}
		if !j.Deleting || a.ClusterUID != clusterUID || a.Term != term {
			return ErrNotDeleting
		}
		t.Note(object(j.Tenant, j.Name) + " is gone" + s.dropDeleted(t, j, true))
		return nil
	})
	if err != nil {
		return fmt.Errorf("job %s gone from cluster %s: %w", jobUID, clusterUID, err)
	}
	return nil
}

// Abandon drops the deleted jobs of a cluster that is removed in the same write: nobody is left to report them gone. The
// audit record names the newest snapshot of each. A job whose name a later one waits for counts as deleted. The other jobs keep
// their last status.
func (s *Service) Abandon(t *store.Txn, clusterUID string) {
	var dropped []string
	for _, uid := range t.JobsOf(clusterUID) {
		switch j, _ := t.Job(uid); {
		case j.Deleting:
			dropped = append(dropped, object(j.Tenant, j.Name)+s.dropDeleted(t, j, false))
		case isNameAwaited(t, j) && isLeftBehind(t, j):
			dropped = append(dropped, object(j.Tenant, j.Name)+s.lastSnapshot(uid))
			s.drop(t, j)
		}
	}
	if len(dropped) > 0 {
		t.Note("force; jobs that were being deleted: " + strings.Join(dropped, ", "))
	}
}

// lastSnapshot names the newest snapshot of a job, for the audit record; empty: none is known.
func (s *Service) lastSnapshot(uid string) string {
	row, _ := s.store.Status(uid)
	return newestText(row.Status.Snapshot.Path)
}

func newestText(path string) string {
	if path == "" {
		return ""
	}
	return " (newest snapshot " + path + ")"
}

func (s *Service) drop(t *store.Txn, j store.Job) {
	a, _ := t.Assignment(j.UID)
	t.DropOrder(a.ClusterUID, j.UID)
	t.DeleteAssignment(j.UID)
	t.DeleteJob(j.UID)
	s.passName(t, j)
}

// rewrite writes a job that exists, and its order to whoever holds it.
func (s *Service) rewrite(t *store.Txn, j store.Job) (store.Job, error) {
	a, ok := t.Assignment(j.UID)
	if !ok {
		return store.Job{}, fmt.Errorf("job %s has no assignment", j.UID)
	}
	return s.write(t, j, a)
}

// write puts a job and the order that follows from it.
func (s *Service) write(t *store.Txn, j store.Job, a flink.Assignment) (store.Job, error) {
	j = s.store.WithHistory(t, j)
	t.PutJob(j)
	if err := s.tell(t, j.Job, a); err != nil {
		return store.Job{}, err
	}
	j, _ = t.Job(j.UID)
	return j, s.pin(t, j)
}

func (s *Service) newUID() (string, error) {
	b := make([]byte, 16)
	if _, err := io.ReadFull(s.random, b); err != nil {
		return "", fmt.Errorf("make a uid: %w", err)
	}
	return hex.EncodeToString(b), nil
}

func object(tenant, name string) string { return tenant + "/" + name }
