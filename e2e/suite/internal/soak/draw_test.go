package soak

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestDrawHasEachKindAndLetsEachProcessGrowOld(t *testing.T) {
	for length, want := range map[time.Duration]int{time.Minute: 30, time.Hour: 30, 2 * time.Hour: 60} {
		for seed := range uint64(20) {
			events := Draw(seed, length)
			if len(events) != want {
				t.Fatalf("%d events in %s, want %d", len(events), length, want)
			}
			first, second := events[:want/2], events[want/2:]
			for _, kind := range allKinds {
				early, late := Event{first[0].Job, kind}, Event{second[0].Job, kind}
				isSpared := kind == KillHub || kind == KillAgent
				if !slices.Contains(first, early) || slices.Contains(second, late) == isSpared {
					t.Errorf("seed %d has %s in the wrong halves: %v", seed, kind, events)
				}
				if slices.Contains(first, late) || slices.Contains(second, early) {
					t.Errorf("seed %d does not leave each job alone for a half: %v", seed, events)
				}
			}
		}
	}
}

func TestEventsCanBePlayedAgainBySeedOrByName(t *testing.T) {
	named, err := Parse(strings.Trim(fmt.Sprint(Draw(7, time.Hour)), "[]"))
	if err != nil || !slices.Equal(named, Draw(7, time.Hour)) || slices.Equal(named, Draw(8, time.Hour)) {
		t.Errorf("got %v, %v; want the events of seed 7 alone", named, err)
	}
	for _, name := range []string{"edit", "python:edit", "sql:nap"} {
		if _, err := Parse(name); !strings.Contains(fmt.Sprint(err), name) {
			t.Errorf("%s: got %v, want an error that names it", name, err)
		}
	}
}
