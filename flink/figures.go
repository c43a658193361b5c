package flink

import "time"

// Figures are what a running job does at one moment. A negative one is not known.
type Figures struct {
	At              time.Time
	Records         float64 // that its sources read, per second
	Lag             float64 // records that wait in front of its sources
	Busy            float64 // of the busiest subtask: 0 to 1
	BackPressure    float64 // of the subtask that waits longest for those after it: 0 to 1
	Heap            float64 // of the fullest TaskManager: 0 to 1
	CPU             float64 // of the busiest TaskManager: 0 to 1 of its machine
	CheckpointTook  float64 // the last one, in seconds
	CheckpointBytes float64
	Restarts        float64 // since its JobManager has it
	LagSeconds      float64 // age of the oldest record that waits
	LagAtLeast      bool    // Lag and LagSeconds are lower bounds
	NewRestarts     int32   // only in the history that the hub keeps: restarts during this span, with new runs
	WatermarkDelay  float64 // seconds by which the lowest watermark is behind the clock
	LateRows        float64 // that are dropped, per second
	UsedCores       float64 // by its own JobManager and TaskManagers; 0: not known. Each leaves it out
}

// Unmeasured are figures of which nothing is known.
func Unmeasured(at time.Time) Figures {
	return Figures{
		At: at, Records: -1, Lag: -1, Busy: -1, BackPressure: -1, Heap: -1, CPU: -1, CheckpointTook: -1, CheckpointBytes: -1, Restarts: -1,
		LagSeconds: -1, WatermarkDelay: -1, LateRows: -1,
	}
}

// Each gives every figure to do, in a fixed order.
func (f *Figures) Each(do func(*float64)) {
	for _, v := range []*float64{
		&f.Records, &f.Lag, &f.Busy, &f.BackPressure, &f.Heap, &f.CPU, &f.CheckpointTook, &f.CheckpointBytes, &f.Restarts, &f.LagSeconds,
		&f.WatermarkDelay, &f.LateRows,
	} {
		do(v)
	}
}

// Gauges are the metrics that a job is asked for: by the id of each vertex. Sources add some while they run.
type Gauges []Gauge

// Gauge is what one vertex is asked for.
type Gauge struct {
	Vertex     string
	Names      []string // as Flink has them
	OfRows     []string // the names that findings need
	Partitions int32    // that it reads from Kafka; 0: none are known
}
