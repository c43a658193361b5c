package cli

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"unicode/utf8"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
)

// readBeside puts the texts into manifests whose files name them by fromFile. All that cannot be read is told at once.
func readBeside(docs []document) error {
	wrong := &exitError{code: ExitUsage}
	for _, d := range docs {
		for i, f := range d.Value.GetSpec().GetFiles() {
			if f.GetFromFile() == "" || f.GetContent() != "" { // of both, the hub says what is wrong
				continue
			}
			text, err := textBeside(d.File, f.GetFromFile())
			if err != nil {
				field := fmt.Sprintf("spec.files[%d].fromFile", i)
				wrong.bare = append(wrong.bare, fmt.Sprintf("%s: %s: %v", d.Where(field), field, err))
				continue
			}
			f.SetContent(text)
			f.SetFromFile("")
		}
	}
	if len(wrong.bare) > 0 {
		return wrong
	}
	return nil
}

// textBeside reads a text file in the directory of a manifest, or below it. A manifest that somebody else wrote reaches no others.
func textBeside(from, name string) (string, error) {
	path, text, err := readBelow(from, name)
	if err == nil && !utf8.Valid(text) {
		err = fmt.Errorf("%s: is not text in UTF-8: put it into the image, or into a ConfigMap", path)
	}
	return string(text), err
}

// programBeside is the same of a program. However an editor saved it, the job gets the same text, and does not restart for it.
func programBeside(from, name string) (string, error) { return asProgram(readBelow(from, name)) }

func asProgram(path string, text []byte, err error) (string, error) {
	text = bytes.ReplaceAll(manifest.Unmarked(text), []byte("\r\n"), []byte("\n"))
	if endsLinesInCR := !bytes.Contains(bytes.TrimSuffix(text, []byte("\n")), []byte("\n")); endsLinesInCR {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	if err == nil && !utf8.Valid(text) {
		err = fmt.Errorf("%s: is not text in UTF-8: save it in that encoding", path)
	}
	return string(text), err
}

func readBelow(from, name string) (path string, data []byte, err error) {
	if !filepath.IsLocal(name) {
		return "", nil, fmt.Errorf("%q: must be a path below the directory of the manifest", name)
	}
	return readAtMost(filepath.Join(filepath.Dir(from), name), flink.MaxFileBytes)
}

func readAtMost(path string, most int) (_ string, data []byte, err error) {
	file, err := os.Open(path)
	if err != nil {
		return path, nil, fmt.Errorf("%s: %w", path, reason(err))
	}
	defer file.Close()
	data, err = io.ReadAll(io.LimitReader(file, int64(most)+1))
	switch {
	case err != nil:
		return path, nil, fmt.Errorf("%s: %w", path, reason(err))
	case len(data) > most:
		return path, nil, fmt.Errorf("%s: is larger than %d bytes: put it into the image or into object storage", path, most)
	}
	return path, data, nil
}

// reason is an error of the file system without the path, which is told already.
func reason(err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		return e.Err
	}
	return err
}
