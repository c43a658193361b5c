package contents

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/internal/image"
)

// Component is a Go module or an npm package.
type Component struct {
	Kind     string // as in a package URL: golang or npm
	Name     string
	Version  string
	Licence  string   // an SPDX expression
	Notice   string   // the texts that must go with each copy
	Programs []string // that contain it on some platform, sorted
}

// List returns the components of the programs in the checkout root.
func List(ctx context.Context, root string, programs map[image.Platform][]string) ([]Component, error) {
	modules, err := goModules(ctx, root, programs)
	if err != nil {
		return nil, err
	}
	bundled, err := consolePackages(filepath.Join(root, "hub/console/dist/licenses.txt"))

	return slices.Concat(modules, bundled), err
}

var consoleEntry = regexp.MustCompile(`^(\S+) (\S+): (.+)\n\n((?s).+)`)

// consolePackages reads the file in which hub/console/web/build.mjs lists what it has bundled.
func consolePackages(file string) ([]Component, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var all []Component
	for entry := range strings.SplitSeq(string(text), "\n\n----\n\n") {
		m := consoleEntry.FindStringSubmatch(entry)
		if m == nil {
			return nil, fmt.Errorf("%s: %.60q: must be NAME VERSION: LICENCE, and then the notice", file, entry)
		}
		all = append(all, Component{Kind: "npm", Name: m[1], Version: m[2], Licence: m[3], Notice: m[4], Programs: []string{"waterwheel-hub"}})
	}

	return all, nil
}

// Notices is the text that goes with each copy of the programs.
func Notices(components []Component) string {
	var text strings.Builder
	text.WriteString("Waterwheel's programs contain the software below.\n" +
		"To get its source, run `go mod download NAME@VERSION` or `npm pack NAME@VERSION`. stdlib is a part of Go.\n")
	for _, c := range components {
		fmt.Fprintf(&text, "\n==== %s@%s (%s): %s\n\n%s\n", c.Name, c.Version, c.Kind, c.Licence, strings.TrimSpace(c.Notice))
	}

	return text.String()
}
