package flinkimage

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/waterwheel-io/waterwheel/e2e/jobs/counter"
	"github.com/waterwheel-io/waterwheel/internal/filecache"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/image/files"
)

// pythonPackages are the system's Python, such as python3.11, and the libraries that PyFlink imports.
func pythonPackages(python string) []string {
	return []string{
		"lib" + python + "-minimal", python + "-minimal", "lib" + python + "-stdlib",
		"libexpat1", "libssl3", "libffi8", "libbz2-1.0", "liblzma5", "libuuid1", "libcrypt1",
	}
}

// pythonLayer holds the system's Python and what pip installed of PyFlink for the same one. It is made once for each version
// of Flink.
func pythonLayer(ctx context.Context, log *slog.Logger, version string) (v1.Layer, error) {
	dir, err := filecache.Dir("images")
	if err != nil {
		return nil, err
	}
	file := filepath.Join(dir, fmt.Sprintf("python-%s-%s-%s.layer", version, runtime.GOARCH, recipe))
	if _, err := filecache.Fill(ctx, file, func(ctx context.Context, temporary string) error { return makePython(ctx, log, version, temporary) }); err != nil {
		return nil, err
	}
	return image.TarLayer(file)
}

func makePython(ctx context.Context, log *slog.Logger, version, file string) (err error) {
	began := time.Now()
	log.InfoContext(ctx, "installing PyFlink, which takes minutes", "version", version)
	executable, err := counter.PyFlink(ctx, version)
	if err != nil {
		return err
	}
	found, err := filepath.Glob(filepath.Join(filepath.Dir(filepath.Dir(executable)), "lib", "python3.*", "site-packages"))
	if err != nil || len(found) != 1 {
		return errors.Join(err, fmt.Errorf("PyFlink is in %q, want one directory", found))
	}
	python := filepath.Base(filepath.Dir(found[0]))
	work, err := os.MkdirTemp(filepath.Dir(file), "python-*.work")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	packages := pythonPackages(python)
	if err := flinkdist.DownloadPackages(ctx, work, packages...); err != nil {
		return err
	}
	t := files.Tree{"usr/bin/python3": {Link: python}}
	debs, err := filepath.Glob(filepath.Join(work, "*.deb"))
	if err != nil {
		return err
	}
	if err := unpackDebs(ctx, debs, work, t); err != nil {
		return err
	}
	if err := addInstalled(t, found[0], "usr/local/lib/"+python+"/dist-packages"); err != nil {
		return err
	}
	if err := t.Save(file); err != nil {
		return err
	}
	log.InfoContext(ctx, "Python and PyFlink made", "files", len(t), "seconds", time.Since(began).Seconds())
	return nil
}

// addInstalled adds the packages of a directory, without what the image has already or no program reads.
func addInstalled(t files.Tree, from, to string) error {
	return filepath.WalkDir(from, func(name string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		inside := strings.TrimPrefix(strings.TrimPrefix(name, from), "/")
		switch {
		case e.IsDir() && (e.Name() == "__pycache__" || inside == "pip" || inside == "pyflink/lib"):
			return filepath.SkipDir
		case e.Type().IsRegular():
			info, err := e.Info()
			if err != nil {
				return err
			}
			t[to+"/"+inside] = files.Node{Mode: info.Mode().Perm() | 0o444, Source: name}
		}
		return nil
	})
}
