package pairs

import (
	"fmt"
	"maps"
	"slices"
)

// Partitions is how many each topic has.
const Partitions = 2

// Row is a row of any source.
type Row struct {
	ID    int64  `json:"id"`
	Key   string `json:"k"`
	Value int64  `json:"v"`
}

// Change is one record of a source. An insert has no Before, and a deletion no After.
type Change struct {
	Source        Item
	Before, After *Row
}

// ID is that of the row that changes.
func (c Change) ID() int64 {
	if c.After != nil {
		return c.After.ID
	}
	return c.Before.ID
}

// Partition is where a topic has all changes of the row.
func (c Change) Partition() int32 { return int32(c.ID() % Partitions) }

// Input makes the records of a job's sources, and remembers all of them.
type Input struct {
	job     Job
	batches [][]Change
	// copied and counted say how much more often than once a seek makes a row arrive in the copies, and in the totals.
	copied, counted map[int64]int64
}

// NewInput returns the input of a job, without any record.
func NewInput(j Job) *Input {
	return &Input{job: j, copied: map[int64]int64{}, counted: map[int64]int64{}}
}

// Next returns the next records, which the caller must write. They reach each partition of each source.
func (in *Input) Next() (batch []Change) {
	for _, source := range in.job.among(sources) {
		for partition := range int64(Partitions) {
			batch = append(batch, makeChanges(source, int64(len(in.batches)), partition)...)
		}
	}
	in.batches = append(in.batches, batch)
	return batch
}

// makeRow returns a row whose id tells its source and its batch. Its key tells the source too, so a wrong total names that.
func makeRow(source Item, batch, place int64) *Row {
	id := 1_000_000*int64(slices.Index(sources, source)+1) + 10*batch + place
	return &Row{ID: id, Key: fmt.Sprintf("%s-%d", source, place), Value: 1 + id*37%101}
}

// makeChanges inserts a row. A source of changes also updates the row of the last batch, and deletes some of the batch before.
func makeChanges(source Item, batch, partition int64) []Change {
	if slices.Contains(appending, source) {
		return []Change{{source, nil, makeRow(source, batch, partition)}}
	}
	inserted := func(batch int64) *Row {
		row := makeRow(source, batch, partition)
		if source != FromCapture { // A replay cannot know of keys that have left a database.
			row.Key += fmt.Sprint("-new-", batch)
		}
		return row
	}
	updated := func(batch int64) *Row {
		row := makeRow(source, batch, partition)
		row.Value += 100
		return row
	}
	all := []Change{{source, nil, inserted(batch)}}
	if batch >= 1 {
		all = append(all, Change{source, inserted(batch - 1), updated(batch - 1)})
	}
	if batch >= 3 && batch%2 == 1 {
		all = append(all, Change{source, updated(batch - 2), nil})
	}
	if source == FromChanges {
		all = append(all, makeMidwayChange(batch, partition))
	}
	return all
}

// makeMidwayChange updates or deletes a row whose insert no job has seen, and whose key has no other row.
func makeMidwayChange(batch, partition int64) Change {
	before := makeRow(FromChanges, batch, Partitions+partition)
	before.Key = fmt.Sprintf("midway-%d-%d", partition, batch)
	if partition == 0 {
		return Change{FromChanges, before, nil}
	}
	return Change{FromChanges, before, &Row{before.ID, before.Key, before.Value + 100}}
}

// SeekBack says for each partition of FromKafka how many records before its end the source continues after Seek.
var SeekBack = [Partitions]int64{1, 3}

// Seek notes a seek of a job that has read all but the last two batches. It jumps over one record, and reads another one again.
func (in *Input) Seek() {
	end := int64(len(in.batches))
	for _, extra := range []map[int64]int64{in.copied, in.counted} {
		extra[makeRow(FromKafka, end-2, 0).ID]--
		extra[makeRow(FromKafka, end-3, 1).ID]++
	}
}

// Replay notes that the totals count no record twice any more. They still lack those that a seek has jumped over.
func (in *Input) Replay() {
	maps.DeleteFunc(in.counted, func(_, extra int64) bool { return extra > 0 })
}
