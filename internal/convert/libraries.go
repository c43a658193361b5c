package convert

import (
	"regexp"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/connector"
)

var inCentral = regexp.MustCompile(`^https?://(?:repo1\.maven\.org|repo\.maven\.apache\.org)/maven2/((.+)/([^/]+)/([^/]+)/([^/]+)\.jar)$`)

// jarAddress is how a job names a jar that the operator's object names so. One in Maven Central needs no checksum.
func jarAddress(uri string) string {
	if m := inCentral.FindStringSubmatch(uri); m != nil {
		c := connector.Coordinates{Group: strings.ReplaceAll(m[2], "/", "."), Artifact: m[3], Version: m[4]}
		c.Classifier = strings.TrimPrefix(strings.TrimPrefix(m[5], c.Artifact+"-"+c.Version), "-")
		if c.Path() == m[1] {
			return c.String()
		}
	}
	return uri
}

// libraries are the jars that settings add to the program.
func (c *conversion) libraries() {
	for _, key := range []string{"pipeline.jars", "pipeline.classpaths", "user.artifacts.artifact-list"} {
		s, set := c.take(key)
		if !set {
			continue
		}
		c.about(s, "spec.jar.libraries", "spec.jar.libraries has its jars")
		for _, uri := range strings.FieldsFunc(s.value, func(r rune) bool { return strings.ContainsRune(";, \n[]\"'", r) }) {
			c.library(s, uri)
		}
	}
}

func (c *conversion) library(s setting, uri string) {
	if file, ok := strings.CutPrefix(uri, "file:"); ok { // in the pod
		uri = "local:///" + strings.TrimLeft(file, "/")
	}
	l, jar := flink.Library{URI: jarAddress(uri)}, &c.Spec.Jar
	if l.URI == jar.URI || slices.Contains(jar.Libraries, l) {
		return
	}
	field := "spec.jar.libraries[" + itoa(len(jar.Libraries)) + "]"
	jar.Libraries, c.from[field+".sha256"] = append(jar.Libraries, l), s.node
	for _, f := range c.validate() {
		if f.Field == field+".uri" { // it may have a secret
			jar.Libraries = jar.Libraries[:len(jar.Libraries)-1]
			c.tell("spec.jar.libraries", s.node, s.key, "one of its addresses is left out: "+f.Remedy, true)
			return
		}
	}
}
