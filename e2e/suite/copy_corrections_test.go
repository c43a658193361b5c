//go:build e2e && !kind

package suite

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/e2e/internal/mysql"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

// TestCopyCorrections gives CorrectionsTest in agent/launcher a PostgreSQL and its connector. The server needs the plugin decoderbufs.
func TestCopyCorrections(t *testing.T) {
	server := postgres.Start(t)
	runCorrectionsTest(t, "CorrectionsTest", "postgres-cdc", "-Dpostgres.port="+server.Port, "-Dpostgres.password="+postgres.Password)
}

func TestCopyCorrectionsOfMySQL(t *testing.T) {
	runCorrectionsTest(t, "BinlogCorrectionsTest", "mysql-cdc", "-Dmysql.port="+mysql.Start(t).Port)
}

// runCorrectionsTest runs a test class of agent/launcher with the jars of a connector.
func runCorrectionsTest(t *testing.T, class, name string, properties ...string) {
	t.Helper()
	dist, err := flinkdist.Fetch(t.Context(), flinkdist.Options{Version: *flinkFlag})
	framework.Must(t, err)
	jars := connector.Jars([]string{name}, flinkVersion, false)
	repository, err := flinkdist.Repository(t.Context(), jars)
	framework.Must(t, err)
	paths := make([]string, len(jars))
	for i, jar := range jars {
		paths[i] = filepath.Join(repository, jar.Path())
	}

	cmd := run.Command(t.Context(), "mvn", "-B", "-ntp", "-f", "../../agent/launcher/pom.xml", "test",
		"-Dtest="+class, "-DexcludedGroups=long", "-Dflink.version="+dist.Version, "-Dflink.lib="+dist.Lib,
		"-Dconnector.jars="+strings.Join(paths, ","))
	cmd.Args = append(cmd.Args, properties...)
	cmd.Env = append(os.Environ(), "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
	cmd.Stdout = t.Output()
	cmd.Stderr = t.Output()
	framework.Must(t, cmd.Run())
}
