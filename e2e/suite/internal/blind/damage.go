package blind

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Damage says what happens to a file, and whether to the smallest or the largest old one.
type Damage string

var damages = []Damage{"missing-small", "missing-large", "short-small", "short-large", "unreadable-small", "unreadable-large"}

// minOldFile is larger than the files of the states that change. RocksDB replaces those within seconds, which would undo the damage.
const minOldFile = 32 << 10

// Metadata is the content of a snapshot's file _metadata.
type Metadata []byte

// Needs reports whether the snapshot names a file. Flink gives each file a random name.
func (m Metadata) Needs(path string) bool { return bytes.Contains(m, []byte(filepath.Base(path))) }

// IsNative reports whether the snapshot consists of RocksDB's own files.
func (m Metadata) IsNative() bool { return m.Needs("MANIFEST-") }

// DamagedFile is a file with its content before the damage.
type DamagedFile struct {
	Path    string
	content []byte
}

// Inflict damages a file below root that two checkpoints in sequence need.
func (d Damage) Inflict(root string, previous, newest Metadata) (DamagedFile, error) {
	files := slices.DeleteFunc(filesBySize(root), func(path string) bool { return !previous.Needs(path) || !newest.Needs(path) })
	if len(files) == 0 {
		return DamagedFile{}, fmt.Errorf("the newest checkpoints share no file below %s", root)
	}
	how, size, _ := strings.Cut(string(d), "-")
	path := files[0]
	if size == "large" {
		path = files[len(files)-1]
	}
	content, err := os.ReadFile(path)
	if err == nil {
		err = os.Remove(path) // a hard link on a task's disk keeps its content, as it would beside a bucket
	}
	switch {
	case err != nil:
	case how == "short":
		err = os.WriteFile(path, content[:len(content)/2], 0o644)
	case how == "unreadable":
		err = os.Mkdir(path, 0o755) // it exists, and not even root can read it
	}
	return DamagedFile{path, content}, err
}

// Repair brings the file back.
func (f DamagedFile) Repair() error {
	if err := os.RemoveAll(f.Path); err != nil {
		return err
	}
	return os.WriteFile(f.Path, f.content, 0o644)
}

func filesBySize(root string) (paths []string) {
	sizes := map[string]int64{}
	_ = filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error { // checkpoints vanish meanwhile
		if info, err := os.Stat(path); err == nil && !info.IsDir() && info.Size() >= minOldFile {
			paths, sizes[path] = append(paths, path), info.Size()
		}
		return nil
	})
	slices.SortFunc(paths, func(a, b string) int { return cmp.Compare(sizes[a], sizes[b]) })
	return paths
}
