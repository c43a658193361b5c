package postgres

import (
	"strings"
	"testing"
)

func TestAStandbyTellsAGapFromALoss(t *testing.T) {
	at := Position{"a", 10}
	for name, c := range map[string]struct {
		state            State
		continues, lacks bool
	}{
		"the same leader went on":            {State{Position: Position{"a", 12}}, true, false},
		"its successor went on":              {State{Position: Position{"b", 15}, Previous: Position{"a", 10}}, true, false},
		"two leaders were missed":            {State{Position: Position{"c", 20}, Previous: Position{"b", 15}}, false, false},
		"deletions were forgotten":           {State{Position: Position{"a", 99}, Pruned: 11}, false, false},
		"the database fell back":             {State{Position: Position{"a", 9}}, false, true},
		"it fell back to an earlier leader":  {State{Position: Position{"z", 3}}, false, true},
		"it fell back, and another overtook": {State{Position: Position{"b", 15}, Previous: Position{"a", 9}}, false, true},
	} {
		if continues, lacks := c.state.Continues(at), c.state.Lacks(at); continues != c.continues || lacks != c.lacks {
			t.Errorf("%s: continues %v, lacks %v", name, continues, lacks)
		}
	}
}

func TestAWrongURLIsRefusedWithoutItsPassword(t *testing.T) {
	for _, url := range []string{"", "postgres://hub:hunter2%@db/hub", "postgres://hub:hun/ter2@db/hub", "mysql://hub:hunter2@db/hub", "hub:hunter2@db"} {
		_, err := Open(t.Context(), func() (string, error) { return url, nil })
		if err == nil || strings.Contains(err.Error(), "ter2") || !strings.Contains(err.Error(), "postgres://USER:PASSWORD@HOST") {
			t.Errorf("%q: %v", url, err)
		}
	}
}
