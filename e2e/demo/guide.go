package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/host"
	"github.com/waterwheel-io/waterwheel/internal/dev"
	"github.com/waterwheel-io/waterwheel/internal/shell"
)

// guide prints the tour and runs its commands.
type guide struct {
	dir     string // of the dev environment
	dev     host.Dev
	client  framework.Client
	job     framework.Object // as last seen
	started time.Time
}

// say tells what comes next.
func (g *guide) say(what string) {
	line := fmt.Sprintf("%5.1fs  %s", time.Since(g.started).Seconds(), what)
	if st, err := os.Stdout.Stat(); err == nil && st.Mode()&os.ModeCharDevice != 0 {
		line = "\033[1m" + line + "\033[0m"
	}
	fmt.Println("\n" + line)
}

// note prints a result.
func note(line string) { fmt.Println("       ", line) }

// show types a command before the reader's eyes.
func (g *guide) show(ctx context.Context, args ...string) error {
	if home, err := dev.DefaultDir(os.Getenv); args[0] == "dev" && (err != nil || home != g.dir) {
		args = append(args, "--dir", g.dir)
	}
	fmt.Printf("        $ waterwheel %s\n", shell.Line(args...))
	out, err := g.client.Run(ctx, "", args...)
	for line := range strings.Lines(out) {
		fmt.Print("          ", line)
	}
	return err
}

func (g *guide) farewell(ctx context.Context) {
	fmt.Print("\nEverything keeps running. Try:\n")
	c := exec.CommandContext(ctx, filepath.Join(g.client.Bin, "waterwheel"), "config", "current-context") // as its user would call it
	if now, err := c.Output(); err != nil || strings.TrimSpace(string(now)) != "waterwheel-dev" {
		fmt.Printf("  %s\n", shell.Export("WATERWHEEL_CONFIG", filepath.Join(g.dir, "config.yaml")))
	}
	if path := shell.Finding(filepath.Join(g.client.Bin, "waterwheel")); path != "" {
		fmt.Printf("  %s\n", path)
	}
	fmt.Printf(`  waterwheel get jobs
  waterwheel describe job %[1]s
  waterwheel why %[1]s
  %[2]s
  waterwheel apply -f docs/examples
Start Kafka and a pipeline on it, and see its rows:
  %[4]s
  %[5]s
Stop everything:
  %[3]s
`, name, dev.CommandLine(g.dir, "status"), dev.CommandLine(g.dir, "down"),
		dev.CommandLine(g.dir, "up", "--kafka"), strings.Join(dev.KafkaCommands(g.dir), "\n  "))
	out, err := g.client.Run(ctx, "", "console", "--no-browser")
	if at := strings.Index(out, "http://"); err == nil && at >= 0 {
		fmt.Printf("See it all in the console. This link works once; `waterwheel console` gives another:\n  %s\n", strings.Fields(out[at:])[0])
	}
}
