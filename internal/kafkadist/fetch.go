package kafkadist

import (
	"cmp"
	"context"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/filecache"
)

// Version is the broker's.
const Version = "4.1.0"

const central = "https://repo.maven.apache.org/maven2"

// pinned has a line "group:artifact:version sha256" for each jar that the broker loads.
//
//go:embed jars.txt
var pinned string

// Fetch returns the broker's class path. See Cache for the mirror.
func Fetch(ctx context.Context, mirror string) (classPath string, err error) {
	var jars []connector.Jar
	for line := range strings.Lines(pinned) {
		name, sum, _ := strings.Cut(strings.TrimSpace(line), " ")
		coordinates, err := connector.Parse(name)
		if err != nil {
			return "", fmt.Errorf("jars.txt: %s %w", name, err)
		}
		jars = append(jars, connector.Jar{Coordinates: coordinates, SHA256: sum})
	}
	dir, err := Cache(ctx, mirror, jars)
	var paths []string
	for _, jar := range jars {
		paths = append(paths, filepath.Join(dir, jar.Path()))
	}
	return strings.Join(paths, string(filepath.ListSeparator)), err
}

// Cache returns a directory that has the jars, laid out as a Maven repository. It downloads missing ones from the mirror;
// if that is empty, from the one that the environment names, or else from Maven Central.
func Cache(ctx context.Context, mirror string, jars []connector.Jar) (dir string, err error) {
	mirror = cmp.Or(mirror, os.Getenv(connector.EnvMirror))
	if err := connector.CheckMirror(mirror); err != nil {
		return "", fmt.Errorf("%s: %w", connector.EnvMirror, err)
	}
	if dir, err = filecache.Dir("kafka"); err != nil {
		return "", err
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(4)
	for _, jar := range jars {
		group.Go(func() error {
			path := filepath.Join(dir, jar.Path())
			if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
				return err
			}
			_, err := filecache.Fill(ctx, path, func(ctx context.Context, to string) error {
				content, err := download(ctx, strings.TrimRight(mirror, "/"), jar.Path())
				if err != nil {
					return fmt.Errorf("download %s: %w; %s can name another repository", jar, err, connector.EnvMirror)
				}
				if got := fmt.Sprintf("%x", sha256.Sum256(content)); got != jar.SHA256 {
					return fmt.Errorf("download %s: its SHA-256 is %s, want %s", jar, got, jar.SHA256)
				}
				return os.WriteFile(to, content, 0o644)
			})
			return err
		})
	}
	return dir, group.Wait()
}

func download(ctx context.Context, mirror, path string) ([]byte, error) {
	if dir, ok := strings.CutPrefix(mirror, "file://"); ok {
		return os.ReadFile(filepath.Join(dir, path))
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, cmp.Or(mirror, central)+"/"+path, nil) //nolint:gosec // the user names the mirror
	if err != nil {
		return nil, err
	}
	if user := os.Getenv(connector.EnvUsername); user != "" && mirror != "" {
		req.SetBasicAuth(user, os.Getenv(connector.EnvPassword))
	}
	resp, err := http.DefaultClient.Do(req) //nolint:gosec // as above
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", req.URL, resp.Status)
	}
	const maxJar = 256 << 20
	return io.ReadAll(io.LimitReader(resp.Body, maxJar))
}
