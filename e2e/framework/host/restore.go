package host

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
)

// RestoreHub kills the hub of an environment, restores a backup, and starts the hub again. The crashed clusters stay down.
func RestoreHub(t *testing.T, env *framework.Env, backup string, crashed ...string) {
	t.Helper()
	p := env.Platform.(*platform)
	p.dev(t, "up", "--no-restart", strings.Join(append([]string{"hub"}, crashed...), ","))
	framework.Must(t, Kill(p.Hub()))
	framework.Eventually(t, "the restore", func(ctx context.Context) error { // the killed hub holds its lock for a moment
		out, err := exec.CommandContext(ctx, filepath.Join(env.Client.Bin, "waterwheel-hub"), "restore", backup, "--dir", p.path("hub")).CombinedOutput()
		return framework.Unless(err == nil, nil, "%v: %s", err, out)
	})
	p.dev(t, "up", "--no-restart", strings.Join(crashed, ","))
}
