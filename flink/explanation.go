package flink

// Quote is what a program, Flink or Kubernetes said of a failure. It is shown apart from our own words, and decides nothing.
type Quote struct {
	ID        string `json:",omitzero"` // the kind of failure, a row of flink/failure; empty: not known
	Exception string `json:",omitzero"` // the innermost class; empty: it is no exception
	Text      string `json:",omitzero"`
	Task      string `json:",omitzero"` // that failed; empty: not known
	Withheld  bool   `json:",omitzero"` // the cluster's owner keeps Text and Task in the cluster
}
