package session

import (
	"context"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// Recovery repairs a hub that has lost changes, from what its agents have.
type Recovery struct {
	// Readmit restores the record of a cluster from the receipt that its agent shows, if the hub lost that record.
	Readmit func(ctx context.Context, p Peer, receipt []byte) error
	// Receipt is the signed record of a cluster as it is now; nil: agents get theirs only with a certificate.
	Receipt func(clusterUID string) []byte
	// CursorIsAhead is told of an agent that has changes which the hub did not know to have lost; nil: nobody is.
	CursorIsAhead func(ctx context.Context, clusterUID string) error
	// Offered takes some of the live rows of an agent. Nothing in them is checked yet but their size.
	Offered func(ctx context.Context, clusterUID string, rows []store.FeedRow) error
	// Confirm ends an offer. offered tells whether the agent has a job; maxEpoch and cursor are those of its Hello.
	Confirm func(ctx context.Context, clusterUID string, offered func(uid string) bool, maxEpoch int64, cursor string) error
}

// Limits of an offer.
const (
	maxOffered  = 200_000 // rows
	maxUID      = 64      // bytes
	offerWithin = time.Minute
)

// cursorText is a cursor as the hub saves it with a cluster.
func cursorText(c feed.Cursor) string { return fmt.Sprintf("%s/%d", c.EpochID, c.Revision) }

// readmit lets in a cluster that joined after the backup which the hub was restored from.
func (s *Server) readmit(ctx context.Context, p Peer, h *agentv1.Hello) error {
	if s.cfg.Recovery == nil {
		return nil
	}
	if err := s.cfg.Recovery.Readmit(ctx, p, h.GetReceipt()); err != nil {
		return unavailable("restore the cluster's record", err)
	}
	if _, known := s.cfg.Store.View().Cluster(p.ClusterUID); !known {
		return refuse(codes.PermissionDenied, agentv1.RefusalReason_REFUSAL_REASON_BANNED,
			"this hub does not know this cluster, for example after a restore from an older backup. Its jobs keep running. "+
				"Run `waterwheel get clusters -o wide` at the hub: if no other cluster has its name, invite it again")
	}

	return s.allowed(p)
}

// confirm has the hub and the agent agree on the cluster's jobs before any row is sent, where the hub may have lost changes.
func (sn *session) confirm() error {
	recovery, cluster := sn.srv.cfg.Recovery, sn.peer.ClusterUID
	has := func(string) bool { return true }
	switch sn.begins {
	case offer:
		offered, err := sn.takeOffer()
		if err != nil {
			return err
		}
		has = func(uid string) bool { return offered[uid] }
		sn.srv.log.Info("the agent offered its jobs", telemetry.KeyCluster, cluster, telemetry.KeyRows, len(offered))
	case confirmUnseen:
	default:
		return nil
	}
	if err := recovery.Confirm(sn.ctx, cluster, has, sn.hello.GetMaxEpochNumber(), cursorText(cursorOf(sn.hello))); err != nil {
		return unavailable("confirm the cluster's jobs", err)
	}

	return nil
}

// takeOffer asks for the agent's rows and hands them on, a frame at a time. It returns their uids.
func (sn *session) takeOffer() (map[string]bool, error) {
	ask := agentv1.Welcome_builder{Session: sn.id, Mode: agentv1.Mode_MODE_COMPARE}.Build()
	if err := sn.rpc.Send(agentv1.SyncResponse_builder{Welcome: ask}.Build()); err != nil {
		return nil, err
	}
	offered := map[string]bool{}
	for {
		m, err := sn.srv.next(sn.ctx, sn.rpc, "Offer", offerWithin)
		if err != nil {
			return nil, err
		}
		o := m.GetOffer()
		if o == nil || len(o.GetRows()) == 0 && !o.GetLast() {
			return nil, badFrame("frame %d in the place of an Offer with rows", m.WhichFrame())
		}
		rows, err := offeredRows(o, offered)
		if err != nil {
			return nil, err
		}
		if err := sn.srv.allowed(sn.peer); err != nil {
			return nil, err
		}
		if err := sn.srv.cfg.Recovery.Offered(sn.ctx, sn.peer.ClusterUID, rows); err != nil {
			return nil, unavailable("take the offered jobs", err)
		}
		if o.GetLast() {
			return offered, nil
		}
	}
}

// offeredRows reads the rows of a frame, and adds their uids to those offered so far.
func offeredRows(o *agentv1.Offer, offered map[string]bool) ([]store.FeedRow, error) {
	var rows []store.FeedRow
	for _, r := range o.GetRows() {
		switch uid := r.GetUid(); {
		case uid == "" || len(uid) > maxUID:
			return nil, badFrame("an offered row has a uid of %d bytes, want 1 to %d", len(uid), maxUID)
		case offered[uid]:
			return nil, badFrame("row %q is offered twice", uid)
		case len(offered) >= maxOffered:
			return nil, badFrame("an offer of more than %d rows", maxOffered)
		case r.GetDeleted():
			return nil, badFrame("offered row %q is a tombstone", uid)
		}
		offered[r.GetUid()] = true
		rows = append(rows, store.FeedRow{
			UID: r.GetUid(), Version: store.Version{EpochNumber: r.GetVersion().GetEpochNumber(), Revision: store.Revision(r.GetVersion().GetRevision())},
			Generation: r.GetGeneration(), Term: r.GetTerm(), Hash: r.GetHash(), Body: r.GetBody(), MAC: r.GetMac(), Schema: r.GetSchema(),
		})
	}

	return rows, nil
}

func cursorOf(h *agentv1.Hello) feed.Cursor {
	return feed.Cursor{EpochID: h.GetCursor().GetEpochId(), Revision: h.GetCursor().GetRevision()}
}
