package hub

import (
	"bytes"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/waterwheel-io/waterwheel/hub/ca"
)

// keyFiles are the files of a hub that never change, and that no backup has. ExportKeys puts each into a PEM block.
var keyFiles = []struct {
	block, path string
	optional    bool
}{
	{block: "WATERWHEEL ROOT CERTIFICATE", path: caDir + "/root.pem"},
	{block: "WATERWHEEL ROOT PRIVATE KEY", path: caDir + "/root.key"},
	{block: "WATERWHEEL MAC PRIVATE KEY", path: macFile},
	{block: "WATERWHEEL CONFIGURATION", path: ConfigFile, optional: true},
}

// ExportKeys is one text with the keys of the hub in a directory, and the configuration there. Whoever has it can act as the hub.
func ExportKeys(dir string) ([]byte, error) {
	if err := checkKeys(dir); err != nil {
		return nil, err
	}
	var text []byte
	for _, f := range keyFiles {
		content, err := os.ReadFile(filepath.Join(dir, f.path))
		if f.optional && errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("reading the hub's keys: %w", err)
		}
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: f.block, Bytes: content})...)
	}

	return text, nil
}

// NewKeys makes the keys of a new hub, in the form of ExportKeys, without writing them anywhere. The hub then needs InitDatabase.
func NewKeys(trustDomain string) (text []byte, err error) {
	root, key, err := ca.NewRoot(trustDomain)
	if err != nil {
		return nil, err
	}
	cfg := DefaultConfig()
	cfg.TrustDomain = trustDomain
	config, err := yaml.Marshal(cfg)
	for i, content := range [][]byte{root, key, newMAC(), config} { // in the order of keyFiles
		text = append(text, pem.EncodeToMemory(&pem.Block{Type: keyFiles[i].block, Bytes: content})...)
	}

	return text, err
}

func checkKeys(dir string) error {
	if _, err := openAuthority(Config{Dir: dir}); err != nil {
		return err
	}
	_, err := openMAC(dir)

	return err
}

// ImportKeys puts what ExportKeys made into an empty or missing directory. One that has these keys already stays as it is; changed
// is false then.
func ImportKeys(dir string, text []byte) (changed bool, err error) {
	files, err := readKeys(text)
	if err != nil {
		return false, err
	}
	made := filepath.Join(dir, madeDir)
	if changed = checkEmpty(dir) == nil; changed && missing(made) {
		if err := makeKeys(dir, files); err != nil {
			return false, errors.Join(err, os.RemoveAll(filepath.Join(dir, makingDir)))
		}
	}
	if !missing(made) {
		if err := moveOut(made, dir); err != nil {
			return false, err
		}
	}
	for _, f := range keyFiles {
		if have, _ := os.ReadFile(filepath.Join(dir, f.path)); !f.optional && !bytes.Equal(have, files[f.path]) {
			return false, fmt.Errorf("%s is not empty, and its %s is missing or belongs to another hub: use an empty directory or volume", dir, f.path)
		}
	}

	return changed, nil
}

// readKeys gives the files in a text of ExportKeys, by path.
func readKeys(text []byte) (map[string][]byte, error) {
	blocks, files := map[string][]byte{}, map[string][]byte{}
	for b, rest := pem.Decode(text); b != nil; b, rest = pem.Decode(rest) {
		blocks[b.Type] = b.Bytes
	}
	for _, f := range keyFiles {
		content, ok := blocks[f.block]
		switch {
		case ok:
			files[f.path] = content
		case !f.optional:
			return nil, fmt.Errorf("the file has no %s: it must be the whole output of `waterwheel-hub keys export`",
				strings.TrimPrefix(f.block, "WATERWHEEL "))
		}
	}

	return files, nil
}

// makeKeys leaves checked keys in madeDir, as makeHub leaves a hub.
func makeKeys(dir string, files map[string][]byte) error {
	draft := filepath.Join(dir, makingDir)
	if err := errors.Join(os.RemoveAll(draft), os.MkdirAll(filepath.Join(draft, caDir), 0o700)); err != nil {
		return fmt.Errorf("importing the keys: %w", err)
	}
	for path, content := range files {
		var err error
		if path == ConfigFile {
			content, err = movedConfig(content, dir)
		}
		if err := errors.Join(err, writeNew(filepath.Join(draft, path), content)); err != nil {
			return err
		}
	}
	if checkKeys(draft) != nil {
		return errors.New("the keys in the file are damaged: use another copy")
	}
	if err := errors.Join(syncDir(filepath.Join(draft, caDir)), os.Rename(draft, filepath.Join(dir, madeDir))); err != nil {
		return fmt.Errorf("importing the keys: %w", err)
	}

	return syncDir(dir)
}

// movedConfig is a configuration file for the hub in another directory.
func movedConfig(text []byte, dir string) ([]byte, error) {
	cfg := DefaultConfig()
	if err := yaml.Unmarshal(text, &cfg); err != nil {
		return nil, fmt.Errorf("reading the configuration beside the keys: %w", err)
	}
	cfg.Dir = dir

	return yaml.Marshal(cfg)
}
