package plan_test

import (
	"cmp"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// act does one action in the world, as the agent's act does.
func (w *world) act(a plan.Action) plan.Outcome {
	if w.inMain(a) {
		return plan.Outcome{AtWork: true}
	}
	w.checkStateIsKept(a)
	switch a := a.(type) {
	case plan.EnsureRun:
		return w.ensure(a.Launch)
	case plan.Preflight:
		return w.withOptions(a, w.preflight(a))
	case plan.VerifySnapshot:
		return w.verify(a)
	case plan.Submit:
		w.checkBorrow(a)
		return w.submit(a)
	case plan.FetchAhead:
		return w.fetchAhead(a)
	case plan.OrderDeparture:
		return w.orderDeparture(a)
	case plan.StopJob:
		return w.at(a.Run, func(r *run) error { return w.stop(r, a) })
	case plan.CancelJob:
		return w.at(a.Run, func(r *run) error {
			if r.job != nil && !flink.JobTerminal(r.job.state) && r.job.state != flink.JobCancelling {
				r.job.become(flink.JobCancelling, w.now)
				w.failTriggers(r, "the job is being canceled")
			}
			return nil
		})
	case plan.EndRun:
		r := w.find(a.Run)
		if u := w.fault.undead; r != nil && r.alive() && (u == "all" || u == a.Run.String()) {
			if r.kube != nil && u != "all" { // its node is dead
				r.kube.ending, r.silent = w.now, w.now
			}
			return plan.Outcome{Err: "end run " + a.Run.String() + ": pod " + a.Run.Name() + "-jm on node n1 still exists"}
		}
		if r != nil {
			w.endRun(r)
		}
		return plan.Outcome{}
	}
	return w.actInPlace(a)
}

func (w *world) preflight(a plan.Preflight) plan.Outcome {
	if f := w.fault.preflight; f != nil {
		w.fault.preflight = nil
		return plan.Outcome{Err: f.Error(), Refusal: f}
	}
	out := w.at(a.Run, func(*run) error { return nil })
	if r := w.find(a.Run); out.Err == "" && len(w.vertices) > 0 {
		out.Graph = &plan.Graph{Vertices: w.graph(r.launch.Spec, false)}
	}
	if out.Err == "" && w.fault.loses != "" && a.State != "" {
		out.Graph = &plan.Graph{Lost: []flink.LostState{{Name: w.fault.loses, UID: "count", Bytes: 12 << 20}}}
	}
	if g := w.compare(a.Program, a.State); out.Err == "" && g != nil {
		out.Graph = g
	}
	if out.Err == "" && out.Graph == nil && a.Program.EntryClass == flink.SQLRunner {
		return w.checkSQL(a)
	}
	return out
}

// inMain reports whether an act waits for the program's main(), which takes a while each time that it runs.
func (w *world) inMain(a plan.Action) bool {
	var id flink.Run
	switch a := a.(type) {
	case plan.Preflight:
		id = a.Run
	case plan.Submit:
		id = a.Run
	}
	r := w.find(id)
	if r == nil || !r.reachable(w.now) || w.fault.main == 0 {
		return false
	}
	if r.inMain != a.Kind() {
		r.inMain, r.mainSince = a.Kind(), w.now
	}
	return w.now.Sub(r.mainSince) < w.fault.main
}

// at does something at a run's REST, if that answers.
func (w *world) at(id flink.Run, do func(*run) error) plan.Outcome {
	r := w.find(id)
	if r == nil || !r.reachable(w.now) {
		return plan.Outcome{Err: "connection refused"}
	}
	if err := do(r); err != nil {
		return plan.Outcome{Err: err.Error()}
	}
	return plan.Outcome{}
}

func (w *world) killAll(r *run) {
	w.killJM(r)
	for _, t := range r.tms {
		if t.lives() {
			if r.kube != nil {
				t.start = w.now
				continue
			}
			t.dead, t.code = true, 143
		}
	}
}

func (w *world) killJM(r *run) {
	if r.jm.lives() {
		r.jm.dead, r.jm.code = true, 137
	}
	if r.job != nil && flink.JobTerminal(r.job.state) {
		r.ended = r.job
	}
	r.job, r.others, r.triggers, r.silent = nil, nil, nil, time.Time{}
	if r.kube != nil {
		w.restartJM(r)
	}
}

func (w *world) killTM(r *run) {
	for _, t := range r.tms {
		if t.lives() {
			if r.kube != nil {
				t.start = w.now
				return
			}
			t.dead, t.code = true, 137
			return
		}
	}
}

func (w *world) ensure(l flink.Launch) plan.Outcome {
	if f := w.fault.ensure; f != nil {
		return plan.Outcome{Err: f.Error(), Refusal: f}
	}
	if w.fault.ensureErr > 0 {
		w.fault.ensureErr--
		return plan.Outcome{Err: "fork: resource temporarily unavailable"}
	}
	if w.total > 0 && w.used(l.Run)+l.Spec.MemoryBytes() > w.total {
		f := &flink.Refusal{Kind: flink.RefusedNoRoom, Cause: flink.Cause{Message: "declared memory above what is free"}}
		return plan.Outcome{Err: f.Error(), Refusal: f}
	}
	r := w.find(l.Run)
	if r == nil {
		r = &run{launch: l, place: w.place}
		if w.kubernetes {
			r.kube = &kube{jmGone: true, tmGone: true}
		}
		w.runs = append(w.runs, r)
	}
	w.resize(r, l)
	if r.kube != nil {
		w.pull(r, l)
		w.ensureKube(r)
		return plan.Outcome{}
	}
	if !r.jm.lives() {
		r.jm = &process{start: w.now}
	}
	for r.living() < int(l.Spec.TaskManagers()) {
		r.tms = append(r.tms, &process{start: w.now})
	}
	return plan.Outcome{}
}

// compare is what the launcher says of a change that it cannot prove; nil: there is none.
func (w *world) compare(p flink.Program, snapshot string) *plan.Graph {
	from, exists := w.disk[flink.NormalizePath(snapshot)]
	if w.fault.changes == "" || p.EntryClass == flink.SQLRunner || !exists || from.class == p.EntryClass {
		return nil
	}
	g := &plan.Graph{
		Lost:   []flink.LostState{{Name: w.fault.changes}},
		Change: flink.RefusedChange{ID: flink.ChangeID(from.class, p.EntryClass), Empty: true, Keep: true, Operators: "count"},
	}
	if p.StateChange.ID == g.Change.ID {
		g.Accepted = p.StateChange.State
	}
	return g
}

// refusalForState is why a job does not start from its snapshot; nil: it does.
func (w *world) refusalForState(s flink.Submission) *flink.Refusal {
	if s.RefuseRowsInFlight && w.disk[s.SnapshotPath].inFlight {
		return &flink.Refusal{Kind: flink.RefusedInFlight}
	}
	if g := cmp.Or(w.compare(s.Program, s.SnapshotPath), w.compareSQL(s.Program, w.disk[s.SnapshotPath].sql)); g.Refuses(flink.Spec{}) {
		return &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{Message: w.fault.changes}, Change: g.Change}
	}
	return nil
}

func (w *world) submit(a plan.Submit) plan.Outcome {
	if f := cmp.Or(w.refusalForState(a.Submission), w.refusalForFormat(a)); f != nil {
		return plan.Outcome{Err: f.Error(), Refusal: f}
	}
	if f := cmp.Or(w.fault.preflight, w.fault.submit); f != nil { // both run main()
		w.fault.preflight, w.fault.submit = nil, nil
		return plan.Outcome{Err: f.Error(), Refusal: f}
	}
	if r := w.find(a.Run); r != nil && r.kube != nil && !r.kube.done.IsZero() && r.job == nil && r.reachable(w.now) {
		return plan.Outcome{} // it knows the id: the caller takes that for a hand-in whose answer was lost
	}
	if r := w.find(a.Run); r != nil && r.main != nil && r.main.Main == flink.MainNone {
		r.main.Main = flink.MainRunning // attached to the job that is there
	}
	out := w.at(a.Run, func(r *run) error {
		if r.job == nil && !w.fault.swallows {
			w.startJob(r, a.Submission)
		}
		return nil
	})
	switch {
	case out.Err != "":
	case w.fault.twoJobs:
		w.fault.twoJobs = false
		f := &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{
			Class:   "org.apache.flink.util.FlinkRuntimeException",
			Message: "Cannot have more than one execute() or executeAsync() call in a single environment.",
		}}
		return plan.Outcome{Err: f.Error(), Refusal: f}
	case w.fault.answerLost:
		w.fault.answerLost = false
		return plan.Outcome{Err: "context deadline exceeded"}
	}
	return out
}

func (w *world) startJob(r *run, s flink.Submission) {
	w.checkStart(r, s)
	from := s.SnapshotPath
	if p := w.fault.restore; p != nil {
		from, w.fault.restore = *p, nil
	}
	j := &job{id: s.JobID, state: flink.JobInitializing, since: w.now, start: w.now, wrong: from != s.SnapshotPath, leaves: s.AllowNonRestoredState}
	j.sql = w.startSQL(s)
	w.done, w.emptied = false, false
	r.job, r.drops, r.to, r.groups = j, w.drops, w.to, w.groups(r.launch.Spec)
	if k := r.kube; k != nil && r.launch.Spec.StateStorage.Root != "" {
		k.submitted(s.SnapshotPath, w.disk[flink.NormalizePath(from)].id)
	}
	if c := w.tooWide(r.launch.Spec, from == ""); c != nil {
		j.become(flink.JobFailed, w.now)
		j.cause = c
		return
	}
	for path := range w.hid {
		j.wrong = j.wrong || !w.told[path]
	}
	if from == "" {
		j.fresh = s.SnapshotPath == ""
		return
	}
	snap, ok := w.disk[flink.NormalizePath(from)]
	if !ok {
		j.become(flink.JobFailed, w.now)
		j.cause = &flink.Cause{
			Class:   "java.io.FileNotFoundException",
			Message: "Cannot find checkpoint or savepoint file/directory '" + from + "' on file system 'file'.",
		}
		return
	}
	switch {
	case from != s.SnapshotPath:
	case snap.run.IsZero(), from == flink.NormalizePath(w.order.RestartFrom):
		w.rewindTo = append(w.rewindTo, snap.pos)
	case snap.wrong && w.kubernetes:
		w.sin("%s is handed in from %s, written by a job that came from elsewhere than told", r.launch.Run, from)
	}
	j.wrong = j.wrong || snap.wrong
	j.pos, j.from, j.chk = snap.pos, snap.pos, snap.id
	j.restored = &flink.Restored{Path: flink.NormalizePath(from), ID: snap.id, IsSavepoint: true, At: w.now}
}

// checkStart holds the start of a job against the laws L5 and L6, with the world's own eyes.
func (w *world) checkStart(r *run, s flink.Submission) {
	if w.order.Deleted || w.order.Spec.State == flink.StateSuspended {
		w.sin("%s is handed in although nothing should run", r.launch.Run)
	}
	if s.JobID != r.launch.Run.JobID() {
		w.sin("%s is handed in under the id %s", r.launch.Run, s.JobID)
	}
	if w.shown[s.JobID] {
		w.sin("job id of %s is used twice", r.launch.Run)
	}
	for _, o := range w.runs {
		if o != r && o.job != nil && !flink.JobTerminal(o.job.state) && o.jm.lives() {
			w.sin("%s is handed in while the job of %s is %s (L5)", r.launch.Run, o.launch.Run, o.job.state)
		}
	}
	if s.SnapshotPath == "" && w.stateful(r) {
		w.sin("%s starts empty although a snapshot was taken (L6)", r.launch.Run)
	}
}

// disown has no snapshot count any more that the job has: a person had it start without state.
func (w *world) disown() {
	for _, all := range []map[string]snapshot{w.disk, w.hid} {
		for path, s := range all {
			s.run = flink.Run{}
			all[path] = s
		}
	}
}

// stateful reports whether a run may not start empty.
func (w *world) stateful(r *run) bool {
	if r.launch.Spec.UpgradeMode == flink.UpgradeStateless {
		return false
	}
	if w.done && w.emptied {
		// Nothing is left to start from, and a person asked for a start without state. A plain restart before that run was
		// ready takes nothing of it back: it could not mean anything else.
		return false
	}
	for _, all := range []map[string]snapshot{w.disk, w.hid} {
		for path, s := range all {
			// One that the storage lost before anybody heard of it cannot be missed.
			if !s.run.IsZero() && (w.told[path] || w.disk[path] == s) {
				return true
			}
		}
	}
	return false
}

func (w *world) stop(r *run, a plan.StopJob) error {
	if r.triggers == nil {
		r.triggers = map[string]*trigger{}
	}
	if r.triggers[a.TriggerID] != nil {
		return nil // the first result stays for ever
	}
	t := &trigger{dir: a.Directory, at: w.now}
	r.triggers[a.TriggerID] = t
	if r.job == nil || r.job.state != flink.JobRunning {
		t.done = true
		t.failure = &flink.Cause{Class: "org.apache.flink.runtime.checkpoint.CheckpointException", Message: "The Flink job is currently not executing"}
	}
	return nil
}
