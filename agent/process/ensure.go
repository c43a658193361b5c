package process

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/memory"
	"github.com/waterwheel-io/waterwheel/flink/share"
	"github.com/waterwheel-io/waterwheel/internal/seal"
)

// Bounds of what is kept of the past.
const (
	keptRuns   = 3 // ended runs of a job, beside the one that is brought up
	keptStarts = 4 // ended starts of one TaskManager
)

// Ensure implements reconcile.Runtime. It starts a JobManager if none of this
// run ever came up so far that it answered; one that did and has ended means
// that the run is over, which is an error here.
func (r *Runtime) Ensure(ctx context.Context, l flink.Launch) error {
	if run, ok := parseRun(l.Run.Name()); !ok || run != l.Run || strings.ContainsAny(l.Run.UID, "/\x00") {
		return fmt.Errorf("ensure run: %q is not the name of a run", l.Run.Name())
	}
	unlock, err := r.lock(ctx, l.Run.Name())
	if err != nil {
		return err
	}
	defer unlock()
	home, err := r.distribution(l.Spec.FlinkVersion)
	if err != nil {
		return err
	}
	if err := errors.Join(r.refuseImage(l), refuseObjects(l)); err != nil {
		return err
	}
	release, err := r.admit(l)
	if err != nil {
		return err
	}
	defer release()
	defer r.lookAgain()
	e := ensuring{Runtime: r, launch: l, name: l.Run.Name(), dir: r.dir(l.Run.Name()), home: home}
	if err := e.do(ctx); err != nil {
		return fmt.Errorf("ensure run %s: %w", l.Run, err)
	}
	return nil
}

// distribution finds the unpacked Flink of a version.
func (r *Runtime) distribution(version string) (string, error) {
	var known []string
	for v, home := range r.cfg.Dists {
		if v == version || strings.HasPrefix(v, version+".") || strings.HasPrefix(version, v+".") {
			return home, nil
		}
		known = append(known, v)
	}
	slices.Sort(known)
	return "", refuse(flink.RefusedVersion, "Flink %s is not installed on this host: it has %s", version, strings.Join(known, ", "))
}

// ensuring is one call of Ensure.
type ensuring struct {
	*Runtime
	launch  flink.Launch
	name    string
	dir     runDir
	home    string
	secrets seal.Opened
}

func (e *ensuring) do(ctx context.Context) error {
	if err := e.openSecrets(ctx); err != nil {
		return err
	}
	recorded, err := e.dir.starts()
	if err != nil {
		return err
	}
	all, err := e.processes(0)
	if err != nil {
		return err
	}
	alive := rolesOf(of(all, e.name))
	jm, known := lastJobManager(withUnrecorded(recorded, alive))
	if known && !alive[jm] && e.dir.cameUp(jm) {
		return fmt.Errorf("its JobManager %s exited with code %d: the run is over", jm, e.dir.exit(jm))
	}
	for _, sub := range []string{"conf", "starts", "exits", "logs", "tmp"} {
		if err := os.MkdirAll(e.dir.path(sub), 0o750); err != nil {
			return err
		}
	}
	if err := e.installJar(); err != nil {
		return err
	}
	if err := e.installFiles(); err != nil {
		return err
	}
	if !alive[jm] {
		// TaskManagers of a JobManager that never came up know its old ports.
		if len(recorded)+len(alive) > 0 {
			if err := e.end(ctx, e.name); err != nil {
				return err
			}
			alive = nil
		}
		e.prune(all)
		if err := e.startJobManager(ctx, role{jobManager: true, start: jm.start + 1}, all); err != nil {
			return err
		}
	} else if err := e.resize(); err != nil {
		return err
	}
	return e.startTaskManagers(ctx, recorded, alive)
}

func lastJobManager(all []started) (role, bool) {
	last := role{jobManager: true}
	for _, s := range all {
		if s.role.jobManager && s.role.start > last.start {
			last = s.role
		}
	}
	return last, last.start > 0
}

// startJobManager chooses ports, puts all on record, and starts.
func (e *ensuring) startJobManager(ctx context.Context, ro role, all []found) error {
	ports, err := freePorts(ctx, e.portsInUse(all))
	if err != nil {
		return err
	}
	cfg, err := e.config(ports, e.settingVariables())
	if err != nil {
		return err
	}
	if err := e.enablePlugins(ctx); err != nil {
		return err
	}
	if dir, ok := localPath(cfg.Dirs.Checkpoints); ok {
		// Its absence is later read as storage that is gone.
		if err := os.MkdirAll(dir, 0o750); err != nil {
			return fmt.Errorf("create the checkpoints directory: %w", err)
		}
	}
	if err := e.dir.write(record{Launch: e.launch, Version: e.launch.Spec.FlinkVersion, Ports: ports}); err != nil {
		return fmt.Errorf("record the launch: %w", err)
	}
	files := map[string][]byte{
		e.dir.path("conf", "config.yaml"): []byte(cfg.YAML), e.dir.path("conf", "log4j.properties"): []byte(cfg.Log4j),
		e.dir.launcher(): launcher.Jar,
	}
	for path, content := range files {
		if err := replaceFile(path, content); err != nil {
			return err
		}
	}
	return e.start(ctx, cfg.JobManager, ro)
}

// config writes the configuration; a spec that cannot be satisfied is a definite no. Without variables it is for a process
// that reads the file of the run's JobManager.
func (e *ensuring) config(ports config.Ports, variables map[string]string) (config.Config, error) {
	cfg, err := config.For(e.opened(), config.Place{
		FlinkVersion: e.launch.Spec.FlinkVersion, StateRoot: e.cfg.StateRoot, Upload: e.dir.upload(), Archive: "file://" + e.dir.ended(),
		Files: e.files(), Settings: e.settings(),
		Ports: ports, Variables: variables,
	})
	if err != nil {
		return config.Config{}, refuse(flink.RefusedProgram, "%v", err)
	}
	return cfg, nil
}

// settingVariables are those of spec.env and of the agent's environment, for settings that refer to them. The values stand in the
// run's configuration file, which the users of the host cannot read; no process gets the environment itself.
func (e *ensuring) settingVariables() map[string]string {
	all := make(map[string]string)
	for _, v := range os.Environ() {
		name, value, _ := strings.Cut(v, "=")
		all[name] = value
	}
	for _, v := range e.launch.Spec.Env {
		all[v.Name] = v.Value
	}
	maps.Copy(all, e.secrets.Variables)
	if dir := e.files(); dir != "" {
		all[flink.EnvFiles] = dir
	}
	if !share.Is(e.launch.Run.UID) {
		all[flink.EnvTerm] = fmt.Sprint(e.launch.Run.Term)
	}
	return all
}

// startTaskManagers starts those that are missing.
func (e *ensuring) startTaskManagers(ctx context.Context, recorded []started, alive map[role]bool) error {
	rec, ok, err := e.dir.read()
	if err != nil || !ok {
		return errors.Join(err, errors.New("no record of its launch"))
	}
	cfg, err := e.config(rec.Ports, nil)
	if err != nil {
		return err
	}
	last := make(map[int]int)
	lives := make(map[int]bool)
	for _, s := range withUnrecorded(recorded, alive) {
		if !s.role.jobManager {
			last[s.role.index] = max(last[s.role.index], s.role.start)
			lives[s.role.index] = lives[s.role.index] || alive[s.role]
		}
	}
	for i := 1; i <= int(e.launch.Spec.TaskManagers()); i++ {
		if lives[i] {
			continue
		}
		if err := e.start(ctx, cfg.TaskManager, role{index: i, start: last[i] + 1}); err != nil {
			return err
		}
		for _, s := range recorded {
			if !s.role.jobManager && s.role.index == i && s.role.start <= last[i]+1-keptStarts {
				if err := e.dir.forget(s.role); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// start records one process start, then makes it.
func (e *ensuring) start(ctx context.Context, p config.Process, ro role) error {
	env := e.variables()
	path, err := classPath(ctx, env, e.dir.launcher())
	if err != nil {
		return err
	}
	command := p.Command(config.Instance{
		ID: ro.String(), Java: e.cfg.Java, ClassPath: path,
		ConfDir: e.dir.path("conf"), TmpDir: e.dir.path("tmp", ro.String()), LogFile: e.dir.log(ro),
	})
	next := process{run: e.name, dir: e.dir, role: ro, command: command, env: env}
	if ro.jobManager {
		jars, err := e.fetched()
		if err != nil {
			return err
		}
		next.env = append(next.env, jars...)
	}
	if err := e.dir.recordStart(ro, time.Now()); err != nil {
		return fmt.Errorf("record the start of %s: %w", ro, err)
	}
	if err := spawn(e.site, next, e.lookAgain); err != nil {
		return err
	}
	e.lookAgain()
	e.cfg.Logger.Info("process started", "run", e.name, "role", ro.String())
	return nil
}

// variables are the environment of Flink's processes. A program in Python is a jar of the directory that holds the rest
// of its parts, which the distribution here may lack.
func (e *ensuring) variables() []string {
	h := config.Home{Lib: filepath.Join(e.home, "lib"), Conf: e.dir.path("conf"), Opt: filepath.Join(e.home, "opt"), Plugins: e.pluginsDir()}
	if jar, err := e.resolveJar(e.launch.Spec.Jar.URI); err == nil && strings.HasPrefix(filepath.Base(jar), "flink-python") {
		h.Opt = filepath.Dir(jar)
	}
	env := []string{config.EnvUserLib + "=" + e.dir.usrlib()}
	if dir := e.files(); dir != "" {
		env = append(env, flink.EnvFiles+"="+dir)
	}
	if !share.Is(e.launch.Run.UID) { // its jobs have terms of their own
		env = append(env, fmt.Sprintf("%s=%d", flink.EnvTerm, e.launch.Run.Term))
	}
	for _, v := range h.Variables() {
		env = append(env, v.Key+"="+v.Value)
	}
	if !memory.IsPython(e.launch.Spec.MainClass()) { // PyFlink would look there for Flink's scripts
		env = append(env, config.EnvHome+"="+string(e.dir))
	}
	env = append(env, inherited(e.launch.Spec, config.HadoopVariables())...)
	env = append(env, environment(e.opened().Spec)...)
	return append(env, statementVariables(e.launch.Spec)...)
}

func isDir(path string) bool {
	st, err := os.Stat(path)
	return err == nil && st.IsDir()
}

// prune removes the directories of long ended runs of this job. State is not in them.
func (e *ensuring) prune(all []found) {
	runs, err := e.runsOf(e.launch.Run.UID, nil)
	if err != nil {
		e.cfg.Logger.Warn("old runs cannot be listed", "err", err)
		return
	}
	alive := living(all)
	runs = slices.DeleteFunc(runs, func(run flink.Run) bool { return run == e.launch.Run || alive[run.Name()] })
	for _, run := range runs[:max(len(runs)-keptRuns, 0)] {
		if err := os.RemoveAll(string(e.Runtime.dir(run.Name()))); err != nil {
			e.cfg.Logger.Warn("an old run's directory cannot be removed", "run", run.Name(), "err", err)
		}
	}
}

// End implements reconcile.Runtime. Logs stay; temporary files, those of the job and the copy of the jar go.
func (r *Runtime) End(ctx context.Context, run flink.Run) error {
	unlock, err := r.lock(ctx, run.Name())
	if err != nil {
		return err
	}
	defer unlock()
	defer r.lookAgain()
	if err := r.end(ctx, run.Name()); err != nil {
		return fmt.Errorf("end run %s: %w", run, err)
	}
	d := r.dir(run.Name())
	if rec, ok, _ := d.read(); ok && len(rec.Launch.Spec.SecretVersions) > 0 { // its settings may have their values
		if err := os.RemoveAll(d.path("conf", "config.yaml")); err != nil {
			return err
		}
	}
	return errors.Join(os.RemoveAll(d.path("tmp")), os.RemoveAll(d.upload()), os.RemoveAll(d.files()))
}

// again is when a process that did not end is told once more: a signal that
// comes while a wrapper's child is about to become its command is lost.
const again = 500 * time.Millisecond

// end returns when no process of a run is left. Wrappers catch TERM and end when
// their command has ended. The last look is made twice: a process is not to be
// seen for the moment in which it turns into another program.
func (r *Runtime) end(ctx context.Context, run string) error {
	deadline := time.Now().Add(r.cfg.Grace)
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	told := make(map[found]time.Time)
	for empty := 0; ; {
		all, err := r.processes(0)
		if err != nil {
			return err
		}
		own := of(all, run)
		if len(own) > 0 {
			empty = 0
		} else if empty++; empty == 2 {
			return nil
		}
		now := time.Now()
		for _, f := range own {
			sig := syscall.SIGTERM
			if now.After(deadline) {
				sig = syscall.SIGKILL
			} else if now.Sub(told[f]) < again {
				continue
			}
			told[f] = now
			if err := signal(r.site, f, sig); err != nil {
				return err
			}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%d processes of run %s still exist: %w", len(own), run, context.Cause(ctx))
		case <-tick.C:
		}
	}
}
