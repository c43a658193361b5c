package plan

import (
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	wholeFor       = 10 * time.Second // a stop follows within this time, or the files are verified again
	verifyAttempts = 3
	longestPath    = 1024
	verifyAgain    = time.Second // after a failure: Flink may just have replaced the checkpoint
)

// VerifySnapshot has the JobManager of a run find out whether each file of a snapshot exists with its size, and can be read.
type VerifySnapshot struct {
	Run      flink.Run
	Snapshot string
	Named    bool // a restart names it; otherwise it is the job's newest, and an answer about the one before counts too
}

// Kind implements Action.
func (VerifySnapshot) Kind() string { return "verify-snapshot" }

func (VerifySnapshot) action() {}

// Verification is what the state storage has answered for one stop of a run.
type Verification struct {
	For      Wanted         `json:",omitzero"` // the version that asks for the stop
	Named    bool           `json:",omitzero"` // see VerifySnapshot
	At       time.Time      `json:",omitzero"` // of the last answer
	Failures int            `json:",omitzero"` // in a row
	Result   flink.Verified `json:",omitzero"`
}

// note takes what the answer to an act says of the files.
func (v *Verification) note(a Action, out Outcome, now time.Time) {
	switch _, isAsked := a.(VerifySnapshot); {
	case out.Fetched != nil && out.Fetched.Verified != (flink.Verified{}):
		v.noteResult(out.Fetched.Verified, now)
	case !isAsked, out.AtWork:
	case out.Verified != nil:
		v.noteResult(*out.Verified, now)
	case v.Failures+1 >= verifyAttempts:
		v.noteResult(flink.Verified{Unknown: flink.SwitchUnverified}, now)
	default:
		v.At, v.Failures, v.Result = now, v.Failures+1, flink.Verified{}
	}
}

func (v *Verification) noteResult(result flink.Verified, now time.Time) {
	result.Damage.File = clipped(result.Damage.File, longestPath)
	v.At, v.Failures, v.Result = now, 0, result
}

// resultFor is the answer that still counts. Bad news counts for longer, so that a stop keeps to its savepoint.
func (v Verification) resultFor(stop Wanted, named bool, now time.Time) flink.Verified {
	countsFor := stopLimit
	if v.Result.Whole {
		countsFor = wholeFor
	}
	if v.For != stop || v.Named != named || now.Sub(v.At) > countsFor {
		return flink.Verified{}
	}
	return v.Result
}

// verifiedNewest is what is known of the files that the next checkpoint of a run builds on.
func (p *facts) verifiedNewest(c *RunRecord) flink.Verified {
	found := c.Verification.resultFor(p.asked(), false, p.now)
	if found == (flink.Verified{}) && p.m.Snapshot.IsZero() {
		return flink.Verified{Whole: true} // there are none
	}
	return found
}

func (p *pass) verifyNewest(c *RunRecord, st flink.JobState) *Plan {
	return p.verify(c, st, VerifySnapshot{Run: c.Run, Snapshot: p.m.Snapshot.Path})
}

func (p *pass) verify(c *RunRecord, st flink.JobState, a VerifySnapshot) *Plan {
	v := p.verificationOf(c, a.Named)
	how := said{requeue: quick}
	if v.Failures == 0 || p.now.Sub(v.At) >= verifyAgain {
		how.action = a
	}
	if c.Eviction.Way == ByHandover && c.Eviction.underWay() {
		return p.sayEvicted(c, how)
	}
	if how.about = ownWords(verifyingWhy); st == flink.Upgrading {
		st = p.goingOn()
	}
	return p.say(CheckingSnapshot, st, fmt.Sprintf(verifying, brief(a.Snapshot), c.Run), how)
}

// verificationOf is the record for the stop that is asked for now.
func (p *ledger) verificationOf(c *RunRecord, named bool) *Verification {
	if v := c.Verification; v.For != p.asked() || v.Named != named {
		c.Verification = Verification{For: p.asked(), Named: named}
	}
	return &c.Verification
}

const (
	verifying    = "Verifying the files of %s; run %s keeps running meanwhile"
	verifyingWhy = "the agent verifies the files of the snapshot that the job is to continue from"
)
