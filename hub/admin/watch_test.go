package admin_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"connectrpc.com/connect/v2"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/store"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

type watcher struct {
	t      *testing.T
	stream adminv1connect.FleetServiceWatchJobsClientStream
	token  string
	stop   func()
}

func (d *desk) watch(request string) *watcher {
	d.t.Helper()
	ctx, stop := context.WithCancel(d.t.Context())
	stream, err := adminv1connect.NewFleetServiceClient(d.connect()).WatchJobs(ctx, parsed(d.t, new(adminv1.WatchJobsRequest), request))
	if err != nil {
		d.t.Fatal(err)
	}

	return &watcher{t: d.t, stream: stream, stop: stop}
}

// next is the next message in short: * for a snapshot, + before the jobs and - before those that are removed.
func (w *watcher) next() string {
	w.t.Helper()
	m, err := w.stream.Receive()
	if err != nil {
		w.t.Fatal(err)
	}
	w.token = m.GetToken()
	removed := []byte(numbers(m.GetRemoved()...))
	slices.Sort(removed)

	return fmt.Sprintf("%s+%s-%s", map[bool]string{true: "*"}[m.GetSnapshot()], numbersOf(m.GetJobs()), removed)
}

// gets expects the next message that is not empty.
func (w *watcher) gets(want string) {
	w.t.Helper()
	got := w.next()
	for got == "+-" && want != got {
		got = w.next()
	}
	if got != want {
		w.t.Fatalf("got %s, want %s", got, want)
	}
}

func (w *watcher) end() connect.Code {
	for {
		if _, err := w.stream.Receive(); err != nil {
			return connect.CodeOf(err)
		}
	}
}

func (d *desk) remove(from, to int) {
	d.write(func(txn *store.Txn) {
		for n := from; n < to; n++ {
			uid := fmt.Sprintf("u%03d", n)
			txn.DropOrder("c1", uid)
			txn.DeleteAssignment(uid)
			txn.DeleteJob(uid)
		}
	})
}

func TestAWatchHasASnapshotAndThenEachKindOfChange(t *testing.T) {
	t.Parallel()
	d := newFleet(t, nil)
	w := d.watch(`"filter": {"labelSelector": "odd"}`)
	w.gets("*+135-")
	d.reports(2, flink.Failed) // it does not match
	d.reports(3, flink.Failed)
	w.gets("+3-")
	d.change(0, func(j *store.Job) { j.Labels = map[string]string{"odd": ""} })
	w.gets("+0-")
	d.change(1, func(j *store.Job) { j.Labels = nil })
	w.gets("+-1")
	d.remove(5, 6)
	w.gets("+-5")
	d.connected(false)
	w.gets("+03-")
}

func TestAWatchContinuesFromATokenOfTheSameHub(t *testing.T) {
	t.Parallel()
	d := newFleet(t, nil)
	from := fmt.Sprintf(`"filter": {"states": ["Running"]}, "token": %q`, d.list("").GetWatchToken())
	d.watch(from).gets("+-")
	d.reports(1, flink.Running)
	d.reports(2, flink.Failed)
	d.remove(3, 4)
	w := d.watch(from)
	w.gets("+1-23")
	d.watch(fmt.Sprintf(`"token": %q`, w.token)).gets("+-")

	restarted := newFleet(t, nil)
	restarted.watch(from).gets("*+012345-")
	restarted.watch(from + `, "emptySnapshot": true`).gets("*+-")
	if code := d.watch(`"token": "?"`).end(); code != connect.CodeInvalidArgument {
		t.Errorf("a wrong token: %s", code)
	}
}

func TestATokenBeforeForgottenDeletionsGivesASnapshot(t *testing.T) {
	t.Parallel()
	d := newDesk(t, nil)
	d.fill(1002)
	token := d.list(`"pageSize": 1`).GetWatchToken()
	d.remove(1, 1002)
	d.watch(fmt.Sprintf(`"token": %q`, token)).gets("*+0-")
}

func TestAWatchOfOneJobSeesItComeAndGo(t *testing.T) {
	t.Parallel()
	d := newDesk(t, nil)
	d.fill(1)
	w := d.watch(`"filter": {"name": "job-001"}`)
	w.gets("*+-")
	d.fill(3)
	w.gets("+1-")
	d.remove(0, 3)
	w.gets("+-1")
}

func TestNewFiguresAreAChangeOnlyOnRequest(t *testing.T) {
	t.Parallel()
	var d *desk
	at := flink.Figures{}.At
	d = newFleet(t, func(c *admin.Config) {
		c.Now = func(uid string) (flink.Figures, bool) {
			d.mu.Lock()
			defer d.mu.Unlock()

			return flink.Figures{At: at}, uid == "u002"
		}
	})
	with, without := d.watch(`"figures": true`), d.watch("")
	with.gets("*+012345-")
	without.gets("*+012345-")
	d.mu.Lock()
	at = at.AddDate(2000, 0, 0)
	d.mu.Unlock()
	with.gets("+2-")
	d.reports(4, flink.Failed)
	without.gets("+4-")
}

func TestAReaderThatDoesNotReadSlowsNobody(t *testing.T) {
	t.Parallel()
	d := newFleet(t, nil)
	d.fill(100)
	for n := range 100 { // more than the buffers of a connection hold
		d.change(n, func(j *store.Job) { j.Spec.SQL = strings.Repeat("-", 100<<10) })
	}
	slow := d.watch("")
	if got := slow.next(); !strings.HasPrefix(got, "*+0123") || slow.token != "" {
		t.Fatalf("the first part of the snapshot is %s, with token %q", got, slow.token)
	}
	other := d.watch(`"light": true, "filter": {"states": ["Failed"]}`)
	other.gets("*+-")
	for range 3 {
		d.reports(0, flink.Failed)
		other.gets("+0-")
	}
	for slow.token == "" {
		slow.next()
	}
	slow.gets("+0-")
}

func TestAWatchEndsWithItsCredentialAndWithTheHub(t *testing.T) {
	t.Parallel()
	callers, stopping := new(revocable), make(chan struct{})
	d := newFleet(t, func(c *admin.Config) { c.Callers, c.Stopping = callers, stopping })
	for _, c := range []struct {
		cause func()
		want  connect.Code
	}{{func() { callers.revoked.Store(true) }, connect.CodeUnauthenticated}, {func() { close(stopping) }, connect.CodeUnavailable}} {
		callers.revoked.Store(false)
		w := d.watch("")
		w.gets("*+012345-")
		c.cause()
		if got := w.end(); got != c.want {
			t.Errorf("it ended with %s, want %s", got, c.want)
		}
	}
}

func TestACallerHasAtMostAHundredWatches(t *testing.T) {
	t.Parallel()
	d := newFleet(t, nil)
	var last *watcher
	for range 100 {
		last = d.watch(`"emptySnapshot": true`)
		last.gets("*+-")
	}
	if code := d.watch("").end(); code != connect.CodeResourceExhausted {
		t.Fatalf("one more: %s", code)
	}
	for last.stop(); ; {
		if _, err := d.watch("").stream.Receive(); connect.CodeOf(err) != connect.CodeResourceExhausted {
			return
		}
	}
}
