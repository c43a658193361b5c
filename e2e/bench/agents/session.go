package agents

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"google.golang.org/grpc"

	"github.com/waterwheel-io/waterwheel/e2e/bench/stream"
	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// session is one stream of an agent.
type session struct {
	agent    *Agent
	rpc      grpc.ClientStream
	welcomed bool

	mu      sync.Mutex // guards what follows, and sending
	unacked int        // bytes
	late    *time.Timer
	reports int64 // sent
	taken   int64 // reports that the hub has taken
	synced  bool
}

// serve is the stream from Hello to its end.
func (s *session) serve(ctx context.Context) error {
	var f stream.Frame
	if err := s.rpc.SendMsg(s.agent.hello()); err != nil {
		return s.rpc.RecvMsg(&f) // which says why
	}
	if err := s.rpc.RecvMsg(&f); err != nil {
		return err
	}
	if f.Kind != stream.Welcome {
		return fmt.Errorf("got frame %d, want a Welcome", f.Kind)
	}
	hub := f.Epoch
	s.welcomed = true
	s.begin()
	defer s.end()
	if cursor, _ := s.agent.records.position(); cursor.EpochID == hub.ID {
		s.sync()
	}
	tick := time.AfterFunc(rand.N(feed.TickEvery), func() { s.ticks(ctx) })
	defer tick.Stop()
	for {
		if err := s.rpc.RecvMsg(&f); err != nil {
			return err
		}
		switch f.Kind {
		case stream.Welcome:
			return errors.New("got a second Welcome")
		case stream.Delta:
			after := s.agent.records.take(&f)
			if err := s.recorded(f.Size); err != nil {
				return err
			}
			if len(f.Rows) > 0 {
				s.agent.fleet.Told.Add(len(f.Rows), after...)
			}
			if f.Epoch.ID == hub.ID {
				s.sync()
			}
		case stream.Tock:
			s.mu.Lock()
			s.taken = f.ReportAck
			s.mu.Unlock()
		}
	}
}

func (s *session) begin() {
	s.agent.fleet.streams.Add(1)
	s.agent.mu.Lock()
	defer s.agent.mu.Unlock()
	s.agent.conn = s
}

func (s *session) end() {
	s.agent.mu.Lock()
	s.agent.conn = nil
	s.agent.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.late != nil {
		s.late.Stop()
	}
	if s.synced {
		s.agent.fleet.inSync.Add(-1)
	}
	s.agent.fleet.streams.Add(-1)
}

// sync notes that the agent has the rows of the hub's present epoch.
func (s *session) sync() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.synced {
		s.synced = true
		s.agent.fleet.inSync.Add(1)
	}
}

// recorded has the rows of a frame acked: at once when they are many, else soon, with those that follow.
func (s *session) recorded(size int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unacked += size
	if s.unacked >= feed.FrameTarget {
		return s.ack()
	}
	if s.late == nil {
		s.late = time.AfterFunc(AckAfter, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			_ = s.ack() // the receiver sees why
		})
	}
	return nil
}

// ack is for who holds mu.
func (s *session) ack() error {
	if s.late != nil {
		s.late.Stop()
		s.late = nil
	}
	if s.unacked == 0 {
		return nil
	}
	s.unacked = 0
	cursor, _ := s.agent.records.position()
	return s.rpc.SendMsg(stream.Ack(cursor))
}

// ticks sends a Tick as often as the product's agent does.
func (s *session) ticks(ctx context.Context) {
	if ctx.Err() == nil && s.tick() == nil {
		time.AfterFunc(feed.TickEvery-rand.N(feed.TickEvery/10), func() { s.ticks(ctx) })
	}
}

func (s *session) tick() error {
	cursor, _ := s.agent.records.position()
	root, _ := s.agent.records.digest()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rpc.SendMsg(stream.Tick(1, cursor, root))
}

var errNoStream = errors.New("the agent has no stream")

// session is the present one.
func (a *Agent) session() (*session, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.conn == nil {
		return nil, errNoStream
	}
	return a.conn, nil
}

// Report sends encoded statuses, one Report for each element.
func (a *Agent) Report(frames [][]byte) error {
	s, err := a.session()
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, statuses := range frames {
		s.reports++
		if err := s.rpc.SendMsg(stream.Report(s.reports, statuses)); err != nil {
			return err
		}
	}
	return nil
}

// AskTaken asks the hub which reports it has taken.
func (a *Agent) AskTaken() error {
	s, err := a.session()
	if err != nil {
		return err
	}
	return s.tick()
}

// Taken tells whether the hub has said that it took all reports.
func (a *Agent) Taken() bool {
	s, err := a.session()
	if err != nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.taken >= s.reports
}
