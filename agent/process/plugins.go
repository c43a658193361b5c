package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

// enablePlugins fills the run's directory of plugins, and downloads those that the distribution lacks. No process of the run may
// be alive.
func (e *ensuring) enablePlugins(ctx context.Context) error {
	fetched := e.dir.path("fetched-plugins")
	if err := errors.Join(os.RemoveAll(fetched), os.Mkdir(fetched, 0o750)); err != nil {
		return err
	}
	tried := map[plugins.Lack]bool{}
	for {
		out, err := e.linkPlugins(ctx, fetched)
		untried := slices.DeleteFunc(plugins.Lacks(out), func(lack plugins.Lack) bool { return tried[lack] })
		switch missing := plugins.Missing(out); {
		case len(untried) > 0:
			tried[untried[0]] = true
			if err := e.fetchPlugin(ctx, untried[0], fetched); err != nil {
				return err
			}
		case missing != "":
			return refuse(flink.RefusedJar, "%s. Correct spec.env, or put the jar into that directory", missing)
		case err != nil:
			return fmt.Errorf("enable Flink's plugins: %w: %s", err, out)
		default:
			return nil
		}
	}
}

func (e *ensuring) stateRoot() string { return config.StateRoot(e.launch.Spec, e.cfg.StateRoot) }

// linkPlugins runs the script, and returns its output.
func (e *ensuring) linkPlugins(ctx context.Context, fetched string) (string, error) {
	schemes := plugins.Schemes(e.launch, e.stateRoot(), e.settings())
	cmd := exec.CommandContext(ctx, "/bin/sh", append([]string{"-c", plugins.Script, "sh", e.dir.path("plugins")}, schemes...)...)
	cmd.Env = []string{searchPath, plugins.EnvFetched + "=" + fetched}
	home := config.Home{Lib: filepath.Join(e.home, "lib"), Opt: filepath.Join(e.home, "opt"), Plugins: filepath.Join(e.home, "plugins")}
	for _, v := range home.Variables() {
		cmd.Env = append(cmd.Env, v.Key+"="+v.Value)
	}
	for _, v := range e.launch.Spec.Env {
		if v.Name == plugins.EnvNames {
			cmd.Env = append(cmd.Env, v.Name+"="+v.Value)
		}
	}
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// fetchPlugin links a downloaded jar into a directory, if the plugin has a pinned one. A run that may work without it does not
// depend on the repository.
func (e *ensuring) fetchPlugin(ctx context.Context, lack plugins.Lack, fetched string) error {
	jar, isPinned := plugins.Jar(lack.Plugin, e.launch.Spec.FlinkVersion)
	if !isPinned || !e.cfg.FetchPlugins {
		return nil
	}
	path, err := e.downloads.get(ctx, jar)
	_, isUnderWay := errors.AsType[*download](err)
	switch {
	case err == nil:
		return os.Symlink(path, filepath.Join(fetched, filepath.Base(path)))
	case isUnderWay:
		return err
	case lack.Stops(e.launch, e.stateRoot()):
		return fmt.Errorf("the plugin %s cannot be downloaded: %w. Check the network or the Maven mirror, or put its jar into %s",
			lack.Plugin, err, filepath.Join(e.home, "opt"))
	}
	e.cfg.Logger.WarnContext(ctx, "plugin not downloaded; the run starts without it", "plugin", lack.Plugin, "run", e.name, "err", err)
	return nil
}

// pluginsDir is where the run's processes find plugins; empty: nowhere. A run of an older agent has no directory of its own.
func (e *ensuring) pluginsDir() string {
	for _, dir := range []string{e.dir.path("plugins"), filepath.Join(e.home, "plugins")} {
		if isDir(dir) {
			return dir
		}
	}
	return ""
}
