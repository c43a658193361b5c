package session

import (
	"time"

	"github.com/waterwheel-io/waterwheel/internal/feed"
)

// catchUp is how long a new stream is given to deliver the orders that changed meanwhile.
const catchUp = 5 * time.Second

// CutOff is the time after which the hub cannot have heard from the agent, if the agent's orders may be out of date.
// It is zero while they are up to date.
func (s State) CutOff(now time.Time) time.Time {
	switch connected := s.State == Connected; {
	case connected && now.Sub(s.Since) >= catchUp && now.Sub(s.LastHeard) <= feed.TickEvery+catchUp:
		return time.Time{}
	case connected: // the stream is new or silent, but reports may arrive
		return now
	}
	return s.Down
}
