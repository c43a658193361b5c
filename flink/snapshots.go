package flink

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Snapshots says which savepoints a job gets beside those of its stops, and how many of its snapshots stay.
type Snapshots struct {
	Every string // empty: it gets none
	Keep  int32  // 0: see Kept

	// Independent is how often a job whose checkpoints share files renews a savepoint, or IndependentNever. Empty: the hub's default.
	Independent string `json:",omitzero"`
}

// IndependentNever as Snapshots.Independent: the job keeps no independent snapshot.
const IndependentNever = "never"

// IndependentAnnotation on an order is the hub's default for Snapshots.Independent. Older agents would refuse it in the spec.
const IndependentAnnotation = "waterwheel.dev/default-independent"

// IndependentEvery is how old the newest savepoint of a job with shared files may get; 0: it needs none.
func (o Order) IndependentEvery() time.Duration {
	return Snapshots{Every: cmp.Or(o.Spec.Snapshots.Independent, o.Annotations[IndependentAnnotation])}.Interval()
}

// Bounds of Spec.Snapshots.
const (
	MinSnapshotEvery = time.Minute
	MaxSnapshotEvery = 30 * 24 * time.Hour
	MaxSnapshotKeep  = 1000

	defaultSnapshotKeep = 5
)

// Interval is the parsed Every; 0: no savepoints are taken by a clock.
func (s Snapshots) Interval() time.Duration {
	d, err := time.ParseDuration(s.Every)
	if err != nil {
		return 0
	}
	return max(d, 0)
}

// Kept is how many snapshots stay beside those that are needed; all: none is deleted.
func (s Snapshots) Kept() (n int, all bool) {
	switch {
	case s.Keep > 0:
		return int(s.Keep), false
	case s.Interval() > 0:
		return defaultSnapshotKeep, false
	}
	return 0, true
}

func (f *faults) snapshots(s Snapshots) {
	if s.Every != "" {
		f.duration("spec.snapshots.every", s.Every, MinSnapshotEvery, MaxSnapshotEvery)
	}
	f.between("spec.snapshots.keep", s.Keep, 0, MaxSnapshotKeep)
	switch _, err := time.ParseDuration(s.Independent); {
	case s.Independent == "" || s.Independent == IndependentNever:
	case err != nil:
		f.add("spec.snapshots.independent", s.Independent, `must be "never", or a duration such as "24h"`)
	default:
		f.duration("spec.snapshots.independent", s.Independent, MinSnapshotEvery, MaxSnapshotEvery)
	}
}

// Stored is a part of a job's state storage that can be deleted alone: one savepoint, or all that one run left.
type Stored struct {
	Name   string    // below the job's directory: savepoints/t1-r3-0, or t1/r3
	Path   string    // of what a run can start from; empty: nothing in it is complete, or Flink goes on writing it
	Kind   string    // of that: KindSavepoint or KindCheckpoint
	At     time.Time // when that was completed; without it, when something was last written
	Bytes  int64
	InUse  bool  // the job may still need it: it stays, whatever is asked for
	Asked  bool  // a person had it taken: it stays until a person has it deleted
	Partly bool  // there is more of it than was counted
	Number int64 `json:",omitzero"` // of a stop's savepoint, among the checkpoints of its run; 0: not read
	Void   bool  `json:",omitzero"` // of a stop's savepoint: the job went on from an earlier snapshot, which aborted its transactions

	Damage      Damage `json:",omitzero"` // no run can start from it
	Whole       bool   `json:",omitzero"` // each of its files was found. Without this and Damage, that is not known
	Independent bool   `json:",omitzero"` // it stays until a later savepoint is whole, since it needs no file of another snapshot
}

// Inventory is what lies in a job's state storage.
type Inventory struct {
	At      time.Time        // when it was read; zero: never
	Stored  []Stored         // newest first, at most MaxStored
	More    int32            // that are not in the list
	Copied  []string         // requests that are done and leave no trace here otherwise, the last ones: copies, and looks for a lost cluster
	Trouble string           // what could not be done for the snapshots, in one sentence; empty: nothing
	Results []SnapshotResult `json:",omitzero"` // of requests that are still in the order
	Sign    LifeSign         `json:",omitzero"` // of the term that a request has watched

	Bytes    int64 `json:",omitzero"` // of the job's whole directory, listed or not; 0: an older agent has not told
	Released int64 `json:",omitzero"` // of those: files of deleted runs, which stay while a later checkpoint names them
	Partly   bool  `json:",omitzero"` // there is more than was counted

	Scrub Scrub `json:",omitzero"`
}

// MaxStored is how many parts an Inventory lists.
const MaxStored = 50

// Equal reports whether two inventories say the same.
func (i Inventory) Equal(o Inventory) bool {
	if i.Scrub != o.Scrub {
		return false
	}
	return i.At.Equal(o.At) && i.More == o.More && i.Sign == o.Sign && i.Trouble == o.Trouble && slices.Equal(i.Copied, o.Copied) && slices.Equal(i.Stored, o.Stored) &&
		i.Bytes == o.Bytes && i.Released == o.Released && i.Partly == o.Partly && slices.EqualFunc(i.Results, o.Results, SnapshotResult.equal)
}

// storedName is the form of Stored.Name.
var storedName = regexp.MustCompile(`^(savepoints/[A-Za-z0-9][A-Za-z0-9-]{0,99}|t[0-9]{1,9}/r[0-9]{1,9})$`)

// IsStoredName reports whether a text can be the name of a part of a job's state storage.
func IsStoredName(name string) bool { return storedName.MatchString(name) }

// RunOf is the run whose files a part of the state storage holds. ok is false for a savepoint.
func (s Stored) RunOf(uid string) (r Run, ok bool) {
	r.UID = uid
	n, err := fmt.Sscanf(s.Name, "t%d/r%d", &r.Term, &r.Run)
	return r, err == nil && n == 2
}

// Term is the term whose runs wrote a part of the state storage; 0: it is not known.
func (s Stored) Term() int32 { return s.Writer("").Term }

// Writer is the run that wrote a part of the state storage. Its numbers are 0 if the name does not tell them.
func (s Stored) Writer(uid string) Run {
	r, ok := Stored{Name: strings.Replace(strings.TrimPrefix(s.Name, "savepoints/"), "-", "/", 1)}.RunOf(uid)
	if !ok {
		return Run{UID: uid}
	}
	return r
}
