package config_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink/config"
)

func TestTheClassPathIsThatOfFlinksScripts(t *testing.T) {
	home := filepath.Join(t.TempDir(), "my flink")
	for _, name := range []string{"lib/z.jar", "lib/flink-dist-2.3.0.jar", "lib/hadoop/b.jar", "lib/a.jar", "lib/Z.jar", "lib/notes.txt", "etc/site.jar"} {
		file := filepath.Join(home, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(home, filepath.Join(home, "lib", "loop")); err != nil {
		t.Fatal(err)
	}
	const own = "~/lib/Z.jar:~/lib/a.jar:~/lib/hadoop/b.jar:~/lib/z.jar:~/lib/flink-dist-2.3.0.jar:/launcher.jar"
	for variable, more := range map[string]string{
		"HADOOP_CLASSPATH=":                 "",
		"HADOOP_CLASSPATH=:~/etc/*::/x":     ":~/etc/*:/x",
		"HADOOP_CONF_DIR=~/etc":             ":~/etc",
		"HADOOP_CONF_DIR=~/etc/site.jar":    "",
		"HBASE_CONF_DIR=/no/such/dir:~/etc": ":~/etc",
	} {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", config.ClassPathScript, "sh", "/launcher.jar")
		cmd.Env = []string{"FLINK_LIB_DIR=" + home + "/lib", strings.ReplaceAll(variable, "~", home)}
		out, err := cmd.CombinedOutput()
		if got, want := strings.ReplaceAll(string(out), home, "~"), `"`+own+more+"\"\n"; err != nil || got != want {
			t.Errorf("with %s: %v\n got %swant %s", variable, err, got, want)
		}
	}
}
