package blind

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// Event is what stops the job in a round.
type Event string

// The events.
const (
	Edit     Event = "edit"
	Rollback Event = "rollback"
	Restart  Event = "restart"
	Rescale  Event = "rescale"
	Move     Event = "move"
	Drain    Event = "drain"
	Suspend  Event = "suspend" // and resume
)

var events = []Event{Edit, Rollback, Restart, Rescale, Move, Drain, Suspend}

// Round is an event with damage, with a setting, or with neither.
type Round struct {
	Event   Event
	Damage  Damage
	Setting Setting
}

// Draw returns a round of a seed. It does not depend on the rounds before it.
func Draw(seed uint64, number int, options []Option) Round {
	random := rand.New(rand.NewPCG(seed, uint64(number)))
	r := Round{Event: pick(random, events)}
	if random.IntN(2) == 0 {
		r.Damage = pick(random, damages)
		return r
	}
	var lots []Option
	for _, o := range options {
		lots = append(lots, slices.Repeat([]Option{o}, weight(o.Key))...)
	}
	o := pick(random, lots)
	r.Setting = Setting{o.Key, pick(random, o.Values)}
	return r
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// String is the round's name: EVENT, EVENT+DAMAGE or EVENT+KEY=VALUE.
func (r Round) String() string {
	switch {
	case r.Damage != "":
		return fmt.Sprintf("%s+%s", r.Event, r.Damage)
	case r.Setting.Key != "":
		return fmt.Sprintf("%s+%s=%s", r.Event, r.Setting.Key, r.Setting.Value)
	}
	return string(r.Event)
}

// ParseRound reads a round's name.
func ParseRound(name string) (Round, error) {
	event, rest, hasMore := strings.Cut(name, "+")
	key, value, isSetting := strings.Cut(rest, "=")
	r := Round{Event: Event(event)}
	switch {
	case !slices.Contains(events, r.Event):
		return r, fmt.Errorf("round %q: the event must be one of %v", name, events)
	case isSetting && key != "":
		r.Setting = Setting{key, value}
	case slices.Contains(damages, Damage(rest)):
		r.Damage = Damage(rest)
	case hasMore:
		return r, fmt.Errorf("round %q: %q must be KEY=VALUE or one of %v", name, rest, damages)
	}
	return r, nil
}
