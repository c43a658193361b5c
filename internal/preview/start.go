package preview

import (
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/history"
)

// edited is the job as the hub would save it with a spec.
func (j *Job) edited(want flink.Spec) flink.Job {
	next := j.Job
	if !flink.SpecEqual(j.Spec, want) {
		next.Generation++
	}
	next.Spec = want
	next.History = history.Follow(j.History, history.Edit{Generation: next.Generation, Restart: j.Restart, Spec: want, At: j.Now})
	return next
}

// restarted is the job without the requests that a restart ends. A restart that names no state keeps the only one that the job has.
func (j *Job) restarted(r RestartRequest) flink.Job {
	next := j.Job
	if r.From != "" || !history.NamesOnlyState(j.History) {
		next.History = history.Restarted(j.History, j.Spec, j.Now)
	}
	return next
}

// mayOweRestart reports whether a restart was asked for that no run is known to have carried out, and that has not ended.
func (j *Job) mayOweRestart() bool {
	var served int32
	for _, v := range j.History.Versions {
		if v.Kind != flink.VersionRefused {
			served = max(served, v.Restart)
		}
	}
	for !j.Requests.OlderAgent && history.IsCalledOff(j.History, served+1) {
		served++
	}
	return served < j.Restart
}

// sayNextRun says from which state the run after an edit starts. An edit that leaves a run alone says that only if a request decides it.
func (e Edit) sayNextRun(o *Outcome) {
	if e.Job == nil {
		if start := history.NextOf(flink.Job{Spec: e.Want}); start.Basis == history.FromSpec {
			o.sayStart(start)
		}
		return
	}
	start := history.NextOf(e.Job.edited(e.Want))
	staysSuspended := o.Action == Nothing && e.Job.isSuspended()
	switch {
	case o.Action == Restart:
		o.sayStartAfterStop(e.Job, e.Want, start)
	case o.Action == Start, staysSuspended, start.Basis == history.ByIntent:
		o.sayStart(start)
	}
}

// sayStartAfterStop allows for the snapshot that a running job takes at its stop. The history cannot have that yet.
func (o *Outcome) sayStartAfterStop(j *Job, spec flink.Spec, start history.Start) {
	if savesAtStop := j.Status.State == flink.Running && spec.Stateful(); savesAtStop && start.Basis != history.ByIntent {
		o.say("The new run starts from that state.")
		return
	}
	o.sayStart(start)
}

// sayStart words the answer of history.Next.
func (o *Outcome) sayStart(start history.Start) {
	switch start.Basis {
	case history.ByIntent:
		o.sayStartByIntent(start)
	case history.Emptied:
		o.say("It starts without state: a restart has given that up, and the job has reported no snapshot since.")
	case history.ByMode, history.NoneLeft:
		o.say("It starts without state.")
	case history.FromHead:
		o.say("It starts from its newest snapshot. The last one reported is %s.", start.From)
	case history.AskPerson:
		o.warn("Its newest state is gone or not known. While that is so, it starts only by a restart with --from or --empty.")
	case history.FromSpec:
		o.say("It starts from spec.startFrom, unless it has saved a state of its own by then.")
	case history.FirstRun:
		o.say("It has reported no state yet. Unless it has saved one by then, it starts empty.")
	}
}

func (o *Outcome) sayStartByIntent(start history.Start) {
	state := startWords(start.From)
	if i := start.Naming(); i.IsArrival() {
		o.say("Its first run in this cluster starts %s.", state)
	} else {
		o.warn("Its next run starts %s, as request %s asks.", state, i.ID)
	}
}
