package connector

import (
	_ "embed"
	"slices"
	"strings"
)

// Connector is what a name in spec.connectors stands for: a connector, a format, a catalog or a driver.
type Connector struct {
	Name string
	// Factories are its identifiers in SQL. Each of them is another name of it.
	Factories []string
	// Classes are some that it provides beside those: drivers, and what programs miss first without it.
	Classes []string

	needs    []string
	releases []release
}

// release has the jars for some versions of Flink, as coordinates.
type release struct {
	flink []string
	jars  []string
	// unshaded are for programs in jars, which were compiled against the original names of classes; nil: the same jars.
	unshaded []string
}

// Jar is a file of a connector.
type Jar struct {
	Coordinates
	SHA256 string
}

//go:embed sums.txt
var sums string

// All returns the connectors in the order of their jars on a class path.
func All() []Connector { return slices.Clone(table) }

// Names returns the names of all connectors, sorted.
func Names() []string {
	names := make([]string, len(table))
	for i, c := range table {
		names[i] = c.Name
	}
	slices.Sort(names)
	return names
}

// Find returns the connector that has a name, or a factory of that name.
func Find(name string) (Connector, bool) {
	for _, c := range table {
		if c.Name == name || slices.Contains(c.Factories, name) {
			return c, true
		}
	}
	return Connector{}, false
}

// Versions returns the versions of Flink that the connector has jars for.
func (c Connector) Versions() []string {
	var versions []string
	for _, r := range c.releases {
		versions = append(versions, r.flink...)
	}
	return versions
}

// Jars returns the class path of some connectors. It does not depend on the order of the names. If two connectors need the
// same artifact, the first in the table chooses its version. compiled says that the program is a jar.
func Jars(names []string, flinkVersion string, compiled bool) []Jar {
	wanted := map[string]bool{}
	want(wanted, names)
	var jars []Jar
	for _, c := range table {
		for _, r := range c.releases {
			if !wanted[c.Name] || !slices.Contains(r.flink, flinkVersion) {
				continue
			}
			if compiled && r.unshaded != nil {
				r.jars = r.unshaded
			}
			for _, text := range r.jars {
				if jar := jarOf(text); !slices.ContainsFunc(jars, func(j Jar) bool { return j.Replaces(jar.Coordinates) }) {
					jars = append(jars, jar)
				}
			}
		}
	}
	return jars
}

// Large reports whether one of the connectors loads Hadoop. Such connectors also keep the files that they write in memory.
func Large(names []string) bool {
	wanted := map[string]bool{}
	want(wanted, names)
	return wanted[hadoop]
}

func want(wanted map[string]bool, names []string) {
	for _, name := range names {
		if c, ok := Find(name); ok {
			wanted[c.Name] = true
			want(wanted, c.needs)
		}
	}
}

// AllJars returns each jar of the table once, sorted.
func AllJars() []Jar {
	var texts []string
	for _, c := range table {
		for _, r := range c.releases {
			texts = slices.Concat(texts, r.jars, r.unshaded)
		}
	}
	slices.Sort(texts)
	var jars []Jar
	for _, text := range slices.Compact(texts) {
		jars = append(jars, jarOf(text))
	}
	return jars
}

// jarOf reads coordinates of the table. A test shows that all are valid and have a checksum.
func jarOf(text string) Jar {
	coordinates, _ := Parse(text)
	_, rest, _ := strings.Cut(sums, "\n"+text+" ")
	sum, _, _ := strings.Cut(rest, "\n")
	return Jar{coordinates, sum}
}

// BuiltIn reports whether each Flink has a connector or format, so that its name needs no jar.
func BuiltIn(name string) bool {
	return slices.Contains([]string{
		"filesystem", "datagen", "print", "blackhole", "csv", "json", "raw", "debezium-json", "canal-json", "maxwell-json", "ogg-json",
	}, name)
}

// Canonical returns the same list for all lists that name the same connectors.
func Canonical(names []string) []string {
	var out []string
	for _, name := range names {
		if c, ok := Find(name); ok {
			name = c.Name
		}
		if !BuiltIn(name) {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
