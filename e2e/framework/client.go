package framework

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/internal/run"
)

// Client runs the waterwheel command against one hub.
type Client struct {
	Bin    string    // directory of the programs; the command finds others there first
	Config string    // its WATERWHEEL_CONFIG
	Log    io.Writer // gets each command but `get` with its output; nil: nobody
}

// Run returns what the command printed on stdout. The error includes stderr.
func (c Client) Run(ctx context.Context, stdin string, args ...string) (string, error) {
	cmd := run.Command(ctx, filepath.Join(c.Bin, "waterwheel"), args...)
	cmd.Env = append(os.Environ(), "WATERWHEEL_CONFIG="+c.Config, "PATH="+c.Bin+":"+os.Getenv("PATH"))
	var stdout, stderr bytes.Buffer
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(stdin), &stdout, &stderr
	line, began := "waterwheel "+strings.Join(args, " "), time.Now()
	err := cmd.Run()
	if c.Log != nil && args[0] != "get" {
		fmt.Fprintf(c.Log, "%s $ %s\n%s%s%s", began.UTC().Format(time.TimeOnly), line, stdin, &stdout, &stderr)
	}
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", line, err, bytes.TrimSpace(stderr.Bytes()))
	}
	return stdout.String(), err
}

// JSON runs a command with `-o json` and decodes its output.
func (c Client) JSON(ctx context.Context, into any, args ...string) error {
	out, err := c.Run(ctx, "", append(args, "-o", "json")...)
	if err != nil {
		return err
	}
	return json.Unmarshal([]byte(out), into)
}

// Job reads a job from the hub.
func (c Client) Job(ctx context.Context, name string) (o Object, err error) {
	err = c.JSON(ctx, &o, "get", "job", name)
	return o, err
}

// WaitJob reads a job from the hub until ok accepts it.
func (c Client) WaitJob(ctx context.Context, name string, limit time.Duration, ok func(Object) bool) (o Object, err error) {
	err = Poll(ctx, limit, func(ctx context.Context) (err error) {
		if o, err = c.Job(ctx, name); err != nil || ok(o) {
			return err
		}
		return fmt.Errorf("run %d is %s, %s: %s", o.Status.Run, o.Status.State, o.Status.Situation, o.Status.Message)
	})
	return o, err
}

// WaitHub waits until the hub answers.
func (c Client) WaitHub(ctx context.Context) error {
	return Poll(ctx, Timeout, func(ctx context.Context) error {
		_, err := c.Run(ctx, "", "get", "clusters")
		return err
	})
}
