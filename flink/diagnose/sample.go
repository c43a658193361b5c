package diagnose

import (
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Sample is what the tasks of a job have done since they started.
type Sample struct {
	At          time.Time
	Vertices    []Vertex // that have not finished, each after its inputs
	Checkpoints Checkpoints
	Load        flink.Load // of the last seconds
	// TopicEnds grow by one with each record that is written to the topics of a source, by its vertex. Empty: not known.
	TopicEnds map[string]float64
}

// Vertex is a chain of operators.
type Vertex struct {
	ID, Name    string
	Description string // of its operators, as Flink's plan has it
	Inputs      []string
	Parallelism int32
	Measured    bool               // Flink gave its metrics
	Operators   []Operator         // that read a source, write a sink or drop late rows
	Watermark   time.Time          // the lowest that its tasks got, or that those of a source sent; zero: a task has none
	Partitions  int32              // of Kafka, that it reads
	Offsets     map[string]float64 // of these, by "topic-number"; empty: there are too many
	StateBytes  float64            // in the newest checkpoint; 0: not known
}

// Operator is what one operator has counted, in all its tasks.
type Operator struct {
	Name          string
	In, Out, Late float64
}

// Checkpoints are those of a job. Zero: not known.
type Checkpoints struct {
	Completed, Failed, InProgress float64
	Took                          time.Duration // the last one that completed
	WaitsFor                      string        // the first vertex that has not answered the newest one
}

// IsSource reports whether an operator of this name reads a source.
func IsSource(operator string) bool { return strings.HasPrefix(operator, "Source: ") }

// IsSink reports whether an operator of this name writes a sink.
func IsSink(operator string) bool {
	isWriter := strings.HasSuffix(operator, ": Writer") || operator == "StreamingFileWriter"
	return isWriter || strings.HasPrefix(operator, "Sink: ") && !strings.HasSuffix(operator, "Committer")
}

func (s Sample) vertex(id string) Vertex {
	if i := slices.IndexFunc(s.Vertices, func(v Vertex) bool { return v.ID == id }); i >= 0 {
		return s.Vertices[i]
	}
	return Vertex{}
}

func (s Sample) loadOf(id string) flink.VertexLoad {
	if i := slices.IndexFunc(s.Load.Vertices, func(v flink.VertexLoad) bool { return v.ID == id }); i >= 0 {
		return s.Load.Vertices[i]
	}
	return flink.VertexLoad{Rate: -1, Busy: -1, BackPressure: -1, MostBusy: -1, Lag: -1}
}

// upTo are a vertex and all whose rows reach it.
func (s Sample) upTo(last Vertex) []Vertex {
	var all []Vertex
	wanted := map[string]bool{last.ID: true}
	for _, v := range slices.Backward(s.Vertices) {
		if wanted[v.ID] {
			all = append(all, v)
			for _, input := range v.Inputs {
				wanted[input] = true
			}
		}
	}
	slices.Reverse(all)
	return all
}

func (s Sample) sourcesOf(v Vertex) []Vertex {
	return slices.DeleteFunc(s.upTo(v), func(v Vertex) bool { return len(v.Inputs) > 0 })
}

// rowsFor is how many rows the sources of a vertex have sent.
func (s Sample) rowsFor(v Vertex) (rows float64) {
	for _, source := range s.sourcesOf(v) {
		rows += source.source().Out
	}
	return rows
}

// backlog is how many records are known to wait in front of the sources of a vertex.
func (s Sample) backlog(v Vertex) (records float64) {
	for _, source := range s.sourcesOf(v) {
		records += max(s.loadOf(source.ID).Lag, 0)
	}
	return records
}

// continues reports whether the tasks are those of an earlier sample.
func (s Sample) continues(before Sample) bool {
	for _, v := range s.Vertices {
		was := before.vertex(v.ID)
		countsLess := func(o Operator) bool { return o.In < was.operator(o.Name).In || o.Out < was.operator(o.Name).Out }
		if v.Parallelism != was.Parallelism || v.Partitions != was.Partitions || slices.ContainsFunc(v.Operators, countsLess) {
			return false
		}
	}
	return true
}

func (v Vertex) operator(name string) Operator {
	return v.first(func(other string) bool { return other == name })
}

func (v Vertex) source() Operator { return v.first(IsSource) }

func (v Vertex) first(is func(name string) bool) Operator {
	if i := slices.IndexFunc(v.Operators, func(o Operator) bool { return is(o.Name) }); i >= 0 {
		return v.Operators[i]
	}
	return Operator{}
}
