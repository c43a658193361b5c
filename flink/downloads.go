package flink

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/connector"
)

// EnvJars is the environment variable by which a JobManager knows the jars that it has to get itself, or to add to the program.
const EnvJars = "WATERWHEEL_JARS"

// OptionJars has the same among the settings of a Seat, if the job downloads jars.
const OptionJars = "waterwheel.jars"

// Downloads reports whether the JobManager has to fetch jars for the program.
func (s Spec) Downloads() bool {
	return len(connector.Canonical(s.Connectors)) > 0 || IsRemote(s.Jar.URI) ||
		slices.ContainsFunc(s.Jar.Libraries, func(l Library) bool { return IsRemote(l.URI) })
}

// jarEntry is a jar as Jar.java reads it.
type jarEntry struct {
	URI    string `json:"uri"`
	SHA256 string `json:"sha256,omitempty"`
	Maven  string `json:"maven,omitempty"` // its path in a repository
}

func remoteEntry(uri, sum string) jarEntry {
	e := jarEntry{URI: uri, SHA256: strings.ToLower(sum)}
	if c, err := connector.Parse(uri); err == nil {
		e.URI, e.Maven = c.String(), c.Path()
	}
	return e
}

// JarsText is Spec.JarsText for a job without connectors.
func JarsText(j Jar, at func(library int) (string, error)) (string, error) {
	return Spec{Jar: j}.JarsText(at)
}

// JarsText is the value of EnvJars; empty: there are none. at is the path of a library that is not remote.
func (s Spec) JarsText(at func(library int) (string, error)) (string, error) {
	var all struct {
		Program    *jarEntry  `json:"program,omitempty"`
		Libraries  []jarEntry `json:"libraries,omitempty"`
		Connectors []jarEntry `json:"connectors,omitempty"`
		Lock       string     `json:"lock,omitempty"`
	}
	if IsRemote(s.Jar.URI) {
		all.Program = new(remoteEntry(s.Jar.URI, s.Jar.SHA256))
	}
	for i, l := range s.Jar.Libraries {
		if IsRemote(l.URI) {
			all.Libraries = append(all.Libraries, remoteEntry(l.URI, l.SHA256))
			continue
		}
		path, err := at(i)
		if err != nil {
			return "", fmt.Errorf("spec.jar.libraries[%d]: %w", i, err)
		}
		all.Libraries = append(all.Libraries, jarEntry{URI: path})
	}
	for _, j := range s.connectorJars() {
		all.Connectors = append(all.Connectors, remoteEntry(j.String(), j.SHA256))
	}
	if len(all.Connectors) > 0 {
		all.Lock = s.connectorLock()
	} else if all.Program == nil && len(all.Libraries) == 0 {
		return "", nil
	}
	text, err := json.Marshal(all)
	return string(text), err
}

// connectorLock names the file in which the first run records the jars of the connectors. Later runs take those, whatever
// the table of their agent says. So only an edit, which is checked and can be rolled back, brings other jars.
func (s Spec) connectorLock() string {
	parts := append([]string{s.FlinkVersion, s.Jar.URI, s.Jar.SHA256, fmt.Sprint(s.SQL != "")}, connector.Canonical(s.Connectors)...)
	for _, l := range s.Jar.Libraries {
		parts = append(parts, l.URI)
	}
	return fmt.Sprintf("%.12x.json", sha256.Sum256([]byte(strings.Join(parts, "\n"))))
}
