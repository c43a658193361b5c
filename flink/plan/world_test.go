package plan_test

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// How fast the small world is. Its Flink behaves as the real one was seen to.
const (
	jmUp        = 2 * time.Second // start of a JobManager until its REST answers
	tmUp        = 3 * time.Second // start of a TaskManager until it is registered
	deployTime  = time.Second     // slots there until all tasks run
	saveTime    = 300 * time.Millisecond
	cancelTime  = 400 * time.Millisecond
	worldTenant = "default"
	worldUID    = "j1"
)

// world is one job, the place where its runs live, and a Flink in which they
// run: a model, advanced by asking it for a later time.
type world struct {
	unsaved string // the records after the newest snapshot

	suffix   string // of each text that others say of the job
	statuses []flink.Status

	now time.Time

	podRoom flink.PodRoom

	order flink.Order
	mem   plan.Memory
	runs  []*run
	disk  map[string]snapshot // complete snapshots by path
	hid   map[string]snapshot // those that a fault took away
	total int64               // the place's room; 0: unlimited
	limit string              // what sets it
	other int64               // held by other jobs
	gives string              // fingerprint of what it gives to runs
	place string              // namespace of the job's tenant; of others nothing is seen
	fault faults

	recordedDirs  map[string]string // where runs have their checkpoints, by the directory that each was told
	olderLauncher bool              // it records none

	done    bool // the last job has finished by itself
	emptied bool // since the last hand-in a person asked for a start without state

	high int64 // committed output below this position, of the output that counts
	// rewindTo has the positions of the named snapshots, and of other jobs', that were handed in since the last commit. The output
	// goes back to the one that a run commits from.
	rewindTo []int64
	sins     []string
	shown    map[string]bool // ids of jobs that the planner was told of
	told     map[string]bool // paths of snapshots that the planner was told of

	kubernetes  bool           // runs are brought up in Kubernetes, with high availability
	bucket      bool           // on a host, only a JobManager can read the state storage
	keepsHA     bool           // EndRun leaves a run's record of checkpoints until it is collected
	company     *flink.Sharing // of runs that share a Flink
	hold        *flink.Hold
	turn        flink.Turn
	othersStart bool
	pods        podRules
	registry    registry
	drops       bool          // programs have their checkpoints deleted when their job is canceled
	to          string        // programs have them written here
	graphLast   bool          // of a job that ended its JobManager deletes the record of checkpoints first, then the graph
	tidies      time.Duration // between the two
	vertices    []*vertex     // of the program; none: nothing is told of them
	rescaler    rescaler
	large       largeState
	storage     stateStorage
}

// faults are what goes wrong next; the counts go down as they strike.
type faults struct {
	preflight          *flink.Refusal // next preflight's answer
	ensure             *flink.Refusal // every EnsureRun's answer, while set
	ensureErr          int            // so many EnsureRuns fail
	submit             *flink.Refusal // next submit's answer; nothing is started
	answerLost         bool           // next submit starts the job, and its answer is lost
	twoJobs            bool           // next submit starts the job and is refused: a second execute()
	restore            *string        // next submit restores from here instead
	startFails         *flink.Cause   // every job handed in fails before its tasks run, while set
	vain               *flink.Cause   // every job handed in is deployed again and again, and never runs, while set
	saveFails          int            // so many savepoints fail
	saveNever          *flink.Cause   // all savepoints fail, while set
	saveStuck          bool           // savepoints stay in progress
	stopFails          bool           // a task is lost once the savepoint of the next stop is written
	stopSaved          bool           // a task is lost after the savepoint of a stop has committed, and the fence ends the job
	savedUntold        string         // and nothing names that savepoint: see breakAfterSavepoint
	unreadable         string         // listing the state storage fails, while set
	damaged, hasBefore bool           // the _metadata of a dead run's newest checkpoint; the one before it is sound
	undead             string         // EndRun ends nothing of this run, while set, or of "all"
	crashes            string         // last words of every JobManager that starts in Kubernetes, while set
	jmWords            string         // and these are its last words
	jmExits            bool           // every JobManager that starts ends at once, while set
	tmExits            bool           // so does every TaskManager, while set
	main               time.Duration  // main() takes so long
	late               time.Duration  // observations are this old
	blind              string         // why nothing can be seen
	crash              string         // "before" or "after": the agent dies around its next act
	loses              string         // operator with state that programs lack from now on
	changes            string         // why a program cannot be proven to fit the state of another class, while set
	inFlight           bool           // checkpoints have rows in flight, while set
	forgets            bool           // JobManagers have forgotten the results of their triggers, while set
	swallows           bool           // a hand-in is answered well, and nothing comes of it, while set
	cancelHang         bool           // a job that is canceled does not end, while set
	stuck              bool           // a job that restarts does not come up again, while set
	fromNowOn          string         // the table that other SQL makes right only from now on, while set
	noReplay           string         // why no replay is possible, while set
	fights             string         // somebody changes this object again whenever it is put back, while set
	incomplete         string         // why no checkpoint completes, while set
	noProof            bool           // Flink does not say where a job came from, while set
	fenced             int64          // so many committables a sink cannot commit, while set
	mute               bool           // sinks do not say what they committed, while set
}

type snapshot struct {
	pos  int64
	kind string
	id   int64
	at   time.Time
	run  flink.Run

	class    string // of the program that wrote it
	sql      sqlState
	inFlight bool // it has rows in flight

	wrong bool // written by a job that Flink did not start from where it was told
}

type process struct {
	start time.Time
	dead  bool
	up    bool // in Kubernetes: it led once
	code  int
	words string // last ones
	fatal *flink.Cause
}

type run struct {
	launch     flink.Launch
	savedAs    flink.Snapshot // the savepoint of its stop, if its job did not finish with that: the fence lets it restore no more
	place      string
	jm         *process
	tms        []*process
	silent     time.Time // since when its REST does not answer
	slow       time.Time // until when it does not, though all is well
	unread     time.Time // until when it does not tell the job's checkpoints
	leaderless *process  // JobManager that answers and cannot list its jobs
	strange    bool      // it does not because its keys are not the agent's
	job        *job
	ended      *job // what Flink wrote down of the job's end, once its JobManager is gone
	others     []string
	main       *flink.Main // what becomes of the program; nil: nothing is told
	drops      bool        // its program has its checkpoints deleted when the job is canceled
	to         string      // its program has them written here
	triggers   map[string]*trigger
	kube       *kube            // nil: a host
	groups     map[string]int32 // of its job, see world.groups: Flink starts it with a slot for each, if need be

	said  said
	scale scale

	inMain    string // kind of the act that its program's main() ran for last
	mainSince time.Time
}

type trigger struct {
	dir      string
	at       time.Time // asked
	done     bool
	location string
	failure  *flink.Cause
}

type job struct {
	id       string
	state    string
	start    time.Time
	since    time.Time // of state
	restored *flink.Restored
	pos      int64 // processed, one a second of running
	from     int64 // committed up to
	fresh    bool  // started empty on purpose: the first commit begins an output of its own
	wrong    bool  // Flink did not start it from where it was told: its output is nobody's promise
	leaves   bool  // may leave state behind that it has no operator for
	nextChk  time.Time
	chk      int64
	done     int64
	latest   flink.Snapshot
	cause    *flink.Cause
	restarts int32 // of its tasks, by Flink
	sql      sqlState
}

func newWorld(start time.Time) *world {
	return &world{storage: newStateStorage(), now: start, disk: map[string]snapshot{}, hid: map[string]snapshot{}, shown: map[string]bool{}, told: map[string]bool{}}
}

func (w *world) sin(format string, args ...any) {
	w.sins = append(w.sins, fmt.Sprintf(format, args...))
}

func (p *process) lives() bool { return p != nil && !p.dead }

func (r *run) alive() bool {
	if k := r.kube; k != nil {
		return !k.jmGone || !k.tmGone
	}
	return r.jm.lives() || slices.ContainsFunc(r.tms, (*process).lives)
}

func (r *run) living() int {
	n := 0
	for _, t := range r.tms {
		if t.lives() {
			n++
		}
	}
	return n
}

// registered counts the TaskManagers that the JobManager knows.
func (r *run) registered(now time.Time) int {
	n := 0
	for _, t := range r.tms {
		if t.lives() && r.reachable(now) && now.Sub(t.start) >= tmUp {
			n++
		}
	}
	return n
}

func (r *run) reachable(now time.Time) bool {
	if r.kube != nil {
		return r.leads(now) && r.silent.IsZero() && !now.Before(r.slow)
	}
	return r.jm.lives() && now.Sub(r.jm.start) >= jmUp && r.silent.IsZero() && !now.Before(r.slow)
}

// slots reports whether the job has what it needs to run. A silent REST does not stop a job.
func (r *run) slots(now time.Time) bool {
	n := 0
	for _, t := range r.tms {
		if t.lives() && now.Sub(t.start) >= tmUp {
			n++
		}
	}
	return n >= int(r.jobSpec().TaskManagers()) && n*int(r.launch.Spec.TaskManager.Slots) >= len(r.groups)
}

func (w *world) find(id flink.Run) *run {
	for _, r := range w.runs {
		if r.launch.Run == id {
			return r
		}
	}
	return nil
}

// advance lets the world run until t.
func (w *world) advance(t time.Time) {
	for w.now.Before(t) {
		tick := 50 * time.Millisecond
		if w.calm() {
			tick = time.Second
		}
		step := min(tick, t.Sub(w.now))
		w.now = w.now.Add(step)
		for _, r := range w.runs {
			w.tick(r, step)
		}
	}
}

// calm reports whether nothing is under way that takes less than seconds.
func (w *world) calm() bool {
	for _, r := range w.runs {
		if r.tidying() {
			return false
		}
		if !r.alive() || r.kube != nil && r.kube.ended {
			continue
		}
		if j := r.job; j == nil || j.state != flink.JobRunning && !flink.JobTerminal(j.state) || !r.slots(w.now) || r.scale.isDue() {
			return false
		}
		for _, t := range r.triggers {
			if !t.done {
				return false
			}
		}
	}
	return true
}

func (w *world) tick(r *run, step time.Duration) {
	if w.fault.jmExits && r.jm.lives() && w.now.Sub(r.jm.start) >= time.Second {
		r.jm.dead, r.jm.code, r.jm.words = true, 1, w.fault.jmWords
	}
	for _, tm := range r.tms {
		if w.fault.tmExits && tm.lives() && w.now.Sub(tm.start) >= time.Second {
			tm.dead, tm.code = true, 1
		}
	}
	if r.kube != nil {
		w.tickKube(r)
	}
	j := r.job
	if j == nil || !r.jm.lives() || r.kube != nil && r.kube.hung {
		return
	}
	age := w.now.Sub(j.since)
	switch j.state {
	case flink.JobInitializing:
		if age >= 200*time.Millisecond {
			j.become(flink.JobCreated, w.now)
		}
	case flink.JobCreated, flink.JobRestarting:
		switch {
		case w.fault.startFails != nil && j.state == flink.JobCreated && !(j.leaves && strings.Contains(w.fault.startFails.Message, "Cannot map")):
			j.become(flink.JobFailed, w.now)
			j.cause = w.fault.startFails
		case w.fault.vain != nil:
			j.become(flink.JobRestarting, w.now)
			j.cause = w.fault.vain
		case w.fault.stuck && j.state == flink.JobRestarting:
		case r.slots(w.now) && age >= deployTime && !r.savedAs.IsZero():
			w.endSaved(j)
			j.latest = r.savedAs
		case r.slots(w.now) && age >= deployTime:
			if j.state == flink.JobRestarting && j.latest.ID > 0 {
				j.restored = &flink.Restored{Path: j.latest.Path, ID: j.latest.ID, At: w.now}
			}
			j.become(flink.JobRunning, w.now)
			j.nextChk = w.now.Add(r.launch.Spec.CheckpointInterval())
		}
	case flink.JobRunning:
		w.runJob(r, j, step)
	case flink.JobCancelling:
		if age >= cancelTime && !w.fault.cancelHang {
			j.become(flink.JobCanceled, w.now)
			w.drop(r)
		}
	}
}

func (j *job) become(state string, now time.Time) { j.state, j.since = state, now }

func (w *world) runJob(r *run, j *job, step time.Duration) {
	if !r.slots(w.now) { // back to its newest snapshot
		j.become(flink.JobRestarting, w.now)
		j.pos = j.from
		w.failTriggers(r, "a task was lost")
		return
	}
	j.pos += step.Milliseconds()
	if !w.now.Before(j.nextChk) {
		j.nextChk = w.now.Add(r.launch.Spec.CheckpointInterval())
		w.checkpoint(r, j)
	}
	if w.rescales(r, j) {
		return
	}
	for _, t := range r.triggers {
		if t.done || w.now.Sub(t.at) < saveTime || w.fault.saveStuck {
			continue
		}
		t.done = true
		if w.fault.saveNever != nil {
			t.failure = w.fault.saveNever
			continue
		}
		if w.fault.saveFails > 0 {
			w.fault.saveFails--
			t.failure = &flink.Cause{Class: "java.io.IOException", Message: "Failed to create savepoint directory at " + t.dir}
			continue
		}
		path := flink.NormalizePath(t.dir + "/savepoint-" + j.id[:6])
		w.disk[path] = snapshot{pos: j.pos, kind: flink.KindSavepoint, at: w.now, run: r.launch.Run, wrong: j.wrong, class: r.launch.Spec.Jar.EntryClass, sql: j.sql}
		t.location = path
		if w.fault.stopFails {
			w.fault.stopFails = false
			t.failure = &flink.Cause{Class: "org.apache.flink.util.FlinkException", Message: "a task was lost"}
			j.become(flink.JobRestarting, w.now)
			j.pos = j.from
			return
		}
		checkpoint := j.latest
		j.latest = flink.Snapshot{Path: path, Kind: flink.KindSavepoint, CompletedAt: w.now}
		w.commit(r, j)
		if w.fault.stopSaved {
			if r.savedAs = j.latest; w.fault.savedUntold != "" {
				j.latest = checkpoint
			}
			t.location, t.failure = "", &flink.Cause{Class: "org.apache.flink.util.FlinkException", Message: "a task was lost"}
			w.breakAfterSavepoint(r, j)
			return
		}
		w.finish(r, j)
	}
}

func (w *world) failTriggers(r *run, why string) {
	for _, t := range r.triggers {
		if !t.done {
			t.done, t.failure = true, &flink.Cause{Class: "org.apache.flink.runtime.checkpoint.CheckpointException", Message: why}
		}
	}
}

// commit makes output visible up to the job's position, and notes what is visible twice or never.
func (w *world) commit(r *run, j *job) {
	w.keepMax(r.launch.Spec)
	if j.wrong {
		return
	}
	if j.fresh {
		w.high, j.fresh = 0, false
	}
	if slices.Contains(w.rewindTo, j.from) {
		w.high = j.from
	}
	if w.rewindTo = nil; j.from != w.high {
		w.sin("%s commits from %d, but output is visible up to %d", r.launch.Run, j.from, w.high)
	}
	w.high, j.from = j.pos, j.pos
}

func (w *world) checkpoint(r *run, j *job) {
	if r.launch.Spec.StateStorage.Root == "" || w.fault.incomplete != "" {
		return // it keeps them in memory, or none completes
	}
	j.chk++
	j.done++
	path := fmt.Sprintf("%s/chk-%d", w.dir(r), j.chk)
	w.disk[path] = snapshot{
		pos: j.pos, kind: flink.KindCheckpoint, id: j.chk, at: w.now, run: r.launch.Run, wrong: j.wrong,
		class: r.launch.Spec.Jar.EntryClass, inFlight: w.fault.inFlight, sql: j.sql,
	}
	delete(w.disk, fmt.Sprintf("%s/chk-%d", w.dir(r), j.chk-1))
	j.latest = flink.Snapshot{Path: path, Kind: flink.KindCheckpoint, ID: j.chk, CompletedAt: w.now}
	if k := r.kube; k != nil {
		k.completed(j)
	}
	w.recordDir(r)
	w.commit(r, j)
}

func (w *world) recordDir(r *run) {
	if w.olderLauncher {
		return
	}
	if w.recordedDirs == nil {
		w.recordedDirs = map[string]string{}
	}
	told := config.Dirs(r.launch.Spec.StateStorage.Root, r.launch.Tenant, r.launch.Run).Checkpoints
	w.recordedDirs[flink.NormalizePath(told)] = w.dir(r)
}

func (w *world) dir(r *run) string {
	l := r.launch
	if r.to != "" {
		return flink.NormalizePath(r.to + "/" + l.Run.JobID())
	}
	return flink.NormalizePath(config.Dirs(l.Spec.StateStorage.Root, l.Tenant, l.Run).Checkpoints + "/" + l.Run.JobID())
}

// finish ends a job that is done; its checkpoints go with it.
func (w *world) finish(r *run, j *job) {
	j.become(flink.JobFinished, w.now)
	w.discard(r)
}

func (w *world) discard(r *run) {
	for path := range w.disk {
		if strings.HasPrefix(path, w.dir(r)+"/") {
			delete(w.disk, path)
		}
	}
}

// drop deletes the checkpoints of a job that was canceled, or whose JobManager without high availability was told to end,
// if its program says so.
func (w *world) drop(r *run) {
	if r.drops {
		w.discard(r)
	}
}
