package move

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// standsBy is how long a run waits at the target for the job: longer than the phases before may take.
const standsBy = 2 * time.Hour

const canceled = "canceled"

// journey is what all four kinds have: a target that is asked whether it can run the job.
type journey struct {
	ID, By   string
	Asked    int32  // how often the target was asked again
	Ready    bool   // it could run the job
	Snapshot string // the job's state; empty: it has none
	route
	progress
}

// route names both ends: their clusters, the job's term in each, and the restart count of the last order to each.
type route struct {
	From, To                     string
	Term, Arrival                int32
	SourceRestart, TargetRestart int32
}

type progress struct {
	Phase        Phase
	Since, Began time.Time
	Steps        []Step
	Why          string // it did not come to its end, or does not go on
	Canceled     bool
}

func (p *progress) enter(next Phase, now time.Time, why string) {
	if p.Phase != next {
		p.Steps = append(slices.Clip(p.Steps), Step{next, now})
	}
	p.Phase, p.Since, p.Why = next, now, why
}

func (p *progress) late(now time.Time, limit time.Duration) bool { return now.Sub(p.Since) > limit }

func (j *journey) request() string {
	if j.Asked == 0 {
		return j.ID
	}
	return fmt.Sprintf("%s-%d", j.ID, j.Asked)
}

// answer tells whether the target has passed or failed the check that it was last asked for. Neither: it has not answered.
func (j *journey) answer(target flink.Status) (passed, failed bool) {
	c := target.Check
	answered := c.ID == j.request() && c.Done
	return answered && c.Passed, answered && !c.Passed
}

func (j *journey) sign(target flink.Status) flink.LifeSign {
	if s := target.Inventory.Sign; s.Request == j.request() {
		return s
	}
	return flink.LifeSign{}
}

// awaitTarget reports whether the target can run the job. It gives up if the target cannot, or takes too long.
func (j *journey) awaitTarget(f Facts) bool {
	passed, failed := j.answer(f.Target)
	fetches := f.Target.Situation == string(plan.FetchingState) && !j.late(f.Now, standsBy-ReleaseWithin)
	switch late := j.late(f.Now, PrepareWithin) && !fetches; {
	case j.Canceled:
		j.enter(Undoing, f.Now, canceled)
	case passed:
		return true
	case failed && !late && j.checkpointIsGone(f.Source):
		j.Snapshot = f.Source.Snapshot.Path
		j.Asked++
	case failed:
		j.enter(Undoing, f.Now, f.Target.Check.Explanation())
	case late:
		j.enter(Undoing, f.Now, notReady(f.Target))
	}
	return false
}

// checkpointIsGone reports whether the run has ended whose checkpoint the target was to check. Flink deletes its checkpoints at a stop.
func (j *journey) checkpointIsGone(source flink.Status) bool {
	checked := flink.AddressOf(j.Snapshot)
	_, checkpoint := checked.CheckpointID()
	return checkpoint && !source.Snapshot.IsZero() && flink.AddressOf(source.Snapshot.Path).Dir() != checked.Dir()
}

// awaitCleanUp ends the journey once the cluster that the job does not stay in has forgotten it.
func (j *journey) awaitCleanUp(f Facts) {
	switch {
	case j.Phase == Tidying && f.SourceGone:
		j.enter(Moved, f.Now, "")
	case j.Phase == Undoing && f.TargetGone:
		j.enter(Failed, f.Now, j.Why)
	}
}

// standBy tells the target to run nothing, and to have a run ready. spec is that of the job there; nil: the one it has.
func (j *journey) standBy(d *draft, spec *flink.Spec, r flink.Request) {
	job := withoutStart(d.job.Job)
	job.Fallback = interrupted(job)
	if spec != nil {
		job.Fallback = fallbackAtTarget(job, *spec)
		job.Spec = *spec
	}
	if !job.RunningSpec().Stateful() {
		r.Target = ""
	}
	job.Generation++ // as it has when it comes
	job.Spec.Cluster, job.Spec.State = d.clusters[j.To].Name, flink.StateSuspended
	job.Restart = j.TargetRestart
	r.ID, r.Verb, r.NotAfter = j.request(), flink.StandBy, d.now.Add(standsBy)
	job.Requests = []flink.Request{r}
	d.order(job, j.To, j.Arrival)
}

func notReady(target flink.Status) string {
	return fmt.Sprintf("the other cluster was not ready within %s: %s", PrepareWithin, lastMessage(target))
}

func lastMessage(st flink.Status) string {
	return cmp.Or(st.Explained().Detail, "it has reported nothing")
}
