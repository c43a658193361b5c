package statemodel

import (
	"flag"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/move"
)

var length = flag.Int("length", 4, "commands and faults in the longest sequence; the gate tries 6")

// exploration is a search through all sequences. It ends at the first one that breaks a rule.
type exploration struct {
	sequences, states, neededPerson int
	found                           oracle
}

// explore tries each step in a world, and all that can follow it.
func (e *exploration) explore(w world, left int) {
	for _, s := range steps {
		next := w
		next.oracle.log("%s", s.name)
		if e.found.broken != "" || !s.do(&next) {
			continue
		}
		next.comeToRest(func(busy world) {
			e.states++
			if left > 2 {
				busy.oracle.log("Before hub and agents are done:")
				e.explore(busy, left-2)
			}
		})
		e.states++
		e.sequences++
		e.judge(next)
		if left > 1 {
			e.explore(next, left-1)
		}
	}
}

func (e *exploration) judge(w world) {
	if w.recover() {
		e.neededPerson++
	}
	if e.found.broken == "" {
		e.found = w.oracle
	}
}

// exploreShortestFirst returns the search of the longest sequences, or the first one that finds something.
func exploreShortestFirst(f flaw, longest int) (e exploration) {
	for length := 1; length <= longest && e.found.broken == ""; length++ {
		e = exploration{}
		e.explore(newWorld(f), length)
	}
	return e
}

func TestNoSequenceLosesStateOrLeavesTheJobDown(t *testing.T) {
	t.Parallel()
	e := exploreShortestFirst(flaw{}, *length)
	t.Logf("%d sequences with %d states; after %d of them, a person had to name the state", e.sequences, e.states, e.neededPerson)
	if e.found.broken != "" {
		t.Errorf("%s\n%s", e.found.broken, e.found.last)
	}
}

// flaw is a fault that is put in on purpose. The zero value is none.
type flaw struct {
	dropsStatelessHeads, settlesAtOnce, leavesRestartsOpen, writesNoMarker bool

	rules func(move.Move, move.Facts) (move.Move, bool)
}

func startFromLastReported(m move.Move, f move.Facts) (move.Move, bool) {
	next, changed := move.Next(m, f)
	if m.IsFailover() && next.Phase == move.Starting {
		next.Snapshot = m.Snapshot
	}
	return next, changed
}

func TestTheModelFindsFaultsThatArePutIn(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		flaw flaw
		want string
	}{
		"a move drops the state of a stateless job, as in release 1.0": {flaw{dropsStatelessHeads: true}, losesState},
		"a run replaces the head before it has saved":                  {flaw{settlesAtOnce: true}, isStuck},
		"a restart stays open after its run has started":               {flaw{leavesRestartsOpen: true}, losesState},
		"a failover does not fence the lost cluster":                   {flaw{writesNoMarker: true}, runsTwice},
		"a failover starts from the snapshot that was last reported":   {flaw{rules: startFromLastReported}, losesState},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := exploreShortestFirst(c.flaw, 6)
			t.Logf("%s\n%s", e.found.broken, e.found.last)
			if !strings.HasPrefix(e.found.broken, c.want) {
				t.Errorf("it finds %q, want %q", e.found.broken, c.want)
			}
		})
	}
}
