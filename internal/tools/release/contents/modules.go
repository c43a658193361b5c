package contents

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/google/licensecheck"

	"github.com/waterwheel-io/waterwheel/internal/image"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// module is a Go module, and what the programs use of it.
type module struct {
	path, version, dir string
	programs           map[string]bool
	usedDirs           map[string]bool // of its packages and all above them: each can have a licence of its own
}

// modules are by path.
type modules map[string]module

// eachPackage makes `go list` print the arguments of modules.use for each package of another module.
const eachPackage = "{{with .Module}}{{if not .Main}}{{.Path}}\t{{.Version}}\t{{.Dir}}\t{{$.Dir}}{{end}}{{end}}"

func goModules(ctx context.Context, root string, programs map[image.Platform][]string) ([]Component, error) {
	toolchain, err := askGo(ctx, root, image.Platform{}, "env", "GOVERSION", "GOROOT")
	if err != nil {
		return nil, err
	}
	// Some installations lack the LICENSE at the top of GOROOT. This directory has the same one.
	goVersion, goLicence := strings.TrimPrefix(toolchain[0], "go"), filepath.Join(toolchain[1], "src/vendor/golang.org/x/crypto")
	used := modules{}
	for platform, names := range programs {
		for _, program := range names {
			lines, err := askGo(ctx, root, platform, "list", "-buildvcs=false", "-deps", "-f", eachPackage, "./cmd/"+program)
			if err != nil {
				return nil, err
			}
			for _, line := range lines {
				f := strings.Split(line, "\t")
				used.use(program, f[0], f[1], f[2], f[3])
			}
			used.use(program, "stdlib", goVersion, goLicence, goLicence)
		}
	}
	var all []Component
	for _, path := range slices.Sorted(maps.Keys(used)) {
		c, err := used[path].component()
		if err != nil {
			return nil, err
		}
		all = append(all, c)
	}

	return all, nil
}

func askGo(ctx context.Context, root string, p image.Platform, args ...string) (lines []string, err error) {
	cmd := run.Command(ctx, "go", args...)
	var said strings.Builder
	cmd.Dir, cmd.Env, cmd.Stderr = root, p.BuildEnv(), &said
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w: %s", args[0], err, &said)
	}

	return strings.Split(strings.TrimSpace(string(out)), "\n"), nil
}

func (all modules) use(program, path, version, moduleDir, packageDir string) {
	if _, ok := all[path]; !ok {
		all[path] = module{path, version, moduleDir, map[string]bool{}, map[string]bool{}}
	}
	all[path].programs[program] = true
	for dir := packageDir; len(dir) >= len(moduleDir); dir = filepath.Dir(dir) {
		all[path].usedDirs[dir] = true
	}
}

var legalName = regexp.MustCompile(`(?i)^((un)?licen[cs]e|copying|copyright|notice|patents)`)

// component has each licence that is found. If a module offers a choice, that claims more than applies.
func (m module) component() (Component, error) {
	var notice strings.Builder
	licences := map[string]bool{}
	for _, dir := range slices.Sorted(maps.Keys(m.usedDirs)) {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return Component{}, err
		}
		for _, entry := range entries {
			file := filepath.Join(dir, entry.Name())
			if isLegalText := !entry.IsDir() && legalName.MatchString(entry.Name()) && filepath.Ext(file) != ".go"; !isLegalText {
				continue
			}
			text, err := os.ReadFile(file)
			if err != nil {
				return Component{}, err
			}
			fmt.Fprintf(&notice, "---- %s\n\n%s\n", filepath.ToSlash(file[len(m.dir)+1:]), text)
			for _, match := range licensecheck.Scan(text).Match {
				licences[match.ID] = true
			}
		}
	}
	delete(licences, "GooglePatentsFile") // a grant beside a licence, for which SPDX has no name
	if len(licences) == 0 {
		return Component{}, fmt.Errorf("%s %s has no known licence in %s, so it cannot be released", m.path, m.version, m.dir)
	}

	return Component{
		Kind: "golang", Name: m.path, Version: m.version, Notice: notice.String(),
		Licence: strings.Join(slices.Sorted(maps.Keys(licences)), " AND "), Programs: slices.Sorted(maps.Keys(m.programs)),
	}, nil
}
