package fleet

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
	"github.com/waterwheel-io/waterwheel/flink/place"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/preview"
)

// errNoJob: the job is gone.
var errNoJob = errors.New("no such job")

// usualTimeout is how long brokers of Kafka usually let a transaction be open.
const usualTimeout = 15 * time.Minute

// planned is a step of a plan for people. lost: the cluster that it leaves is down.
func (f *Fleet) planned(r reader, s place.Step, lost bool) place.Planned {
	j, _ := r.Job(s.Job.UID)
	j = f.Store.Reported(j, s.Job.At)
	from, _ := r.Cluster(s.Job.At)
	to, _ := r.Cluster(s.To)
	row, _ := f.Store.Status(j.UID)
	st := row.Status
	p := place.Planned{
		Tenant: j.Tenant, Name: j.Name, Priority: j.Spec.Priority, From: from.Name, To: to.Name, Why: s.Why, Outage: expected(j, st), SnapshotAt: st.Snapshot.CompletedAt,
	}
	if len(st.Inventory.Stored) > 0 {
		p.StateBytes = max(st.Inventory.Stored[0].Bytes, st.Files.Bytes) // a run may have borrowed most of its files
	}
	if lost {
		p.Sign, p.SignPending = f.signOfLife(j, from, st)
		p.StillRunning = f.stillRuns(j, from, st)
		p.Fenced = st.Fence.On && (s.To == "" || f.cannotFence(j, s.To) == "")
	}
	if s.To == "" {
		return p
	}
	switch {
	case lost:
		p.Outage, p.Effects = 0, f.rescued(j, p, st.Fence, s.To)
	case !j.RunningSpec().Stateful():
		p.Effects = []string{"The job starts without state there."}
	default:
		p.Effects = []string{"Nothing is lost or written twice: the job stops with a savepoint before it starts there."}
	}
	if !lost && from.State == store.ClusterJoined && !f.Live(from.UID).Up {
		p.Effects = slices.Insert(p.Effects, 0, preview.MoveDelay(from.Name))
	}
	if f := j.Fallback; f.IsRefused() {
		p.Effects = append(p.Effects, fmt.Sprintf("Generation %d continues there; generation %d stays refused.", f.Running.Generation, j.Generation))
	}
	return p
}

// expected is how long a job will not work, by how long its last change or move took.
func expected(j store.Job, st flink.Status) time.Duration {
	var moved time.Duration
	if j.Move != nil && !j.Move.IsFailover() {
		moved = j.Move.Outage()
	}
	return cmp.Or(st.Outage, moved)
}

// rescued says what becomes of the output of a job in a failover.
func (f *Fleet) rescued(j store.Job, p place.Planned, fence flink.Fence, to string) (out []string) {
	age, limits := time.Since(p.SnapshotAt), failover.Limits(j.RunningSpec(), fence)
	switch {
	case !j.RunningSpec().Stateful():
		out, limits = []string{"The job starts without state there."}, nil
	case p.SnapshotAt.IsZero():
		out = []string{"The hub knows no snapshot of the job. It continues from the newest one in the state storage, or starts without state if there is none."}
	case fence.Known():
		out = []string{fmt.Sprintf("The job repeats its work since the newest snapshot (%s ago or newer).", age.Round(time.Second))}
	default:
		out = []string{fmt.Sprintf("The job repeats its work since the newest snapshot (%s ago or newer): sinks without transactions write it twice.", age.Round(time.Second))}
	}
	if why := f.cannotFence(j, to); why != "" && fence.On {
		limits = append(limits, "Cluster "+p.To+" cannot fence the job: "+why+".")
	}
	if f.sign(j).SamePrefix && !slices.Contains(fence.Limits, flink.LimitKafkaPrefix) {
		limits = append(limits, flink.LimitKafkaPrefix.Sentence())
	}
	if f.sign(j).Limited && len(limits) == 0 {
		limits = append(limits, failover.LimitedSentence)
	}
	if out = append(out, limits...); p.Fenced && len(limits) == 0 && j.RunningSpec().Stateful() {
		out = append(out, "Its sinks are known to be exact, so nothing is written twice.")
	}
	if !p.SnapshotAt.IsZero() && age > usualTimeout && !failover.Lives(f.sign(j)) {
		out = append(out, fmt.Sprintf("Kafka brokers usually end transactions after %s: exactly-once sinks lose the output that they had not committed by then.", usualTimeout))
	}
	if p.Fenced {
		return append(out, fmt.Sprintf("If %s still runs the job, the fence stops it there.", p.From))
	}
	runs := "runs"
	if !fence.Known() {
		runs = "can run"
	}
	return append(out, fmt.Sprintf("If %s still runs and only cannot reach the hub, the job %s twice until the connection is back. "+
		"Then sinks with transactions write twice too.", p.From, runs))
}

// Preview says what the move of a job would mean.
func (f *Fleet) Preview(j store.Job, to string) (place.Planned, error) {
	view := f.Store.View()
	w, all := f.census(&view)
	i := slices.IndexFunc(all, func(p place.Job) bool { return p.UID == j.UID })
	c, ok := view.ClusterByName(to)
	if i < 0 || !ok {
		return place.Planned{}, errNoJob
	}
	s := place.Step{Job: all[i], Why: all[i].Held}
	if s.Why == "" {
		if _, ok := w.Choose(all[i], to); ok {
			s.To = c.UID
		}
		for _, v := range w.Explain(all[i], to) {
			if v.Cluster == to {
				s.Why = v.Against
			}
		}
	}
	return f.planned(&view, s, false), nil
}

// Explain says of each cluster whether a job could run there; the best first.
func (f *Fleet) Explain(j store.Job) []place.Verdict {
	view := f.Store.View()
	w, all := f.census(&view)
	for _, p := range all {
		if p.UID == j.UID {
			p.Pinned = p.Pinned && !j.Spec.Failover.Auto()
			return w.Explain(p)
		}
	}
	return w.Explain(placeable(&view, j, "")) // its cluster was removed
}

// known refuses names of clusters that are none.
func known(r reader, field string, names []string) error {
	var all []string
	for _, c := range r.Clusters() {
		if c.State != store.ClusterRemoved {
			all = append(all, c.Name)
		}
	}
	for _, name := range names {
		if !slices.Contains(all, name) {
			return &flink.Invalid{Faults: []flink.Fault{{Field: field, Value: name, Remedy: "no such cluster" + flink.Meant(name, all)}}}
		}
	}
	return nil
}

func list(names []string) string {
	if len(names) == 0 {
		return "the clusters that spec.placement allows"
	}
	return strings.Join(names, ", ")
}
