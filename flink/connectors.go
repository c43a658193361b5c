package flink

import (
	"fmt"
	"slices"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/flink/sql"
)

// MaxConnectors bounds spec.connectors.
const MaxConnectors = 50

func (f *faults) connectors(s Spec) {
	if len(s.Connectors) > MaxConnectors {
		f.add("spec.connectors", fmt.Sprint(len(s.Connectors)), fmt.Sprintf("must be at most %d", MaxConnectors))
		return
	}
	for i, name := range s.Connectors {
		field := fmt.Sprintf("spec.connectors[%d]", i)
		switch c, known := connector.Find(name); {
		case connector.BuiltIn(name):
		case IsRemote(name):
			f.add(field, name, "must be the name of a connector: name a jar in spec.jar.libraries, as {uri: …}")
		case !known:
			f.add(field, name, fmt.Sprintf("is not a known connector%s: use one of %s, or name its jar in spec.jar.libraries",
				Meant(strings.ToLower(name), connector.Names()), strings.Join(connector.Names(), ", ")))
		case slices.Contains(flinkVersions, s.FlinkVersion) && !slices.Contains(c.Versions(), s.FlinkVersion):
			f.add(field, name, fmt.Sprintf("is available for Flink %s, not for %s: change spec.flinkVersion, or name a jar in spec.jar.libraries",
				strings.Join(c.Versions(), ", "), s.FlinkVersion))
		}
	}
}

// connectorJars are the jars of the spec's connectors, without those of which jar.libraries names a version.
func (s Spec) connectorJars() []connector.Jar {
	jars := connector.Jars(s.Connectors, s.FlinkVersion, s.SQL == "" && !s.inPython())
	if s.needsTheDriverOfPostgresCDC() {
		jars = slices.DeleteFunc(jars, func(j connector.Jar) bool { return j.Artifact == "postgresql" })
	}
	for _, l := range s.Jar.Libraries {
		if own, err := connector.Parse(l.URI); err == nil {
			jars = slices.DeleteFunc(jars, func(j connector.Jar) bool { return own.Replaces(j.Coordinates) })
		}
	}
	return jars
}

// needsTheDriverOfPostgresCDC reports whether SQL takes an incremental snapshot with Flink CDC 3.5. That finds its table with the
// driver in its own jar, and not with the one that jdbc brings. All other jobs keep the newer driver, for its security fixes.
func (s Spec) needsTheDriverOfPostgresCDC() bool {
	if s.FlinkVersion != "1.20" || !slices.Contains(s.Connectors, "postgres-cdc") {
		return false
	}
	return slices.ContainsFunc(sql.Parse(s.SQL).Literals, func(l sql.Literal) bool {
		return !l.Comment && l.Name == "scan.incremental.snapshot.enabled" && strings.EqualFold(l.Text, "true")
	})
}
