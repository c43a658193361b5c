package flink

// Graph is what a job that was not started yet will consist of.
type Graph struct {
	Vertices []Vertex
	Lost     []LostState `json:",omitempty"` // state that it would have to take, and has no operator for
	Unread   string      `json:",omitempty"` // why the state could not be compared with it
	Report   string      `json:",omitempty"` // of SQL: a line for each statement, with what becomes of its state
}

// LostState is the state of one operator that a program lacks.
type LostState struct {
	Name  string // of the operator; empty: a snapshot of Flink 1 does not say
	UID   string // that its program gave it; empty: none, or not known
	Bytes int64
}

// Vertex is one vertex of a job: operators that Flink runs as one task.
type Vertex struct {
	ID          string // the same for the same program, whatever its parallelism
	Name        string
	Group       string // its slot sharing group: tasks of one group share slots, those of different groups never do
	Parallelism int32  // as the program asks for it
	Max         int32  // its max parallelism; 0 while unknown. Once it has state only a start without that state changes it
	Stateful    bool   // it has state in the job's newest checkpoint; asked for alone
}
