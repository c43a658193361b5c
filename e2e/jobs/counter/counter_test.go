package counter

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTheRowsOfACounterAreCheckedOverItsChange(t *testing.T) {
	for _, c := range []struct {
		name, rows, wrong string
	}{
		{"whole", "first 0 1\nfirst 0 2\nsecond 0 3\nfirst 1 1\n", ""},
		{"in any order of files", "second 0 3\nfirst 0 2\nfirst 0 1\n", ""},
		{"a gap", "first 0 1\nfirst 0 3\n", "number 2 of 3"},
		{"a row twice", "first 0 1\nfirst 0 1\n", "again"},
		{"from the beginning after the change", "first 0 1\nsecond 0 1\n", "again"},
		{"the old program after the new one", "first 0 1\nsecond 0 2\nfirst 0 3\n", "number 3 of 3"},
		{"half a row", "first 0\n", "has the row"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			for name, text := range map[string]string{"part-1": c.rows, ".part-2.inprogress": "first 0 1\n"} {
				if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			rows, err := Counted(dir)
			if c.wrong == "" {
				if err != nil || rows["first"]+rows["second"] != strings.Count(c.rows, "\n") {
					t.Errorf("got %v and %v", rows, err)
				}
				return
			}
			if err == nil || !strings.Contains(err.Error(), c.wrong) {
				t.Errorf("got %v, want an error with %q", err, c.wrong)
			}
		})
	}
}

func TestAWrongCounterIsToldByItsPlace(t *testing.T) {
	manifest, answer := Counter{}.Wrong()
	if want := "stdin:39:23: SyntaxError: "; answer != want {
		t.Errorf("got %q, want %q", answer, want)
	}
	if lines := strings.Split(manifest, "\n"); lines[38][22] != '(' {
		t.Errorf("line 39 is %q", lines[38])
	}
}
