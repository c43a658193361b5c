// Command release writes all that a release of Waterwheel consists of into a
// directory: the three programs for each architecture, both charts, the images of
// hub and agent, and their checksums. Two runs over one source write the same
// bytes, on any machine with the same Go.
//
//	go run ./release [-version 0.2.0] [-arch amd64,arm64] [-out ../../dist]
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/waterwheel-io/waterwheel/internal/image"
)

func main() {
	told := flag.String("version", "", "such as 0.2.0; default: the tag of the commit, or 0.0.0-dev-COMMIT")
	archs := flag.String("arch", "amd64,arm64", "architectures, as Go names them")
	out := flag.String("out", "../../dist", "directory for the files")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := write(ctx, *told, strings.Split(*archs, ","), *out); err != nil {
		fmt.Fprintln(os.Stderr, "package:", err)
		os.Exit(1)
	}
}

func write(ctx context.Context, told string, archs []string, out string) error {
	root, err := image.ModuleRoot(ctx)
	if err != nil {
		return err
	}
	version, err := chooseVersion(told, func(args ...string) (string, error) { return git(ctx, root, args...) })
	if err != nil {
		return err
	}
	dir, err := open(out)
	if err != nil {
		return err
	}
	r := release{root: root, version: version, dir: dir, out: os.Stdout}
	if err := r.make(ctx, archs); err != nil {
		return err
	}

	return dir.seal()
}
