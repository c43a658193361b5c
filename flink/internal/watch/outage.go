package watch

import "time"

// Outage is for how long the job last did not work because of a change.
type Outage struct {
	Since time.Time     `json:",omitzero"` // when a run was stopped for the change that is under way
	Took  time.Duration // of the last change that went well; 0: not known
}

// Down is o after a run is stopped, which may be for a change.
func (o Outage) Down(now time.Time) Outage {
	if o.Since.IsZero() {
		o.Since = now
	}
	return o
}

// Back is o after a run has begun to work at some time.
func (o Outage) Back(at time.Time) Outage {
	if !o.Since.IsZero() && at.After(o.Since) {
		return Outage{Took: at.Sub(o.Since)}
	}
	return Outage{Took: o.Took}
}
