package host

import (
	"context"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/jobs/counter"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

const sizing = `  checkpointing: {interval: 1s}
  jobManager: {cpu: "0.5", memory: 512Mi}
  taskManager: {cpu: "0.5", memory: 448Mi, slots: 1}`

// starting keeps two environments from choosing the same free port before either listens on it.
var starting sync.Mutex

type platform struct {
	Dev

	env *framework.Env
}

// New starts an environment with the programs in bin and a Flink version such as 2.3. It ends with the test.
func New(t *testing.T, bin, version string) *framework.Env {
	t.Helper()
	dir, err := os.MkdirTemp("", "waterwheel-") //nolint:usetesting // the path of a socket below it must be short
	framework.Must(t, err)
	dir, err = filepath.EvalSymlinks(dir)
	framework.Must(t, err)
	p := &platform{Dev: Dev(filepath.Join(dir, "dev"))}
	p.env = &framework.Env{
		Platform: p, Client: framework.Client{Bin: bin, Config: p.path("config.yaml")}, Clusters: [2]string{"dev-1", "dev-2"},
		Defaults: framework.Spec{FlinkVersion: version, Jar: "file://" + p.path("usrlib", "ledger.jar"), Sizing: sizing},
		Output:   "file://" + dir, StateRoot: "file://" + p.path("state"),
	}
	p.downAtEnd(t, dir)
	p.env.Begin(t, "host-"+version)
	starting.Lock()
	defer starting.Unlock()
	p.dev(t, "up", "--clusters", "2", "--flink", version, "--memory", "16Gi")
	return p.env
}

// LimitMemory sets the memory that the jobs of each cluster may declare together.
func LimitMemory(t *testing.T, env *framework.Env, memory string) {
	t.Helper()
	p, _ := env.Platform.(*platform)
	p.dev(t, "up", "--memory", memory)
}

// downAtEnd leaves `dev down` and the removal of dir to a process that waits for the end of its input. So no Flink
// outlives a test that is interrupted or killed.
func (p *platform) downAtEnd(t *testing.T, dir string) {
	t.Helper()
	log := string(p.Dev) + "-down.log"
	down := exec.CommandContext(context.WithoutCancel(t.Context()), "sh", "-c", `read end; "$0" dev down --purge --dir "$1" >"$2" 2>&1 && rm -r "$3"`,
		filepath.Join(p.env.Client.Bin, "waterwheel"), string(p.Dev), log, dir)
	down.Env = append(os.Environ(), "WATERWHEEL_CONFIG="+p.env.Client.Config)
	down.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	input, err := down.StdinPipe()
	framework.Must(t, errors.Join(err, down.Start()))
	t.Cleanup(func() {
		if err := errors.Join(input.Close(), down.Wait()); err != nil {
			out, _ := os.ReadFile(log) // the error is reported without it too
			t.Errorf("dev down: %v\n%s", err, out)
		}
		if left := Find("", string(p.Dev)); len(left) > 0 {
			t.Errorf("processes %v remain after dev down", left)
		}
	})
}

func (p *platform) dev(t *testing.T, args ...string) {
	t.Helper()
	p.env.Run(t, slices.Concat([]string{"dev"}, args, []string{"--dir", string(p.Dev)})...)
}

func (p *platform) Path(_ *testing.T, uri string) string {
	return filepath.Clean(strings.TrimPrefix(uri, "file:"))
}

func (p *platform) FlinkClient(string) *http.Client { return http.DefaultClient }

func (p *platform) Processes(_ context.Context, cluster, uid string) (int, error) {
	return len(p.JVMs(cluster, uid, framework.AllRoles)), nil
}

func (p *platform) KillFlink(t *testing.T, cluster, uid string, role framework.Role) int {
	t.Helper()
	pids := p.JVMs(cluster, uid, role)
	framework.Must(t, Kill(pids))
	return len(pids)
}

func (p *platform) KillAgent(t *testing.T, cluster string) {
	t.Helper()
	framework.Must(t, Replace(framework.Context(t), func() []int { return p.Agent(cluster) }))
}

func (p *platform) StopAgent(t *testing.T, cluster string) func() {
	t.Helper()
	p.dev(t, "up", "--no-restart", "agent-"+cluster)
	pids := p.Agent(cluster)
	framework.Must(t, framework.Unless(len(pids) > 0, Kill(pids), "the agent of %s does not run", cluster))
	return framework.Undo(t, func() { p.dev(t, "up") })
}

func (p *platform) KillHub(t *testing.T) {
	t.Helper()
	framework.Must(t, Replace(framework.Context(t), p.Hub))
	framework.Must(t, p.env.Client.WaitHub(framework.Context(t)))
}

func (p *platform) Partition(t *testing.T, cluster string) func() {
	t.Helper()
	p.dev(t, "cut", cluster)
	return framework.Undo(t, func() { p.dev(t, "heal", cluster) })
}

// flinks lists the Flink processes of all jobs in a cluster.
func (p *platform) flinks(cluster string) []int {
	return Find("java", p.path("agents", cluster, "runs")+"/")
}

func (p *platform) Freeze(t *testing.T, cluster string) func() {
	t.Helper()
	pids := append(p.Agent(cluster), p.flinks(cluster)...)
	framework.Must(t, signal(pids, syscall.SIGSTOP))
	return framework.Undo(t, func() { framework.Must(t, signal(pids, syscall.SIGCONT)) })
}

func (p *platform) Crash(t *testing.T, cluster string) func() {
	t.Helper()
	back := p.StopAgent(t, cluster)
	framework.Must(t, Kill(p.flinks(cluster)))
	return back
}

func (p *platform) Python(t *testing.T) (image, executable string) {
	t.Helper()
	version, err := flinkdist.Pinned(p.env.Defaults.FlinkVersion)
	framework.Must(t, err)
	executable, err = counter.PyFlink(framework.Context(t), version)
	framework.Must(t, err)
	return "", executable
}

func (p *platform) SaveLogs(_ context.Context, dir string) error {
	var errs []error
	err := fs.WalkDir(os.DirFS(string(p.Dev)), ".", func(name string, _ fs.DirEntry, _ error) error { // checkpoints vanish meanwhile
		if slices.Contains([]string{".log", ".out", ".yaml"}, filepath.Ext(name)) && name != "config.yaml" {
			text, err := os.ReadFile(p.path(name))
			to := filepath.Join(dir, name)
			errs = append(errs, err, os.MkdirAll(filepath.Dir(to), 0o755), os.WriteFile(to, text, 0o644))
		}
		return nil
	})
	return errors.Join(append(errs, err)...)
}
