package launchersource

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing/fstest"
)

// The SQL runner has a copy of the launcher's package internals. The copy has another name: a shared Flink can have the launcher
// of another release, and a job can ask for its classes to come first.
const (
	internals       = "dev.waterwheel.internals"
	runnerInternals = "dev.waterwheel.sql.internals"
)

// Read takes the directory agent/launcher. It returns the sources of each jar, by the jar's path below that directory.
func Read(dir string) (map[string]fs.FS, error) {
	launcher, runner := os.DirFS(filepath.Join(dir, "java")), fstest.MapFS{}
	err := errors.Join(
		addToRunner(runner, os.DirFS(filepath.Join(dir, "sql", "java")), "."),
		addToRunner(runner, launcher, directoryOf(internals)),
	)
	return map[string]fs.FS{"launcher.jar": launcher, "sql/sql.jar": runner}, err
}

func addToRunner(runner fstest.MapFS, from fs.FS, root string) error {
	return fs.WalkDir(from, root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := fs.ReadFile(from, name)
		name = strings.Replace(name, directoryOf(internals), directoryOf(runnerInternals), 1)
		runner[name] = &fstest.MapFile{Data: bytes.ReplaceAll(content, []byte(internals), []byte(runnerInternals))}
		return err
	})
}

func directoryOf(javaPackage string) string { return strings.ReplaceAll(javaPackage, ".", "/") }
