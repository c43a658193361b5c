package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/run"
)

// The record is committed with the page, so the gate can go on in another checkout.
const (
	pageFile   = "docs/reference/gate.md"
	recordFile = "docs/reference/gate.json"
	logDir     = "artifacts/gate"
)

// revision refuses uncommitted changes: no commit could name what was tested.
func (g gate) revision(ctx context.Context) (revision, error) {
	changes, statusErr := g.git(ctx, "status", "--porcelain", "--untracked-files=all", "--", ":!"+pageFile, ":!"+recordFile)
	files, filesErr := g.git(ctx, "ls-files", "--stage", "--", ":!"+pageFile, ":!"+recordFile)
	commit, commitErr := g.git(ctx, "rev-parse", "HEAD")
	if err := errors.Join(statusErr, filesErr, commitErr); err != nil {
		return revision{}, err
	}
	if changes != "" {
		return revision{}, fmt.Errorf("the gate tests a commit, but these files differ from it; commit them first:\n%s", changes)
	}
	sum := sha256.Sum256([]byte(files))
	return revision{Commit: commit[:8], Files: hex.EncodeToString(sum[:8])}, nil
}

func (g gate) git(ctx context.Context, args ...string) (string, error) {
	cmd := run.Command(ctx, "git", args...)
	cmd.Dir, cmd.Stderr = g.root, g.out
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w", args[0], err)
	}
	return strings.TrimRight(string(out), "\n"), nil
}

// load gives an empty record for a new release. The attempts of 1.0.0-rc.1 count for 1.0.0.
func (g gate) load() (record, error) {
	var saved record
	text, err := os.ReadFile(filepath.Join(g.root, recordFile))
	if err == nil {
		err = json.Unmarshal(text, &saved)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return record{}, fmt.Errorf("read %s: %w; restore it from Git", recordFile, err)
	}
	release, _, _ := strings.Cut(g.release, "-")
	if saved.Release != release || saved.Parts == nil {
		return record{Release: release, Parts: map[string]attempts{}}, nil
	}
	return saved, nil
}

func (g gate) save(r record) error {
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	return errors.Join(g.replace(recordFile, string(text)+"\n"), g.replace(pageFile, page(r, g.parts)))
}

// replace leaves the old text or the new one, whenever the gate is killed.
func (g gate) replace(file, text string) error {
	temporary := filepath.Join(g.root, logDir, filepath.Base(file))
	if err := os.WriteFile(temporary, []byte(text), 0o644); err != nil {
		return err
	}
	return os.Rename(temporary, filepath.Join(g.root, file))
}
