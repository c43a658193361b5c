package plugins

import (
	_ "embed" // for pinned
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/flink/version"
)

// EnvFetched names a directory of downloaded jars, which Script takes if FLINK_OPT_DIR lacks them.
const EnvFetched = "WATERWHEEL_FETCHED_PLUGINS"

// pinned has a line "group:artifact:version sha256" for each jar that can be downloaded, a plugin's oldest first.
//
//go:embed jars.txt
var pinned string

// Jar is the newest pinned jar of a plugin that is not newer than a Flink. An older one fits, since a file system uses only
// stable interfaces.
func Jar(plugin, flinkVersion string) (found connector.Jar, ok bool) {
	age := func(v string) int {
		return slices.IndexFunc(version.Names(), func(name string) bool { return strings.HasPrefix(v+".", name+".") })
	}
	for _, jar := range AllJars() {
		if jar.Artifact == plugin && age(jar.Version) <= age(flinkVersion) {
			found, ok = jar, true
		}
	}
	return found, ok
}

// AllJars returns each jar that an agent can download.
func AllJars() (jars []connector.Jar) {
	for line := range strings.Lines(pinned) {
		name, sum, _ := strings.Cut(strings.TrimSpace(line), " ")
		if c, err := connector.Parse(name); err == nil {
			jars = append(jars, connector.Jar{Coordinates: c, SHA256: sum})
		}
	}
	return jars
}

// For names the plugin that a scheme gets by default; empty: Flink has none.
func For(scheme string) string {
	switch scheme {
	case "s3", "s3a":
		return "flink-s3-fs-hadoop"
	case "s3p":
		return "flink-s3-fs-presto"
	case "gs", "oss":
		return "flink-" + scheme + "-fs-hadoop"
	case "abfs", "abfss", "wasb", "wasbs":
		return "flink-azure-fs-hadoop"
	}
	return ""
}

// Lack is a plugin that Script did not find.
type Lack struct {
	Plugin string
	Scheme string // that needs it; empty: EnvNames names it
}

var (
	namedLack  = regexp.MustCompile(`(?m)^` + EnvNames + `: "([a-z0-9-]+?)(-\d[^"]*|\.jar)?"`)
	schemeLack = regexp.MustCompile(`(?m)^no plugin for (\w+)://`)
	tablePath  = regexp.MustCompile(`'path'\s*=\s*'\w+://`)
)

// Lacks reads the output of Script. One plugin can mend several lacks, so run it again after each download.
func Lacks(output string) (all []Lack) {
	if m := namedLack.FindStringSubmatch(output); m != nil {
		all = append(all, Lack{Plugin: m[1]})
	}
	for _, m := range schemeLack.FindAllStringSubmatch(output, -1) {
		all = append(all, Lack{Plugin: For(m[1]), Scheme: m[1]})
	}
	return all
}

// Stops reports whether a run cannot work with this lack. Other addresses may be plain data, or a connector may open them by itself.
func (lack Lack) Stops(l flink.Launch, root string) bool {
	openedByFlink := append(tablePath.FindAllString(l.Spec.SQL, -1), root, l.Spec.Jar.URI)
	return lack.Scheme == "" || slices.Contains(In(openedByFlink...), lack.Scheme)
}
