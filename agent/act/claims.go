package act

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// A job that has never run asks a silent hub so often in one act. The act is then done again.
const (
	claimTries = 30
	claimPause = 2 * time.Second
)

const waitsForHub = "it waits for the hub to say that no other job uses its replication slots or server ids"

// Grantor knows what all jobs use alone.
type Grantor interface {
	// Claim returns nil if the claims are granted. An error means that this is not known.
	Claim(ctx context.Context, uid string, claims flink.Claims, occasion flink.ClaimOccasion) (*flink.ClaimRival, error)
}

// submit hands in a job. If the job first tells its claims, the act ends with their grant: so they are on record before it reads.
func (d *Actor) submit(ctx context.Context, run flink.Run, endpoint string, s flink.Submission) (plan.Outcome, error) {
	err := d.flink.Submit(ctx, endpoint, s)
	open, isOpen := errors.AsType[*flink.OpenClaimsError](err)
	if !isOpen {
		return plan.Outcome{}, err
	}
	granted, err := d.claim(ctx, run.UID, open.Claims, s.Claims)
	return plan.Outcome{AtWork: true, Claims: granted}, err
}

// claim returns the claims that a run may use, or a refusal. Without an answer of the hub only a job that has never run waits.
func (d *Actor) claim(ctx context.Context, uid string, wanted flink.Claims, occasion flink.ClaimOccasion) (*flink.Claims, error) {
	if d.Grantor == nil {
		return &wanted, nil
	}
	defer d.awaitsHub.Delete(uid)
	for range claimTries {
		rival, err := d.Grantor.Claim(ctx, uid, wanted, occasion)
		switch {
		case rival != nil:
			return nil, refusalFor(*rival, wanted)
		case err == nil || occasion != flink.ClaimAtFirstStart:
			return &wanted, nil
		}
		d.awaitsHub.Store(uid, true)
		select {
		case <-time.After(claimPause):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return nil, errAtWork
}

func refusalFor(rival flink.ClaimRival, wanted flink.Claims) *flink.Refusal {
	var claim flink.Claim
	if rival.Claim >= 0 && rival.Claim < len(wanted.All) {
		claim = wanted.All[rival.Claim]
	}
	other := "another job"
	if rival.Job != "" {
		other = "job " + rival.Job
	}
	why := fmt.Sprintf("%s: %s already uses this '%s' on the same server", cmp.Or(claim.Operator, "a source"), other, claim.Option)
	return &flink.Refusal{Kind: flink.RefusedClaim, Cause: flink.Cause{Message: why}}
}
