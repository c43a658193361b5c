package hubs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Seeds makes each hub with many jobs once. Each program fills its own, so none is measured while it migrates another's.
type Seeds struct {
	Program string                           // waterwheel-hub
	Dir     string                           // for the hubs
	Say     func(format string, args ...any) // reports progress

	uids map[Layout][]string // of the clusters of each hub that exists
}

// Get returns the directory of the hub with this layout and the uids of its clusters. Callers that change jobs use Copy.
func (s *Seeds) Get(ctx context.Context, l Layout) (dir string, uids []string, err error) {
	dir = filepath.Join(s.Dir, fmt.Sprint("jobs-", l.Jobs))
	if uids, ok := s.uids[l]; ok {
		return dir, uids, nil
	}
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(s.Dir, 0o755)); err != nil {
		return "", nil, err
	}
	if uids, err = s.fill(ctx, l, dir); err != nil {
		return "", nil, fmt.Errorf("make a hub with %d jobs: %w", l.Jobs, err)
	}
	if s.uids == nil {
		s.uids = map[Layout][]string{}
	}
	s.uids[l] = uids
	return dir, uids, nil
}

// Copy puts a copy of the hub with this layout into a new directory, and returns the uids of its clusters.
func (s *Seeds) Copy(ctx context.Context, l Layout, to string) (uids []string, err error) {
	dir, uids, err := s.Get(ctx, l)
	if err != nil {
		return nil, err
	}
	return uids, copyTree(dir, to)
}

// copyTree copies a directory. The copies are on disk when it returns: else the server's first writes would wait for them.
func copyTree(from, to string) error {
	return filepath.WalkDir(from, func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		target := filepath.Join(to, strings.TrimPrefix(name, from))
		if d.IsDir() {
			return os.MkdirAll(target, info.Mode().Perm())
		}
		return copyFile(name, target, info.Mode().Perm())
	})
}

func copyFile(from, to string, mode fs.FileMode) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Sync(), out.Close())
}
