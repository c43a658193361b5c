package flinkrest

import (
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// countsAnswer is a job with the counters of its vertices. Each vertex comes after its inputs.
type countsAnswer struct {
	Vertices []vertexCounts `json:"vertices"`
	Plan     struct {
		Nodes []struct {
			ID          string        `json:"id"`
			Inputs      []vertexInput `json:"inputs"`
			Description string        `json:"description"` // HTML
		} `json:"nodes"`
	} `json:"plan"`
}

type vertexInput struct {
	ID       string `json:"id"`
	Strategy string `json:"ship_strategy"`
}

type vertexCounts struct {
	ID          string `json:"id"`
	Name        string `json:"name"`
	Status      string `json:"status"`
	Parallelism int32  `json:"parallelism"`
	Tasks       struct {
		Running int32 `json:"RUNNING"`
	} `json:"tasks"`
	Metrics struct {
		Complete     bool   `json:"read-records-complete"`
		Read         metric `json:"read-records"`
		Busy         metric `json:"accumulated-busy-time"`
		BackPressure metric `json:"accumulated-backpressured-time"`
		Idle         metric `json:"accumulated-idle-time"`
	} `json:"metrics"`
}

func (v vertexCounts) source() bool { return strings.HasPrefix(v.Name, "Source: ") }

func (v vertexCounts) finished() bool { return v.Status == "FINISHED" }

// partitions says for each vertex how many partitions of Kafka reach it. One with any other input has none.
func (a countsAnswer) partitions(g flink.Gauges) map[string]int32 {
	all, inputs := map[string]int32{}, map[string][]vertexInput{}
	for _, v := range g {
		all[v.Vertex] = v.Partitions
	}
	for _, n := range a.Plan.Nodes {
		inputs[n.ID] = n.Inputs
	}
	for _, v := range a.Vertices {
		for _, in := range inputs[v.ID] {
			if in.Strategy == "BROADCAST" { // each subtask gets all of it, so it divides no work
				continue
			}
			if in.Strategy != "FORWARD" || all[in.ID] == 0 {
				all[v.ID] = 0
				break
			}
			all[v.ID] += all[in.ID]
		}
	}
	return all
}

// counted is what a vertex has done, by the metrics of its tasks. Without them it has the older counters of the job's answer.
func (v vertexCounts) counted(seen []aggregate) flink.VertexCounted {
	c := flink.VertexCounted{
		ID: v.ID, Name: v.Name, Source: v.source(), Parallelism: v.Parallelism,
		Records: -1, Busy: -1, BackPressure: -1, MostBusy: -1, Lag: -1, RecordAge: -1,
	}
	if v.Tasks.Running == 0 {
		return c
	}
	tasks, idle, emitted := float64(v.Tasks.Running), -1.0, -1.0
	if m := v.Metrics; m.Complete {
		c.Records, c.Busy, c.BackPressure, idle = float64(m.Read), m.Busy.seconds(), m.BackPressure.seconds(), m.Idle.seconds()
	}
	clock := flink.TaskClock{LeastIdle: -1, LeastIdleTotal: -1}
	for _, m := range seen {
		switch m.name() {
		case busyLately:
			c.MostBusy, clock.MeanBusy = m.Max.seconds(), m.Sum.seconds()/tasks
		case idleLately:
			clock.LeastIdle = m.Min.seconds()
		case busyTotal:
			c.Busy = m.Sum.seconds()
		case blockedTotal:
			c.BackPressure = m.Sum.seconds()
		case idleTotal:
			idle, clock.LeastIdleTotal = m.Sum.seconds(), m.Min.seconds()
		case readTotal:
			c.Records = float64(m.Sum)
		case emittedTotal:
			c.Source, emitted = true, m.Sum.plus(emitted)
		case pending:
			c.Lag = m.Sum.plus(c.Lag)
		case ageAtEmit, ageAtFetch:
			c.RecordAge = max(c.RecordAge, m.Max.seconds())
		}
	}
	if c.Source { // it reads from no other vertex
		c.Records = emitted
	}
	if min(c.Busy, c.BackPressure, idle) < 0 { // a legacy source, or a task that still restores its state and shows as busy
		c.MostBusy = -1
		return c
	}
	clock.Elapsed = (c.Busy + c.BackPressure + idle) / tasks
	c.Clock = clock
	return c
}
