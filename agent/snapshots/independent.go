package snapshots

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// renewalPauses are long, since the job commits nothing while it writes a savepoint.
var renewalPauses = run.Backoff{Min: time.Hour, Max: 24 * time.Hour}

// renewal says when the next independent savepoint may be taken, and how the last ones have failed.
type renewal struct {
	failures int
	retryAt  time.Time
	trouble  string
}

// noteSavepoint takes the answer to the trigger of a savepoint, or its end. It returns the error that the caller has to handle.
func (j *job) noteSavepoint(name string, err error, now time.Time) error {
	if !retain.IsIndependent(name) {
		return err
	}
	j.noteIndependent(err, now)
	return nil
}

// noteIndependent gives a failure its own pause, so that it holds up nothing else.
func (j *job) noteIndependent(err error, now time.Time) {
	repairs := j.health.repair.step == repairSave
	switch {
	case j.saving != nil:
	case err == nil:
		j.renewal = renewal{retryAt: now.Add(flink.MinSnapshotEvery)} // also if the list does not show it
		if repairs {
			j.health.repair.step = repairCheckpoint
		}
	default:
		r := &j.renewal
		r.retryAt = now.Add(renewalPauses.Next(r.failures, 0.5))
		r.trouble = fmt.Sprintf("%s. Next try at %s", sentence(err), r.retryAt.UTC().Format("15:04:05Z"))
		r.failures++
		if repairs {
			j.health.failRepair(err.Error(), now)
		}
	}
}
