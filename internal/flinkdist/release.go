package flinkdist

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/version"
)

// Archive is the package that holds a distribution, pinned.
type Archive struct {
	Requirement string // what a Python package client is asked for
	File        string // its file name; .whl (a zip) or .tar.gz
	Bytes       int64
	SHA256      string // hex
	lib         string // directory of the jars inside the archive, slashes
}

// release is one Flink version that can be fetched.
type release struct {
	version string
	archive Archive
	maven   string // the jars of the same, one a line; empty: only the archive
	plugins string // jars that go below plugins/, one a line
}

// mavenJars230 runs DataStream jobs and takes jars over REST. It has no SQL, no
// RocksDB and no metrics reporters.
//
//go:embed maven-2.3.0.txt
var mavenJars230 string

// releases are the pinned versions, oldest first.
var releases = downloads(version.All())

func downloads(versions []version.Release) (table []release) {
	for _, v := range versions {
		base := "apache_flink_libraries-" + v.Full
		r := release{version: v.Full, plugins: strings.Join(v.Plugins, "\n"), archive: Archive{
			Requirement: "apache-flink-libraries==" + v.Full, File: base + ".tar.gz", Bytes: v.Bytes, SHA256: v.SHA256, lib: base + "/deps/lib",
		}}
		if v.Wheel {
			r.archive.File, r.archive.lib = base+"-py2.py3-none-any.whl", "pyflink/lib"
		}
		if v.Full == "2.3.0" {
			r.maven = mavenJars230
		}
		table = append(table, r)
	}
	return table
}

// Versions lists the Flink versions that Fetch knows, oldest first.
func Versions() []string {
	vs := make([]string, 0, len(releases))
	for _, r := range releases {
		vs = append(vs, r.version)
	}
	return vs
}

// Pinned turns a version as people write it, "2.3" or "2.3.0", into the full
// version that Fetch knows. Of a minor version it is the newest patch.
func Pinned(version string) (string, error) {
	r, err := find(releases, version)
	return r.version, err
}

func find(table []release, version string) (release, error) {
	for _, r := range slices.Backward(table) {
		if r.version == version || strings.HasPrefix(r.version, version+".") && strings.Count(version, ".") == 1 {
			return r, nil
		}
	}
	var known []string
	for _, r := range table {
		known = append(known, r.version)
	}
	return release{}, fmt.Errorf("flink %q is not a known version: use one of %s", version, strings.Join(known, ", "))
}
