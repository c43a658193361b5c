package main

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"go/token"
	"go/types"
	"os"
	"strings"

	"golang.org/x/tools/go/gcexportdata"
)

// An API is saved in the export format of golang.org/x/tools. It is not the compiler's, so a new Go does not make the file unreadable.
//
// Export data repeats every type that a package can reach. To save each type once, the file has a single package, the bundle. It
// declares "Of PATH NAME" for each exported name of the module.
const bundlePath = "bundle"

func writeAPI(file string, api moduleAPI) error {
	var out bytes.Buffer
	compressed := gzip.NewWriter(&out)
	// Without positions, the file does not depend on the directory of the checkout.
	if err := errors.Join(gcexportdata.Write(compressed, nil, bundleOf(api)), compressed.Close()); err != nil {
		return err
	}
	return os.WriteFile(file, out.Bytes(), 0o644)
}

func bundleOf(api moduleAPI) *types.Package {
	bundle := types.NewPackage(bundlePath, bundlePath)
	for path, pkg := range api {
		for _, name := range pkg.Scope().Names() {
			if token.IsExported(name) {
				declareAs(pkg.Scope().Lookup(name), bundle, "Of "+path+" "+name)
			}
		}
	}
	return bundle
}

// declareAs declares an object in another package, unless the name is taken there. A type becomes a variable of that type, which
// makes the reader of export data declare the type in its own package.
func declareAs(obj types.Object, pkg *types.Package, name string) {
	switch obj := obj.(type) {
	case *types.Const:
		pkg.Scope().Insert(types.NewConst(token.NoPos, pkg, name, obj.Type(), obj.Val()))
	case *types.Func:
		pkg.Scope().Insert(types.NewFunc(token.NoPos, pkg, name, obj.Signature()))
	default:
		pkg.Scope().Insert(types.NewVar(token.NoPos, pkg, name, obj.Type()))
	}
}

func readAPI(file string) (moduleAPI, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("%w: run this at the top of the repository", err)
	}
	api, err := decodeAPI(data)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w. Save it again from a checkout of the last release, with -save DIR", file, err)
	}
	return api, nil
}

func decodeAPI(data []byte) (moduleAPI, error) {
	uncompressed, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	reached := map[string]*types.Package{}
	bundle, err := gcexportdata.Read(uncompressed, token.NewFileSet(), reached, bundlePath)
	if err != nil {
		return nil, err
	}
	api := moduleAPI{}
	for _, declared := range bundle.Scope().Names() {
		path, name, _ := strings.Cut(strings.TrimPrefix(declared, "Of "), " ")
		if reached[path] == nil { // it exports no type
			reached[path] = types.NewPackage(path, "")
		}
		api[path] = reached[path]
		declareAs(bundle.Scope().Lookup(declared), api[path], name)
	}
	return api, nil
}
