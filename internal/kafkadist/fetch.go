package kafkadist

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/waterwheel-io/waterwheel/internal/filecache"
)

// Version is the broker's.
const Version = "4.1.0"

// Central is the default Maven repository.
const Central = "https://repo.maven.apache.org/maven2"

// jars has a line "group:artifact:version sha256" for each jar that the broker loads.
//
//go:embed jars.txt
var jars string

// Fetch returns the broker's class path. It downloads the jars that are not in the cache from a Maven repository.
func Fetch(ctx context.Context, repository string) (classPath string, err error) {
	dir, err := filecache.Dir("kafka")
	if err != nil {
		return "", err
	}
	return fetch(ctx, repository, dir, jars)
}

func fetch(ctx context.Context, repository, dir, list string) (string, error) {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(4)
	var paths []string
	for line := range strings.Lines(list) {
		name, sum, _ := strings.Cut(strings.TrimSpace(line), " ")
		parts := strings.Split(name, ":")
		file := parts[1] + "-" + parts[2] + ".jar"
		url := strings.Join([]string{strings.TrimRight(repository, "/"), strings.ReplaceAll(parts[0], ".", "/"), parts[1], parts[2], file}, "/")
		path := filepath.Join(dir, file)
		paths = append(paths, path)
		group.Go(func() error {
			if _, err := filecache.Fill(ctx, path, func(ctx context.Context, to string) error { return download(ctx, url, sum, to) }); err != nil {
				return fmt.Errorf("download %s: %w", name, err)
			}
			return nil
		})
	}
	return strings.Join(paths, string(filepath.ListSeparator)), group.Wait()
}

func download(ctx context.Context, url, sum, to string) error {
	const maxJar = 64 << 20
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(req.URL.Redacted() + ": " + resp.Status)
	}
	content, err := io.ReadAll(io.LimitReader(resp.Body, maxJar))
	if err != nil {
		return err
	}
	if got := fmt.Sprintf("%x", sha256.Sum256(content)); got != sum {
		return fmt.Errorf("%s has the SHA-256 %s, want %s", req.URL.Redacted(), got, sum)
	}
	return os.WriteFile(to, content, 0o644)
}
