package host

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/hub"
)

// TakeHub stops the hub of an environment and leaves it to the test, as the only replica on its directory.
func TakeHub(t *testing.T, env *framework.Env) (r *Replica, dir string) {
	t.Helper()
	p := env.Platform.(*platform)
	r = &Replica{Config: p.path("hub", "hub.yaml"), bin: env.Client.Bin}
	cfg, err := hub.LoadConfig(r.Config)
	framework.Must(t, err)
	r.metrics = cfg.Metrics.Listen
	p.dev(t, "up", "--no-restart", "hub")
	framework.Must(t, Kill(p.Hub()))
	framework.Eventually(t, "the end of the hub", func(context.Context) error {
		return framework.Unless(len(p.Hub()) == 0, nil, "it runs")
	})
	return r, cfg.Dir
}

// StartOnSmallDisk starts the hub with a copy of a directory on a file system of its own, which only that process has mounted.
// leaveFree fills it with another file.
func (r *Replica) StartOnSmallDisk(t *testing.T, dir string, bytes int64) (leaveFree func(bytes int64)) {
	t.Helper()
	const script = `cd "$0" && mount -t tmpfs -o "size=$1,mode=700" tmpfs "$0" && cp -a . "$0" && cd / && shift && exec "$@"`
	r.startIn(t, []string{"unshare", "--map-root-user", "--mount", "sh", "-c", script, dir, strconv.FormatInt(bytes, 10)})
	path := filepath.Join(fmt.Sprintf("/proc/%d/root", r.process.Process.Pid), dir, "filler")
	return func(bytes int64) {
		t.Helper()
		filler, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
		framework.Must(t, err)
		defer filler.Close()
		var disk syscall.Statfs_t
		framework.Must(t, syscall.Statfs(path, &disk))
		filled, err := filler.Stat()
		framework.Must(t, err)
		if size := filled.Size() + int64(disk.Bavail)*disk.Bsize - bytes; size > filled.Size() {
			framework.Must(t, syscall.Fallocate(int(filler.Fd()), 0, 0, size))
		} else {
			framework.Must(t, filler.Truncate(max(size, 0)))
		}
	}
}

// Metrics is the host:port of the process's metrics.
func (r *Replica) Metrics() string { return r.metrics }

// Log is what the process has logged in all its lives.
func (r *Replica) Log(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(r.logFile())
	framework.Must(t, err)
	return string(text)
}
