package plan_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

// TestStoredMemoryIsReadWhole reads memories in the forms in which agents in the field have them on record, the first with
// every field set. Their files are never written again: a later form comes into a file of its own.
func TestStoredMemoryIsReadWhole(t *testing.T) {
	files, err := filepath.Glob("testdata/memory*.json")
	if err != nil || len(files) < 2 {
		t.Fatal(files, err)
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) { readWhole(t, file) })
	}
}

func readWhole(t *testing.T, file string) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var m plan.Memory
	if err := json.Unmarshal(text, &m); err != nil {
		t.Fatal(err)
	}
	again, err := json.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	var stored, kept map[string]any
	if err := json.Unmarshal(text, &stored); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(again, &kept); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(stored, kept) {
		t.Errorf("read and written again it is\n%s\nwas\n%s", again, text)
	}
}

// The planner of release 6bb4da7f saved this memory a minute into the story, after it had refused generation 2.
func TestAReleasedRefusalOfSQLStands(t *testing.T) {
	s := newScript()
	order := &s.w.order
	order.Spec.Jar, order.Spec.SQL = flink.Jar{}, "INSERT INTO sums SELECT SUM(cents) FROM carts;"
	order.Spec.StateChange = flink.StateChange{ID: "0123456789ab", State: flink.StateKeep}
	s.play(t, []string{"run 1m"})
	text, err := os.ReadFile("testdata/memory_6bb4da7f_sql.json")
	if err != nil {
		t.Fatal(err)
	}
	s.w.mem = plan.Memory{}
	if err := json.Unmarshal(text, &s.w.mem); err != nil {
		t.Fatal(err)
	}
	if running := s.w.mem.Current.Spec; running.SQL != order.Spec.SQL || running.StateChange != order.Spec.StateChange {
		t.Errorf("the run has the spec %+v", running)
	}

	order.Generation, order.Spec.SQL = 2, "INSERT INTO sums SELECT SUM(pieces) FROM carts;"
	s.w.advance(s.w.now.Add(time.Second))
	p := s.w.pass()
	if p.Situation != plan.PreflightRefused || p.Status.State != flink.Running || p.Action != nil {
		t.Errorf("%s, %s, with the action %v: %s", p.Situation, p.Status.State, p.Action, p.Status.Message)
	}
	const id = "7fbf16d7006d"
	want := []flink.StateChange{{ID: id, State: flink.StateEmpty}, {ID: id, State: flink.StateKeep}}
	if change := p.Status.RefusedChange; change.Generation != 2 || change.Operators != "count" || !reflect.DeepEqual(change.Ways(), want) {
		t.Errorf("it offers %+v", change)
	}
	if !p.Status.RefusedChange.SQL {
		t.Error("the offer of an empty start does not warn of the totals of SQL")
	}
}

// TestRecordsAreMadeOfParts keeps each type of the memory small enough to be understood at once.
func TestRecordsAreMadeOfParts(t *testing.T) {
	seen := map[reflect.Type]bool{}
	var look func(reflect.Type)
	look = func(typ reflect.Type) {
		for typ.Kind() == reflect.Pointer || typ.Kind() == reflect.Slice {
			typ = typ.Elem()
		}
		if typ.Kind() != reflect.Struct || seen[typ] || typ.PkgPath() != reflect.TypeFor[plan.Memory]().PkgPath() {
			return
		}
		seen[typ] = true
		if n := typ.NumField(); n > 20 {
			t.Errorf("%s has %d fields: divide it", typ, n)
		}
		for f := range typ.Fields() {
			look(f.Type)
		}
	}
	look(reflect.TypeFor[plan.Memory]())
	if len(seen) < 10 {
		t.Errorf("only %d types were looked at", len(seen))
	}
}
