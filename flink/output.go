package flink

import (
	"slices"
	"strings"
)

// Output is a table or another sink that a job writes.
type Output struct {
	Name    string
	Writing Writing `json:",omitzero"`
}

// MaxOutputs is how many outputs a Fence names.
const MaxOutputs = 20

// Writing is what an output does with a row that is written again. It is empty if that is not known.
type Writing string

// The ways to write. The SQL runner's Writing has the same words.
const (
	WritingAppends  Writing = "Appends"  // the row is there twice
	WritingReplaces Writing = "Replaces" // the row replaces the one with its key
	WritingDiscards Writing = "Discards" // the output keeps no rows
)

// Known returns the empty Writing for a word that this release does not know.
func (w Writing) Known() Writing {
	if w == WritingAppends || w == WritingReplaces || w == WritingDiscards {
		return w
	}
	return ""
}

// replacesRows reports whether each output with a sink's name replaces its rows. A sink's name lacks catalog and database.
func (f Fence) replacesRows(sink string) bool {
	named := slices.DeleteFunc(slices.Clone(f.Outputs), func(o Output) bool {
		return o.Name != sink && !strings.HasSuffix(o.Name, "."+sink)
	})
	return len(named) > 0 && !slices.ContainsFunc(named, func(o Output) bool { return o.Writing != WritingReplaces })
}
