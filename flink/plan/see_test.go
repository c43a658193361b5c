package plan_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// observe answers as the agent's observer does.
func (w *world) observe() flink.Observed {
	if w.fault.blind != "" {
		return flink.Observed{At: w.now, Blind: w.fault.blind, Hold: w.hold}
	}
	q := plan.Ask(w.order, w.mem)
	ob := flink.Observed{At: w.now.Add(-w.fault.late), Room: flink.Room{MemoryTotal: w.total, MemoryUsed: w.used(flink.Run{}), Limit: w.limit, Gives: w.gives, Place: w.place, Pods: w.podRoom}, Hold: w.hold}
	if w.kubernetes {
		ob.Room.Disks.Kind = flink.DiskOfNode
	}
	ob.Turn = w.turn
	ob.OthersStartFirst = w.othersStart
	if w.registry.on {
		ob.Room.Defaults = &flink.Defaults{Images: map[string]string{"2.3": defaultImage}}
	}
	for _, r := range w.runs {
		if r.place != w.place || r.kube != nil && r.kube.nothing() {
			continue
		}
		o := w.see(r, q)
		if j := o.REST.Job; j != nil && q.Retention == r.launch.Run {
			j.CheckpointEvery, j.CheckpointTimeout = r.launch.Spec.CheckpointInterval(), time.Minute
			if j.Retention = flink.RetentionKept; r.drops {
				j.Retention = flink.RetentionDropped
			}
		}
		if j := o.REST.Job; j != nil && q.Commits == r.launch.Run && !w.fault.mute {
			j.CommitsTold = true
			if w.fault.fenced > 0 {
				j.Uncommitted = []flink.FailedCommits{{Vertex: "orders: Writer -> orders: Committer", Count: w.fault.fenced}}
			}
		}
		w.seeRescales(r, q, &o)
		w.seeReplay(r, q.Replay, o.REST.Job)
		ob.Runs = append(ob.Runs, o)
	}
	if q.SnapshotPath != "" {
		_, ok := w.disk[flink.NormalizePath(q.SnapshotPath)]
		ob.SnapshotCheck = &flink.SnapshotCheck{Path: q.SnapshotPath, Exists: ok}
		if w.kubernetes {
			ob.SnapshotCheck = &flink.SnapshotCheck{Path: q.SnapshotPath, Err: "cannot be read from here; Flink will tell"}
		}
	}
	if d := q.Dead; d != nil {
		if r := w.find(d.Run); r == nil || !r.alive() {
			ob.Newest = w.newest(*d)
		}
	}
	return ob
}

func (w *world) used(but flink.Run) int64 {
	n := w.other
	for _, r := range w.runs {
		if r.alive() && r.launch.Run != but {
			n += r.launch.Spec.MemoryBytes()
		}
	}
	return n
}

func (w *world) newest(d plan.DeadRun) *flink.NewestCheckpoint {
	if w.bucket {
		return w.newestInBucket(d)
	}
	if w.fault.unreadable != "" {
		return &flink.NewestCheckpoint{Run: d.Run, Err: w.fault.unreadable}
	}
	if w.fault.damaged {
		newest := w.stored(d)
		n := &flink.NewestCheckpoint{Run: d.Run, Err: "checkpoint " + newest.Path + ": its _metadata is damaged", Damaged: true}
		if before := fmt.Sprintf("%s/chk-%d", flink.AddressOf(newest.Path).Dir(), newest.ID-1); w.fault.hasBefore {
			n.Before = before
		}
		return n
	}
	if w.kubernetes {
		return w.newestOnRecord(d)
	}
	if w.place != "" && w.company != nil { // in a shared Flink in Kubernetes, which leaves no record
		next := slices.ContainsFunc(w.runs, func(o *run) bool { return o.launch.Run != d.Run && o.alive() && o.reachable(w.now) })
		if !d.Storage || !next {
			return &flink.NewestCheckpoint{Run: d.Run, Err: "the agent cannot read the state storage"}
		}
		return &flink.NewestCheckpoint{Run: d.Run, Read: true, Snapshot: w.stored(d)}
	}
	return &flink.NewestCheckpoint{Run: d.Run, Snapshot: w.stored(d)}
}

// stored is what the state storage has of a dead run.
func (w *world) stored(d plan.DeadRun) (newest flink.Snapshot) {
	dir := flink.NormalizePath(d.CheckpointsDir + "/" + d.Run.JobID())
	if recorded, ok := w.recordedDirs[flink.NormalizePath(cmp.Or(d.RecordsDir, d.CheckpointsDir))]; ok {
		dir = recorded
	}
	for path, s := range w.disk {
		if d.StopDir != "" && strings.HasPrefix(path, flink.NormalizePath(d.StopDir)+"/") {
			return flink.Snapshot{Path: path, Kind: s.kind, CompletedAt: s.at, Run: d.Run}
		}
		if strings.HasPrefix(path, dir+"/") && s.id > newest.ID {
			newest = flink.Snapshot{Path: path, Kind: s.kind, ID: s.id, CompletedAt: s.at, Run: d.Run}
		}
	}
	return newest
}

func (w *world) see(r *run, q plan.Questions) flink.RunObserved {
	l := r.launch
	triggerID := q.Triggers[l.Run]
	o := flink.RunObserved{Run: l.Run, Launch: &l}
	if l.Spec.ShareWith != "" {
		o.Shared = w.company
	}
	if r.kube != nil {
		r.seeKube(&o)
		w.seeEviction(r, &o)
		w.seeImage(r, &o)
	} else {
		o.JobManager = r.jm.see("jm")
		for i, t := range r.tms {
			o.TaskManagers = append(o.TaskManagers, t.see(fmt.Sprintf("tm-%d", i)))
		}
	}
	if r.alive() {
		o.Memory = l.Spec.MemoryBytes()
	}
	if !o.JobManager.Exists() {
		if r.kube == nil && r.ended != nil && q.WantsEnd(l.Run) {
			o.REST = flink.REST{Archived: true, Job: w.seeJob(r, r.ended), TriggerGone: triggerID != "", Program: r.main}
		}
		return o
	}
	o.Endpoint = "http://127.0.0.1:8081"
	o.REST = flink.REST{Asked: true, SilentSince: r.silent}
	if !r.reachable(w.now) {
		o.REST.Err, o.REST.OtherKeys = "connection refused", r.strange
		switch {
		case !o.REST.SilentSince.IsZero():
		case w.now.Before(r.slow):
			o.REST.SilentSince = w.now
		default:
			o.REST.SilentSince = r.quiet()
		}
		return o
	}
	if r.leaderless == r.jm {
		o.REST = flink.REST{Asked: true, Reachable: true, Err: "http 503: ongoing leader election"}
		return o
	}
	n := int32(r.registered(w.now))
	o.REST = flink.REST{
		Asked: true, Reachable: true, FlinkVersion: "2.3.0", JobsListed: true, OtherJobs: r.others,
		TaskManagers: n, SlotsTotal: n * l.Spec.TaskManager.Slots,
	}
	o.REST.Job = w.seeJob(r, r.job)
	if j := o.REST.Job; j != nil && j.Cause.IsSaved() && w.fault.savedUntold == "archived" {
		o.REST.Archived, j.Cause = true, nil
	}
	if r.job != nil && flink.JobTerminal(r.job.state) {
		o.REST.Program = r.main
	}
	if triggerID != "" {
		t := r.triggers[triggerID]
		if t == nil || t.done && w.fault.forgets {
			o.REST.TriggerGone = true
		} else {
			o.REST.Trigger = &flink.Trigger{ID: triggerID, Completed: t.done, Location: t.location, Failure: t.failure}
		}
	}
	return o
}

func (w *world) seeJob(r *run, j *job) *flink.JobObserved {
	if j == nil {
		return nil
	}
	par := r.jobSpec().Parallelism
	o := &flink.JobObserved{
		ID: j.id, Name: r.launch.Name, State: j.state, TasksTotal: par, Parallelism: r.reduced(), Wanted: par, StartTime: j.start,
		Restored: j.restored, Latest: j.latest, Completed: j.done, Cause: j.cause, Restarts: j.restarts,
	}
	if j.state == flink.JobRunning || j.state == flink.JobFinished {
		o.TasksRunning = par
	}
	o.StateTold = len(w.vertices) > 0 && j.latest.ID > 0
	o.Vertices = w.graph(r.launch.Spec, o.StateTold)
	o.CheckpointFailure, o.RowsInFlight = w.fault.incomplete, w.disk[j.latest.Path].inFlight
	o.Fence.On = w.fault.stopSaved || !r.savedAs.IsZero()
	if w.unsaved != "" {
		o.Sources = &flink.SourcesObserved{Watching: true, Unsaved: []string{w.unsaved}}
	}
	if w.fault.noProof {
		o.Restored = nil
	}
	if w.now.Before(r.unread) {
		o.Unread, o.Restored, o.Latest, o.Completed = true, nil, flink.Snapshot{}, 0
	} else if j == r.job {
		r.told(w.now, o)
	}
	return o
}

// said is what a JobManager last said of its job's checkpoints.
type said struct {
	by  *process
	at  time.Time
	job flink.JobObserved
}

// told has a JobManager repeat what it last said of a job's checkpoints, if that is not long ago. Of its state it tells the newest.
func (r *run) told(now time.Time, o *flink.JobObserved) {
	if r.said.by != r.jm || r.said.job.ID != o.ID || now.Sub(r.said.at) >= config.AnswersFor {
		r.said = said{r.jm, now, *o}
		return
	}
	o.Restored, o.Latest, o.Completed = r.said.job.Restored, r.said.job.Latest, r.said.job.Completed
}

func (p *process) see(id string) flink.Process {
	switch {
	case p == nil:
		return flink.Process{}
	case p.dead:
		return flink.Process{State: flink.ProcessExited, ID: id, StartedAt: p.start, ExitCode: p.code, Reason: p.words, FatalTask: p.fatal}
	}
	return flink.Process{State: flink.ProcessRunning, ID: id, StartedAt: p.start}
}
