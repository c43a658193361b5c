package session

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/internal/feed"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
	agentv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/agent/v1"
)

// stream is one welcomed stream on a connection of its own. A receiver and a sender goroutine live in it; nothing
// outlives it.
type stream struct {
	c       *Client
	conn    *grpc.ClientConn
	rpc     grpc.BidiStreamingClient[agentv1.SyncRequest, agentv1.SyncResponse]
	ctx     context.Context // the stream's own
	cancel  context.CancelCauseFunc
	session string
	epoch   feed.Epoch
	beats   bool // the hub sends heartbeats

	silence *time.Timer // ends the stream when no Tock comes
	wg      sync.WaitGroup
	done    chan struct{}
	err     error // why it ended; set before done is closed

	recordings chan recording // from the receiver to finishRecordings; nil: the receiver waits for the store

	acks acks
	out  outbox
}

// open dials, greets and waits for the welcome. In a hurry it looks for the successor of a leader.
func (c *Client) open(ctx context.Context, hurry bool) (_ *stream, err error) {
	var conn *grpc.ClientConn
	within := hurryWelcome
	if hurry {
		conn = c.race(ctx, c.takeover.until)
	}
	if conn == nil {
		within = welcomeAfter
		if conn, err = c.dial(); err != nil {
			return nil, fmt.Errorf("dial hub: %w", err)
		}
	}
	sctx, cancel := context.WithCancelCause(ctx)
	s := &stream{c: c, conn: conn, ctx: sctx, cancel: cancel, done: make(chan struct{})}
	late := time.AfterFunc(within, func() { cancel(errNotWelcome) })
	err = s.greet(func() { late.Reset(welcomeAfter) })
	if !late.Stop() && err == nil {
		err = errNotWelcome
	}
	if err != nil {
		if cause := context.Cause(sctx); cause != nil {
			err = cause
		}
		cancel(err)
		_ = conn.Close()

		return nil, err
	}

	return s, nil
}

func (c *Client) dial(more ...grpc.DialOption) (*grpc.ClientConn, error) {
	target := "dns:///" + c.cfg.Address
	opts := []grpc.DialOption{
		grpc.WithTransportCredentials(trustRecorder{c.cfg.Credentials, &c.refusedHub}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{
			Time: feed.PingEvery, Timeout: feed.PingTimeout, PermitWithoutStream: true,
		}),
		grpc.WithReadBufferSize(0),
		grpc.WithStaticStreamWindowSize(feed.StreamWindow),
		grpc.WithStaticConnWindowSize(feed.ConnWindow),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(feed.MaxMessage), grpc.MaxCallSendMsgSize(feed.MaxMessage)),
		grpc.WithDisableServiceConfig(),
		grpc.WithDisableRetry(),
		grpc.WithIdleTimeout(0),
		grpc.WithUserAgent("waterwheel-agent/" + c.cfg.AgentVersion),
	}
	if c.cfg.DialContext != nil {
		target = "passthrough:///" + c.cfg.Address
		opts = append(opts, grpc.WithContextDialer(c.cfg.DialContext))
	}

	return grpc.NewClient(target, append(opts, more...)...)
}

// greet says Hello and takes the Welcome. A writer older than one already seen is refused here. progress is called whenever the
// hub has taken a part of an offer.
func (s *stream) greet(progress func()) error {
	rpc, err := agentv1.NewSyncServiceClient(s.conn).Sync(s.ctx)
	if err != nil {
		return err
	}
	s.rpc = rpc
	st := s.c.cfg.Store.Standing()
	hello := agentv1.Hello_builder{
		Version: feed.ProtocolVersion, Features: feed.LooksAgain | feed.Replays | feed.Seeks | feed.InputPasts | feed.Histories | feed.KeepsHeads | feed.LeavesOutUnused | feed.Fallbacks | feed.IgnoresSpelling | feed.Heartbeats | feed.Failures | feed.SeparateChecks | feed.RescalesInPlace | feed.Rollouts | feed.Rehearsals | feed.RehearsalFiles | feed.PlainExports,
		AgentVersion: s.c.cfg.AgentVersion, SiteUid: st.SiteUID,
		InstanceId: s.c.instance, SessionNonce: nonce(), Cursor: cursorToProto(st.Cursor),
		MaxEpochNumber: st.MaxEpoch, Root: st.Root[:], Count: int32(min(st.Count, 1<<30)), Health: s.c.cfg.health(),
	}.Build()
	if s.c.cfg.Fences {
		hello.SetFeatures(hello.GetFeatures() | feed.Fences)
	}
	if s.c.cfg.Uploads {
		hello.SetFeatures(hello.GetFeatures() | feed.Uploads)
	}
	if s.c.cfg.Answer != nil {
		hello.SetFeatures(hello.GetFeatures() | feed.Calls)
	}
	if s.c.cfg.LiveRows != nil {
		hello.SetFeatures(hello.GetFeatures() | feed.Offers)
	}
	if s.c.cfg.Receipt != nil {
		hello.SetReceipt(s.c.cfg.Receipt())
	}
	s.c.cfg.censoring().censor(hello)
	if err := rpc.Send(agentv1.SyncRequest_builder{Hello: hello}.Build()); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	m, err := rpc.Recv() // has the status if the stream is over already
	if err == nil && m.GetWelcome().GetMode() == agentv1.Mode_MODE_COMPARE && s.c.cfg.LiveRows != nil {
		m, err = s.offer(progress)
	}
	if err != nil {
		return err
	}
	w := m.GetWelcome()
	if w == nil || w.GetMode() != agentv1.Mode_MODE_RESUME {
		return fmt.Errorf("%w: answer to Hello is frame %d in mode %s", errBadFrame, m.WhichFrame(), w.GetMode())
	}
	// The ack of a row that was refused may have been lost: the refusals are said again.
	if nacks := s.c.cfg.Store.Rejected(); len(nacks) > 0 {
		s.acks.nacks, s.acks.since = nacks, time.Now()
		s.c.comesAgain(nacks)
		if w.GetFeatures()&feed.LooksAgain == 0 {
			s.acks.cursor = st.Cursor // a hub of before wants one; it could be that of a frame which is on its way
		}
	}
	s.beats = w.GetFeatures()&feed.Heartbeats != 0
	s.session, s.epoch = w.GetSession(), epochFromProto(w.GetEpoch())
	if _, err := s.c.cfg.Store.Record(s.ctx, feed.Frame{Epoch: s.epoch}); err != nil {
		return fmt.Errorf("save the hub's epoch: %w", err)
	}

	return nil
}

// start runs the stream's goroutines. The stream ends when one of them fails, or with stop.
func (s *stream) start() {
	s.c.connected(s)
	s.out = newOutbox(s.c)
	s.silence = time.AfterFunc(feed.DeadAfter*feed.TickEvery+feed.TickEvery/3, func() { s.cancel(errSilent) })
	patience := s.c.takeover.patience
	if s.c.cfg.RecordRows != nil {
		s.recordings = make(chan recording, maxRecording)
		s.wg.Go(s.finishRecordings)
	}
	s.wg.Go(func() { s.cancel(s.receive(patience)) })
	s.wg.Go(func() { s.cancel(s.transmit()) })
	go func() {
		s.wg.Wait()
		s.silence.Stop()
		s.err = context.Cause(s.ctx)
		_ = s.conn.Close()
		close(s.done)
	}()
}

// stop ends the stream for a reason of our own.
func (s *stream) stop(cause error) { s.cancel(cause) }

// wait returns why the stream ended, when everything of it has.
func (s *stream) wait() error {
	<-s.done

	return s.err
}

// send is called by the sender alone. When the stream is over it waits for the receiver to read why.
func (s *stream) send(m *agentv1.SyncRequest) error {
	s.c.cfg.censoring().censor(m)
	err := s.rpc.Send(m)
	if errors.Is(err, io.EOF) {
		<-s.ctx.Done()

		return context.Cause(s.ctx)
	}

	return err
}

// next waits for a frame. Only that wait counts as the hub's silence, not the time that recording takes.
func (s *stream) next(patience time.Duration) (*agentv1.SyncResponse, error) {
	if s.beats {
		defer time.AfterFunc(patience, func() { s.cancel(errSilent) }).Stop()
	}

	return s.rpc.Recv()
}

// receive is the receiver: it records, and never sends.
func (s *stream) receive(patience time.Duration) error {
	if s.recordings != nil {
		defer close(s.recordings)
	}
	for {
		m, err := s.next(patience)
		if err != nil {
			return err
		}
		s.c.heard()
		switch frame := m.WhichFrame(); frame {
		case agentv1.SyncResponse_Delta_case:
			err = s.record(m.GetDelta(), proto.Size(m))
		case agentv1.SyncResponse_Tock_case:
			err = s.tock(m.GetTock())
		case agentv1.SyncResponse_Call_case:
			s.c.called(m.GetCall())
		default:
			err = fmt.Errorf("%w: %d", errBadFrame, frame)
		}
		if err != nil {
			return err
		}
	}
}

// record makes a Delta durable, then has it acked, then wakes the planner.
func (s *stream) record(d *agentv1.Delta, size int) error {
	f := frameFromProto(d)
	if s.recordings != nil {
		s.recordings <- recording{epoch: f.Epoch, cursor: f.Cursor, size: size, wait: s.c.cfg.RecordRows(s.ctx, f, s.c.cfg.Wake)}

		return nil
	}
	got, err := s.c.cfg.Store.Record(s.ctx, f)
	if err != nil {
		return fmt.Errorf("record delta to revision %d: %w", d.GetToRevision(), err)
	}
	s.recorded(f.Cursor, got, size)
	if len(got.Changed) > 0 {
		s.c.cfg.Wake(got.Changed)
	}

	return nil
}

// recorded has a frame acked that is durable with its cursor.
func (s *stream) recorded(cursor feed.Cursor, got feed.Recorded, size int) {
	// The store's cursor may be ahead of this stream's, while a certificate is rotated: only what came here is acked here.
	s.acks.add(cursor, got, size, time.Now())
	s.c.look()
	if len(got.Nacks) > 0 {
		s.c.log.Info("rows refused", telemetry.KeyRows, len(got.Nacks), telemetry.KeyUID, got.Nacks[0].UID,
			"why", got.Nacks[0].Text)
	}
	s.c.comesAgain(got.Nacks)
	if s.c.cfg.Metrics != nil {
		s.c.cfg.Metrics.RecordedRows.Set(float64(s.c.cfg.Store.Standing().Count))
	}
}

// tock settles what the hub acked. What cannot be settled, as where the place does not let a record go, is handed in again by
// the next stream, soon.
func (s *stream) tock(t *agentv1.Tock) error {
	if n := t.GetEpoch().GetNumber(); n < s.epoch.Number {
		return fmt.Errorf("tock of epoch %d in a session of epoch %d: %w", n, s.epoch.Number, feed.ErrFenced)
	}
	s.silence.Reset(feed.DeadAfter*feed.TickEvery + feed.TickEvery/3)
	if receipt := t.GetReceipt(); len(receipt) > 0 && s.c.cfg.KeepReceipt != nil {
		if err := s.c.cfg.KeepReceipt(receipt); err != nil {
			s.c.log.Warn("the hub's record of this cluster cannot be saved yet", telemetry.Err(err))
			signal(s.c.local) // the next stream brings it again
		}
	}
	switch done := s.out.acked(t.GetReportAck()); {
	case len(done) == 0:
	case s.recordings != nil:
		s.wg.Go(func() { s.settle(done) })
	default:
		s.settle(done)
	}

	return nil
}

func (s *stream) settle(done []feed.Report) {
	forgotten, err := s.c.cfg.Store.Settle(s.ctx, done)
	if err != nil {
		s.c.log.Info("acknowledged reports cannot be removed yet", telemetry.Err(err))
		signal(s.c.local)
	}
	s.c.forget(forgotten)
}
