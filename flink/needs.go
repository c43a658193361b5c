package flink

import "time"

// DefaultScaleDownAfter is for how long a job must have needed fewer tasks until it gets fewer, unless its spec says otherwise.
const DefaultScaleDownAfter = time.Hour

// Bounds of Autoscale.ScaleDownAfter. The agent judges no job by less than five minutes.
const (
	minScaleDownAfter = 5 * time.Minute
	maxScaleDownAfter = 7 * 24 * time.Hour
)

// DownAfter is for how long the job must have needed fewer tasks until it gets fewer.
func (a Autoscale) DownAfter() time.Duration {
	if d, err := time.ParseDuration(a.ScaleDownAfter); err == nil && d > 0 {
		return d
	}
	return DefaultScaleDownAfter
}

// Needs is how many tasks a job has needed lately. Its durations count only time in which the job was measured.
type Needs struct {
	Through  time.Time     `json:",omitzero"`  // the newest measurement in it
	Measured time.Duration `json:",omitzero"`  // how far back it reaches, at most Autoscale.DownAfter
	Peaks    []Peak        `json:",omitempty"` // oldest first; each is lower than the one before
	Down     ScaleDown     `json:",omitzero"`  // what follows if the load does not rise
}

// Peak is a minute after which the job never needed as many tasks again.
type Peak struct {
	Tasks int32
	Ago   time.Duration `json:",omitzero"` // before Needs.Through
}

// ScaleDown is when a job gets fewer tasks. Zero: that is not planned.
type ScaleDown struct {
	From, To int32
	At       time.Time
}
