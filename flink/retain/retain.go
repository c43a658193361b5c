package retain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// leftAfter is how old a savepoint must be that is not complete, to be taken for a remainder.
const leftAfter = time.Hour

// sweepEvery is how often released files are looked at. Compaction frees them over time.
const sweepEvery = time.Hour

// Facts are what is known of a job that runs, and of what lies in its state storage.
type Facts struct {
	Order     flink.Order
	Run       flink.Run         // that works
	Runs      []flink.Run       // that are remembered, Run too
	Since     time.Time         // Run works
	Own       bool              // Run has completed a snapshot: it needs none that is older
	Names     func(string) bool // whether anything on record names a part
	Stored    []flink.Stored    // newest first
	More      int32             // older parts that Stored lacks
	CutOff    time.Time         // since when the order may be out of date; zero: it is up to date
	Scattered bool              // by s3.entropy.key: the files of a snapshot have no directory of their own
	Now       time.Time
	Released  int64     // bytes in files of deleted runs, which later checkpoints may name
	SweptAt   time.Time // when those that none names were last deleted; zero: not since a person asked
	Shares    bool      // its checkpoints need files outside their own directories
	Damaged   bool      // its newest checkpoint is
	OnTrial   bool      // its version is, and it is not known which snapshot the last good one left
	RetryAt   time.Time // of an independent savepoint that has failed
}

// Step is what to do next; the zero Step: nothing.
type Step struct {
	Take    string // name of a savepoint that is due
	Delete  []string
	Sweep   bool                   // delete the released files that no checkpoint names; Delete does that too
	Stored  []flink.Stored         // what there is, and whether it is in use
	Denied  string                 // why something that a person asked for is not done
	Results []flink.SnapshotResult // of the deletions and prunes that are over
}

// Next decides. The state storage itself shows what was done, so the same step can be taken again after a crash.
func Next(f Facts) Step {
	s := Step{Stored: slices.Clone(f.Stored)}
	for i := range s.Stored {
		part := &s.Stored[i]
		part.InUse, part.Asked = f.inUse(*part), IsAsked(part.Name)
		if run, ok := part.RunOf(f.Order.UID); ok && run == f.Run {
			part.Path = "" // Flink replaces it with each checkpoint
		}
	}
	f.Stored = s.Stored
	independents := f.independents()
	for i := range s.Stored {
		s.Stored[i].Independent = slices.Contains(independents, s.Stored[i].Name)
	}
	s.Delete, s.Denied = f.deletions()
	s.Sweep = f.sweeps()
	s.Results = f.results()
	s.Take = cmp.Or(f.due(), f.independentDue())
	return s
}

// inUse reports whether a part stays whatever is asked for.
func (f Facts) inUse(s flink.Stored) bool {
	run := s.Writer(f.Order.UID)
	alive := slices.Contains(f.Runs, run) || !run.Before(f.Run)
	switch _, checkpoints := s.RunOf(f.Order.UID); {
	case f.Names(s.Name), run.Term > f.Run.Term, f.asks(flink.CopySnapshot, s.Name):
		return true
	case checkpoints:
		return alive
	case s.Path != "":
		return false
	case s.At.IsZero():
		return alive // object storage lists no file before its upload ends
	}
	return f.Now.Sub(s.At) < leftAfter // it may be being written
}

// superseded reports whether the job has run in a later term. Checks and failed moves get later terms too, and leave
// directories, but no snapshot.
func (f Facts) superseded() bool {
	return slices.ContainsFunc(f.Stored, func(s flink.Stored) bool { return s.Path != "" && s.Term() > f.Run.Term })
}

// asks reports whether a person wants something done with a part.
func (f Facts) asks(verb, name string) bool {
	return slices.ContainsFunc(f.Order.Requests, func(r flink.Request) bool {
		return r.Verb == verb && r.Target == name && f.Now.Before(r.NotAfter)
	})
}

// Marks in the names of savepoints that are not of a stop.
const (
	asked = "-asked-"
	timed = "-timed-"
)

// due is the savepoint that is to be taken now.
func (f Facts) due() string {
	for _, r := range f.Order.Requests {
		if mark := asked + r.ID; r.Verb == flink.TakeSnapshot && f.Now.Before(r.NotAfter) && !f.has(mark) {
			return f.name(mark)
		}
	}
	every := f.Order.Spec.Snapshots.Interval()
	last := f.Since
	for _, s := range f.savepoints() {
		if IsIndependent(s.Name) { // only the newest of them stays
			continue
		}
		if s.Term() == f.Run.Term || s.At.Before(f.Since) { // not those that a cut-off cluster still takes
			last = s.At
			break
		}
	}
	if every <= 0 || f.Now.Sub(last) < every || f.superseded() {
		return ""
	}
	return f.name(timed + Stamp(last.Add(every)))
}

func (f Facts) name(mark string) string {
	return fmt.Sprintf("savepoints/t%d-r%d%s", f.Run.Term, f.Run.Run, mark)
}

func (f Facts) has(mark string) bool {
	return slices.ContainsFunc(f.savepoints(), func(s flink.Stored) bool { return strings.HasSuffix(s.Name, mark) })
}

func (f Facts) savepoints() []flink.Stored {
	return slices.DeleteFunc(slices.Clone(f.Stored), func(s flink.Stored) bool { return s.Path == "" || s.Kind != flink.KindSavepoint })
}

// IsAsked reports whether a person had the part of this name taken.
func IsAsked(name string) bool { return strings.Contains(name, asked) }

// FreshID is one that none of a job's requests has. It is made of the time, so that a hub restored from a copy gives none again.
func FreshID(requests []flink.Request, now time.Time) string {
	for slices.ContainsFunc(requests, func(r flink.Request) bool { return r.ID == Stamp(now) }) {
		now = now.Add(time.Second)
	}
	return Stamp(now)
}

// Stamp is a time as part of a name.
func Stamp(at time.Time) string { return at.UTC().Format("20060102t150405") }
