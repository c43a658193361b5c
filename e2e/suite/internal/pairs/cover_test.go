package pairs

import (
	"slices"
	"strings"
	"testing"
)

func TestEachPairMeetsInAJob(t *testing.T) {
	var met []Pair
	for _, j := range Jobs {
		for step := range j.Events {
			met = append(met, j.MeetAt(step)...)
		}
	}
	for _, pair := range met {
		if Impossible[pair] != "" || Refused[pair] != nil || !slices.Contains(All(), pair) {
			t.Errorf("a job has %s, which is impossible, refused or no pair of the list", pair)
		}
	}
	for _, j := range Jobs {
		for _, asked := range j.Asks {
			pair, isRefused := j.FindRefusal(asked)
			if !isRefused {
				t.Errorf("job %s asks in vain for %s, and Refused has no such pair", j.Name, asked)
			}
			met = append(met, pair)
		}
	}
	for _, pair := range All() {
		if Impossible[pair] == "" && !slices.Contains(met, pair) {
			t.Errorf("%s meets in no job: add a trait or an event to Jobs", pair)
		}
	}
}

func TestAtMostATenthIsRefused(t *testing.T) {
	refused := len(Refused) + len(Declined)
	possible := len(All()) - len(Impossible)
	if 10*refused > possible {
		t.Errorf("%d of %d pairs are refused", refused, possible)
	}
}

func TestEventsMeetOnlyWhileTheFirstMatters(t *testing.T) {
	for _, c := range []struct {
		events string
		want   []Pair
	}{
		{"skip kill edit replay", []Pair{{SkipRecord, Replay}}},
		{"replay skip", []Pair{{Replay, SkipRecord}}},
		{"move replay", nil},
		{"kill suspension export", []Pair{{Suspension, Export}}},
		{"edit move undelete kill", []Pair{{Edit, Kill}, {Undelete, Kill}}},
		{"rescale rescale", nil},
	} {
		j, err := ParseJob("sql " + c.events)
		if err != nil {
			t.Fatal(err)
		}
		got := slices.DeleteFunc(j.MeetAt(len(j.Events)-1), func(p Pair) bool { return j.Has(p[0]) })
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the last event makes %v meet, want %v", c.events, got, c.want)
		}
	}
}

func TestAWrongJobIsExplained(t *testing.T) {
	for words, want := range map[string]string{
		"sql jump": `"jump" is no trait or event`, "delay move": "must name one of", "sql jar": "must name one of", "sql export kill": "last word",
	} {
		if _, err := ParseJob(words); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", words, err, want)
		}
	}
}
