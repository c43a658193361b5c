package flink

import "slices"

// MaxInputPasts is the number of sources whose past a status tells.
const MaxInputPasts = 8

// InputPast is what was done to the input of one source, on the way to the job's state. The job's state storage has all of it.
type InputPast struct {
	Source  string // a table or an operator
	Skipped int64  `json:",omitzero"` // records that a seek has skipped, and that a replay leaves out too
	Places  string `json:",omitzero"` // the first of them, for people
	// Forgotten and Cut count skipped records that a replay would read: after SkipNone, or because the past had no room for them.
	Forgotten, Cut int64 `json:",omitzero"`
	MovedBack      int64 `json:",omitzero"` // the sum of its moves back, in offsets

	BeganByOptions      bool `json:",omitzero"` // its options name another start than the oldest record
	BeganAfterRetention bool `json:",omitzero"` // Kafka had deleted records when it began
	HasUnknownStart     bool `json:",omitzero"` // its state comes from a run that has saved no past

	More int32 `json:",omitzero"` // of the last in a list: the number of sources that the list has no room for
}

// InputPasts are those of the sources that have something to tell, and first those with skips.
func (o SourcesObserved) InputPasts() []InputPast {
	var skipping, others []InputPast
	for _, source := range o.All {
		switch past := source.Past; {
		case past == InputPast{Source: past.Source}, slices.Contains(skipping, past), slices.Contains(others, past):
		case past.Skipped > 0:
			skipping = append(skipping, past)
		default:
			others = append(others, past)
		}
	}
	all := slices.Concat(skipping, others)
	if len(all) > MaxInputPasts {
		all[MaxInputPasts-1].More = int32(len(all) - MaxInputPasts)
	}
	return all[:min(len(all), MaxInputPasts)]
}
