package main

import (
	"context"
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
)

// moduleAPI is the packages of a module that other modules can import, by their paths.
type moduleAPI map[string]*types.Package

// loadAPI compiles the module in dir, without build tags.
func loadAPI(ctx context.Context, dir string) (moduleAPI, error) {
	all, err := packages.Load(&packages.Config{Context: ctx, Dir: dir, Mode: packages.NeedName | packages.NeedFiles | packages.NeedTypes}, "./...")
	if err != nil {
		return nil, fmt.Errorf("load the packages in %s: %w", dir, err)
	}
	api := moduleAPI{}
	for _, p := range all {
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("package %s does not compile: %w", p.PkgPath, p.Errors[0])
		}
		if isImportable(p) {
			api[p.PkgPath] = p.Types
		}
	}
	if len(api) == 0 {
		return nil, fmt.Errorf("%s has no package that others can import: name the top of the repository", dir)
	}
	return api, nil
}

func isImportable(p *packages.Package) bool {
	return p.Name != "main" && len(p.GoFiles) > 0 && !slices.Contains(strings.Split(p.PkgPath, "/"), "internal")
}

// breaks lists the incompatible changes, by package.
func breaks(released, current moduleAPI) (found []string) {
	for _, path := range slices.Sorted(maps.Keys(released)) {
		if current[path] == nil {
			found = append(found, path+": removed")
			continue
		}
		for _, change := range apidiff.Changes(released[path], current[path]).Changes {
			if !change.Compatible {
				found = append(found, path+": "+change.Message)
			}
		}
	}
	return found
}
