package session

import (
	"context"
	"errors"

	"github.com/waterwheel-io/waterwheel/hub/store"
)

// findsLosses reports whether clusters can become unconfirmed while the hub runs.
func (s *Server) findsLosses() bool {
	return s.cfg.Recovery != nil && s.cfg.Recovery.CursorIsAhead != nil
}

// reportLoss tells the hub of a cursor that is not in its history, if that is news. A loss always lies before the hub's start, so
// only a cluster's first stream since then counts. That also limits what an agent can do with a cursor that it made up.
func (s *Server) reportLoss(ctx context.Context, c store.Cluster, g greeting) error {
	_, connectedBefore := s.Features(c.UID)
	alreadyKnown := c.Recovery.Unconfirmed || c.Recovery.Cursor == cursorText(g.Cursor)
	if !s.findsLosses() || connectedBefore || alreadyKnown {
		return nil
	}
	if err := s.cfg.Recovery.CursorIsAhead(ctx, c.UID); err != nil {
		return unavailable("record that the hub has lost changes", err)
	}

	return nil
}

// stillConfirmed ends a stream whose cluster has become unconfirmed. The next one begins with the agent's offer.
func (sn *session) stillConfirmed() error {
	if !sn.srv.findsLosses() {
		return nil
	}
	if c, _ := sn.srv.cfg.Store.View().Cluster(sn.peer.ClusterUID); c.Recovery.Unconfirmed {
		return unavailable("continue the stream", errors.New("the hub has lost changes, and asks for the cluster's jobs on the next one"))
	}

	return nil
}
