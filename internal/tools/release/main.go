// Command release builds what people install. Two runs over one source give the
// same bytes, on any machine with the same Go.
//
//	release images -registry HOST/PATH [-version 1.2.0] [-arch amd64,arm64]
//
// pushes the images of hub and agent, with the user's Docker login.
//
//	release package [-version 1.2.0] [-arch amd64,arm64] [-systems linux,darwin,windows] [-out dist]
//
// writes the programs for each platform, the charts, the images, the lists of
// their contents and their checksums into a directory.
//
//	release publish -registry HOST/PATH -key cosign.key [-version 1.2.0] [-from dist]
//
// pushes and signs the images and charts of that directory.
//
//	release channel -registry HOST/PATH -public-key cosign.pub -channel early|stable [-version 1.2.0]
//
// moves a channel to a published release. An empty value of a flag means its default.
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
	"strings"
	"syscall"

	"github.com/waterwheel-io/waterwheel/internal/build"
	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/source"
	"github.com/waterwheel-io/waterwheel/internal/tools/release/contents"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := (release{out: os.Stdout, compiler: image.Compile, lister: contents.List}).run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

// release is one that is being made.
type release struct {
	out      io.Writer
	compiler func(ctx context.Context, bin string, p image.Platform, version string, names ...string) error
	lister   func(ctx context.Context, root string, programs map[image.Platform][]string) ([]contents.Component, error)

	root     string // of the repository; only for images and package
	version  string
	archs    []string
	systems  []string
	dir      *directory // only for package and publish
	helmPath string     // only for package
}

var errUsage = errors.New("usage: release images|package|publish|channel [flags]; -h after the command lists its flags")

// run carries out a command line.
func (r release) run(ctx context.Context, args []string) (err error) {
	if len(args) == 0 {
		return errUsage
	}
	flags := flag.NewFlagSet(args[0], flag.ExitOnError)
	told := flags.String("version", "", "such as 1.2.0; default: "+build.Release)
	var archs, systems, registry string
	if args[0] != "package" {
		flags.StringVar(&registry, "registry", "", "HOST/PATH to push to, such as "+exampleRegistry)
	}
	if compiles := args[0] == "images" || args[0] == "package"; compiles {
		if r.root, err = source.Root(ctx); err != nil {
			return err
		}
		flags.StringVar(&archs, "arch", "", "amd64, arm64, or both with a comma; default: both")
	}
	var command func() error
	switch args[0] {
	case "images":
		command = func() error { return r.images(ctx, registry) }
	case "package":
		flags.StringVar(&systems, "systems", "", "linux, and any of darwin and windows, with commas; default: all")
		out := flags.String("out", "", "directory for the files; default: dist")
		command = func() error { return r.pack(ctx, cmp.Or(*out, "dist")) }
	case "publish":
		from := flags.String("from", "", "directory that package wrote; default: dist")
		key := flags.String("key", "", "cosign's private key: a file, or the URI of a KMS")
		command = func() error { return r.publish(ctx, cmp.Or(*from, "dist"), registry, *key) }
	case "channel":
		channel := flags.String("channel", "", "early or stable")
		key := flags.String("public-key", "", "cosign's public key, which the clusters have")
		command = func() error { return r.moveChannel(ctx, registry, *channel, *key) }
	default:
		return errUsage
	}
	if err := flags.Parse(args[1:]); err != nil {
		return err
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("argument %q: %s takes only flags", flags.Arg(0), args[0])
	}
	registry = strings.TrimSuffix(registry, "/")
	if r.version, err = parseVersion(cmp.Or(*told, build.Release)); err != nil {
		return err
	}
	if r.archs, err = chooseArchs(archs); err != nil {
		return err
	}
	if r.systems, err = chooseSystems(systems); err != nil {
		return err
	}

	return command()
}
