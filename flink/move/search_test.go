package move_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

func lastRun(run int32, origin string) flink.LifeSign {
	return flink.LifeSign{State: flink.BeatRunning, Run: run, Origin: origin}
}

func TestAFailoverStartsOnlyFromAStateThatIsCertain(t *testing.T) {
	const export = "s3://archive/savepoint-1"
	chk4, chk9 := checkpointOf("t3/r1", "4"), checkpointOf("t3/r1", "9")
	stop := flink.Stored{Name: "savepoints/t3-r1-0", Path: below + "/savepoints/t3-r1-0/sp"}
	for name, c := range map[string]struct {
		heard, named string
		wish         move.Wish
		sign         flink.LifeSign
		stored       []flink.Stored
		from         string
		doubt        string // empty: it starts
	}{
		"newer than what was heard":         {heard: chk4.Path, sign: beating, stored: []flink.Stored{chk9}, from: chk9.Path},
		"older than what was heard":         {heard: chk9.Path, sign: beating, stored: []flink.Stored{chk4}, doubt: "newest snapshot " + chk9.Path},
		"the savepoint of the stop is gone": {heard: stop.Path, sign: beating, stored: []flink.Stored{chk4}, doubt: "newest snapshot " + stop.Path},
		"a savepoint without its number":    {heard: chk4.Path, sign: beating, stored: []flink.Stored{chk4, stop}, doubt: "order of a checkpoint and a savepoint"},
		"the last run went back":            {heard: chk9.Path, sign: lastRun(2, chk4.Path), stored: []flink.Stored{chk9}, from: chk4.Path},
		"its checkpoints are gone": {
			heard: checkpointOf("t3/r2", "12").Path, sign: lastRun(2, chk9.Path), stored: []flink.Stored{chk9}, doubt: "does not have the job's newest",
		},
		"it began from an export":     {heard: chk9.Path, named: export, sign: lastRun(2, export), stored: []flink.Stored{chk9}, from: export},
		"that nobody asked for":       {heard: chk9.Path, sign: lastRun(2, export), stored: []flink.Stored{chk9}, doubt: "no open request asks for"},
		"from another job's state":    {heard: chk9.Path, sign: lastRun(2, below+"/../other/t1/r1/chk-1"), stored: []flink.Stored{chk9}, doubt: "no open request asks for"},
		"it began empty, as asked":    {heard: chk9.Path, named: flink.FromNothing, sign: lastRun(2, flink.FromNothing), stored: []flink.Stored{chk9}, from: flink.FromNothing},
		"it began empty, unasked":     {heard: chk9.Path, sign: lastRun(2, flink.FromNothing), stored: []flink.Stored{chk9}, doubt: "started without state"},
		"its origin is not on record": {heard: chk9.Path, sign: lastRun(2, ""), stored: []flink.Stored{chk9}, doubt: "left no record"},
		"a new job has saved nothing": {sign: lastRun(1, flink.FromNothing)},
		"only earlier terms have":     {stored: []flink.Stored{checkpointOf("t2/r1", "3")}, doubt: "earlier terms"},
		"a choice that never came":    {heard: chk9.Path, wish: move.Wish{From: export, AfterRun: 1}, sign: beating, stored: []flink.Stored{chk9}, from: export},
		"a choice that may have come": {
			heard: chk9.Path, wish: move.Wish{From: export, AfterRun: 1}, sign: lastRun(2, chk9.Path), stored: []flink.Stored{chk9}, doubt: "restart from " + export,
		},
	} {
		m := fencing()
		m.Snapshot, m.Wish = c.heard, c.wish
		facts := marks(m, c.sign, c.stored...)
		facts.Named = []string{c.named}
		switch m, _ = move.Next(m, facts); {
		case c.doubt == "" && (m.Phase != move.Starting || m.StartsFrom() != c.from):
			t.Errorf("%s: %s from %q, want %q: %s", name, m.Phase, m.StartsFrom(), c.from, m.Why)
		case c.doubt != "" && (m.Phase != move.Preparing || !strings.Contains(m.Why, c.doubt)):
			t.Errorf("%s: %s %q, want %q in it", name, m.Phase, m.Why, c.doubt)
		case c.doubt != "":
			if _, candidates, _ := strings.Cut(m.Why, "Candidates"); !strings.Contains(candidates, c.stored[0].Path) {
				t.Errorf("%s: %q does not name the candidate %s", name, m.Why, c.stored[0].Path)
			}
		}
	}
}

func TestEachSpellingOfTheRootFindsTheOrigin(t *testing.T) {
	spellings := []string{"file:/state", "file:///state", "file:///state/", "/state", "FILE:/state//"}
	for _, root := range spellings {
		for _, other := range spellings {
			m, origin := fencing(), other+"/default/j/t3/r1/checkpoints/a/chk-4"
			m.Below, m.Snapshot = root+"/default/j", root+"/default/j/t3/r1/checkpoints/a/chk-1"
			if m, _ = move.Next(m, marks(m, lastRun(2, origin))); m.Phase != move.Starting || m.Snapshot != origin {
				t.Errorf("below %s: %s from %s, want %s: %s", m.Below, m.Phase, m.Snapshot, origin, m.Why)
			}
		}
	}
}

func TestAFailoverReadsTheTracesOfATermThatTheHubHasLost(t *testing.T) {
	// Term 4 began from checkpoint 5, which aborted checkpoint 6. Term 7 was only a check.
	origin := checkpointOf("t3/r1", "5").Path
	stored := []flink.Stored{{Name: "t7/r1"}, {Name: "t4/r1"}, checkpointOf("t3/r1", "6")}
	m := fencing()
	m.Arrival, m.LostTerms, m.Snapshot = 104, true, origin
	for _, c := range []struct {
		sign    flink.LifeSign
		watches int32
	}{{beating, 7}, {flink.LifeSign{}, 4}} {
		if m, _ = move.Next(m, marks(m, c.sign, stored...)); m.Phase != move.Preparing || m.Watched != c.watches {
			t.Fatalf("%s, it reads term %d, want %d", m.Phase, m.Watched, c.watches)
		}
	}
	if m, _ = move.Next(m, marks(m, lastRun(1, origin), stored...)); m.Phase != move.Starting || m.Snapshot != origin {
		t.Errorf("%s from %s, want %s: %s", m.Phase, m.Snapshot, origin, m.Why)
	}
}

func TestAFailoverLeavesATermThatTheStorageShowsAsUsed(t *testing.T) {
	used := checkpointOf("t5/r1", "9")
	m := fencing()
	for range 3 {
		m, _ = move.Next(m, marks(m, beating, used, checkpointOf("t3/r1", "5")))
	}
	if m.Phase != move.Starting || m.ArrivalTerm() <= 5 || m.Snapshot != used.Path {
		t.Errorf("%s in term %d from %s: %s", m.Phase, m.ArrivalTerm(), m.Snapshot, m.Why)
	}
}

func TestAFailoverNeitherTakesADamagedSnapshotNorGoesBackByItself(t *testing.T) {
	newest, older := checkpointOf("t3/r2", "9"), checkpointOf("t3/r1", "4")
	newest.Damage = flink.Damage{File: below + "/files/t3-r2/lost", Kind: flink.DamageMissing, Files: 1}
	m := fencing()
	answer := func() {
		facts := marks(m, lastRun(2, older.Path), newest, older)
		facts.Target.Inventory.Scrub = flink.Scrub{Snapshot: newest.Path, Damage: newest.Damage, Whole: older.Path}
		m, _ = move.Next(m, facts)
	}
	if answer(); m.Phase != move.Preparing || !strings.Contains(m.Why, newest.Damage.File) || !strings.HasSuffix(m.Why, older.Path) {
		t.Fatalf("%s: %s", m.Phase, m.Why)
	}
	m.Chosen = older.Path
	if answer(); m.Phase != move.Starting || m.StartsFrom() != older.Path {
		t.Errorf("%s from %s: %s", m.Phase, m.StartsFrom(), m.Why)
	}
}
