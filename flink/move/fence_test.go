package move_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

func checkpointOf(run, n string) flink.Stored {
	return flink.Stored{Name: run, Path: below + "/" + run + "/checkpoints/a/chk-" + n, Kind: flink.KindCheckpoint}
}

func fencing() move.Move {
	m := lost("")
	m.Fences = true
	return m
}

// marks is finds, by a target that wrote the marker first.
func marks(m move.Move, sign flink.LifeSign, stored ...flink.Stored) move.Facts {
	f := finds(m.Request(), stored...)
	sign.Request, sign.Marked = m.Request(), true
	f.Target.Inventory.Sign = sign
	return f
}

var beating = flink.LifeSign{State: flink.BeatRunning, Run: 1}

func TestAFailoverChoosesOnceBehindTheFence(t *testing.T) {
	const gone = "Cannot find checkpoint or savepoint file/directory"
	for name, c := range map[string]struct {
		sign    flink.LifeSign
		failure string
		then    flink.Stored
		takes   bool
	}{
		"a later one of the lost cluster":       {beating, "it crashed", checkpointOf("t3/r1", "6"), false},
		"a later one, and the first is gone":    {beating, gone, checkpointOf("t3/r1", "6"), false},
		"an earlier one":                        {beating, "it crashed", checkpointOf("t3/r1", "4"), false},
		"an earlier one, and the first is gone": {beating, gone, checkpointOf("t3/r1", "4"), false},
		"one of the first try":                  {beating, "it crashed", checkpointOf("t5/r1", "6"), true},
		"the lost run has no fence":             {flink.LifeSign{}, gone, checkpointOf("t3/r1", "6"), true},
	} {
		m := fencing()
		m, _ = move.Next(m, marks(m, c.sign, checkpointOf("t3/r1", "5")))
		m, _ = move.Next(m, move.Facts{Stateful: true, Now: now, Target: flink.Status{State: flink.Failed, Term: 5, Message: c.failure}})
		m, _ = move.Next(m, marks(m, c.sign, c.then))
		if took := m.Phase == move.Starting && m.Snapshot == c.then.Path; took != c.takes || !took && !strings.HasPrefix(m.Why, c.failure) {
			t.Errorf("%s: %s from %s: %s", name, m.Phase, m.Snapshot, m.Why)
		}
	}
}

func TestAFailoverSkipsWhatTheLostClusterGaveUp(t *testing.T) {
	origin := checkpointOf("t3/r1", "4").Path
	void := flink.Stored{Name: "savepoints/t3-r1-0", Path: below + "/savepoints/t3-r1-0/sp", Number: 6, Void: true}
	for want, f := range map[string]move.Facts{
		origin:                          marks(fencing(), flink.LifeSign{State: flink.BeatRunning, Run: 2, Origin: origin}, checkpointOf("t3/r1", "5")),
		checkpointOf("t3/r2", "6").Path: marks(fencing(), flink.LifeSign{State: flink.BeatRunning, Run: 2, Origin: origin}, checkpointOf("t3/r2", "6")),
		checkpointOf("t3/r1", "5").Path: marks(fencing(), beating, void, checkpointOf("t3/r1", "5")),
	} {
		if m, _ := move.Next(fencing(), f); m.Phase != move.Starting || m.Snapshot != want || !m.Final {
			t.Errorf("%s from %s, want %s", m.Phase, m.Snapshot, want)
		}
	}
}

func TestAFailoverWaitsForItsFence(t *testing.T) {
	newest := checkpointOf("t3/r1", "5")
	for name, c := range map[string]struct {
		edit   func(*flink.Inventory)
		chosen string
		starts bool
		why    string
	}{
		"no marker yet":         {edit: func(i *flink.Inventory) { i.Sign = flink.LifeSign{} }},
		"nor for a named start": {edit: func(i *flink.Inventory) { i.Sign = flink.LifeSign{} }, chosen: newest.Path},
		"a stop is announced":   {edit: func(i *flink.Inventory) { i.Sign.Stopping = true }, why: "down for good, continue from " + newest.Path},
		"its state is in doubt": {
			edit: func(i *flink.Inventory) { i.Sign.Stopping, i.Sign.SavedElsewhere = true, true }, why: "down for good, choose a snapshot. Its newest state is not certain",
		},
		"a person ends the wait": {edit: func(i *flink.Inventory) { i.Sign.Stopping = true }, chosen: newest.Path, starts: true},
		"the storage fails":      {edit: func(i *flink.Inventory) { i.Trouble = "Denied" }, why: "Denied. A start from a named snapshot"},
		"a person goes on":       {edit: func(i *flink.Inventory) { i.Trouble = "Denied" }, chosen: "s3://other/sp", starts: true},
	} {
		m := fencing()
		f := marks(m, beating, newest)
		m.Chosen, f.Target.Inventory.Copied = c.chosen, nil
		c.edit(&f.Target.Inventory)
		if m, _ = move.Next(m, f); (m.Phase == move.Starting) != c.starts || !strings.Contains(m.Why, c.why) {
			t.Errorf("%s: %s: %s", name, m.Phase, m.Why)
		}
	}
}

func TestAFailoverThatWaitsForAStopAdvisesNoPathForAnEmptyStart(t *testing.T) {
	m := fencing()
	f := marks(m, flink.LifeSign{State: flink.BeatRunning, Run: 2, Origin: flink.FromNothing, Stopping: true}, checkpointOf("t3/r1", "5"))
	f.Named, f.Target.Inventory.Copied = []string{flink.FromNothing}, nil
	if m, _ = move.Next(m, f); !strings.Contains(m.Why, "down for good, continue without state") {
		t.Errorf("%s: %s", m.Phase, m.Why)
	}
}

func TestAWatchStandsByUntilItsEnd(t *testing.T) {
	m := move.Begin(move.Move{ID: "1", Kind: move.Trial, Fences: true, Until: now.Add(time.Hour)}, now)
	f := marks(m, flink.LifeSign{Storage: flink.StorageCopy})
	if m, _ = move.Next(m, f); !m.Watches() || !m.Ready || m.Storage != flink.StorageCopy {
		t.Fatalf("%+v", m)
	}
	f.Now = m.Until
	if _, changed := move.Next(m, f); changed {
		t.Error("it changes before its end")
	}
	f.Now = f.Now.Add(time.Second)
	if m, _ = move.Next(m, f); m.Phase != move.Undoing || m.Why != "" {
		t.Errorf("%s: %s", m.Phase, m.Why)
	}
}
