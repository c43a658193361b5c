package presence

import "time"

// How long an agent is silent until something follows.
const (
	JobsWarnAfter     = 10 * time.Second // without a connection; a healthy agent connects again sooner
	MayFailOverAfter  = 30 * time.Second // with a connection; a healthy agent speaks more often
	StatusIsLiveFor   = time.Minute
	GetsNoJobsAfter   = time.Minute
	WebhooksTellAfter = ReconnectsWithin
	// ReconnectsWithin is what a healthy agent may need: an attempt hangs for up to 30 s, and it waits up to a minute before the next.
	ReconnectsWithin = 90 * time.Second

	lateFrame = 5 * time.Second
)

// Agent is what the hub has heard of a cluster's agent, at one moment.
type Agent struct {
	Up              bool
	LastSeen        time.Time // zero: not since the hub started
	HubStarted, Now time.Time
}

// Quiet is the time since its last frame.
func (a Agent) Quiet() time.Duration { return a.Now.Sub(a.LastSeen) }

// WasHeard reports whether it has connected since the hub started.
func (a Agent) WasHeard() bool { return !a.LastSeen.IsZero() }

// IsLive reports whether its statuses are those of now.
func (a Agent) IsLive() bool { return a.Up && a.Quiet() <= StatusIsLiveFor }

// IsMissed reports whether an agent that is not live could have connected for this long.
func (a Agent) IsMissed(joinedAt time.Time, after time.Duration) bool {
	return min(a.Quiet(), a.Now.Sub(a.HubStarted), a.Now.Sub(joinedAt)) >= after
}

// ExpectedFor is how much longer an agent may need for its first connection to this hub; 0: it has connected, or is overdue.
func (a Agent) ExpectedFor() time.Duration {
	if a.WasHeard() {
		return 0
	}
	return max(ReconnectsWithin-a.Now.Sub(a.HubStarted), 0)
}

// GetsNoJobs reports whether it has been away for too long to be given anything new.
func (a Agent) GetsNoJobs() bool { return !a.Up && a.ExpectedFor() == 0 && a.Quiet() > GetsNoJobsAfter }

// IsSpeaking reports whether it is too early for a person to say that its cluster is down.
func (a Agent) IsSpeaking() bool { return a.Up && a.Quiet() < MayFailOverAfter }

// Silence is what an automatic failover counts; 0: it is connected, or may be about to. saved is the start of a silence that an
// earlier life of the hub has seen, or zero.
func (a Agent) Silence(saved time.Time) time.Duration {
	switch {
	case a.Up && (!a.WasHeard() || a.Quiet() < MayFailOverAfter+lateFrame), a.ExpectedFor() > 0:
		return 0
	case a.WasHeard():
		return max(a.Quiet(), time.Nanosecond)
	case saved.IsZero():
		return a.Now.Sub(a.HubStarted)
	}
	return max(a.Now.Sub(saved), a.Now.Sub(a.HubStarted))
}

// HasEnded reports whether it was heard of after the start of a saved silence.
func (a Agent) HasEnded(saved time.Time) bool {
	return !saved.IsZero() && a.LastSeen.Sub(saved) >= MayFailOverAfter
}
