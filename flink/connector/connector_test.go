package connector_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/connector"
)

func TestEachJarHasAChecksum(t *testing.T) {
	for _, jar := range connector.AllJars() {
		if jar.Artifact == "" || len(jar.SHA256) != 64 {
			t.Errorf("%s: run `go run ./internal/tools/generate connectors`", jar)
		}
	}
}

func TestReleasedConnectorsKeepTheirVersions(t *testing.T) {
	all := flink.FlinkVersions()
	for names, versions := range map[string][]string{
		"kafka upsert-kafka jdbc postgres-cdc paimon mysql-cdc mysql-driver iceberg iceberg-aws": all,
		"parquet orc avro avro-confluent protobuf hadoop":                                        all,
		"elasticsearch mongodb": {"1.20"},
		"paimon-s3":             {"1.20", "2.0", "2.1"},
	} {
		for name := range strings.FieldsSeq(names) {
			if c, _ := connector.Find(name); !slices.Equal(c.Versions(), versions) {
				t.Errorf("%s is for %v, want %v", name, c.Versions(), versions)
			}
		}
	}
}

func TestAClassPathHasOneVersionOfEachArtifact(t *testing.T) {
	for _, names := range [][]string{{"kafka", "postgres-cdc"}, {"postgres-cdc", "upsert-kafka", "kafka"}} {
		clients := slices.DeleteFunc(connector.Jars(names, "2.2", true), func(j connector.Jar) bool { return j.Artifact != "kafka-clients" })
		if len(clients) != 1 || !strings.HasPrefix(clients[0].Version, "3.") {
			t.Errorf("%v: got %v, want the client that Debezium runs with", names, clients)
		}
	}
}

func TestCoordinates(t *testing.T) {
	for uri, want := range map[string]string{
		"org.a:b_2.12:1.0":        "org/a/b_2.12/1.0/b_2.12-1.0.jar",
		"maven:a:b:1:all":         "a/b/1/b-1-all.jar",
		"mvn://a:b:jar:all:1":     "a/b/1/b-1-all.jar",
		"a:b:jar:1":               "a/b/1/b-1.jar",
		"a:b:1-20260102.030405-6": "a/b/1-SNAPSHOT/b-1-20260102.030405-6.jar",
		"a:b":                     "must be GROUP", "a::1": "must be GROUP", "a:b:..": "must be GROUP", "mvn:a/b/1": "must be GROUP", "a:b:$(V)": "must name one",
		"a:b:1-SNAPSHOT": "must name one", "a:b:latest": "must name one", "a:b:[1,2)": "must name one", "a:b:1.+": "must name one",
	} {
		c, err := connector.Parse(uri)
		got := c.Path()
		if err != nil {
			got = err.Error()
		}
		if !connector.IsCoordinates(uri) || !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", uri, got, want)
		}
	}
	for _, uri := range []string{"", "a.jar", "file:a.jar", "https://a:8443/b:c.jar", "local:///a.jar"} {
		if _, err := connector.Parse(uri); err == nil || connector.IsCoordinates(uri) {
			t.Errorf("%q is taken for coordinates", uri)
		}
	}
}

func TestMirrors(t *testing.T) {
	for address, ok := range map[string]bool{
		"": true, "https://a.example/maven/": true, "http://nexus:8081": true, "file:///srv/my maven": true, "https://a.example/feed@Local/v1": true,
		"a.example/maven": false, "https://": false, "ftp://a.example": false, "https://a.example/a b": false,
		"https://me:hunter2@a.example": false, "me:hunter2@a.example": false, "https://a.example?key=hunter2": false,
	} {
		if err := connector.CheckMirror(address); (err == nil) != ok || err != nil && strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: %v", address, err)
		}
	}
}
