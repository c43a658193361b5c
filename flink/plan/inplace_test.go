package plan_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// rescaler is what the JobManagers of the small world say about rescales in place. Zero: they report no fence, so there are none.
type rescaler struct {
	fence    flink.Fence
	obstacle flink.RescaleObstacle // that the check finds
	refuses  bool                  // Flink takes no other parallelism
	pending  string                // why added TaskManagers do not start in Kubernetes
}

// scale is how a run's job differs from its launch.
type scale struct {
	runs    *flink.Spec // what the job runs with; nil: its launch
	asked   int32       // parallelism that it is to get; 0: no other one
	after   int64       // once it has a checkpoint with a higher number
	pending int         // added TaskManagers that do not start
	life    time.Time   // of the job, in which
	times   int32       // it was rescaled so often
}

func (s scale) isDue() bool { return s.asked != 0 }

func (r *run) jobSpec() flink.Spec { return *cmp.Or(r.scale.runs, &r.launch.Spec) }

// setRescaler reads "exact", "repeats" or "unknown" for the sinks, or "finds OBSTACLE", "refuses", "pending WHY".
func (s *script) setRescaler(rest string) error {
	what, arg, _ := strings.Cut(rest, " ")
	r := &s.w.rescaler
	switch what {
	case "exact":
		*r = rescaler{fence: flink.Fence{On: true, SinksChecked: true}}
	case "repeats":
		r.fence = flink.Fence{On: true, SinksChecked: true, Repeating: []string{"print"}}
	case "unknown":
		r.fence = flink.Fence{On: true, SinksChecked: true, Limits: []flink.Limit{flink.LimitUnknownSink}}
	case "finds":
		r.obstacle = flink.RescaleObstacle(arg)
	case "refuses":
		r.refuses = true
	case "pending":
		r.pending = arg
	default:
		return fmt.Errorf("no such thing in place: %q", what)
	}
	if len(s.w.vertices) == 0 {
		return s.setVertices("count=p/-/state")
	}
	return nil
}

// resize gives a living run the size of a launch, as the runtimes do.
func (w *world) resize(r *run, l flink.Launch) {
	was := r.launch.Spec
	if was.Parallelism == l.Spec.Parallelism && was.TaskManagers() == l.Spec.TaskManagers() {
		return
	}
	r.scale.runs, r.launch = new(r.jobSpec()), l
	if r.kube == nil || r.kube.tmGone {
		return
	}
	missing := int(l.Spec.TaskManagers()) - len(r.tms)
	switch r.scale.pending = 0; {
	case missing < 0 && r.kube.tmWait == "":
		w.sin("%s loses a TaskManager that may have tasks", l.Run)
	case missing < 0:
		r.tms = r.tms[:l.Spec.TaskManagers()]
	case w.rescaler.pending != "":
		r.scale.pending = missing
	default:
		for range missing {
			r.tms = append(r.tms, &process{start: w.now})
		}
	}
}

// actInPlace does the actions of a rescale in place.
func (w *world) actInPlace(a plan.Action) plan.Outcome {
	switch a := a.(type) {
	case plan.CheckRescale:
		out := w.at(a.Run, func(*run) error { return nil })
		if out.Err == "" {
			out.Rescale = &flink.RescaleCheck{Obstacle: w.rescaler.obstacle, Parallelism: map[string]int32{}}
			for _, v := range w.graph(flink.Spec{Parallelism: a.Program.Parallelism}, false) {
				out.Rescale.Parallelism[v.ID] = v.Parallelism
			}
		}
		return out
	case plan.WarmUpSlots:
		return plan.Outcome{}
	case plan.RescaleJob:
		return w.at(a.Run, func(r *run) error { return w.rescale(r, a.Rescaling) })
	}
	panic(fmt.Sprintf("no such action: %T", a))
}

func (w *world) rescale(r *run, to flink.Rescaling) error {
	j := r.job
	if j == nil || j.state != flink.JobRunning || w.rescaler.refuses && to.Vertices != nil {
		return fmt.Errorf("http 409")
	}
	if to.Vertices != nil {
		w.checkRescale(r)
		r.scale.runs, r.scale.after = new(r.jobSpec()), j.chk
		for _, v := range w.vertices {
			if v.fixed == 0 {
				r.scale.asked = to.Vertices["id-"+v.name]
			}
		}
	}
	w.checkpoint(r, j)
	return nil
}

// checkRescale holds a rescale against what it promises.
func (w *world) checkRescale(r *run) {
	c := w.mem.Current
	if c.Run != r.launch.Run || c.Rescales.Step.Phase != plan.RescaleAsked {
		w.sin("the rescale of %s is not on record before it is done (L7)", r.launch.Run)
	}
	if c.Phase != plan.PhaseProven || !c.Life.Proven {
		w.sin("%s is rescaled before it has proven where it came from (L6)", r.launch.Run)
	}
}

// rescales has Flink restart the tasks of a job that was given another parallelism, once it has a checkpoint and the slots.
func (w *world) rescales(r *run, j *job) bool {
	s := &r.scale
	next := r.jobSpec()
	next.Parallelism, next.Slots = s.asked, 0
	if !s.isDue() || j.chk <= s.after || r.registered(w.now) < int(next.TaskManagers()) {
		return false
	}
	if s.asked = 0; next.Parallelism == r.jobSpec().Parallelism {
		return false
	}
	if !s.life.Equal(j.start) {
		s.life, s.times = j.start, 0
	}
	s.runs, s.times, r.groups = &next, s.times+1, w.groups(next)
	j.become(flink.JobRestarting, w.now)
	j.pos = j.from
	w.failTriggers(r, "the job is rescaled")
	return true
}

// seeRescales adds to what is seen of a run its fence, and what rescales have changed.
func (w *world) seeRescales(r *run, q plan.Questions, o *flink.RunObserved) {
	for range r.scale.pending {
		o.TaskManagers = append(o.TaskManagers, flink.Process{State: flink.ProcessRunning, Waiting: cmp.Or(w.rescaler.pending, "no pod yet")})
	}
	j := o.REST.Job
	if j == nil || !w.rescaler.fence.Known() {
		return
	}
	if q.Fence == r.launch.Run && j.State == flink.JobRunning {
		j.Fence = w.rescaler.fence
	}
	w.seeLargeState(j)
	spec := r.jobSpec()
	o.REST.SlotsFree = max(o.REST.SlotsTotal-spec.Parallelism, 0)
	j.TasksTotal = 0
	for _, v := range w.graph(spec, false) {
		j.TasksTotal += v.Parallelism
	}
	if j.TasksRunning > 0 {
		j.TasksRunning = j.TasksTotal
	}
	spec.Parallelism = cmp.Or(r.scale.asked, spec.Parallelism)
	j.Wanted, j.Vertices = spec.Parallelism, w.graph(spec, j.StateTold)
	if r.scale.life.Equal(j.StartTime) {
		j.Restarts += r.scale.times
	}
	if c := w.mem.Current; c != nil && c.Run == r.launch.Run {
		j.Restarts = c.Rescales.Restarts.Without(*j)
	}
}

func targetInPlace(a plan.Action) string {
	switch a := a.(type) {
	case plan.CheckRescale:
		return fmt.Sprintf("%s from %d to %d", a.Run, a.Present, a.Program.Parallelism)
	case plan.WarmUpSlots:
		return fmt.Sprintf("%s in %d slots", a.Run, a.Slots)
	case plan.RescaleJob:
		return fmt.Sprintf("%s to %v", a.Run, a.Rescaling.Vertices)
	}
	return "?"
}

// rescaleLines are what happens more often to a job that can be rescaled in place.
var rescaleLines = []string{
	"order parallelism=2", "order parallelism=3", "order parallelism=4", "order parallelism=5", "tune parallelism=4", "tune parallelism=6",
	"order rescale=may-repeat", "order rescale=new-run", "order rescale=auto", "order slots=2",
	"in-place exact", "in-place exact", "in-place repeats", "in-place finds OtherCode", "in-place refuses", "fault crash before", "fault crash after",
}

func TestWhateverHappensToARescaleTheLawsHoldAndTheJobGetsItsParallelism(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		s, faults, end := newScript(), lines, heal
		if rapid.Bool().Draw(t, "kubernetes") {
			faults, end = append(slices.Clip(kubeLines), "in-place pending no node has room"), healKubernetes
			must(t, s.do("kubernetes"))
		}
		must(t, s.do("in-place exact"))
		all := faults
		for len(all) < 2*len(faults) {
			all = append(slices.Clip(all), rescaleLines...)
		}
		playLines(t, s, all)
		end(t, s)
		must(t, s.do("in-place exact"))
		must(t, s.do("run 30m"))
		lawful(t, s)
		p := s.w.pass()
		if err := settled(s, p); err != nil {
			t.Fatalf("%v\n%s", err, s.out.String())
		}
		if p.Situation != plan.InSync {
			return
		}
		r, want := s.w.find(p.Memory.Current.Run), s.w.order.Spec.Tuned(p.Memory.Tuning.Overrides).Parallelism
		if has, recorded := r.jobSpec().Parallelism, r.launch.Spec.Parallelism; has != want || recorded != want {
			t.Fatalf("the job runs at %d, and its launch says %d; want %d\n%s", has, recorded, want, s.out.String())
		}
	})
}
