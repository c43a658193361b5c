package run

import (
	"context"
	"os/exec"
	"syscall"
	"time"
)

// Grace is how long a program and its children may take to end after SIGTERM. Then they get SIGKILL.
const Grace = 30 * time.Second

// Command is exec.CommandContext for a program that may start others, such as a compiler. They form a process group, and
// all of it ends when ctx does. To give them another time than Grace, set WaitDelay.
func Command(ctx context.Context, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.WaitDelay = Grace
	cmd.Cancel = func() error {
		group := -cmd.Process.Pid
		err := syscall.Kill(group, syscall.SIGTERM)
		go killAfter(cmd.WaitDelay, group)

		return err
	}

	return cmd
}

// AwaitChildren returns when the children of a Command that ctx has ended are gone too. Wait waits only for the program.
func AwaitChildren(cmd *exec.Cmd) {
	if cmd.Process != nil {
		killAfter(cmd.WaitDelay, -cmd.Process.Pid)
	}
}

// killAfter kills what still lives of a process group after a time. It looks often, since the number of a group that
// ended may be given to another.
func killAfter(grace time.Duration, group int) {
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(grace); time.Now().Before(end); <-tick.C {
		if syscall.Kill(group, 0) != nil {
			return
		}
	}
	_ = syscall.Kill(group, syscall.SIGKILL) // an error means that the last one has just ended
}
