package watch

import (
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

const (
	measureReplayEvery = 5 * time.Second
	// For how long the sources of a replay must show no backlog until it has caught up.
	withoutBacklogFor = measureReplayEvery
	idleFor           = 20 * time.Second // a source that does not tell its backlog
	silentKafkaFor    = 90 * time.Second // a Kafka source that has read nothing: by then it is known whether it has a broker

	secondsInFlight = 2   // of records, which wait also for a source that keeps up
	mostlyIdle      = 0.1 // of its time at work or blocked
)

// CatchUp tells from the metrics of one run when the sources of a replay have caught up.
type CatchUp struct {
	Run       flink.Run
	Operators []string          `json:",omitempty"` // the names of the sources
	Watch     flink.ReplayWatch `json:",omitzero"`
	Closed    bool              `json:",omitzero"` // the account of its topics was final before this run
	NextAt    time.Time         `json:",omitzero"` // of the next measurement
	Last      flink.Counted     `json:",omitzero"`
	CalmSince time.Time         `json:",omitzero"` // since when no source has shown a backlog; zero: one has
}

// measure updates the progress from what a job's sources have counted. It reports whether they were seen to be behind.
func (c *CatchUp) measure(progress *flink.ReplayProgress, j flink.JobObserved, now time.Time) (isBehind bool) {
	counted := j.Replay.Counted
	c.NextAt = now.Add(measureReplayEvery)
	if allFinished := len(counted.Vertices) == 0; allFinished {
		c.finish(progress, now)
		return false
	}
	c.account(progress, j.Replay)
	load, isComparable := counted.Since(c.Last)
	if !isComparable || j.WithoutBroker != "" {
		c.Last, c.CalmSince = counted, time.Time{}
		return false
	}
	var wait time.Duration
	for i, source := range load.Vertices {
		if hasNoNewMetrics := source.Rate < 0 && source.Busy < 0; hasNoNewMetrics {
			if counted.Vertices[i].Clock.Elapsed > 0 && c.Last.Vertices[i].Clock.Elapsed > 0 {
				return false // the JobManager is slow to fetch them
			}
			c.Last, c.CalmSince = counted, time.Time{}
			return false
		}
		isBehind = isBehind || hasBacklog(source)
		wait = max(wait, calmNeeded(counted.Vertices[i], progress.Records))
	}
	c.Last = counted
	if allTellTheirEnd := len(c.Watch.Counting) >= len(counted.Vertices); allTellTheirEnd || c.Closed && progress.Records >= 0 {
		wait = withoutBacklogFor
	}
	switch isBehind = isBehind || j.Replay.Account.Open > 0; {
	case isBehind:
		c.CalmSince = time.Time{}
	case c.CalmSince.IsZero():
		c.CalmSince = now
	case now.Sub(c.CalmSince) >= wait:
		c.finish(progress, c.CalmSince)
	}
	return isBehind
}

// account keeps the highest figure of each loss, since metrics are missing while tasks start.
func (c *CatchUp) account(progress *flink.ReplayProgress, seen flink.ReplayObserved) {
	read, left := readAndLeft(seen.Counted)
	progress.Left, progress.Skipped = left, max(progress.Skipped, seen.Account.Skipped)
	switch {
	case !progress.Accounted:
		progress.Read = read
	case !c.Closed:
		progress.Read = max(progress.Read, seen.Account.Read)
	}
	// Once the sources have released event time, a late row is one that arrived after the replay's beginning.
	if seen.Account.Open > 0 || !c.Watch.HoldsTime {
		progress.Late = max(progress.Late, seen.Account.Late)
	}
}

func (c *CatchUp) finish(progress *flink.ReplayProgress, at time.Time) {
	progress.CaughtUpAt, progress.Left = at.UTC(), 0
	*c = CatchUp{Run: c.Run}
}

// readAndLeft sums up the sources. left is -1 unless each of them tells its backlog.
func readAndLeft(counted flink.Counted) (read, left int64) {
	for _, source := range counted.Vertices {
		read += int64(max(source.Records, 0))
		if source.Lag < 0 || left < 0 {
			left = -1
		} else {
			left += int64(source.Lag)
		}
	}
	return read, left
}

func hasBacklog(source flink.VertexLoad) bool {
	if source.Lag >= 0 {
		keepsUp := !source.Saturated && source.Lag <= secondsInFlight*source.Rate
		return source.Lag > 0 && !keepsUp
	}
	readsNothing := source.Rate == 0 && source.BackPressure < mostlyIdle
	hasLittleToDo := source.Busy >= 0 && source.Busy+source.BackPressure < mostlyIdle
	return !readsNothing && !hasLittleToDo
}

// calmNeeded is for how long a source must show no backlog. records is how many the replay had to read.
func calmNeeded(source flink.VertexCounted, records int64) time.Duration {
	switch mayLackBroker := source.Records <= 0 && records > 0; {
	case source.Lag >= 0:
		return withoutBacklogFor
	case mayLackBroker:
		return silentKafkaFor
	}
	return idleFor
}
