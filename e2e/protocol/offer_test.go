package protocol

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	hubsession "github.com/waterwheel-io/waterwheel/hub/session"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// restartRestored starts the hub as one that was restored and takes offers. It counts the confirmations.
func (w *world) restartRestored(cluster string) *atomic.Int32 {
	var confirmed atomic.Int32
	w.recovery = &hubsession.Recovery{
		Readmit: func(context.Context, hubsession.Peer, []byte) error { return nil },
		Offered: func(context.Context, string, []store.FeedRow) error { return nil },
		Confirm: func(context.Context, string, func(string) bool, int64, string) error {
			confirmed.Add(1)

			return nil
		},
	}
	w.write(func(tx *store.Txn) {
		c, _ := tx.Cluster(cluster)
		c.Recovery.Unconfirmed = true
		tx.PutCluster(c)
	})
	w.stopHub()
	w.startHub(false)

	return &confirmed
}

func TestAWrongOfferEndsTheStreamAndConfirmsNothing(t *testing.T) {
	offer := func(rows ...agentv1.Row_builder) agentv1.SyncRequest_builder {
		var o agentv1.Offer_builder
		for _, r := range rows {
			o.Rows = append(o.Rows, r.Build())
		}

		return agentv1.SyncRequest_builder{Offer: o.Build()}
	}
	type row = agentv1.Row_builder
	for name, frames := range map[string][]agentv1.SyncRequest_builder{
		"silence":           nil,
		"another frame":     {{Tick: &agentv1.Tick{}}},
		"no rows, not last": {offer()},
		"no uid":            {offer(row{})},
		"a long uid":        {offer(row{Uid: strings.Repeat("x", 65)})},
		"a tombstone":       {offer(row{Uid: "a", Deleted: true})},
		"a row twice":       {offer(row{Uid: "a"}), offer(row{Uid: "a"})},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T) {
				w := begin(t, "eu-1")
				defer w.end()
				confirmed := w.restartRestored("eu-1")
				r := w.raw("eu-1")
				defer r.cancel()
				r.send(hello("i", func(h *agentv1.Hello) { h.SetFeatures(feed.Offers) }))
				if m := r.recv(); m.GetWelcome().GetMode() != agentv1.Mode_MODE_COMPARE {
					t.Fatalf("answer to Hello = %v", m)
				}
				for _, f := range frames {
					r.send(f)
				}
				if r.ended(codes.InvalidArgument, badFrame); confirmed.Load() > 0 {
					t.Error("the cluster was confirmed")
				}
			})
		})
	}
}

func TestAnAgentThatCannotOfferIsConfirmedIfItHasNothingThatTheHubLost(t *testing.T) {
	bubble(t, func(t *testing.T) {
		w := begin(t, "eu-1")
		defer w.end()
		a := w.start("eu-1")
		w.order("eu-1", uid(0), 1, 1)
		settle()
		confirmed := w.restartRestored("eu-1")
		pass(2 * time.Minute)
		if !w.server.Live("eu-1").Up || confirmed.Load() != 1 {
			t.Errorf("live = %+v, confirmed %d times", w.server.Live("eu-1"), confirmed.Load())
		}
		w.agree(a)
	})
}

func TestAnAgentThatCannotOfferWhatTheHubLostIsRefused(t *testing.T) {
	bubble(t, func(t *testing.T) {
		w := begin(t, "eu-1")
		defer w.end()
		confirmed := w.restartRestored("eu-1")
		r := w.raw("eu-1")
		defer r.cancel()
		r.send(hello("i", func(h *agentv1.Hello) { h.SetCursor(agentv1.Cursor_builder{EpochId: "lost", Revision: 9}.Build()) }))
		if st := r.ended(codes.Unimplemented, comparison); !strings.Contains(st.Message(), "upgrade the agent") || confirmed.Load() > 0 {
			t.Errorf("%s; confirmed %d times", st.Message(), confirmed.Load())
		}
	})
}
