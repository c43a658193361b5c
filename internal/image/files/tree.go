package files

import (
	"archive/tar"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"time"
)

// Epoch is the time of everything in a tree.
func Epoch() time.Time { return time.Unix(0, 0).UTC() }

// Tree is a part of a file system, by path without a leading slash. A directory
// that is on the way to an entry need not be an entry of its own.
type Tree map[string]Node

// Node is one entry: a regular file if it has a source or content, a symbolic
// link if it has a target, else a directory.
type Node struct {
	Mode    fs.FileMode // permissions, and fs.ModeSticky; zero: 0755
	Source  string      // file on this machine, which must not change
	Content string      // instead of a source
	Link    string
}

// Save writes the tree into a file, in the format that its name ends with: zip, gz, or else tar.
func (t Tree) Save(name string) (err error) {
	file, err := os.Create(name)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	if strings.HasSuffix(name, ".zip") {
		return t.writeZip(file)
	}
	if !strings.HasSuffix(name, "gz") {
		return t.Write(file)
	}
	zip := gzip.NewWriter(file)
	return errors.Join(t.Write(zip), zip.Close())
}

// Write puts the tree out as a tar file.
func (t Tree) Write(w io.Writer) error {
	out := tar.NewWriter(w)
	for _, name := range slices.Sorted(maps.Keys(t.withParents())) {
		if err := writeNode(out, name, t[name]); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return out.Close()
}

func (t Tree) withParents() Tree {
	all := maps.Clone(t)
	for name := range t {
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			if _, ok := all[dir]; !ok {
				all[dir] = Node{}
			}
		}
	}
	return all
}

func writeNode(out *tar.Writer, name string, n Node) error {
	h := &tar.Header{Name: name, Mode: int64(cmp.Or(n.Mode.Perm(), 0o755)), ModTime: Epoch(), Format: tar.FormatPAX}
	if n.Mode&fs.ModeSticky != 0 {
		h.Mode |= 0o1000
	}
	switch {
	case n.Link != "":
		h.Typeflag, h.Linkname, h.Mode = tar.TypeSymlink, n.Link, 0o777
		return out.WriteHeader(h)
	case n.Source != "":
		return writeFile(out, h, n.Source)
	case n.Content != "":
		h.Typeflag, h.Size = tar.TypeReg, int64(len(n.Content))
		if err := out.WriteHeader(h); err != nil {
			return err
		}
		_, err := io.Copy(out, strings.NewReader(n.Content))
		return err
	default:
		h.Typeflag, h.Name = tar.TypeDir, name+"/"
		return out.WriteHeader(h)
	}
}

func writeFile(out *tar.Writer, h *tar.Header, source string) error {
	file, err := os.Open(source)
	if err != nil {
		return err
	}
	defer file.Close()
	st, err := file.Stat()
	if err != nil {
		return err
	}
	h.Typeflag, h.Size = tar.TypeReg, st.Size()
	if err := out.WriteHeader(h); err != nil {
		return err
	}
	_, err = io.Copy(out, file)
	return err
}
