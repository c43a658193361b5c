// Console is the world of the browser tests in hub/console/web/test: a real hub and real agents over a fake Flink.
//
//	console world DIR   serves until its input ends, and takes commands from there; it answers each with a line
//	console ARGS        is `waterwheel ARGS`
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/sim"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/cli"
)

func main() {
	ctx := context.Background()
	if len(os.Args) != 3 || os.Args[1] != "world" {
		os.Exit(cli.Main(ctx, "test", os.Args[1:]))
	}
	if err := serve(ctx, os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// serve first prints the address of the admin port.
func serve(ctx context.Context, dir string) error {
	w, err := sim.New(ctx, dir, slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})))
	if err != nil {
		return err
	}
	lis, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	go relay(ctx, lis, w)
	fmt.Println(lis.Addr())
	storage := sim.NewStorage()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if err := command(ctx, w, storage, lines.Text()); err != nil {
			return fmt.Errorf("%s: %w", lines.Text(), err)
		}
		fmt.Println("done")
	}

	return errors.Join(lis.Close(), w.Close())
}

// command is one of: stop, start (the hub), join CLUSTER, leave CLUSTER, fail CLUSTER TEXT (its jobs throw that),
// has CLUSTER JOB VARIABLE=VALUE (fails unless the job works with that secret), offer CLUSTER IMAGE (its default).
func command(ctx context.Context, w *sim.World, storage *sim.Storage, line string) error {
	verb, rest, _ := strings.Cut(line, " ")
	name, text, _ := strings.Cut(rest, " ")
	i := slices.IndexFunc(w.Agents, func(m *sim.Member) bool { return m.Name == name })
	switch {
	case verb == "stop":
		return w.StopHub()
	case verb == "start":
		return w.StartHub(ctx)
	case verb == "join":
		_, err := w.Join(ctx, name, func(m *sim.Member) { m.Place.Storage, m.Place.Fences, m.Adapt = storage, true, lively(m) })

		return err
	case verb == "leave" && i >= 0:
		return w.StopAgent(w.Agents[i])
	case verb == "offer" && i >= 0:
		w.Agents[i].Place.Configure(text, "")

		return nil
	case verb == "has" && i >= 0:
		job, setting, _ := strings.Cut(text, " ")
		variable, want, _ := strings.Cut(setting, "=")
		if got := w.Agents[i].Place.Secrets(job).Variables[variable]; got != want {
			return fmt.Errorf("%s has %s=%q", job, variable, got)
		}

		return nil
	case verb == "fail" && i >= 0:
		cause := flink.Cause{Class: "java.lang.IllegalStateException", Message: text, By: flink.ByJob}
		cause.Stack = cause.String() + "\n\tat com.example.Parser.map(Parser.java:31)"
		w.Agents[i].Place.SetFault(sim.Fault{Cause: cause, After: time.Second, GivesUp: true})

		return nil
	}

	return errors.New("unknown command or cluster")
}

func relay(ctx context.Context, lis net.Listener, w *sim.World) {
	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(to, from)
		_ = to.Close()
	}
	for {
		near, err := lis.Accept()
		if err != nil {
			return
		}
		far, err := w.DialAdmins(ctx)
		if err != nil {
			_ = near.Close()

			continue
		}
		go pipe(near, far)
		go pipe(far, near)
	}
}
