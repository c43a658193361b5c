package sim_test

import (
	"flag"
	"math/rand/v2"
	"slices"
	"testing"
)

var allSeeds = flag.String("all-seeds", "", "seeds of TestAllMixes: N, or FIRST-LAST")

type kindOfMix struct {
	name   string
	weight int
	draw   func(seed uint64) mix
}

// kindsOfMix give most seeds a fence, as real jobs have by default.
var kindsOfMix = []kindOfMix{
	{"plain", 2, newMix},
	{"fenced", 4, func(seed uint64) mix { return newMix(seed).withFences() }},
	{"restored", 1, func(seed uint64) mix { return newMix(seed).withRestore() }},
	{"restored-fenced", 1, func(seed uint64) mix { return newMix(seed).withManualFailovers().withRestore() }},
	{"mid-move", 2, newMidMoveMix},
}

// TestAllMixes lets each seed draw its mix too. `make seeds` and the gate run it.
func TestAllMixes(t *testing.T) {
	t.Parallel()
	playMixes(t, "all-seeds", seedsOr(*allSeeds, 8), func(seed uint64) mix {
		kind := drawKindOfMix(seed)
		t.Logf("seed %d has the mix %s", seed, kind.name)
		return kind.draw(seed)
	})
}

func drawKindOfMix(seed uint64) kindOfMix {
	var lots []kindOfMix
	for _, kind := range kindsOfMix {
		lots = append(lots, slices.Repeat([]kindOfMix{kind}, kind.weight)...)
	}
	return lots[rand.New(rand.NewPCG(seed, 5)).IntN(len(lots))]
}

func drawMix(seed uint64) mix { return drawKindOfMix(seed).draw(seed) }
