package example

import (
	"context"
	"embed"

	"github.com/waterwheel-io/waterwheel/internal/example/compile"
)

// MainClass is the job's entry class.
const MainClass = "dev.waterwheel.e2e.Ledger"

//go:embed *.java
var source embed.FS

// Options says what to build against and where to keep the jar.
type Options = compile.Options

// Build returns the path of the job's jar, compiling it if it is not cached:
// some seconds. Safe to call from many goroutines and processes at once.
func Build(ctx context.Context, opts Options) (jar string, err error) {
	return compile.Jar(ctx, compile.Program{Name: "ledger", MainClass: MainClass, Sources: source}, opts)
}
