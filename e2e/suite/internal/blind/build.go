package blind

import (
	"context"
	"embed"

	"github.com/waterwheel-io/waterwheel/internal/example/compile"
)

// MainClass is the job's entry class.
const MainClass = "dev.waterwheel.e2e.Stock"

//go:embed *.java
var source embed.FS

// Build returns the jar with the job and the lister of options, for the Flink whose jars are in lib.
func Build(ctx context.Context, lib string) (jar string, err error) {
	return compile.Jar(ctx, compile.Program{Name: "blind", MainClass: MainClass, Sources: source}, compile.Options{FlinkLib: lib})
}
