package protocol

import (
	"crypto/sha256"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/disk"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// forget has the record of a job gone while no agent acts, as by a person who deletes its FlinkJob. The place in the stream stays.
func (a *agent) forget(uid string) {
	a.w.t.Helper()
	ctx := a.w.t.Context()
	s, err := disk.Open(a.path, disk.Options{Decode: wire.OrderFromBytes})
	if err != nil {
		a.w.t.Fatal(err)
	}
	epoch := feed.Epoch{Number: s.Standing().MaxEpoch, ID: "by hand"}
	_, err = s.Record(ctx, feed.Frame{Epoch: epoch, Rows: []feed.Row{{
		UID: uid, Version: feed.Version{EpochNumber: epoch.Number, Revision: 1 << 40}, Kind: feed.KindJob, Deleted: true,
	}}})
	err = errors.Join(err, s.Remove(ctx, uid))
	forgotten, settled := s.Settle(ctx, s.Reports())
	if err := errors.Join(err, settled, s.Close()); err != nil || !slices.Contains(forgotten, uid) {
		a.w.t.Fatalf("forgotten %v, %v", forgotten, err)
	}
}

func TestOrdersThatWereLostWhileNoAgentRanComeAgain(t *testing.T) {
	for name, meanwhile := range map[string]func(*world){
		"nothing else changed": func(*world) {},
		"an order changed":     func(w *world) { w.order("eu-1", uid(0), 2, 1) },
		"the hub restarted": func(w *world) {
			w.stopHub()
			w.startHub(false)
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				w := begin(t, "eu-1")
				defer w.end()
				a := w.start("eu-1")
				for i := range 4 {
					w.order("eu-1", uid(i), 1, 1)
				}
				settle()
				w.tombstone("eu-1", uid(3), 1)
				for _, i := range []int{1, 2} {
					w.write(func(tx *store.Txn) { // without it the hub forgets what it was told of it
						tx.PutJob(store.Job{UID: uid(i), Tenant: "default", Name: uid(i), Generation: 1})
					})
					if err := a.client.Report(t.Context(), uid(i), flink.Status{State: flink.Running, Term: 1, Run: 1}); err != nil {
						t.Fatal(err)
					}
				}
				settle()
				a.stop()
				a.wakes()
				a.forget(uid(1))
				a.forget(uid(3))
				meanwhile(w)
				a.start()
				pass(2 * feed.TickEvery)
				settle()
				if woken := a.wakes(); !slices.Contains(woken, uid(1)) || !slices.Contains(woken, uid(3)) || slices.Contains(woken, uid(2)) {
					t.Errorf("woken = %v", woken)
				}
				if rec, ok, err := a.disk.Load(t.Context(), uid(3)); err != nil || !ok || !rec.Order.Deleted {
					t.Errorf("the tombstone = %+v %v %v: what is left of the job would run for ever", rec, ok, err)
				}
				for i, lost := range map[int]bool{1: true, 2: false} {
					if rec, _, err := a.disk.Load(t.Context(), uid(i)); err != nil || rec.Memory.Lost != lost {
						t.Errorf("job %d: what was remembered of it is lost: %v (%v), want %v: it must not begin as a new one", i, rec.Memory.Lost, err, lost)
					}
				}
				if a.generation(uid(1)) != 1 || a.generation(uid(2)) != 1 {
					t.Errorf("generations = %d %d", a.generation(uid(1)), a.generation(uid(2)))
				}
				w.agree(a)
				sent := w.server.Live("eu-1").RowsSent
				pass(time.Hour)
				if n := w.server.Live("eu-1").RowsSent - sent; n != 0 {
					t.Errorf("%d rows were sent although both ends agree", n)
				}
			})
		})
	}
}

// A job may come and go between two Ticks, or after the hub compared it: nothing of it is left that could tell the hub so.
func TestAJobThatIsSoonGoneIsNoDivergence(t *testing.T) {
	for name, lives := range map[string]time.Duration{"a minute": time.Minute, "a moment": time.Second} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				w := begin(t, "eu-1")
				defer w.end()
				a := w.start("eu-1")
				w.order("eu-1", uid(0), 1, 1)
				pass(time.Minute)
				for i := range 5 {
					w.order("eu-1", uid(i+1), 1, 1)
					pass(lives)
					w.tombstone("eu-1", uid(i+1), 1)
					settle()
					a.goAll(t)
					pass(time.Minute)
				}
				w.same(a)
				if live := w.server.Live("eu-1"); live.Divergences != 0 || live.Message != "" {
					t.Errorf("live = %+v", live)
				}
			})
		})
	}
}

// An agent may have orders that no row of this hub makes equal, as of a hub that was lost: they are left alone, told, and
// cost one repair.
func TestOrdersThatTheHubDoesNotKnowAreLeftAndTold(t *testing.T) {
	bubble(t, func(t *testing.T) {
		w := begin(t, "eu-1")
		defer w.end()
		a := w.start("eu-1")
		w.order("eu-1", uid(0), 1, 1)
		settle()
		if _, err := a.disk.Record(t.Context(), feed.Frame{Epoch: feed.Epoch{Number: a.disk.Standing().MaxEpoch, ID: "x"}, Rows: []feed.Row{
			a.foreign(uid(7)),
		}}); err != nil {
			t.Fatal(err)
		}
		pass(10 * time.Minute)
		live := w.server.Live("eu-1")
		if a.generation(uid(7)) != 1 || live.RowsSent > 2 || live.Message == "" {
			t.Errorf("generation %d, live %+v", a.generation(uid(7)), live)
		}
		for range 3 {
			w.net.reset("eu-1")
			pass(2 * time.Minute)
		}
		if again := w.server.Live("eu-1"); again.RowsSent != live.RowsSent || again.Message == "" || a.generation(uid(7)) != 1 {
			t.Errorf("after three more streams: %+v, before %+v", again, live)
		}
		if n := w.counter("waterwheel_hub_divergence_total"); n != 1 {
			t.Errorf("divergence_total = %v, want the one repair", n)
		}
		if err := a.client.Report(t.Context(), uid(7), flink.Status{State: flink.Running, Term: 1}); err != nil {
			t.Fatal(err)
		}
	})
}

// foreign is a row that this hub never wrote.
func (a *agent) foreign(uid string) feed.Row {
	a.w.t.Helper()
	r := a.w.row(a.cluster, uid, 1, 1)
	hash := sha256.Sum256(r.Body)

	return feed.Row{
		UID: uid, Version: feed.Version{EpochNumber: 1, Revision: 1}, Generation: 1, Term: 1, Kind: feed.KindJob,
		Schema: feed.SchemaOrder, Body: r.Body, Hash: hash[:],
	}
}

// What an admin does after a restore from a copy: the cluster is invited again, and with the token its agent begins the
// stream anew.
func TestAfterARestoreAnAgentThatJoinsAnewTakesOrdersAndKeepsWhatIsNewer(t *testing.T) {
	bubble(t, func(t *testing.T) {
		w := begin(t, "eu-1")
		defer w.end()
		w.order("eu-1", uid(0), 1, 1)
		w.order("eu-1", uid(1), 1, 1)
		w.stopHub()
		backup := t.TempDir()
		if err := os.CopyFS(backup, os.DirFS(w.dir)); err != nil {
			t.Fatal(err)
		}
		w.startHub(false)
		a := w.start("eu-1")
		w.order("eu-1", uid(0), 2, 1)
		settle()
		w.stopHub()
		w.dir = backup
		w.startHub(false)
		pass(10 * time.Minute)
		if l := w.server.Live("eu-1"); l.Up || !strings.Contains(l.Message, "--replace") {
			t.Errorf("live = %+v, want what helps", l)
		}
		if err := a.disk.Anew(t.Context()); err != nil {
			t.Fatal(err)
		}
		pass(2 * time.Minute)
		if !w.server.Live("eu-1").Up || a.generation(uid(0)) != 2 || a.generation(uid(1)) != 1 {
			t.Errorf("live = %+v, generations %d and %d", w.server.Live("eu-1"), a.generation(uid(0)), a.generation(uid(1)))
		}
		w.order("eu-1", uid(0), 2, 1) // the lost edit, made again
		settle()
		w.agree(a)
	})
}

// An agent dies after its first order and before its first cursor, or somebody deletes the cursor.
func TestAnAgentWithOrdersAndNoPlaceInTheStreamIsSentAll(t *testing.T) {
	bubble(t, func(t *testing.T) {
		w := begin(t, "eu-1")
		defer w.end()
		w.order("eu-1", uid(0), 1, 1)
		w.tombstone("eu-1", uid(1), 1)
		r := w.raw("eu-1")
		defer r.cancel()
		r.send(hello("i", func(h *agentv1.Hello) { h.SetCount(1) }))
		if m := r.recv(); m.GetWelcome().GetMode() != agentv1.Mode_MODE_RESUME {
			t.Fatalf("answer to Hello = %v", m)
		}
		if rows := r.recv().GetDelta().GetRows(); len(rows) != 2 {
			t.Errorf("rows = %v", rows)
		}
	})
}

func TestAnOrderThatWasRefusedIsTakenByAnAgentThatKnowsBetter(t *testing.T) {
	bubble(t, func(t *testing.T) {
		w := begin(t, "eu-1")
		defer w.end()
		a := w.start("eu-1")
		a.stop()
		a.check = func(o flink.Order) error {
			if o.Generation > 1 {
				return errors.New("not in this version")
			}

			return nil
		}
		a.start()
		w.order("eu-1", uid(0), 1, 1)
		w.order("eu-1", uid(1), 1, 1)
		settle()
		w.order("eu-1", uid(0), 2, 1)
		settle()
		for range 3 { // as long as it is the same agent
			if st, _ := w.store.Status(uid(0)); st.Nack == nil || a.generation(uid(0)) != 1 {
				t.Errorf("nack %+v, generation %d", st.Nack, a.generation(uid(0)))
			}
			a.stop()
			a.start()
			settle()
		}
		if sent := w.server.Live("eu-1").RowsSent; sent != 6 {
			t.Errorf("%d rows were sent, want each once, and the refused one in each stream", sent)
		}
		a.stop()
		a.wakes()
		a.check = nil
		a.start()
		settle()
		if st, _ := w.store.Status(uid(0)); st.Nack != nil || a.generation(uid(0)) != 2 || !slices.Equal(a.wakes(), []string{uid(0)}) {
			t.Errorf("after the upgrade: nack %+v, generation %d", st.Nack, a.generation(uid(0)))
		}
		w.same(a)
	})
}

// The refusals that an agent says again at its Hello are of before the row came again, though the hub may hear them later.
func TestARefusalOfBeforeDoesNotOutliveTheRowThatWasTaken(t *testing.T) {
	bubble(t, func(t *testing.T) {
		w := begin(t, "eu-1")
		defer w.end()
		w.order("eu-1", uid(0), 1, 1)
		order, _ := w.store.View().Order("eu-1", uid(0))
		refusal := []*agentv1.Nack{agentv1.Nack_builder{Uid: uid(0), Code: feed.CodeInvalid, Version: agentv1.Version_builder{
			EpochNumber: order.Version.EpochNumber, Revision: int64(order.Version.Revision),
		}.Build()}.Build()}
		refused := func() bool {
			t.Helper()
			settle()
			st, _ := w.store.Status(uid(0))

			return st.Nack != nil
		}
		greet := func(at *agentv1.Cursor) (*raw, *agentv1.Cursor) {
			t.Helper()
			r := w.raw("eu-1")
			r.send(hello("i", func(h *agentv1.Hello) {
				h.SetFeatures(feed.LooksAgain)
				h.SetCursor(at)
			}))
			r.recv()
			d := r.recv().GetDelta()
			if len(d.GetRows()) != 1 {
				t.Errorf("rows = %v", d.GetRows())
			}

			return r, agentv1.Cursor_builder{EpochId: d.GetEpoch().GetId(), Revision: d.GetToRevision()}.Build()
		}
		r, at := greet(nil)
		defer r.cancel()
		r.send(agentv1.SyncRequest_builder{Ack: agentv1.Ack_builder{Cursor: at, Nacks: refusal}.Build()})
		if !refused() {
			t.Error("the refusal is not kept")
		}
		r, again := greet(at)
		defer r.cancel()
		r.send(agentv1.SyncRequest_builder{Ack: agentv1.Ack_builder{Nacks: refusal}.Build()})
		if !refused() {
			t.Error("what is said again at the Hello took the refusal back")
		}
		r.send(agentv1.SyncRequest_builder{Ack: agentv1.Ack_builder{Cursor: again}.Build()})
		if refused() {
			t.Error("the row was taken, and is told as refused")
		}
	})
}

// An order that the agent's place did not let be put on record comes again soon, for that may have passed.
func TestAnOrderThatCouldNotBePutOnRecordComesAgainSoon(t *testing.T) {
	bubble(t, func(t *testing.T) {
		w := begin(t, "eu-1")
		defer w.end()
		a := w.start("eu-1")
		a.full.Store(true)
		w.order("eu-1", uid(0), 1, 1)
		w.order("eu-1", uid(1), 1, 1)
		pass(5 * time.Minute)
		if st, _ := w.store.Status(uid(0)); st.Nack == nil || st.Nack.Code != feed.CodeUnrecorded {
			t.Errorf("nack = %+v", st.Nack)
		}
		a.full.Store(false)
		pass(2 * time.Minute)
		if st, _ := w.store.Status(uid(0)); st.Nack != nil {
			t.Errorf("nack = %+v, though it could be put on record for two minutes", st.Nack)
		}
		live := w.server.Live("eu-1")
		pass(time.Hour)
		if again := w.server.Live("eu-1"); again.Resumes != live.Resumes || again.RowsSent != live.RowsSent || !again.Up {
			t.Errorf("after an hour of rest: %+v, before %+v", again, live)
		}
	})
}

// A record that may not go ends no stream: all others would have to do without it, too.
func TestAReportThatCannotBeSettledEndsNoStream(t *testing.T) {
	bubble(t, func(t *testing.T) {
		w := begin(t, "eu-1")
		defer w.end()
		a := w.start("eu-1")
		w.order("eu-1", uid(0), 1, 1)
		settle()
		a.full.Store(true)
		if err := a.client.Report(t.Context(), uid(0), flink.Status{State: flink.Failed, Term: 1, Run: 1}); err != nil {
			t.Fatal(err)
		}
		for range 60 {
			pass(5 * time.Second)
			if live := w.server.Live("eu-1"); !live.Up || len(a.disk.Reports()) != 1 {
				t.Fatalf("live = %+v, reports %+v", live, a.disk.Reports())
			}
		}
		if n := w.server.Live("eu-1").Resumes; n > 7 {
			t.Errorf("%d streams in five minutes", n)
		}
		a.full.Store(false)
		pass(2 * time.Minute)
		if left := a.disk.Reports(); len(left) != 0 {
			t.Errorf("left = %+v", left)
		}
	})
}
