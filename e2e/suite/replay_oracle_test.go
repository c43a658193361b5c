//go:build e2e && !kind

package suite

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kafka"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

var oracleProperties = flag.String("oracle", "-Doracle.cases=100", "system properties of TestReplayOracle")

// TestReplayOracle gives ReplayOracleTest in agent/launcher a broker and its connector.
func TestReplayOracle(t *testing.T) {
	broker := kafka.Start(t, kafka.Options{})
	_, err := broker.Admin.AlterBrokerConfigs(t.Context(), []kadm.AlterConfig{{Name: "log.cleaner.backoff.ms", Value: new("500")}})
	framework.Must(t, err)
	dist, err := flinkdist.Fetch(t.Context(), flinkdist.Options{Version: *flinkFlag})
	framework.Must(t, err)

	cmd := run.Command(t.Context(), "mvn", append(strings.Fields(*oracleProperties),
		"-B", "-ntp", "-f", "../../agent/launcher/pom.xml", "test", "-Dtest=ReplayOracleTest", "-Doracle.kafka="+broker.Plain,
		"-Dtest.jvm=-XX:TieredStopAtLevel=4", // a long run repays the full compiler
		"-Dflink.version="+dist.Version, "-Dflink.lib="+dist.Lib, "-Dtest.connector="+strings.Join(kafkaClassPath(t), ","))...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"), t.Output(), t.Output()
	framework.Must(t, cmd.Run())
}

// kafkaClassPath has the connector that SQL gets on this Flink, and Kafka's client under its own names, with which the oracle
// fills topics. On Flink 1.20 the connector uses that client too; later ones bring a shaded copy.
func kafkaClassPath(t *testing.T) []string {
	t.Helper()
	jars := connector.Jars([]string{"kafka"}, flinkVersion, false)
	for _, jar := range connector.Jars([]string{"kafka"}, flinkVersion, true) {
		if jar.Artifact == "kafka-clients" && !slices.Contains(jars, jar) {
			jars = append(jars, jar)
		}
	}
	repository, err := flinkdist.Repository(t.Context(), jars)
	framework.Must(t, err)
	paths := make([]string, len(jars))
	for i, jar := range jars {
		paths[i] = filepath.Join(repository, jar.Path())
	}
	return paths
}
