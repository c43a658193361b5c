package sim_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
)

// rule is a promise to users that holds in every scenario.
type rule string

const (
	keepsNeeded  rule = "nothing needed is deleted"
	newestState  rule = "a job continues from its newest committed state"
	countsOnce   rule = "no state is lost unless an open request allows it"
	runsOnce     rule = "a job runs twice only after a failover"
	writesOnce   rule = "with a fence, no output is written twice"
	freshTerms   rule = "no term is used in two clusters"
	staysPut     rule = "a job moves only when asked to"
	lastGoodRuns rule = "when faults end, the last good version runs"
	wayOut       rule = "no state is without a way out"
	newestSecret rule = "an edit gives a job the newest value of its secret"
	leavesNoRuns rule = "no Flink is left behind"
)

// report is what happened in a scenario, and which rules it broke.
type report struct {
	lines  []string
	broken []rule
}

// oracle judges what the fake Flinks do with the job by what the user asked for. It never reads the records of hub or agents.
type oracle struct {
	mu sync.Mutex // guards all; never call the storage while it is held
	report
	began    time.Time
	clusters map[*sim.Place]string
	uids     []string // of the job: each undelete gives it another one

	working   map[flink.Run]sim.Event // by the event of their start
	committed []sim.File
	settled   map[flink.Run]sim.Event
	lasted    sim.Event            // the end of the last run that its agent can have taken for settled
	terms     map[int32]*sim.Place // where a job of each has started
	lostAt    map[int32]time.Time  // terms that a failover gave up: what they write later does not count
	lastTerm  int32                // the highest that has started, or has fenced the others
	leftAt    map[string]time.Time // when each cluster last lost its connection
	destroyed map[*sim.Place]bool  // their jobs fail over when a new cluster takes the name
	given     map[string]bool      // parts that the user wants deleted
	pinned    map[string][]string  // the startFrom of another job, and the clusters that cannot know of it

	requests []*request
	refused  map[string]flink.Spec // by the id that the status gave its change
	started  map[string]flink.Spec // by program: the spec of its last run

	output *output // nil: there are no fences

	upgradedFrom string // the snapshot of Flink 1 that Flink 2 took over
	wayBack      string // the same, once the status has offered it to the user
}

func newOracle() *oracle {
	return &oracle{
		began: time.Now(), clusters: map[*sim.Place]string{}, working: map[flink.Run]sim.Event{}, settled: map[flink.Run]sim.Event{},
		terms: map[int32]*sim.Place{}, lostAt: map[int32]time.Time{}, given: map[string]bool{}, pinned: map[string][]string{},
		refused: map[string]flink.Spec{}, started: map[string]flink.Spec{}, destroyed: map[*sim.Place]bool{},
		leftAt: map[string]time.Time{},
	}
}

// with runs f under the lock.
func (o *oracle) with(f func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	f()
}

func (o *oracle) log(at time.Time, format string, args ...any) {
	o.lines = append(o.lines, fmt.Sprintf("%7.1fs  ", at.Sub(o.began).Seconds())+fmt.Sprintf(format, args...))
}

func (o *oracle) breaks(r rule, format string, args ...any) {
	o.log(time.Now(), "BROKEN: %s: %s", r, fmt.Sprintf(format, args...))
	if !slices.Contains(o.broken, r) {
		o.broken = append(o.broken, r)
	}
}

// termsOfUID is more terms than a job has in a scenario.
const termsOfUID = 100

// counted is a run with its term counted on from those of the job's earlier uids. So all rules hold across an undelete.
func (o *oracle) counted(run flink.Run) flink.Run {
	if run.UID == "" {
		return run
	}
	if !slices.Contains(o.uids, run.UID) {
		o.uids = append(o.uids, run.UID)
	}
	run.Term += termsOfUID * int32(slices.Index(o.uids, run.UID))
	return run
}

func (o *oracle) see(e sim.Event) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if e.Launch.Name != jobName {
		return
	}
	e.Launch.Run, e.File.Run = o.counted(e.Launch.Run), o.counted(e.File.Run)
	run := e.Launch.Run
	if e.Kind != sim.Wrote || e.File.Kind == flink.KindSavepoint {
		o.log(e.At, "      %s: %s (%s) %s %s", o.clusters[e.Place], run, version(e.Launch.Spec), e.Kind, e.File.Path)
	}
	isChosen := e.Kind == sim.Started && o.checkLosses(e)
	if o.output != nil {
		if why := o.output.see(e, isChosen); why != "" {
			o.breaks(writesOnce, "%s", why)
		}
	}
	if e.Kind == sim.Started || e.Kind == sim.Fenced {
		o.lastTerm = max(o.lastTerm, run.Term)
	}
	switch e.Kind {
	case sim.Fenced:
		for term := range run.Term {
			o.lostAt[term] = cmp.Or(o.lostAt[term], e.At)
		}
	case sim.Started:
		o.checkStart(e)
		o.working[run], o.started[version(e.Launch.Spec)] = e, e.Launch.Spec
		if e.File.FlinkVersion == "1.20" || e.File.IsZero() {
			o.upgradedFrom, o.wayBack = "", ""
			if e.Launch.Spec.FlinkVersion != "1.20" {
				o.upgradedFrom = e.File.Path
			}
		}
	case sim.Wrote:
		if !e.File.Intermediate {
			o.commit(e.File)
		}
	case sim.Deleted:
		if why := o.needs(e); why != "" {
			o.breaks(keepsNeeded, "%s %s", e.File.Path, why)
		}
	case sim.Ended:
		_, isLost := o.lostAt[run.Term]
		if _, ok := o.working[run]; ok && !isLost && canSettle(e.Launch.Spec) && e.Calm >= settle {
			o.lasted = e
		}
		delete(o.working, run)
	case sim.Settled:
		o.settled[run] = e
	}
}

func (o *oracle) commit(f sim.File) {
	o.useUp(f.Run)
	o.committed = append(o.committed, f)
}

func compareFiles(a, b sim.File) int {
	return cmp.Or(cmp.Compare(a.Run.Term, b.Run.Term), a.CompletedAt.Compare(b.CompletedAt), cmp.Compare(a.Number, b.Number))
}

// anyTerm is later than all terms.
const anyTerm = 1 << 30

// newest is the state that a run of a term must not fall behind.
func (o *oracle) newest(term int32) (best sim.File) {
	for _, f := range o.committed {
		at, lost := o.lostAt[f.Run.Term]
		counts := f.Run.Term == term || f.Run.Term < term && (!lost || f.CompletedAt.Before(at))
		if counts && compareFiles(f, best) > 0 {
			best = f
		}
	}
	return best
}

func (o *oracle) checkStart(e sim.Event) {
	run := e.Launch.Run
	if o.terms[run.Term] = cmp.Or(o.terms[run.Term], e.Place); o.terms[run.Term] != e.Place {
		o.breaks(freshTerms, "%s has had term %d", o.clusters[o.terms[run.Term]], run.Term)
	}
	for other := range o.working {
		if _, lost := o.lostAt[min(run.Term, other.Term)]; !lost || other.Term == run.Term {
			o.breaks(runsOnce, "%s still works", other)
		}
	}
}

// needs says why a file must not be deleted; empty: it may.
func (o *oracle) needs(e sim.Event) string {
	f, newest := e.File, o.newest(anyTerm)
	for _, run := range slices.SortedFunc(maps.Keys(o.working), func(a, b flink.Run) int { return cmp.Compare(a.Term, b.Term) }) {
		if _, lost := o.lostAt[run.Term]; !lost && o.working[run].File.Path == f.Path && newest.Run != run {
			return fmt.Sprintf("is all that run %s can recover from", run)
		}
	}
	unaware, pinned := o.pinned[f.Path]
	switch {
	case f.Path == o.newest(max(newest.Run.Term, e.Launch.Run.Term)).Path:
		return "is the job's newest state"
	case o.given[f.Part()]:
	case f.Path == o.wayBack:
		return "is the way back to Flink 1"
	case pinned && !slices.Contains(unaware, o.clusters[e.Place]):
		return "is the startFrom of another job"
	case strings.Contains(f.Part(), "-asked-"):
		return "was taken by the user"
	}
	return ""
}

// version names the program of a spec.
func version(s flink.Spec) string {
	return s.SQL + strings.Join(s.Jar.Args, " ") + " " + strings.TrimPrefix(s.Jar.EntryClass, "com.example.") + " " + s.FlinkVersion
}

// output follows what the runs of one job commit. Each must go on from the last commit of any run.
type output struct {
	last string
	base map[flink.Run]string
}

// see says why an event repeats output; empty: it does not. named: the user has chosen the snapshot of a start.
func (o *output) see(e sim.Event, named bool) (why string) {
	switch run := e.Launch.Run; {
	case e.Kind == sim.Started && named:
		o.base[run] = ""
	case e.Kind == sim.Started:
		o.base[run] = e.File.Path
	case e.Kind == sim.Wrote && !e.File.Intermediate:
		if o.base[run] != "" && o.base[run] != o.last {
			why = fmt.Sprintf("%s goes on from %s, and %s is committed", run, o.base[run], o.last)
		}
		o.base[run], o.last = e.File.Path, e.File.Path
	}
	return why
}
