package session

import (
	"errors"
	"fmt"
	"io"

	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// offer sends all live rows to a hub that has lost changes, and returns its answer. It changes nothing here.
func (s *stream) offer(progress func()) (*agentv1.SyncResponse, error) {
	rows, err := s.c.cfg.LiveRows(s.ctx)
	if err != nil {
		return nil, fmt.Errorf("read the jobs to offer: %w", err)
	}
	s.c.log.Info("the hub may have lost changes: offering this cluster's jobs", telemetry.KeyRows, len(rows))
	for _, frame := range offerFrames(rows) {
		err := s.rpc.Send(agentv1.SyncRequest_builder{Offer: frame}.Build())
		if errors.Is(err, io.EOF) {
			break // Recv has the reason
		}
		if err != nil {
			return nil, err
		}
		progress()
	}

	return s.rpc.Recv()
}

// offerFrames divides rows into frames. There is always a last one.
func offerFrames(rows []feed.Row) []*agentv1.Offer {
	var (
		frames []*agentv1.Offer
		frame  []*agentv1.Row
		size   int
	)
	for _, r := range rows {
		p := agentv1.Row_builder{
			Uid: r.UID, Version: agentv1.Version_builder{EpochNumber: r.Version.EpochNumber, Revision: r.Version.Revision}.Build(),
			Generation: r.Generation, Term: r.Term, Kind: agentv1.RowKind(r.Kind), Hash: r.Hash, Body: r.Body, Mac: r.MAC, Schema: r.Schema,
		}.Build()
		if len(frame) > 0 && size+proto.Size(p) > feed.FrameTarget {
			frames, frame, size = append(frames, agentv1.Offer_builder{Rows: frame}.Build()), nil, 0
		}
		frame, size = append(frame, p), size+proto.Size(p)
	}

	return append(frames, agentv1.Offer_builder{Rows: frame, Last: true}.Build())
}
