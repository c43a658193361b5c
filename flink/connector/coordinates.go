package connector

import (
	"errors"
	"regexp"
	"strings"
)

// Coordinates name a jar in a Maven repository.
type Coordinates struct{ Group, Artifact, Version, Classifier string }

// Scheme may stand before coordinates.
const Scheme = "maven:"

var partForm = regexp.MustCompile(`^\w[\w+-]*(\.[\w+-]+)*$`)

// IsCoordinates reports whether the address of a jar is meant as coordinates, valid or not.
func IsCoordinates(uri string) bool {
	_, marked := cutScheme(uri)
	return marked || strings.Contains(uri, ":") && !strings.Contains(uri, "/") && !strings.HasSuffix(uri, ".jar")
}

func cutScheme(uri string) (rest string, found bool) {
	scheme, rest, ok := strings.Cut(uri, ":")
	if !ok || scheme != "maven" && scheme != "mvn" {
		return uri, false
	}
	return strings.TrimPrefix(rest, "//"), true
}

// Parse reads GROUP:ARTIFACT:VERSION[:CLASSIFIER], or Maven's own GROUP:ARTIFACT:jar[:CLASSIFIER]:VERSION. An error says
// what the text must be.
func Parse(uri string) (Coordinates, error) {
	text, _ := cutScheme(uri)
	parts := strings.Split(text, ":")
	if last := len(parts) - 1; last > 2 && parts[2] == "jar" {
		parts = append([]string{parts[0], parts[1], parts[last]}, parts[3:last]...)
	}
	malformed := errors.New("must be GROUP:ARTIFACT:VERSION or GROUP:ARTIFACT:VERSION:CLASSIFIER, such as org.postgresql:postgresql:42.7.4")
	if len(parts) < 3 || len(parts) > 4 {
		return Coordinates{}, malformed
	}
	if floats(parts[2]) {
		return Coordinates{}, errors.New("must name one released version, not a SNAPSHOT, LATEST or a range: each run of the job needs the same jar")
	}
	for _, part := range parts {
		if !partForm.MatchString(part) {
			return Coordinates{}, malformed
		}
	}
	return Coordinates{Group: parts[0], Artifact: parts[1], Version: parts[2], Classifier: strings.Join(parts[3:], "")}, nil
}

func floats(version string) bool {
	v := strings.ToUpper(version)
	return v == "LATEST" || v == "RELEASE" || strings.HasSuffix(v, "SNAPSHOT") || strings.HasSuffix(v, "+") || strings.ContainsAny(v, "[](),")
}

// String is GROUP:ARTIFACT:VERSION[:CLASSIFIER].
func (c Coordinates) String() string {
	return strings.TrimSuffix(strings.Join([]string{c.Group, c.Artifact, c.Version, c.Classifier}, ":"), ":")
}

// build ends the version of one build of a SNAPSHOT, which lies in the directory of the SNAPSHOT.
var build = regexp.MustCompile(`-\d{8}\.\d{6}-\d+$`)

// Path is where the jar is below the root of a repository.
func (c Coordinates) Path() string {
	file := c.Artifact + "-" + c.Version
	if c.Classifier != "" {
		file += "-" + c.Classifier
	}
	return strings.Join([]string{strings.ReplaceAll(c.Group, ".", "/"), c.Artifact, build.ReplaceAllString(c.Version, "-SNAPSHOT"), file + ".jar"}, "/")
}

// Replaces reports whether both name the same jar, in whichever version.
func (c Coordinates) Replaces(other Coordinates) bool {
	other.Version = c.Version
	return c == other
}
