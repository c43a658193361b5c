package kafkadist

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/filecache"
	"github.com/waterwheel-io/waterwheel/internal/maven"
)

// Version is the broker's.
const Version = "4.1.0"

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
	repository := maven.Repository{URL: mirror, Username: os.Getenv(connector.EnvUsername), Password: os.Getenv(connector.EnvPassword)}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(4)
	for _, jar := range jars {
		group.Go(func() error {
			path := filepath.Join(dir, jar.Path())
			if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
				return err
			}
			_, err := filecache.Fill(ctx, path, func(ctx context.Context, to string) error {
				if err := repository.Download(ctx, jar, to, nil); err != nil {
					return fmt.Errorf("download %s: %w; %s can name another repository", jar, err, connector.EnvMirror)
				}
				return nil
			})
			return err
		})
	}
	return dir, group.Wait()
}
