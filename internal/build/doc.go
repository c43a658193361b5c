// Package build tells which build of a program runs. All three programs print it with version and --version.
//
// It may import cobra and the YAML library, and nothing of this repository.
package build
