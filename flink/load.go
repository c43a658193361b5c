package flink

import "time"

// Load is what the vertices of a job did between two looks.
type Load struct {
	At       time.Time     // of the later look
	Over     time.Duration // between the two
	Vertices []VertexLoad  // in the order of the job's graph, sources first
	Heap     float64       // of the fullest TaskManager: 0 to 1; negative: not known
	CPU      float64       // of the busiest TaskManager: 0 to 1 of its machine; negative: not known

	EventTime EventTime
}

// EventTime is what the autoscaler must know of the watermarks of a job.
type EventTime struct {
	MostTasks int32 // see TaskLimit; 0: no limit is known
	Awaited   bool  // rows have come, and no watermark yet
	Stands    bool  // it is a finding
}

// VertexLoad is what one vertex did. A negative number is not known.
type VertexLoad struct {
	ID, Name     string
	Source       bool // it has no vertex before it
	Parallelism  int32
	Rate         float64 // records per second, of all its subtasks: that it read, or that a source emitted
	Busy         float64 // mean of its subtasks: 0 to 1 of their time
	BackPressure float64 // the same: waiting for those after it
	MostBusy     float64 // the busiest subtask
	Lag          float64 // records that wait in front of a source
	LagSeconds   float64 // age of the oldest of them
	Partitions   int32   // of Kafka that reach it without a shuffle: no more subtasks get records; 0: no such limit is known
	Saturated    bool    // at least one subtask never waited for input
}

// LagAtLeast reports whether more records may wait than Lag says. Kafka's client counts up to the end that a partition had at its
// last fetch, and fetches again only when the job has taken those records. For a slow job that is minutes ago.
func (v VertexLoad) LagAtLeast() bool { return v.Source && v.Partitions > 0 && v.Saturated }

// Counted is what the vertices of a job have done since they started.
type Counted struct {
	At       time.Time
	Vertices []VertexCounted
	CPUTime  time.Duration `json:",omitzero"` // that its JobManager and TaskManagers have used; 0: not known
}

// VertexCounted is what one vertex has done. A negative number is not known.
type VertexCounted struct {
	ID, Name     string
	Source       bool
	Parallelism  int32
	Records      float64 // that all its subtasks read, or that a source emitted
	Busy         float64 // seconds, of all its subtasks
	BackPressure float64 // the same
	MostBusy     float64 // the busiest subtask lately: 0 to 1
	Lag          float64 // records that wait in front of a source
	RecordAge    float64 // seconds from the timestamp of a source's last record until it was emitted; the most of its subtasks
	Partitions   int32   // see VertexLoad
	Clock        TaskClock
}

// TaskClock is the time as the subtasks of a vertex counted it. A JobManager serves metrics of varying age, so rates go by this time.
type TaskClock struct {
	Elapsed        float64 // seconds since their start; 0: nothing here is known
	MeanBusy       float64 // lately: 0 to 1
	LeastIdle      float64 // of any subtask lately: 0 to 1; negative: not known
	LeastIdleTotal float64 // seconds, of any subtask since its start; negative: not known
}

// Since is the load between two counts. false: tasks were restarted or changed meanwhile.
func (c Counted) Since(before Counted) (Load, bool) {
	l := Load{At: c.At, Over: c.At.Sub(before.At), Heap: -1, CPU: -1}
	if l.Over <= 0 || len(c.Vertices) == 0 || len(c.Vertices) != len(before.Vertices) {
		return Load{}, false
	}
	for i, v := range c.Vertices {
		was := before.Vertices[i]
		restarted := v.Records >= 0 && v.Records < was.Records || v.Clock.Elapsed > 0 && v.Clock.Elapsed < was.Clock.Elapsed
		if v.ID != was.ID || v.Parallelism != was.Parallelism || restarted {
			return Load{}, false
		}
		l.Vertices = append(l.Vertices, v.since(was, l.Over.Seconds()))
	}
	return l, true
}

// since is the load of a vertex between two counts that were read so many seconds apart.
func (v VertexCounted) since(was VertexCounted, seconds float64) VertexLoad {
	l := VertexLoad{
		ID: v.ID, Name: v.Name, Source: v.Source, Parallelism: v.Parallelism, Partitions: v.Partitions,
		Rate: -1, Busy: -1, BackPressure: -1, MostBusy: -1, Lag: -1, LagSeconds: -1,
	}
	clock, timed := v.Clock, v.Clock.Elapsed > 0 && was.Clock.Elapsed > 0
	if timed {
		if seconds = clock.Elapsed - was.Clock.Elapsed; seconds < 1 {
			return l // the JobManager got nothing new from the TaskManagers
		}
	}
	subtasks := seconds * float64(max(v.Parallelism, 1))
	l.Rate, l.MostBusy, l.Lag = perSecond(v.Records, was.Records, seconds), v.MostBusy, v.Lag
	l.Busy, l.BackPressure = min(perSecond(v.Busy, was.Busy, subtasks), 1), min(perSecond(v.BackPressure, was.BackPressure, subtasks), 1)
	if clock.Elapsed > 0 && clock.Elapsed < gaugeSeconds && l.MostBusy >= 0 {
		// Flink's gauge counts the start of a task as work. Only the distance between the subtasks is right.
		l.MostBusy = min(l.Busy+v.MostBusy-clock.MeanBusy, 1)
	}
	if timed {
		none := func(idle float64) bool { return idle >= 0 && idle < 0.05 }
		l.Saturated = none(max(1-l.Busy-l.BackPressure, 0)) || none(clock.LeastIdle) ||
			none(perSecond(clock.LeastIdleTotal, was.Clock.LeastIdleTotal, seconds))
	}
	return l
}

// gaugeSeconds is how far back Flink's gauges of busy and idle time look.
const gaugeSeconds = 65

// perSecond is how fast a counter grew; -1: not known. Busy time can fall a little, since Flink adds idle time in steps.
func perSecond(now, before, seconds float64) float64 {
	if before < 0 || now < 0 {
		return -1
	}
	return max(now-before, 0) / seconds
}
