package plan

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	fetchEvery      = time.Second
	fetchStallsFor  = 2 * time.Minute // without coming closer to its end; the job may write faster than the storage gives
	mostFetchRounds = 5               // of last checkpoints: a compaction can rewrite much of the state in each
	heldFor         = 4 * time.Second // the job takes no checkpoint after its last one, see JobCheckpoints.java

	// So little is downloaded in the gap without making it much longer.
	littleBytes = 16 << 20
	littleShare = 50
)

// FetchAhead has the TaskManagers of one run fetch a checkpoint of another, or of the same for a rescale in place.
type FetchAhead struct {
	From flink.Run // whose job runs here; zero: it runs in another cluster, and writes its checkpoints to Directory
	Into flink.Run // zero: the next run is in another cluster, and only the checkpoint is taken
	Ask  string    // flink.FetchNewest, flink.FetchTake or flink.FetchHold

	Directory string
}

// Kind implements Action.
func (FetchAhead) Kind() string { return "fetch-ahead" }

func (FetchAhead) action() {}

// FetchEnd is why a fetch was left unfinished. The tasks then download the rest at their start.
type FetchEnd string

// The reasons.
const (
	FetchDiskFull FetchEnd = "DiskFull" // only an older agent has recorded it: a full disk is a Shortage
	FetchLate     FetchEnd = "Late"
	FetchStalled  FetchEnd = "Stalled"
)

// FetchRecord is what is remembered of one fetch.
type FetchRecord struct {
	Since      time.Time `json:",omitzero"`
	AnsweredAt time.Time `json:",omitzero"`
	Failures   int       `json:",omitzero"` // in a row

	Bytes, Missing int64     `json:",omitzero"`
	Least          int64     `json:",omitzero"` // that was ever missing,
	LeastAt        time.Time `json:",omitzero"` // and since when

	TakingSince time.Time `json:",omitzero"` // of the checkpoint under way
	TakenAt     time.Time `json:",omitzero"` // of the checkpoint that the last answer is about; zero: that one was not asked for
	Rounds      int       `json:",omitzero"` // checkpoints that were taken

	OtherSinks bool `json:",omitzero"`
	PooledIDs  bool `json:",omitzero"`

	Failing  bool               `json:",omitzero"` // the last read of a file has failed
	Shortage flink.DiskShortage `json:",omitzero"`

	Unfinished FetchEnd             `json:",omitzero"`
	Obstacle   flink.SwitchObstacle `json:",omitzero"`
}

// note takes the answer to an act of the fetch.
func (f *FetchRecord) note(a FetchAhead, out Outcome, now time.Time) {
	if out.AtWork {
		return
	}
	got := out.Fetched
	if f.AnsweredAt, f.TakenAt = now, (time.Time{}); out.Err != "" || got == nil {
		if f.Failures++; f.Failures >= maxAttempts {
			f.Obstacle = flink.SwitchFetchFailed
		}
		return
	}
	f.Failures, f.Obstacle = 0, got.Obstacle
	if !got.Checkpoint {
		return
	}
	if a.Ask != flink.FetchNewest {
		f.TakingSince, f.TakenAt = time.Time{}, now
		f.Rounds++
	}
	if f.LeastAt.IsZero() || got.Missing < f.Least || a.Ask != flink.FetchNewest {
		f.Least, f.LeastAt = got.Missing, now
	}
	f.Bytes, f.Missing, f.OtherSinks, f.PooledIDs = got.Bytes, got.Missing, got.OtherSinks, got.PooledIDs
	f.Failing, f.Shortage = got.Failing, got.Shortage
	if !got.Verified.Damage.IsZero() {
		f.Obstacle = flink.SwitchDamaged
	}
}

// watch ends a fetch that is late or does not get on. A zero deadline is none.
func (f *FetchRecord) watch(now, deadline time.Time) {
	switch {
	case f.Since.IsZero():
		f.Since = now
	case f.Failing && now.Sub(f.LeastAt) > fetchStallsFor:
		f.Obstacle = flink.SwitchFetchFailed
	case f.Unfinished != "" || f.lacksLittle():
	case !deadline.IsZero() && now.After(deadline):
		f.Unfinished = FetchLate
	case now.Sub(f.LeastAt) > fetchStallsFor:
		f.Unfinished = FetchStalled
	}
}

func (f *FetchRecord) lacksLittle() bool { return f.Missing <= max(littleBytes, f.Bytes/littleShare) }

// hasCaughtUp reports whether more fetching would not help. A failed read is no progress, however small its file is.
func (f *FetchRecord) hasCaughtUp() bool {
	isAnswered := !f.AnsweredAt.IsZero() && f.Failures == 0 && !f.Failing
	return isAnswered && (f.lacksLittle() || f.Unfinished != "")
}

func (f *FetchRecord) isUnderWay(now time.Time) bool { return !f.AnsweredAt.IsZero() && !f.isDone(now) }

// isDone reports whether the job has just taken a checkpoint from which the next tasks can start.
func (f *FetchRecord) isDone(now time.Time) bool {
	if f.TakenAt.IsZero() || f.Failing {
		return false
	}
	return f.Rounds >= mostFetchRounds || f.hasCaughtUp() && now.Sub(f.TakenAt) <= heldFor
}

// nextAsk is what the job is asked for now: last once the fetch has caught up; empty: nothing yet.
func (f *FetchRecord) nextAsk(now time.Time, last string) string {
	switch isDue := now.Sub(f.AnsweredAt) >= fetchEvery; {
	case f.Failures > 0 && !isDue:
		return ""
	case f.hasCaughtUp():
		if last != flink.FetchNewest && f.TakingSince.IsZero() {
			f.TakingSince = now
		}
		return last
	case isDue, !f.TakenAt.IsZero(): // a job that holds its checkpoints goes on at once
		return flink.FetchNewest
	}
	return ""
}

// fetchOf finds the record that an act is about; nil: it is gone.
func (m Memory) fetchOf(a FetchAhead) *FetchRecord {
	switch c, n := m.Current, m.Next; {
	case n != nil && n.Run == a.Into:
		return &n.Fetch
	case c == nil || c.Run != a.From:
		return nil
	case a.Into.IsZero():
		return &c.LastCheckpoint.FetchRecord
	case a.Into == c.Run && c.Rescales.Step.Phase != "":
		return &c.Rescales.Step.Fetch
	}
	return nil
}

// LastCheckpoint is the end of a fetch into another cluster.
type LastCheckpoint struct {
	Restart int32 `json:",omitzero"` // of the order that asked for it
	FetchRecord
}
