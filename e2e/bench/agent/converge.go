package agent

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/waterwheel-io/waterwheel/e2e/bench/process"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// abreast is how many passes the reconciler has under way at once, and so how many requests the raw loop has.
const abreast = 32

// beside is how many objects the agent makes for itself, once: where it is in the hub's stream, the secret of its keys, and
// the launcher.
const beside = 3

// shownLimit is for the last statuses to be shown, once every job is in sync.
const shownLimit = 2 * time.Minute

// convergeResult is what was measured.
type convergeResult struct {
	n       int
	objects int // that the agent made
	agent   time.Duration
	raw     int // objects that the raw loop made
	rawTook time.Duration
	cpu     time.Duration // of everything, while the agent worked
	rawCPU  time.Duration
	asked   Tally // of the agent, to its end
}

func (r convergeResult) perSecond() float64    { return float64(r.objects) / r.agent.Seconds() }
func (r convergeResult) rawPerSecond() float64 { return float64(r.raw) / r.rawTook.Seconds() }

// String is the benchmark's line.
func (r convergeResult) String() string {
	return fmt.Sprintf("converge n=%d objects=%d seconds=%.2f objects_per_s=%.1f raw_seconds=%.2f raw_objects_per_s=%.1f ratio=%.2f"+
		" cpu_s=%.1f raw_cpu_s=%.1f cpu_ratio=%.2f requests_per_object=%.2f failed=%d by=%s abreast=%d jobs=stateless flink=stand-in",
		r.n, r.objects, r.agent.Seconds(), r.perSecond(), r.rawTook.Seconds(), r.rawPerSecond(), r.perSecond()/r.rawPerSecond(),
		r.cpu.Seconds(), r.rawCPU.Seconds(), r.rawCPU.Seconds()/max(r.cpu.Seconds(), 0.01),
		float64(r.asked.Requests)/float64(max(r.objects, 1)), r.asked.Failed, r.asked.Words(), abreast)
}

// err says what is not as it should be.
func (r convergeResult) err() error {
	if r.objects == 0 || r.objects != r.raw || r.objects != r.asked.Created-beside {
		return fmt.Errorf("the agent made %d objects, and those of its orders are %d; the raw loop made %d of the same",
			r.asked.Created-beside, r.objects, r.raw)
	}
	return nil
}

// Converge times an agent that brings up n jobs, and then a loop that creates the same objects in other namespaces.
func Converge(b *testing.B, n int) {
	c, orders := NewCluster(b, false), Orders(n, flink.UpgradeStateless)
	ctx, cancel := context.WithTimeout(b.Context(), startLimit)
	defer cancel()
	r, from := convergeResult{n: n}, time.Now()
	var err error
	r.agent, r.cpu, err = converge(ctx, c, orders)
	must(b, err)
	r.asked, err = c.Audit(AgentUser, from, time.Now())
	must(b, err)
	objects, err := made(ctx, c, orders)
	must(b, err)
	r.objects = len(slices.Concat(objects...))
	spent, start := process.Spent(), time.Now()
	r.raw, err = raw(ctx, c, objects)
	must(b, err)
	r.rawTook, r.rawCPU = time.Since(start), process.Spent()-spent
	b.Log(r)
	b.ReportMetric(r.perSecond(), "objects/s")
	must(b, r.err())
}

// converge has an agent take the orders and says how long it took until every job was in sync. It returns when all of
// that is shown, too.
func converge(ctx context.Context, c *Cluster, orders []flink.Order) (took, cpu time.Duration, err error) {
	api, err := c.Agent(ctx)
	if err != nil {
		return 0, 0, err
	}
	done := newArrivals(len(orders))
	cfg := Config{
		API: api, Place: Place(""), Flink: NewFlink(orders, "", nil),
		Seen: func(o flink.Order, st flink.Status) { done.see(o.UID, st.Situation == string(plan.InSync)) },
		Done: done.settle,
	}
	err = withAgent(ctx, cfg, func(ctx context.Context, a *Agent) error {
		if err := Warm(ctx, c); err != nil {
			return err
		}
		before, start := process.Spent(), time.Now()
		if err := a.Record(ctx, orders); err != nil {
			return err
		}
		if err := done.wait(ctx); err != nil {
			return err
		}
		took, cpu = time.Since(start), process.Spent()-before
		return Until(ctx, shownLimit, func(ctx context.Context) error { return shown(ctx, c, len(orders)) })
	})
	return took, cpu, err
}

// shown says what people do not see in sync yet.
func shown(ctx context.Context, c *Cluster, want int) error {
	list, err := c.Any.Resource(FlinkJobs()).Namespace(Own).List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	n := 0
	for i := range list.Items {
		status, ok := list.Items[i].Object["status"].(map[string]any)
		if ok && status["situation"] == string(plan.InSync) {
			n++
		}
	}
	if n != want {
		return fmt.Errorf("%d of %d jobs are shown in sync", n, want)
	}
	return nil
}

// arrivals waits until each of n jobs was in sync, and nothing was left to be done for it, once.
type arrivals struct {
	all chan struct{} // closed when it is so

	mu      sync.Mutex
	want    int
	in      map[string]bool // as last seen
	arrived map[string]bool
}

func newArrivals(n int) *arrivals {
	return &arrivals{all: make(chan struct{}), want: n, in: map[string]bool{}, arrived: map[string]bool{}}
}

// see takes what was last seen of a job, settle that nothing was left to be done after that.
func (a *arrivals) see(uid string, in bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.in[uid] = in
}

func (a *arrivals) settle(uid string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.in[uid] || a.arrived[uid] {
		return
	}
	a.arrived[uid] = true
	if len(a.arrived) == a.want {
		close(a.all)
	}
}

func (a *arrivals) wait(ctx context.Context) error {
	select {
	case <-a.all:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%d of %d jobs are not in sync: %w", a.left(), a.want, context.Cause(ctx))
	}
}

func (a *arrivals) left() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.want - len(a.arrived)
}
