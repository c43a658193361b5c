package process

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

// enablePlugins fills the run's directory of plugins. No process of the run may be alive.
func (e *ensuring) enablePlugins(ctx context.Context) error {
	schemes := plugins.Schemes(e.launch, config.StateRoot(e.launch.Spec, e.cfg.StateRoot), e.settings())
	cmd := exec.CommandContext(ctx, "/bin/sh", append([]string{"-c", plugins.Script, "sh", e.dir.path("plugins")}, schemes...)...)
	cmd.Env = []string{searchPath}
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
	if missing := plugins.Missing(string(out)); missing != "" {
		return refuse(flink.RefusedJar, "%s. Correct spec.env, or put the jar into that directory", missing)
	}
	if err != nil {
		return fmt.Errorf("enable Flink's plugins: %w: %s", err, out)
	}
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
