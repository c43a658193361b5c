package soak

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Pace is the time from one drawn event to the next.
const Pace = 2 * time.Minute

// Kind is what happens in an event.
type Kind string

// The kinds.
const (
	Edit            Kind = "edit"
	BadEdit         Kind = "bad-edit" // the agent rolls it back
	Rollback        Kind = "rollback"
	Move            Kind = "move"
	SeekBack        Kind = "seek-back"
	SeekAhead       Kind = "seek-ahead"
	SeekSkip        Kind = "seek-skip"
	KillJobManager  Kind = "kill-jobmanager"
	KillTaskManager Kind = "kill-taskmanager"
	KillInRest      Kind = "kill-in-rest" // of a TaskManager, while the checkpoints rest
	HubOutage       Kind = "hub-outage"
	S3Outage        Kind = "s3-outage"
	StateOutage     Kind = "state-outage"
	KillHub         Kind = "kill-hub"
	KillAgent       Kind = "kill-agent"
)

var (
	sparingHubAndAgents = []Kind{
		Edit, BadEdit, Rollback, Move, SeekBack, SeekAhead, SeekSkip, KillJobManager, KillTaskManager, KillInRest, HubOutage, S3Outage, StateOutage,
	}
	allKinds = slices.Concat(sparingHubAndAgents, []Kind{KillHub, KillAgent})
)

// The jobs.
const (
	SQL = "sql"
	Jar = "jar"
)

// Event happens to a job, to its agent, or to what both jobs share.
type Event struct {
	Job  string
	Kind Kind
}

func (e Event) String() string { return e.Job + ":" + string(e.Kind) }

// Parse reads events such as "sql:edit jar:move".
func Parse(names string) (events []Event, err error) {
	for name := range strings.FieldsSeq(names) {
		job, kind, _ := strings.Cut(name, ":")
		if job != SQL && job != Jar || !slices.Contains(allKinds, Kind(kind)) {
			return nil, fmt.Errorf("event %q: write %s:KIND or %s:KIND, with one of %v", name, SQL, Jar, allKinds)
		}
		events = append(events, Event{job, Kind(kind)})
	}
	return events, nil
}

// Draw returns an event for each Pace of a soak, and each kind at least once.
//
// A new process would hide the leak of its predecessor. So each half has its events for one job, and leaves the other's Flink
// alone. Only the first half kills hub and agents.
func Draw(seed uint64, length time.Duration) (events []Event) {
	random := rand.New(rand.NewPCG(seed, 0))
	perHalf := max(int((length/2+Pace-1)/Pace), len(allKinds))
	jobs := shuffled(random, []string{SQL, Jar})
	for half, deck := range [][]Kind{allKinds, sparingHubAndAgents} {
		var kinds []Kind
		for len(kinds) < perHalf {
			kinds = append(kinds, shuffled(random, deck)...)
		}
		for _, kind := range kinds[:perHalf] {
			events = append(events, Event{jobs[half], kind})
		}
	}
	return events
}

func shuffled[T any](random *rand.Rand, deck []T) []T {
	deck = slices.Clone(deck)
	random.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
	return deck
}
