package process

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
)

// classPath is the class path of a process with an environment. The jars follow Flink's own.
func classPath(ctx context.Context, env []string, jars ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "/bin/sh", append([]string{"-c", config.ClassPathScript, "sh"}, jars...)...)
	cmd.Env = env
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("list the jars of Flink: %w", err)
	}
	return strings.Trim(string(out), "\"\n"), nil
}

// inherited are the variables of the agent's environment that have one of the names. Variables of the job itself come first.
func inherited(s flink.Spec, names []string) []string {
	var env []string
	for _, name := range names {
		value, ok := os.LookupEnv(name)
		if ok && !slices.ContainsFunc(s.Env, func(v flink.Variable) bool { return v.Name == name }) {
			env = append(env, name+"="+value)
		}
	}
	return env
}
