package compile

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/javajar"
)

// Program is what a jar is made from.
type Program struct {
	Name      string // of the jar's file, before its checksum
	MainClass string // empty: a library
	Sources   fs.FS
	Libraries []string // jars from Jar that the program needs beside Flink; they do not become part of its own
}

// Options says what to build against and where to keep the jar.
type Options struct {
	// FlinkLib is the lib directory of a distribution. Build against the oldest
	// Flink in use: such a jar runs on the newer ones too, not the other way round.
	FlinkLib string
	CacheDir string // default: flinkdist.DefaultCacheDir
	Javac    string // path of a compiler; default: the one flinkdist.FindJDK finds
}

// Jar returns the path of the program's jar, compiling it if it is not cached:
// some seconds.
func Jar(ctx context.Context, p Program, opts Options) (string, error) {
	jar, err := build(ctx, p, opts)
	if err != nil {
		return "", fmt.Errorf("build the %s job: %w", p.Name, err)
	}
	return jar, nil
}

func build(ctx context.Context, p Program, opts Options) (jar string, err error) {
	if opts.CacheDir == "" {
		if opts.CacheDir, err = flinkdist.DefaultCacheDir(); err != nil {
			return "", err
		}
	}
	jar, err = jarPath(p, opts)
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(jar); err == nil {
		return jar, nil
	}
	if opts.Javac == "" {
		jdk, err := flinkdist.FindJDK(ctx, flinkdist.Compiler, nil)
		if err != nil {
			return "", err
		}
		opts.Javac = jdk.Javac
	}
	var manifest []string
	if p.MainClass != "" {
		manifest = []string{"Main-Class: " + p.MainClass}
	}
	classPath := strings.Join(append([]string{filepath.Join(opts.FlinkLib, "*")}, p.Libraries...), string(filepath.ListSeparator))
	return jar, javajar.Build(ctx, javajar.Options{Javac: opts.Javac, ClassPath: classPath, Manifest: manifest}, p.Sources, jar)
}

// jarPath names the jar by all that decides about its content.
func jarPath(p Program, opts Options) (string, error) {
	version, err := libVersion(opts.FlinkLib)
	if err != nil {
		return "", err
	}
	java, err := javajar.Sum(p.Sources)
	if err != nil {
		return "", err
	}
	from := []string{version, javajar.Release, java}
	for _, l := range p.Libraries {
		from = append(from, filepath.Base(l)) // has a checksum, too
	}
	sum := sha256.Sum256([]byte(strings.Join(from, "\n")))
	dir, err := filepath.Abs(filepath.Join(opts.CacheDir, "jobs"))
	return filepath.Join(dir, fmt.Sprintf("%s-%x.jar", p.Name, sum[:8])), err
}

// libVersion is the Flink version whose jars lie in lib.
func libVersion(lib string) (string, error) {
	for _, prefix := range []string{"flink-dist-", "flink-runtime-"} {
		jars, err := filepath.Glob(filepath.Join(lib, prefix+"[0-9]*.jar"))
		if err != nil {
			return "", err
		}
		if len(jars) == 1 {
			return strings.TrimSuffix(strings.TrimPrefix(filepath.Base(jars[0]), prefix), ".jar"), nil
		}
	}
	return "", fmt.Errorf("no flink-dist jar in %q", lib)
}
