package plugins_test

import (
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
	"github.com/waterwheel-io/waterwheel/flink/version"
)

func TestEachFlinkHasAJarOfItsGenerationForEachScheme(t *testing.T) {
	for _, name := range version.Names() {
		for _, scheme := range plugins.In("s3:// s3a:// s3p:// gs:// abfs:// abfss:// wasb:// wasbs:// oss://") {
			jar, ok := plugins.Jar(plugins.For(scheme), name)
			if !ok || len(jar.SHA256) != 64 || jar.Version[0] != name[0] || jar.Version[:strings.LastIndex(jar.Version, ".")] > name {
				t.Errorf("Flink %s gets %+v for %s", name, jar, scheme)
			}
		}
	}
	if jar, ok := plugins.Jar("flink-s3-fs-native", "2.2"); ok {
		t.Errorf("Flink 2.2 gets %s", jar)
	}
}

func TestOnlyAnAddressThatFlinkOpensNeedsItsPlugin(t *testing.T) {
	l := flink.Launch{Spec: flink.Spec{SQL: "CREATE TABLE a WITH ('path' = 'gs://a'); CREATE CATALOG b WITH ('warehouse' = 'oss://b')"}}
	for scheme, want := range map[string]bool{"s3": true, "gs": true, "": true, "oss": false} {
		if got := (plugins.Lack{Scheme: scheme}).Stops(l, "s3://state"); got != want {
			t.Errorf("a lack for %q stops the run: %t", scheme, got)
		}
	}
}
