//go:build unix

package sqlcases

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
)

// prepare finds Java, and finds or downloads Flink and the libraries.
func prepare(ctx context.Context, version string, libraries []flink.Library, progress func(string)) (machine, error) {
	jdk, err := flinkdist.FindJDK(ctx, flinkdist.Runtime, nil)
	if err != nil {
		return machine{}, err
	}
	dist, err := flinkdist.Fetch(ctx, flinkdist.Options{Version: version, Progress: progress})
	if err != nil {
		return machine{}, err
	}
	m := machine{java: jdk.Java, version: dist.Version, classPath: []string{filepath.Join(dist.Lib, "*")}}
	for _, library := range libraries {
		path := library.File
		if local, ok := strings.CutPrefix(library.URI, "file://"); ok {
			path = local
		} else if coordinates, err := connector.Parse(library.URI); err == nil {
			root, err := flinkdist.Repository(ctx, []connector.Jar{{Coordinates: coordinates}})
			if err != nil {
				return m, fmt.Errorf("download the library %s: %w", library.URI, err)
			}
			path = filepath.Join(root, coordinates.Path())
		}
		if _, err := os.Stat(path); err != nil {
			m.lacking = append(m.lacking, library.URI)
		} else {
			m.classPath = append(m.classPath, path)
		}
	}
	return m, nil
}
