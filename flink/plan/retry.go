package plan

import "time"

// Bounds of the wait until a version is tried again that was refused for a cause that can pass.
const (
	retryFirst = time.Minute
	retryMost  = 30 * time.Minute
)

// retryLater has the version that was just refused tried again, each time after twice the wait.
func (p *ledger) retryLater() {
	p.m.Retries++
	p.m.Refused.Beside = p.m.Current == nil || p.m.Current.Run != p.m.Refused.Run
	p.m.Refused.RetryAt = p.now.Add(backoff(p.m.Retries, retryFirst, retryMost))
}

// retryAt is when the refused version is tried again; zero: not by itself. One from which the job returned is not: another try
// would stop a run that works.
func (p *facts) retryAt() time.Time {
	c, f := p.m.Current, p.m.Refused
	if c == nil || !f.Beside && (c.Run != f.Run || live(c)) || p.returns() {
		return time.Time{}
	}
	return f.RetryAt
}

// retryDue reports whether that time has come. An edit waits for a run beside which it can be checked.
func (p *facts) retryDue() bool {
	at, c := p.retryAt(), p.m.Current
	return !at.IsZero() && !p.now.Before(at) && !p.suspend() && (!p.m.Refused.Beside || live(c) && c.Phase == PhaseProven)
}
