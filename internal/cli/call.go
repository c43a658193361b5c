package cli

import (
	"context"
	"io"
	"runtime"
	"time"

	"connectrpc.com/connect/v2"
)

// Call runs one command line against the hub behind a client and returns its exit code. Results and errors both go to out.
func Call(ctx context.Context, client *connect.Client, in io.Reader, out io.Writer, args ...string) int {
	a := &app{
		os: runtime.GOOS, now: time.Now, colour: terminal,
		dial: func(string) (*hub, error) { return newHub(client), nil },
	}
	root := a.commands()
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(out)
	return execute(ctx, root, args)
}
