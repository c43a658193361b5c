package main

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// sums is the file of checksums, as sha256sum writes and reads it.
const sums = "SHA256SUMS"

// sumsSignature is what publish adds to a release.
const sumsSignature = sums + ".sigstore.json"

// directory is where a release is written. While it has no checksums it is not complete.
type directory struct {
	path  string
	names []string // of the files that this release has
}

// open removes what an earlier release left there, and nothing else.
func open(path string) (*directory, error) {
	if err := os.MkdirAll(path, 0o755); err != nil {
		return nil, err
	}
	d := &directory{path: path}
	text, err := os.ReadFile(d.file(sums))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for line := range strings.Lines(string(text)) {
		_, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
		if name != filepath.Base(name) {
			return nil, fmt.Errorf("%s names %q, which is not in its directory", d.file(sums), name)
		}
		if err := os.Remove(d.file(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	for _, name := range []string{sumsSignature, sums} {
		if err := os.Remove(d.file(name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}

	return d, nil
}

func (d *directory) file(name string) string { return filepath.Join(d.path, name) }

// add has a file of the release written, and returns its size.
func (d *directory) add(name string, write func(path string) error) (int64, error) {
	if err := write(d.file(name)); err != nil {
		return 0, fmt.Errorf("%s: %w", name, err)
	}
	d.names = append(d.names, name)
	st, err := os.Stat(d.file(name))
	if err != nil {
		return 0, err
	}

	return st.Size(), nil
}

// seal writes the checksums of all files.
func (d *directory) seal() error {
	var text strings.Builder
	for _, name := range slices.Sorted(slices.Values(d.names)) {
		sum, err := sumOf(d.file(name))
		if err != nil {
			return err
		}
		fmt.Fprintf(&text, "%x  %s\n", sum, name)
	}

	return os.WriteFile(d.file(sums), []byte(text.String()), 0o644)
}

// read returns a file of a complete release, unless it has changed since.
func (d *directory) read(name string) ([]byte, error) {
	listed, sumsErr := os.ReadFile(d.file(sums))
	content, err := os.ReadFile(d.file(name))
	if err := cmp.Or(sumsErr, err); err != nil {
		return nil, fmt.Errorf("%w: run make package first, with the same RELEASE", err)
	}
	if !strings.Contains(string(listed), fmt.Sprintf("%x  %s\n", sha256.Sum256(content), name)) {
		return nil, fmt.Errorf("%s does not match %s: run make package again", d.file(name), sums)
	}

	return content, nil
}

func sumOf(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	h := sha256.New()
	_, err = io.Copy(h, file)

	return h.Sum(nil), err
}
