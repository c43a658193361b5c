package cluster

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyTheNodesOwnCgroupsAreThawed(t *testing.T) {
	root := t.TempDir()
	wants := map[string]string{
		"docker/7c0c5df2/kubelet.slice/pod":                    "THAWED",
		"system.slice/docker-7c0c5df2.scope/kubelet.slice/pod": "THAWED",
		"docker/a11df03a/kubelet.slice/pod":                    "FROZEN",
	}
	state := func(cgroup string) string { return filepath.Join(root, cgroup, "freezer.state") }
	for cgroup := range wants {
		if err := errors.Join(os.MkdirAll(filepath.Join(root, cgroup), 0o700), os.WriteFile(state(cgroup), []byte("FROZEN"), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	if err := thaw(root, "7c0c5df2"); err != nil {
		t.Fatal(err)
	}
	for cgroup, want := range wants {
		if got, err := os.ReadFile(state(cgroup)); string(got) != want {
			t.Errorf("%s is %s, want %s: %v", cgroup, got, want, err)
		}
	}
	if err := thaw(filepath.Join(root, "absent"), "7c0c5df2"); err != nil {
		t.Errorf("with cgroup v2: %v", err)
	}
}
