package snapshots

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/retain"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// repairPauses are long, since each try uploads the whole state twice.
var repairPauses = run.Backoff{Min: time.Minute, Max: 6 * time.Hour}

// checkPauses follow a check without a result.
var checkPauses = run.Backoff{Min: time.Minute, Max: readEvery}

// health is what is known of the files of a job's snapshots, and what follows from it. Its methods have no effects beyond it.
type health struct {
	newest   flink.Scrub
	before   string    // a whole checkpoint before the damaged newest one
	run      flink.Run // that newest was checked for
	checkAt  time.Time // of the newest checkpoint
	unknowns int       // checks without a result, in a row
	repair   repair
	older    map[string]checked // by path

	// isNativeEnough says that RocksDB's own files hold all keyed state of that run. A native savepoint may lack any other.
	isNativeEnough bool
}

// checked is the result for a snapshot that does not change any more.
type checked struct {
	damage flink.Damage
	whole  bool
	until  time.Time
}

// repairStep is what a repair does next.
type repairStep int

// A checkpoint that exceeds its timeout fails the job, which could not recover now. A savepoint that exceeds it does no harm. So
// a savepoint comes first: it shows that the upload is quick enough, and leaves a whole copy.
const (
	repairNone repairStep = iota
	repairSave
	repairCheckpoint
	repairProve
)

// repair is the writing in full of a state whose newest checkpoint is damaged.
type repair struct {
	step     repairStep
	began    time.Time
	failures int
	retryAt  time.Time
	trouble  string // why the last try has failed
	// fullUpTo is the checkpoint that was whole after the repair; 0: a later one was too. A task that hears late of a full
	// checkpoint builds the next one on the old files again.
	fullUpTo int64
}

// isDue reports whether the newest checkpoint of a run is to be checked. number is that of the last one that was seen.
func (h *health) isDue(r flink.Run, number int64, now time.Time) bool {
	if h.run != r || h.repair.step == repairProve {
		return true
	}
	hasSuccessor := h.repair.fullUpTo > 0 && number > h.repair.fullUpTo && h.unknowns == 0
	return h.repair.step == repairNone && (hasSuccessor || !now.Before(h.checkAt))
}

// noteNewest takes the result for the snapshot that a run would recover from.
func (h *health) noteNewest(r flink.Run, found flink.Scrubbed, now time.Time) {
	now = now.UTC().Round(0)
	if h.run != r {
		h.run, h.repair, h.unknowns, h.isNativeEnough = r, repair{}, 0, false
	}
	wasRepaired := h.repair.step == repairProve || h.repair.fullUpTo > 0
	h.repair.step = repairNone
	if found.Err != "" {
		h.newest.Unknown, h.checkAt = found.Err, now.Add(checkPauses.Next(h.unknowns, 0.5))
		h.unknowns++
		return
	}
	s := &h.newest
	if s.IsDamaged() && !s.Covers(found.Path) { // another run may have started from an older snapshot, which is no repair
		*s = flink.Scrub{}
	}
	s.At, s.Snapshot, s.Shares, s.Unknown = now, found.Path, found.Shares, ""
	h.before, h.checkAt, h.unknowns = found.Before, now.Add(readEvery), 0
	h.isNativeEnough = found.Shares && !found.HasRawState
	if !found.Damage.IsZero() {
		h.noteDamage(found.Damage, wasRepaired, now)
		return
	}
	if !found.Opened {
		s.Unknown = "each file has its size, but there are too many to try whether each can be read"
	}
	if !s.IsDamaged() {
		h.repair = repair{}
		return
	}
	s.RepairedAt, h.repair.trouble = now, ""
	h.repair.fullUpTo, _ = flink.CheckpointID(found.Path)
}

func (h *health) noteDamage(damage flink.Damage, wasRepaired bool, now time.Time) {
	if !h.newest.IsDamaged() {
		h.newest.FoundAt, h.newest.RepairedAt = now, time.Time{}
		h.expireOlder() // they may need the same file
	}
	h.newest.Damage, h.repair.fullUpTo = damage, 0
	switch {
	case wasRepaired:
		h.failRepair("a checkpoint after the full one is damaged too", now)
	case now.Before(h.repair.retryAt):
		h.checkAt = h.repair.retryAt
	default:
		h.repair.step, h.repair.began = repairSave, now
	}
}

// failRepair ends a try. The next one begins with a check, since a compaction or a person may have removed the damage.
func (h *health) failRepair(why string, now time.Time) {
	r := &h.repair
	r.step, r.retryAt = repairNone, now.Add(repairPauses.Next(r.failures, 0.5))
	r.trouble = fmt.Sprintf("The state cannot be written in full: %s. Next try at %s", why, r.retryAt.UTC().Format("15:04:05Z"))
	r.failures++
	h.checkAt = r.retryAt
}

// expireOlder has all listed snapshots checked again. Until then, none counts as whole.
func (h *health) expireOlder() {
	for path, c := range h.older {
		c.until, c.whole = time.Time{}, false
		h.older[path] = c
	}
}

// unchecked are the paths of the listed snapshots without a recent result. The checkpoints of a running run are left out.
func (h *health) unchecked(stored []flink.Stored, running flink.Run, now time.Time) (paths []string) {
	for _, s := range stored[:min(len(stored), flink.MaxStored)] {
		if s.Path != "" && !isPartOf(s, running) && !now.Before(h.older[s.Path].until) {
			paths = append(paths, s.Path)
		}
	}
	return paths
}

// noteOlder takes a result for each path. Damage stays until a check finds the snapshot whole.
func (h *health) noteOlder(paths []string, results []flink.Scrubbed, now time.Time) {
	if h.older == nil {
		h.older = map[string]checked{}
	}
	for i, found := range results {
		c := checked{damage: found.Damage, whole: found.Damage.IsZero(), until: now.Add(readEvery)}
		if found.Err != "" {
			c.damage, c.whole = h.older[paths[i]].damage, false
		}
		h.older[paths[i]] = c
	}
}

// mark writes the results into a list, and forgets those of snapshots that are gone.
func (h *health) mark(stored []flink.Stored) {
	maps.DeleteFunc(h.older, func(path string, _ checked) bool {
		return !slices.ContainsFunc(stored, func(s flink.Stored) bool { return s.Path == path })
	})
	_, newestPart, _ := flink.PartOf(h.newest.Snapshot)
	for i := range stored {
		s := &stored[i]
		s.Damage, s.Whole = h.older[s.Path].damage, h.older[s.Path].whole
		if s.Name == newestPart && h.newest.IsDamaged() && !s.Whole {
			s.Damage = h.newest.Damage
		}
	}
}

// told is what the job's status says. stored is marked.
func (h *health) told(stored []flink.Stored) flink.Scrub {
	s := h.newest
	if s.IsDamaged() {
		s.Whole, s.RepairFails = retain.NewestWhole(stored, h.before), h.repair.trouble != ""
	}
	return s
}

func isPartOf(s flink.Stored, r flink.Run) bool {
	writer, ok := s.RunOf(r.UID)
	return ok && writer == r
}
