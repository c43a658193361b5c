package cluster

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// freezer exists only with cgroup v1, in which a frozen process outlives SIGKILL.
const freezer = "/sys/fs/cgroup/freezer"

// thawPods lets the processes in the cluster's nodes end. A start of a container that broke off can leave runc's process
// frozen, and Docker can then never remove the node.
func (c *Cluster) thawPods(ctx context.Context) error {
	ids, err := c.engine.Docker(ctx, "ps", "--all", "--quiet", "--no-trunc", "--filter", "label=io.x-k8s.kind.cluster="+c.Name)
	for id := range strings.FieldsSeq(ids) {
		err = errors.Join(err, thaw(freezer, id))
	}
	return err
}

// thaw thaws the cgroups of one container. Their paths have its ID, whichever driver has named them.
func thaw(root, container string) error {
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Name() == "freezer.state" && strings.Contains(path, container) {
			err = os.WriteFile(path, []byte("THAWED"), 0o600)
		}
		if errors.Is(err, fs.ErrNotExist) { // a cgroup goes when its processes have ended
			return nil
		}
		return err
	})
}
