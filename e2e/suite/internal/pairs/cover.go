package pairs

import (
	"fmt"
	"slices"
	"strings"
)

// Pair is two items. A remembered event is the first one, and happens first. Other pairs have the order of the list.
type Pair [2]Item

func (p Pair) String() string { return fmt.Sprintf("%s+%s", p[0], p[1]) }

func pairOf(earlier, later Item) Pair {
	isInOrder := slices.Contains(remembered, earlier) && slices.Contains(events, later)
	if isInOrder || slices.Index(List, earlier) < slices.Index(List, later) {
		return Pair{earlier, later}
	}
	return Pair{later, earlier}
}

// All returns each pair of the list. Two remembered events are a pair in each order.
func All() (all []Pair) {
	for i, first := range List {
		for _, second := range List[i+1:] {
			all = append(all, Pair{first, second})
			if slices.Contains(remembered, first) && slices.Contains(remembered, second) {
				all = append(all, Pair{second, first})
			}
		}
	}
	return all
}

// Job has its traits from its start, asks for what is refused, and then passes its events.
type Job struct {
	Name                 string
	Traits, Asks, Events []Item
}

var onKafka = []Item{FromKafka, ToTransactions, ToUpserts}

// Jobs cover each pair. Each program passes each event, and these three long jobs divide the other traits among them.
// The connectors that turn the delay off are not in the long job of SQL.
var Jobs = []Job{
	{
		Name: "sql", Traits: slices.Concat([]Item{SQL, Delay, Standby, RocksDB}, appending, copySinks, []Item{ToUpserts, ToJDBC}),
		// Only the second replay shows whether the job has remembered its skip and its seek through all other events.
		Events: []Item{SkipRecord, Seek, Replay, Edit, Rescale, Rollback, Suspension, Move, Failover, Undelete, Replay, Kill, Export},
	},
	{
		Name: "jar", Traits: slices.Concat([]Item{Jar, Shared, LastState}, onKafka), Asks: []Item{Delay, Standby, Replay},
		Events: []Item{Seek, SkipRecord, Edit, Rollback, Rescale, Move, Failover, Undelete, Kill, Suspension, Export},
	},
	{
		Name: "python", Traits: slices.Concat([]Item{Python, Cold, ToLake}, onKafka, changing), Asks: []Item{Delay, Shared, Replay},
		Events: []Item{SkipRecord, Seek, Edit, Undelete, Move, Failover, Suspension, Rescale, Kill, Rollback, Export},
	},
	{
		Name: "shared-sql", Traits: slices.Concat([]Item{SQL, Delay, Shared, RocksDB, LastState, Cold}, connectors),
		Events: []Item{Replay, SkipRecord, Seek},
	},
	{Name: "shared-delay", Traits: slices.Concat([]Item{SQL, Delay, Shared, LastState, Cold, FromUpserts}, onKafka), Events: []Item{Kill}},
	{Name: "wide-jar", Traits: slices.Concat([]Item{Jar, Standby, RocksDB, Cold, Quiet}, connectors), Events: []Item{Edit}},
	{Name: "wide-python", Traits: slices.Concat([]Item{Python, Standby, RocksDB, LastState}, connectors), Events: []Item{Edit}},
	{
		Name: "quiet-sql", Traits: slices.Concat([]Item{SQL, Quiet, Delay, Standby, RocksDB}, appending, copySinks, []Item{ToUpserts, ToJDBC}),
		Events: []Item{SkipRecord, Seek, Edit, Rescale, Rollback, Suspension, Move, Failover, Undelete, Replay, Kill, Export},
	},
	{Name: "quiet-jar", Traits: slices.Concat([]Item{Jar, Quiet, Shared, LastState, FromChanges, FromUpserts}, onKafka), Events: []Item{Edit}},
	{Name: "quiet-python", Traits: slices.Concat([]Item{Python, Quiet, Cold}, onKafka), Events: []Item{Edit}},
}

// ParseJob reads a job from the names of its traits and events. It always reads and writes Kafka.
func ParseJob(words string) (Job, error) {
	j := Job{Name: "played", Traits: slices.Clone(onKafka)}
	for word := range strings.FieldsSeq(words) {
		switch item := Item(word); {
		case slices.Contains(j.Events, Export):
			return j, fmt.Errorf("%q follows %s, which must be the last word", word, Export)
		case slices.Contains(events, item):
			j.Events = append(j.Events, item)
		case !slices.Contains(traits, item):
			return j, fmt.Errorf("%q is no trait or event: use %v", word, List)
		case !j.Has(item):
			j.Traits = append(j.Traits, item)
		}
	}
	if len(j.among(programs)) != 1 {
		return j, fmt.Errorf("%q must name one of %v", words, programs)
	}
	return j, nil
}

// Has reports whether the job has a trait.
func (j Job) Has(trait Item) bool { return slices.Contains(j.Traits, trait) }

func (j Job) among(kinds []Item) []Item {
	return slices.DeleteFunc(slices.Clone(kinds), func(kind Item) bool { return !j.Has(kind) })
}

// HasBatches reports whether the job's delay must take effect. Totals of upserts get batches only if their sinks have transactions.
func (j Job) HasBatches() bool {
	mayKeepDeletedKeys := j.Has(FromUpserts) && j.Has(ToJDBC)
	return j.Has(Delay) && !j.declines(Delay) && !mayKeepDeletedKeys
}

// Rests reports whether the job's checkpoints must rest before each event.
func (j Job) Rests() bool { return j.Has(Quiet) && !j.declines(Quiet) }

func (j Job) declines(trait Item) bool {
	return slices.ContainsFunc(Declined, func(p Pair) bool { return p[0] == trait && j.Has(p[1]) })
}

// FindRefusal returns the pair for which the job cannot have an item.
func (j Job) FindRefusal(asked Item) (p Pair, isRefused bool) {
	for _, trait := range j.Traits {
		p = pairOf(trait, asked)
		if Refused[p] != nil {
			return p, true
		}
	}
	return Pair{}, false
}

// MeetAt returns the pairs that are proven if the tables are right after the event with this index.
// Many traits matter only at a stop or a restore, so two traits meet at the first event, and not at the start.
func (j Job) MeetAt(step int) (met []Pair) {
	event := j.Events[step]
	for i, trait := range j.Traits {
		met = append(met, pairOf(trait, event))
		if step == 0 {
			for _, other := range j.Traits[:i] {
				met = append(met, pairOf(trait, other))
			}
		}
	}
	for i, earlier := range j.Events[:step] {
		comesTooEarly := slices.Contains(remembered, event) && !slices.Contains(remembered, earlier)
		if earlier != event && !comesTooEarly && stillMatters(earlier, j.Events[i+1:step]) {
			met = append(met, pairOf(earlier, event))
		}
	}
	// A delay or a rest without effect meets only what has turned it off.
	return slices.DeleteFunc(met, func(p Pair) bool {
		hasNoEffect := slices.Contains(p[:], Delay) && !j.HasBatches() || slices.Contains(p[:], Quiet) && !j.Rests()
		return hasNoEffect && !slices.Contains(Declined, p)
	})
}

func stillMatters(event Item, since []Item) bool {
	switch {
	case slices.Contains(passing, event):
		return len(since) == 0
	case event == Move || event == Failover:
		return !slices.Contains(since, Undelete) // The new uid has no earlier term.
	case event == Rescale:
		return !slices.Contains(since, Rescale)
	default:
		return true
	}
}
