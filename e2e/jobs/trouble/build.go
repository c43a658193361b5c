package trouble

import (
	"context"
	"embed"

	"github.com/waterwheel-io/waterwheel/internal/example/compile"
)

// MainClass is the job's entry class.
const MainClass = "dev.waterwheel.e2e.Trouble"

//go:embed *.java
var source embed.FS

//go:embed library/*.java
var library embed.FS

// Options says what to build against and where to keep the jars.
type Options = compile.Options

// Jars are the files of the job.
type Jars struct {
	Program string
	Library string // what --fault missing-class misses; the job runs without that fault if it has this jar, too
}

// Build returns the job's jars, compiling them if they are not cached: some
// seconds. Safe to call from many goroutines and processes at once.
func Build(ctx context.Context, opts Options) (Jars, error) {
	lib, err := compile.Jar(ctx, compile.Program{Name: "trouble-library", Sources: library}, opts)
	if err != nil {
		return Jars{}, err
	}
	program, err := compile.Jar(ctx, compile.Program{Name: "trouble", MainClass: MainClass, Sources: source, Libraries: []string{lib}}, opts)
	return Jars{Program: program, Library: lib}, err
}
