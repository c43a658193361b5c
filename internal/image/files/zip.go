package files

import (
	"archive/zip"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"time"
)

// writeZip writes a tree of regular files as a zip file.
func (t Tree) writeZip(w io.Writer) error {
	out := zip.NewWriter(w)
	for _, name := range slices.Sorted(maps.Keys(t)) {
		if err := zipNode(out, name, t[name]); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return out.Close()
}

func zipNode(out *zip.Writer, name string, n Node) error {
	if n.Source == "" && n.Content == "" {
		return errors.New("must be a regular file")
	}
	// The format has no dates before 1980.
	h := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Date(1980, time.February, 1, 0, 0, 0, 0, time.UTC)}
	h.SetMode(cmp.Or(n.Mode.Perm(), 0o755))
	w, err := out.CreateHeader(h)
	if err != nil {
		return err
	}
	if n.Source == "" {
		_, err = io.WriteString(w, n.Content)
		return err
	}
	file, err := os.Open(n.Source)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.Copy(w, file)
	return err
}
