package rival

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/bench/contest"
)

// Main is the main function of a rival's program. It prints each figure as a line: the metric, a tab and the value.
func Main(d Driver) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, d)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, d Driver) error {
	serve := flag.String("serve", "", "address to run the server at; for this program itself")
	dir := flag.String("dir", "", "directory for data")
	clients := flag.Int("clients", 1000, "clients that connect")
	only := flag.String("only", strings.Join(d.Steps, ","), "what to measure")
	starts := flag.String("jobs", "", "numbers of values to start with")
	effort := flag.Duration("effort", 5*time.Second, "for each scenario")
	flag.Parse()
	if *dir == "" {
		return errors.New("-dir: which directory?")
	}
	if *serve != "" {
		s, err := setup(*dir, *serve, *clients)
		if err != nil {
			return err
		}
		return d.Serve(ctx, s)
	}
	wanted := strings.Split(*only, ",")
	p := contest.Plan{
		Effort: *effort,
		Wanted: func(step string) bool { return slices.Contains(wanted, step) && slices.Contains(d.Steps, step) },
		Report: func(metric string, value float64) { fmt.Printf("%s\t%g\n", metric, value) },
	}
	if p.Any() {
		err := withSystem(ctx, d, *dir, *clients, func(s *system) error {
			if err := s.Start(ctx); err != nil {
				return err
			}
			if err := s.Connect(ctx); err != nil {
				return err
			}
			return p.Run(ctx, s)
		})
		if err != nil {
			return err
		}
	}
	if p.Wanted("start") {
		for text := range strings.FieldsSeq(*starts) {
			n, err := strconv.Atoi(text)
			if err != nil {
				return fmt.Errorf("-jobs: %q is not a number", text)
			}
			if err := start(ctx, d, p, *dir, n); err != nil {
				return fmt.Errorf("start with %d values: %w", n, err)
			}
		}
	}
	return nil
}
