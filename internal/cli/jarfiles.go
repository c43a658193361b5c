package cli

import (
	"archive/zip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// jarFile is a jar on this machine that manifests name.
type jarFile struct {
	path, checksum string
	size           int64
	users          []*flinkv1.Job
}

// namedJar is the program of a spec, or one of its libraries.
type namedJar interface {
	GetFile() string
	GetUri() string
	GetSha256() string
	SetFile(string)
	SetUri(string)
	SetSha256(string)
}

// readJars puts address and checksum in the place of each jar.file, and returns those files. All that cannot be read is told at once.
func readJars(docs []document) (files []*jarFile, _ error) {
	wrong := &exitError{code: ExitUsage}
	read := func(d document, parent string, jar namedJar) {
		if jar.GetFile() == "" || jar.GetUri() != "" || jar.GetSha256() != "" { // of both, the hub says what is wrong
			return
		}
		path := besideManifest(d, jar.GetFile())
		i := slices.IndexFunc(files, func(f *jarFile) bool { return f.path == path })
		if i < 0 {
			file, err := readJar(path)
			if err != nil {
				wrong.bare = append(wrong.bare, fmt.Sprintf("%s: %s.file: %s: %v", d.Where(parent+".file"), parent, path, err))
				return
			}
			i, files = len(files), append(files, file)
		}
		files[i].users = append(files[i].users, d.Value)
		jar.SetFile("")
		jar.SetUri(flink.UploadURI(filepath.Base(path)))
		jar.SetSha256(files[i].checksum)
	}
	for _, d := range docs {
		jar := d.Value.GetSpec().GetJar()
		read(d, "spec.jar", jar)
		for i, library := range jar.GetLibraries() {
			read(d, fmt.Sprintf("spec.jar.libraries[%d]", i), library)
		}
	}
	if len(wrong.bare) > 0 {
		return files, wrong
	}
	return files, nil
}

// besideManifest has a relative path start at the directory of a manifest.
func besideManifest(d document, file string) string {
	path := filepath.FromSlash(file)
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(filepath.Dir(d.File), path)
}

// readJar takes only jars, so a manifest that somebody else wrote cannot send other files away.
func readJar(path string) (*jarFile, error) {
	if !strings.EqualFold(filepath.Ext(path), ".jar") {
		return nil, errors.New("must be a file whose name ends with .jar")
	}
	switch info, err := os.Stat(path); {
	case errors.Is(err, os.ErrNotExist):
		return nil, errors.New("does not exist: build it, or correct the path, which starts at the directory of the manifest")
	case err == nil && !info.Mode().IsRegular():
		return nil, errors.New("is not a file")
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, reason(err)
	}
	defer file.Close()
	hash := sha256.New()
	size, err := io.Copy(hash, file)
	if err != nil {
		return nil, reason(err)
	}
	if _, err := zip.NewReader(file, size); err != nil && !errors.Is(err, zip.ErrInsecurePath) {
		return nil, errors.New("is not a jar, or is incomplete: build it again")
	}
	return &jarFile{path: path, checksum: hex.EncodeToString(hash.Sum(nil)), size: size}, nil
}
