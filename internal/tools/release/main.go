// Command release builds what people install. Two runs over one source give the
// same bytes, on any machine with the same Go.
//
//	release images -registry HOST/PATH [-version 0.2.0] [-arch amd64,arm64]
//
// pushes the images of hub and agent, with the user's Docker login.
//
//	release package [-version 0.2.0] [-arch amd64,arm64] [-out dist]
//
// writes the programs for each platform, both charts, the images and their
// checksums into a directory. An empty value of a flag means its default.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/source"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := (release{out: os.Stdout, compiler: image.Compile}).run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

// release is one that is being made.
type release struct {
	out      io.Writer
	compiler func(ctx context.Context, bin string, p image.Platform, version string, names ...string) error

	root    string // of the repository
	version string
	archs   []string
	dir     *directory // only for package
}

// run carries out a command line.
func (r release) run(ctx context.Context, args []string) (err error) {
	if len(args) == 0 || args[0] != "images" && args[0] != "package" {
		return errors.New("usage: release images|package [flags]; -h after the command lists its flags")
	}
	flags := flag.NewFlagSet(args[0], flag.ExitOnError)
	told := flags.String("version", "", "such as 0.2.0; default for images: the charts' appVersion; for package: the commit's tag, or 0.0.0-dev-COMMIT")
	archs := flags.String("arch", "", "amd64, arm64, or both with a comma; default: both")
	var target string
	if args[0] == "images" {
		flags.StringVar(&target, "registry", "", "HOST/PATH to push to, such as "+exampleRegistry)
	} else {
		flags.StringVar(&target, "out", "", "directory for the files; default: dist")
	}
	if err := flags.Parse(args[1:]); err != nil {
		return err
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("argument %q: %s takes only flags", flags.Arg(0), args[0])
	}
	if r.archs, err = chooseArchs(*archs); err != nil {
		return err
	}
	if r.root, err = source.Root(ctx); err != nil {
		return err
	}
	if args[0] == "images" {
		return r.images(ctx, *told, target)
	}

	return r.pack(ctx, *told, cmp.Or(target, "dist"))
}
