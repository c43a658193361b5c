package host

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// Dev is the directory of a `waterwheel dev` environment, absolute and without symbolic links.
type Dev string

func (d Dev) path(elem ...string) string { return filepath.Join(string(d), filepath.Join(elem...)) }

// AgentView asks an agent on its loopback port.
func (d Dev) AgentView(ctx context.Context, cluster string) (view framework.AgentView, err error) {
	config, err := os.ReadFile(d.path("agents", cluster, "agent.yaml"))
	if err != nil {
		return view, err
	}
	_, address, _ := strings.Cut(string(config), "listen:")
	address, _, _ = strings.Cut(address, "\n")
	err = framework.GetJSON(ctx, http.DefaultClient, "http://"+strings.Trim(address, ` "'`)+"/status", &view)
	return view, err
}

// JVMs lists the Flink processes of a role, as the kernel knows them.
func (d Dev) JVMs(cluster, uid string, role framework.Role) []int {
	mainClass := map[framework.Role]string{framework.TaskManager: "TaskManagerRunner"}
	run := d.path("agents", cluster, "runs") + "/"
	pids := Find("java", run, "/"+uid+"-t", mainClass[role])
	if role == framework.JobManager {
		workers := d.JVMs(cluster, uid, framework.TaskManager)
		return slices.DeleteFunc(pids, func(pid int) bool { return slices.Contains(workers, pid) })
	}
	return pids
}

// Agent lists the process of an agent, if it runs.
func (d Dev) Agent(cluster string) []int {
	return Find("waterwheel-agent", d.path("agents", cluster, "agent.yaml"))
}

// Hub lists the process of the hub, if it runs.
func (d Dev) Hub() []int { return Find("waterwheel-hub", d.path("hub", "hub.yaml")) }

// Kill sends SIGKILL to those processes that still run.
func Kill(pids []int) error { return signal(pids, syscall.SIGKILL) }

func signal(pids []int, sig syscall.Signal) error {
	for _, pid := range pids {
		if err := syscall.Kill(pid, sig); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("signal process %d: %w", pid, err)
		}
	}
	return nil
}

// Replace kills a supervised process and waits for its successor.
func Replace(ctx context.Context, find func() []int) error {
	old := find()
	if len(old) == 0 {
		return errors.New("the process to kill does not run")
	}
	if err := Kill(old); err != nil {
		return err
	}
	return framework.Poll(ctx, framework.Timeout, func(context.Context) error {
		now := find()
		return framework.Unless(len(now) == 1 && !slices.Contains(old, now[0]), nil, "process %d has no successor", old)
	})
}
