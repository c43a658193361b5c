package plugins_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/plugins"
)

const (
	hadoop  = "flink-s3-fs-hadoop-1.20.5.jar"
	presto  = "flink-s3-fs-presto-1.20.5.jar"
	azure   = "flink-azure-fs-hadoop-1.20.5.jar"
	gs      = "flink-gs-fs-hadoop-1.20.5.jar"
	oss     = "flink-oss-fs-hadoop-1.20.5.jar"
	metrics = "flink-metrics-prometheus-1.20.5.jar"
)

// distribution has the layout of the official image, and one more file with the classes of the Presto plugin.
func distribution(t *testing.T, more string) string {
	t.Helper()
	home := filepath.Join(t.TempDir(), "my flink")
	files := map[string]string{"plugins/README.txt": "", "plugins/metrics-prometheus/" + metrics: ""}
	for _, jar := range []string{hadoop, presto, azure, gs, oss} {
		files["opt/"+jar] = ""
	}
	if more != "" {
		files[more] = "PK\x00org/apache/flink/fs/s3presto/S3FileSystemFactory.class"
	}
	for name, content := range files {
		path := filepath.Join(home, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o750); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return home
}

func enable(t *testing.T, home, names, addresses string) (string, error) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-c", plugins.Script, "sh", home + "/out"}, plugins.In(addresses)...)...)
	cmd.Env = append(os.Environ(), "FLINK_LIB_DIR="+home+"/lib", "FLINK_OPT_DIR="+home+"/opt", plugins.EnvDir+"="+home+"/plugins", plugins.EnvNames+"="+names)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestScriptEnablesOnePluginForEachScheme(t *testing.T) {
	for name, c := range map[string]struct {
		file, names, addresses string
		want                   []string
	}{
		"nothing":             {addresses: "file:///a hdfs://b"},
		"all storages":        {addresses: "s3://a gs://b wasbs://c abfs://d oss://e", want: []string{hadoop, gs, azure, oss}},
		"s3p serves s3":       {addresses: "s3://a s3p://b", want: []string{presto}},
		"s3a beside s3p":      {addresses: "s3a://a s3p://b", want: []string{hadoop, presto}},
		"in plugins":          {file: "plugins/any name/" + presto, addresses: "s3://a s3a://b", want: []string{presto}},
		"in lib":              {file: "lib/" + presto, addresses: "s3://a"},
		"renamed":             {file: "plugins/s3/s3.jar", addresses: "s3://a", want: []string{"s3.jar"}},
		"the variable wins":   {names: presto, addresses: "s3://a", want: []string{presto}},
		"several names":       {names: ";" + gs + "; " + azure + ",;" + gs + "\n", want: []string{gs, azure}},
		"another version":     {names: "flink-s3-fs-presto-1.20.1.jar", want: []string{presto}},
		"named and enabled":   {names: metrics},
		"the image's own jar": {file: "opt/own.jar", names: "own.jar", want: []string{"own.jar"}},
	} {
		t.Run(name, func(t *testing.T) {
			home := distribution(t, c.file)
			for range 2 { // an init container may run again
				if out, err := enable(t, home, c.names, c.addresses); err != nil {
					t.Fatalf("%v: %s", err, out)
				}
			}
			got, err := filepath.Glob(home + "/out/*/*")
			if err != nil {
				t.Fatal(err)
			}
			for i, link := range got {
				if _, err := os.Stat(link); err != nil {
					t.Error(err)
				}
				got[i] = filepath.Base(link)
			}
			slices.Sort(got)
			if want := slices.Sorted(slices.Values(append(c.want, metrics))); !slices.Equal(got, want) {
				t.Errorf("Flink finds %q, want %q", got, want)
			}
		})
	}
}

func TestScriptNamesAMissingJarAsItIsWritten(t *testing.T) {
	home := distribution(t, "")
	for _, name := range []string{"flink-s3-1.20.5.jar", "*", "$(pwd)", "`pwd`", "%s\\n", "-n", "../opt/" + gs} {
		out, err := enable(t, home, oss+";"+name, "")
		if line := plugins.Missing(out); err == nil || !strings.Contains(line, `"`+name+`" is not in`) || !strings.Contains(line, presto) {
			t.Errorf("%s: %v: %s", name, err, out)
		}
	}
}

func TestScriptPassesWithoutADefault(t *testing.T) {
	if out, err := enable(t, t.TempDir(), "", "gs://a"); err != nil || !strings.Contains(out, "no plugin for gs://") {
		t.Errorf("%v: %s", err, out)
	}
}

func TestSchemes(t *testing.T) {
	for want, l := range map[string]flink.Launch{
		"s3":          {Spec: flink.Spec{Jar: flink.Jar{URI: "https://a/b.jar", Args: []string{"logs://a"}}}},
		"s3 gs oss":   {Spec: flink.Spec{Jar: flink.Jar{URI: "gs://a/b.jar", Libraries: []flink.Library{{URI: "oss://a/c.jar"}}}}},
		"s3 abfss":    {Spec: flink.Spec{SQL: "CREATE TABLE t WITH ('path'='abfss://a')"}},
		"s3p s3 wasb": {Spec: flink.Spec{StartFrom: flink.StartFrom{Snapshot: "s3p://a"}}, Schemes: []string{"wasb"}},
		"":            {Spec: flink.Spec{FlinkConfiguration: map[string]string{"fs.allowed-fallback-filesystems": "gs;s3"}}},
	} {
		if got := strings.Join(plugins.Schemes(l, "s3://state", nil), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
