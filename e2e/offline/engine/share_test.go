package engine

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestContainersWeighMoreThanOneThread(t *testing.T) {
	for file, want := range map[string]string{"cpu/docker/cpu.shares": "4096", "docker/cpu.weight": "400"} {
		root := t.TempDir()
		path := filepath.Join(root, file)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte("1"), 0o644)); err != nil {
			t.Fatal(err)
		}
		if err := weigh(root); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != want {
			t.Errorf("%s: got %q, %v; want %s", file, got, err, want)
		}
	}
	if err := weigh(t.TempDir()); err != nil {
		t.Errorf("where systemd has the control groups: %v", err)
	}
}
