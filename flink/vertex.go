package flink

// Graph is what a job that was not started yet will consist of.
type Graph struct {
	Vertices []Vertex
	Lost     []LostState `json:",omitempty"` // state that it would have to take, and has no operator for
	Unread   string      `json:",omitempty"` // why the state could not be compared with it
	Report   string      `json:",omitempty"` // a line for each statement or operator, with what becomes of its state
	// Verdict is what Report says, as data; nil: an older launcher answered.
	Verdict *StateVerdict `json:",omitzero"`
	// Shown is set by the check of a seek: the places in its Report, as the Seek that does just that has them.
	Shown string `json:",omitzero"`
	// Unproven is how many statements or operators the check could not compare with the state.
	Unproven int `json:",omitzero"`
	// Change is the change that Lost is about; zero: nothing is lost, or an older launcher answered.
	Change RefusedChange `json:",omitzero"`
	// Accepted is what of the spec allows Change: StateReplay, StateEmpty, StateKeep or "allowNonRestoredState"; empty: nothing does.
	Accepted string `json:",omitempty"`
	// FromNowOn names the tables of SQL that are right only from now on; empty: all kept state is as if the SQL had always run.
	FromNowOn string      `json:",omitempty"`
	Replay    ReplayOffer `json:",omitzero"`
	Claims    *Claims     `json:"-"` // that are still to be granted; nil: it has none, or they were not asked for

	Options   OptionsCheck     `json:",omitzero"`
	KeyGroups KeyGroupMismatch `json:",omitzero"`
}

// Refuses reports whether the program of a spec must not start with the state that it was compared with.
func (g *Graph) Refuses(s Spec) bool {
	switch {
	case g == nil || len(g.Lost) == 0:
		return false
	case g.Change.ID != "":
		return g.Accepted == ""
	}
	return !s.AllowNonRestoredState
}

// LostState is the state of one operator that a program cannot take.
type LostState struct {
	Name  string // of the operator, and the reason; empty: a snapshot of Flink 1 does not say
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
