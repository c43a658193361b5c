package source

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
)

func TestABuildIsTriedAgain(t *testing.T) {
	bin := t.TempDir()
	asked := filepath.Join(bin, "asked")
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	for fails, want := range map[string]int{"0": 1, "2": 3, "9": 4} {
		script := "#!/bin/sh\necho \"$@\" >> " + asked + "\necho no answer\n[ $(wc -l < " + asked + ") -gt " + fails + " ]\n"
		if err := os.WriteFile(filepath.Join(bin, "go"), []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
		synctest.Test(t, func(t *testing.T) {
			err := Build(t.Context(), bin, nil, "-o", "x", "example.com/x")
			if (err != nil) != (want == 4) || err != nil && !strings.Contains(err.Error(), "no answer") {
				t.Errorf("fails %s times: %v", fails, err)
			}
		})
		b, err := os.ReadFile(asked)
		if tries := strings.Count(string(b), "build -o x example.com/x\n"); err != nil || tries != want {
			t.Errorf("fails %s times: %d tries, want %d, %v", fails, tries, want, err)
		}
		if err := os.Remove(asked); err != nil {
			t.Fatal(err)
		}
	}
}
