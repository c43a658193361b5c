package statemodel

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

const jobDirectory = "s3://state/default/" + uid

// storage is what all runs of the job have written. Nothing is deleted from it.
type storage struct {
	snapshots []flink.Stored
	origins   []origin
	marked    []int32 // terms
}

type origin struct {
	flink.Run
	from string
}

// begin records what a run starts from. It returns false if the run's term is fenced.
func (s *storage) begin(r flink.Run, from string) bool {
	if slices.Contains(s.marked, r.Term) {
		return false
	}
	s.origins = append(slices.Clip(s.origins), origin{r, cmp.Or(from, flink.FromNothing)})
	return true
}

// commit writes a snapshot. It returns false if the run's term is fenced.
func (s *storage) commit(r flink.Run, kind string, now time.Time) (string, bool) {
	if slices.Contains(s.marked, r.Term) {
		return "", false
	}
	stored := flink.Stored{Kind: kind, At: now, Number: int64(len(s.snapshots) + 1)}
	if kind == flink.KindCheckpoint {
		stored.Name = fmt.Sprintf("t%d/r%d", r.Term, r.Run)
		stored.Path = fmt.Sprintf("%s/%s/checkpoints/%s/chk-%d", jobDirectory, stored.Name, r.JobID(), stored.Number)
	} else {
		stored.Name = fmt.Sprintf("savepoints/t%d-r%d-0", r.Term, r.Run)
		stored.Path = fmt.Sprintf("%s/%s/savepoint-%d", jobDirectory, stored.Name, stored.Number)
	}
	s.snapshots = append(slices.Clip(s.snapshots), stored)
	return stored.Path, true
}

// search is what the target of a failover does: it marks the watched term, and lists.
func (s *storage) search(q flink.Request, now time.Time, writesMarker bool) flink.Inventory {
	if writesMarker {
		s.marked = append(slices.Clip(s.marked), q.Watch)
	}
	sign := flink.LifeSign{Request: q.ID, Marked: true}
	for _, o := range s.origins {
		if o.Term == q.Watch {
			sign.State = flink.JobRunning
			sign.Run = o.Run.Run
			sign.Origin = o.from
		}
	}
	return flink.Inventory{At: now, Stored: s.snapshots, Copied: []string{q.ID}, Sign: sign}
}
