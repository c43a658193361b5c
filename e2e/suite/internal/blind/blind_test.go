package blind

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func write(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestTheCheckerFindsEachFault(t *testing.T) {
	var right strings.Builder
	for row := range 2 * Keys {
		for _, kind := range kinds {
			fmt.Fprintln(&right, kind, row, lineID{kind, row}.values())
		}
	}
	for _, c := range []struct{ old, changed, want string }{
		{"", "", "<nil>"},
		{"timer 70 key=6\n", "", "1 rows from 70 to 70 lack their timer"},
		{"window 70 key=6 start=64\n", "", "lack their window"},
		{"", "timer 70 key=6\n", "twice"},
		{"value=2/76", "value=1/70", "is wrong"},
		{"list=[6 70]", "list=[70]", "is wrong"},
		{"map=[6 70]", "map=[70]", "is wrong"},
		{"blocks=", "blocks=1", "is wrong"},
		{"timer 70", "timer x", "no line of the job"},
	} {
		dir := t.TempDir()
		write(t, dir, "part-0", strings.Replace(right.String(), c.old, c.changed, 1))
		write(t, dir, ".part-1.inprogress", right.String())
		o := NewOutput(dir)
		if err := cmp.Or(o.Update(), o.Update(), o.CheckComplete(2*Keys)); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%q in place of %q: got %v, want %s", c.changed, c.old, err, c.want)
		}
	}
}

func TestEachRoundIsDrawnAndCanBeNamed(t *testing.T) {
	drawn := map[Round]bool{}
	for number := range 2000 {
		r := Draw(1, number, []Option{{"state.a", []string{"b"}}})
		if named, err := ParseRound(r.String()); named != r || err != nil {
			t.Fatalf("%s is read as %s: %v", r, named, err)
		}
		drawn[r] = true
	}
	if want := len(events) * (len(damages) + 1); len(drawn) != want {
		t.Errorf("%d rounds were drawn, want %d", len(drawn), want)
	}
	for _, name := range []string{"", "crash", "edit+", "edit+missing", "edit+=1"} {
		if _, err := ParseRound(name); err == nil {
			t.Errorf("%q is accepted", name)
		}
	}
}

func TestAValueChangesItsOptionAndNamesNoEndpoint(t *testing.T) {
	list := strings.ReplaceAll(`option state.backend.type String hashmap hashmap rocksdb
option pipeline.force-kryo Boolean false false true
option rest.port Integer 8081 2020 32324
option high-availability.type String NONE zookeeper
option pipeline.name String none`, " ", "\t")
	want := []Option{{"state.backend.type", []string{"hashmap"}}, {"pipeline.force-kryo", []string{"true"}}}
	if got := parseOptions(list, map[string]string{"state.backend.type": "rocksdb"}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestDamageHitsAnOldFileAndCanBeRepaired(t *testing.T) {
	for _, d := range damages {
		dir, sizes := t.TempDir(), map[string]int{"tiny": 1, "small": minOldFile, "large": 2 * minOldFile, "new": 3 * minOldFile}
		for name, size := range sizes {
			write(t, dir, name, strings.Repeat("x", size))
		}
		f, err := d.Inflict(dir, Metadata("tiny small large"), Metadata("tiny small large new"))
		name := filepath.Base(f.Path)
		isWhole := func() bool { content, _ := os.ReadFile(f.Path); return len(content) == sizes[name] }
		if err != nil || !strings.HasSuffix(string(d), name) || isWhole() {
			t.Fatalf("%s hit %s, whole: %t: %v", d, name, isWhole(), err)
		}
		if err := f.Repair(); err != nil || !isWhole() {
			t.Errorf("%s is not repaired: %v", d, err)
		}
	}
}
