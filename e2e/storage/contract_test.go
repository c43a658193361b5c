//go:build long

package storage

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/e2e/internal/adls"
	"github.com/waterwheel-io/waterwheel/e2e/internal/emulator"
	"github.com/waterwheel-io/waterwheel/e2e/internal/minio"
	"github.com/waterwheel-io/waterwheel/flink/connector"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
	"github.com/waterwheel-io/waterwheel/internal/flinkdist"
	"github.com/waterwheel-io/waterwheel/internal/kafkadist"
	"github.com/waterwheel-io/waterwheel/internal/run"
)

var flinkVersion = flag.String("flink", "2.3.0", "the version of Flink")

const (
	hadoop = "flink-s3-fs-hadoop"
	presto = "flink-s3-fs-presto"
	native = "flink-s3-fs-native"
	azure  = "flink-azure-fs-hadoop"
	google = "flink-gs-fs-hadoop"
)

// fileSystem is a plugin of Flink, and the server that it talks to.
type fileSystem struct {
	plugin     string
	start      func(*testing.T) emulator.Server
	lacksSinks bool // Flink has no file sink for it
}

var fileSystems = map[string]fileSystem{
	"hadoop-versity": {plugin: hadoop, start: onGateway("s3a")},
	"hadoop-minio":   {plugin: hadoop, start: onMinIO("s3")},
	"presto-versity": {plugin: presto, start: onGateway("s3p"), lacksSinks: true},
	"presto-minio":   {plugin: presto, start: onMinIO("s3p"), lacksSinks: true},
	"native-versity": {plugin: native, start: onGateway("s3")},
	"native-minio":   {plugin: native, start: onMinIO("s3")},
	"wasb":           {plugin: azure, start: func(t *testing.T) emulator.Server { return emulator.StartBlobs(t, refuseByWord) }, lacksSinks: true},
	"abfs":           {plugin: azure, start: onDataLake},
	"gs":             {plugin: google, start: func(t *testing.T) emulator.Server { return emulator.StartGCS(t, refuseByWord) }},
}

func onGateway(scheme string) func(*testing.T) emulator.Server {
	return func(t *testing.T) emulator.Server { return emulator.StartS3(t, scheme, refuseByWord) }
}

// onMinIO has a bucket with versions.
func onMinIO(scheme string) func(*testing.T) emulator.Server {
	return func(t *testing.T) emulator.Server {
		s := minio.Start(t, "127.0.0.1", emulator.Bucket)
		return emulator.S3At(emulator.Serve(t, emulator.Proxy(s.Address), refuseByWord), scheme, s.AccessKey, s.SecretKey)
	}
}

func onDataLake(t *testing.T) emulator.Server {
	delay := func(path string, offset int64) {
		if strings.HasSuffix(path, "/slow") && offset > 0 {
			<-time.After(2 * time.Second)
		}
	}
	return emulator.StartDataLake(t, &adls.Server{BeforeRead: delay}, refuseWholeTrees)
}

const wholeContract = "*ContractTest"

func TestContract(t *testing.T) {
	dist, err := flinkdist.Fetch(t.Context(), flinkdist.Options{Version: *flinkVersion})
	check(t, err)
	t.Run("file", func(t *testing.T) { wantPass(t)(runMaven(t, dist, wholeContract, nil)) })
	for _, name := range slices.Sorted(maps.Keys(fileSystems)) {
		fs := fileSystems[name]
		if _, hasPlugin := plugins.Jar(fs.plugin, dist.Version); hasPlugin {
			t.Run(name, func(t *testing.T) { wantPass(t)(fs.run(t, dist, wholeContract, nil)) })
		}
	}
}

// Each of our defaults prevents a fault, which the contract finds if a cluster sets the plugin's own value. Its threads are those of a
// node with four cores. Its read-ahead is two blocks, with which the wrong bytes depend on a race, so this test has four.
func TestTheContractFailsWithoutOurDefaults(t *testing.T) {
	const (
		checkpoint = "LoadContractTest#aCheckpoint*"
		outOfHeap  = "Java heap space"
	)
	dist, err := flinkdist.Fetch(t.Context(), flinkdist.Options{Version: *flinkVersion})
	check(t, err)
	for name, c := range map[string]struct{ fileSystem, key, value, test, fault string }{
		"gs-checkpoint": {"gs", "gs.outputstream.upload.chunk.size", "67108864", checkpoint, outOfHeap},
		"gs-check":      {"gs", "gs.outputstream.upload.chunk.size", "67108864", "LoadContractTest#theCheck*", "needs more memory for 8 open files"},
		"gs-sink":       {"gs", "gs.writer.chunk.size", "16777216", "LoadContractTest#aSink*", outOfHeap},
		"abfs-restore":  {"abfs", "fs.azure.read.request.size", "4194304", checkpoint, outOfHeap},
		"abfs-threads":  {"abfs", "fs.azure.write.max.concurrent.requests", "16", checkpoint, "direct buffer memory"},
		"abfs-bytes":    {"abfs", "fs.azure.readaheadqueue.depth", "4", "LoadContractTest#aStream*", "file 2 has wrong bytes"},
	} {
		t.Run(name, func(t *testing.T) {
			out, err := fileSystems[c.fileSystem].run(t, dist, c.test, map[string]string{c.key: c.value})
			if err == nil || !strings.Contains(out, c.fault) {
				t.Errorf("want a failure with %q, got %v\n%s", c.fault, err, out)
			}
		})
	}
}

// run runs some tests on a new server, in a cluster that has more settings.
func (fs fileSystem) run(t *testing.T, dist flinkdist.Dist, tests string, settings map[string]string) (string, error) {
	t.Helper()
	jar, _ := plugins.Jar(fs.plugin, dist.Version)
	repository, err := kafkadist.Cache(t.Context(), "", []connector.Jar{jar})
	check(t, err)
	s := fs.start(t)
	maps.Copy(s.Settings, settings)
	configYAML, limits := smallestTaskManager(t, dist.Version, s)
	dir := t.TempDir()
	check(t, os.WriteFile(filepath.Join(dir, "config.yaml"), []byte(configYAML), 0o600))
	excluded := "file"
	if fs.lacksSinks {
		excluded += ",sink"
	}
	env := append(slices.Clip(s.Env), plugins.EnvDir+"="+enablePlugin(t, dist, filepath.Join(repository, jar.Path())))
	return runMaven(t, dist, tests, env, "-Dstorage.root="+s.Root, "-Dstorage.config="+dir, "-DexcludedGroups="+excluded,
		"-Dtest.jvm="+strings.Join(append(limits, emulator.HostsFlag(t)), " "))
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

func runMaven(t *testing.T, dist flinkdist.Dist, tests string, env []string, properties ...string) (string, error) {
	t.Helper()
	args := []string{
		"-B", "-ntp", "-f", "../../agent/launcher/pom.xml", "test", "-Dtest=" + tests, "-Dflink.version=" + dist.Version, "-Dflink.lib=" + dist.Lib,
	}
	cmd := run.Command(t.Context(), "mvn", append(args, properties...)...)
	cmd.Env = slices.Concat(os.Environ(), env, []string{"MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"})
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func wantPass(t *testing.T) func(out string, err error) {
	return func(out string, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("mvn: %v\n%s", err, out)
		}
		for line := range strings.Lines(out) {
			if strings.Contains(line, "Tests run") {
				t.Log(strings.TrimSpace(line))
			}
		}
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
