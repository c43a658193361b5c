package hub

import (
	"context"
	"errors"

	"github.com/waterwheel-io/waterwheel/hub/ca"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/session"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

// recovery joins the parts that repair a hub which has lost changes.
func (h *Hub) recovery(desired *jobs.Service) *session.Recovery {
	desired.Signed, desired.Decode = h.mac.signed, wire.OrderFromBytes
	h.members.SignReceipt, h.members.ReceiptIsAhead = h.mac.receipt, h.agentIsAhead

	return &session.Recovery{
		Readmit: func(ctx context.Context, p session.Peer, receipt []byte) error {
			return h.members.Readmit(ctx, p.ClusterUID, receipt, p.Serial, p.NotAfter)
		},
		Offered: desired.Offered, Receipt: h.members.Receipt, CursorIsAhead: h.cursorIsAhead,
		Confirm: func(ctx context.Context, clusterUID string, offered func(string) bool, maxEpoch int64, cursor string) error {
			err := desired.Confirm(ctx, clusterUID, jobs.Confirmation{Offered: offered, MaxEpoch: maxEpoch, Cursor: cursor})
			if err == nil {
				h.logUnclearJobs(clusterUID)
			}

			return err
		},
	}
}

// logUnclearJobs tells of the jobs that a cluster which has just confirmed did not have as the hub has them.
func (h *Hub) logUnclearJobs(clusterUID string) {
	view := h.store.View()
	cluster, _ := view.Cluster(clusterUID)
	unclear := len(cluster.Recovery.Unverified)
	for _, uid := range view.JobsOf(clusterUID) {
		if job, _ := view.Job(uid); job.Unclear != "" {
			unclear++
		}
	}
	if unclear > 0 {
		h.log.Warn("jobs are unclear after a loss of changes, and get no orders until a person settles them: run `waterwheel recover`",
			telemetry.KeyCluster, cluster.Name, "jobs", unclear)
	}
}

// mayConnect lets a cluster finish the handshake that has this hub's certificate and no record: it joined after the backup. No
// method serves it before it has shown its receipt.
func (h *Hub) mayConnect(p identity.Peer) error {
	if err := h.members.Check(p); !errors.Is(err, ca.ErrNotFound) {
		return err
	}

	return nil
}
