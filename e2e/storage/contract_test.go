//go:build long

package storage

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/internal/adls"
	"github.com/waterwheel-io/waterwheel/e2e/internal/emulator"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

var flinkVersion = flag.String("flink", "2.3.0", "the version of Flink")

// fileSystem is a plugin of Flink, and the server that it talks to.
type fileSystem struct {
	name, plugin string
	start        func(*testing.T) emulator.Server
}

var fileSystems = []fileSystem{
	{"s3a", "flink-s3-fs-hadoop", onGateway("s3a")},
	{"s3p", "flink-s3-fs-presto", onGateway("s3p")},
	{"s3-native", "flink-s3-fs-native", onGateway("s3")},
	{"wasb", "flink-azure-fs-hadoop", func(t *testing.T) emulator.Server { return emulator.StartBlobs(t, refuseByWord) }},
	{"abfs", "flink-azure-fs-hadoop", func(t *testing.T) emulator.Server {
		return emulator.StartDataLake(t, new(adls.Server), refuseWholeTrees)
	}},
	{"gs", "flink-gs-fs-hadoop", func(t *testing.T) emulator.Server { return emulator.StartGCS(t, refuseByWord) }},
}

func onGateway(scheme string) func(*testing.T) emulator.Server {
	return func(t *testing.T) emulator.Server { return emulator.StartS3(t, scheme, refuseByWord) }
}

// morePlugins are tested beside those that flink/version has for each Flink.
var morePlugins = map[string]string{"2.3.0": `
org.apache.flink:flink-s3-fs-presto:2.3.0 b999dc5b9fa0f4c5eedb6ad1a80ca7abeea32dc7
org.apache.flink:flink-s3-fs-native:2.3.0 d81bd68ad96c99bbac934772e8f2c0c39202abbb
org.apache.flink:flink-azure-fs-hadoop:2.3.0 5b5bc170c16f7329c2fa494b3418677ec59ba75e
org.apache.flink:flink-gs-fs-hadoop:2.3.0 a567040c6585ed2d609d4b29ee958e496e4937ea
`}

func TestContract(t *testing.T) {
	dist, err := flinkdist.Fetch(t.Context(), flinkdist.Options{Version: *flinkVersion})
	check(t, err)
	t.Run("file", func(t *testing.T) { runContract(t, dist, nil) })
	jars := fetchPlugins(t, dist.Version)
	for _, fs := range fileSystems {
		if i := slices.IndexFunc(jars, func(jar string) bool { return strings.HasPrefix(filepath.Base(jar), fs.plugin) }); i >= 0 {
			t.Run(fs.name, func(t *testing.T) { runOnServer(t, dist, jars[i], fs.start(t)) })
		}
	}
}

func fetchPlugins(t *testing.T, version string) []string {
	t.Helper()
	opts := flinkdist.Options{Version: version, Progress: func(line string) { t.Log(line) }}
	usual, err := flinkdist.Plugins(t.Context(), opts)
	check(t, err)
	jars, err := flinkdist.Libraries(t.Context(), opts, strings.TrimSpace(morePlugins[version]))
	check(t, err)
	for _, p := range usual {
		jars = append(jars, p.Jar)
	}
	return jars
}

func runOnServer(t *testing.T, dist flinkdist.Dist, jar string, s emulator.Server) {
	t.Helper()
	dir := t.TempDir()
	var config strings.Builder
	for key, value := range s.Settings {
		fmt.Fprintf(&config, "%s: %q\n", key, value)
	}
	writeFile(t, filepath.Join(dir, "config.yaml"), config.String())
	env := append(slices.Clip(s.Env), plugins.EnvDir+"="+enablePlugin(t, dist, jar))
	runContract(t, dist, env, "-Dstorage.root="+s.Root, "-Dstorage.config="+dir, "-DexcludedGroups=file", "-Dtest.jvm="+emulator.HostsFlag(t))
}

// enablePlugin returns a directory of plugins, filled as that of a run.
func enablePlugin(t *testing.T, dist flinkdist.Dist, jar string) string {
	t.Helper()
	target := filepath.Join(t.TempDir(), "plugins")
	cmd := run.Command(t.Context(), "sh", "-c", plugins.Script, "enable.sh", target)
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "FLINK_LIB_DIR=" + dist.Lib, "FLINK_OPT_DIR=" + filepath.Dir(jar),
		plugins.EnvNames + "=" + filepath.Base(jar),
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("enable %s: %v: %s", jar, err, out)
	}
	return target
}

func runContract(t *testing.T, dist flinkdist.Dist, env []string, properties ...string) {
	t.Helper()
	args := []string{
		"-B", "-ntp", "-f", "../../agent/launcher/pom.xml", "test", "-Dtest=StorageContractTest",
		"-Dflink.version=" + dist.Version, "-Dflink.lib=" + dist.Lib,
	}
	cmd := run.Command(t.Context(), "mvn", append(args, properties...)...)
	cmd.Env = slices.Concat(os.Environ(), env, []string{"MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"})
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("mvn: %v\n%s", err, out)
	}
	for line := range strings.Lines(string(out)) {
		if strings.Contains(line, "Tests run") {
			t.Log(strings.TrimSpace(line))
		}
	}
}

func writeFile(t *testing.T, path, content string) string {
	t.Helper()
	check(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
