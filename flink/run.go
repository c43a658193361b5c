package flink

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"
)

// Run is one start of a job on a Flink cluster of its own. It names the
// objects, the Flink job id, the directories. Comparable; the zero Run is no run.
type Run struct {
	UID  string
	Term int32
	Run  int32
}

// IsZero reports whether r names no run.
func (r Run) IsZero() bool { return r.Run == 0 }

// Before orders runs of one job: by term, then by run.
func (r Run) Before(o Run) bool {
	return r.Term < o.Term || r.Term == o.Term && r.Run < o.Run
}

// String is the run's name as people see it: t1/r4.
func (r Run) String() string { return fmt.Sprintf("t%d/r%d", r.Term, r.Run) }

// Name is the run's name for objects and directories of one host: <uid>-t1-r4.
func (r Run) Name() string { return fmt.Sprintf("%s-t%d-r%d", r.UID, r.Term, r.Run) }

// JobID is the Flink job id of the run: 32 hex digits, a hash of its identity,
// so that a start whose answer was lost can be recognised, and never used twice.
func (r Run) JobID() string { return r.id("job") }

// TriggerID is the id of one attempt at a step of the run, 32 hex digits. The
// same id returns the same result for ever, so each new attempt needs its own.
func (r Run) TriggerID(step string, attempt int) string {
	return r.id(fmt.Sprintf("%s/%d", step, attempt))
}

func (r Run) id(what string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "waterwheel.dev/%s\x00%s\x00%d\x00%d", what, r.UID, r.Term, r.Run))
	return hex.EncodeToString(sum[:16])
}

// Kinds of Snapshot.
const (
	KindCheckpoint = "checkpoint"
	KindSavepoint  = "savepoint"
)

// Snapshot is a completed checkpoint or savepoint: a path that a run can start from.
type Snapshot struct {
	Path        string // normalised, see NormalizePath
	Kind        string
	ID          int64 // checkpoint number inside its Flink job; 0 for a savepoint
	CompletedAt time.Time
	Run         Run // the run that wrote it
}

// IsZero reports whether there is no snapshot.
func (s Snapshot) IsZero() bool { return s.Path == "" }

// NormalizePath spells a snapshot path as Address.String does: file:///a/b, /a/b and file:/a/b/_metadata are all file:/a/b,
// and s3://c//d/ is s3://c/d. A relative path stays as it is. To compare paths, use Address.
func NormalizePath(p string) string {
	scheme, authority, rest := splitAddress(p)
	if scheme == "" {
		return p
	}
	return cleanAddress(scheme, authority, rest).String()
}

// CheckpointID reads N from a path …/chk-N, which may be relative. ok is false for any other path.
func CheckpointID(path string) (n int64, ok bool) {
	return cleanAddress(splitAddress(path)).CheckpointID()
}
