//go:build e2e

package suite

import (
	"context"
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/internal/example"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

var (
	flinkFlag = flag.String("flink", "2.3", "Flink version")
	seed      = flag.Uint64("seed", 1, "seed of the random tests")
	rounds    = flag.Int("rounds", 2, "rounds of the tests that repeat a fault or a move")

	flinkVersion string // major.minor
	flinkLib     string // directory of its jars
	timeout      = "--timeout=" + framework.Timeout.String()
)

func TestMain(m *testing.M) {
	flag.Parse()
	if testFlag("list") != "" { // that needs no Flink and no cluster
		m.Run()
		return
	}
	ctx := context.Background()
	if err := chooseShard(ctx); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	dist, err := flinkdist.Fetch(ctx, flinkdist.Options{Version: *flinkFlag, Progress: func(line string) { fmt.Println(line) }})
	if err == nil {
		flinkVersion, flinkLib = dist.Version[:strings.LastIndex(dist.Version, ".")], dist.Lib
		err = onPlatform(ctx, func() { m.Run() })
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// ledgerJar returns the content of the ledger job's jar and its SHA-256.
func ledgerJar(t *testing.T) (content []byte, sum string) {
	t.Helper()
	path, err := example.Build(t.Context(), example.Options{FlinkLib: flinkLib})
	framework.Must(t, err)
	content, err = os.ReadFile(path)
	framework.Must(t, err)
	return content, fmt.Sprintf("%x", sha256.Sum256(content))
}

// byLength returns the first value with -short, else the second.
func byLength[T any](short, long T) T {
	if testing.Short() {
		long = short
	}
	return long
}
