package process_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestAProgramFindsItsFiles(t *testing.T) {
	w := newWorld(t)
	r, l := w.agent(), launch("u1", 1, 1)
	l.Spec.Files = []flink.File{{Path: "rules/eu.json", Content: "{}\n"}, {Path: "empty"}}
	l.Spec.JavaOptions = []string{"-Drules=" + flink.FilesDir + "/rules"}
	l.Spec.FlinkConfiguration = map[string]string{"s3.config": flink.FilesDir + "/empty"}
	w.ensure(r, l)
	run := filepath.Join(w.cfg.Dir, "runs", l.Run.Name())
	dir := filepath.Join(run, "files")
	for file, want := range map[string]string{
		filepath.Join(dir, "rules", "eu.json"):   "{}\n",
		filepath.Join(dir, "empty"):              "",
		filepath.Join(run, "conf/config.yaml"):   dir + "/empty",
		filepath.Join(run, "logs", "jm-1.env"):   flink.EnvFiles + "=" + dir + "\n",
		filepath.Join(run, "logs", "tm-1-1.env"): flink.EnvFiles + "=" + dir + "\n",
	} {
		eventually(t, file+" is there", func() bool {
			got, err := os.ReadFile(file)
			return err == nil && strings.Contains(string(got), want)
		})
	}
	w.end(r, l)
	if _, err := os.Stat(dir); !os.IsNotExist(err) {
		t.Errorf("the files of an ended run are still there: %v", err)
	}
}

func TestAnOptionGetsAVariableOfTheJobBeforeOneOfTheAgent(t *testing.T) {
	t.Setenv("STORE", "of-the-agent")
	t.Setenv("STORE_PORT", "9000")
	w := newWorld(t)
	r, l := w.agent(), launch("u1", 1, 1)
	l.Spec.Env = []flink.Variable{{Name: "STORE", Value: "of-the-job"}}
	l.Spec.FlinkConfiguration = map[string]string{"s3.endpoint": "$(STORE):$(STORE_PORT)"}
	w.ensure(r, l)
	got, err := os.ReadFile(filepath.Join(w.cfg.Dir, "runs", l.Run.Name(), "conf/config.yaml"))
	if err != nil || !strings.Contains(string(got), "of-the-job:9000") {
		t.Errorf("the configuration is\n%s\n%v", got, err)
	}
	w.end(r, l)
}

func TestAProgramInPythonStandsAmongItsModules(t *testing.T) {
	w := newWorld(t)
	r, l := w.agent(), launch("u1", 1, 1)
	l.Spec.Jar, l.Spec.Python = flink.Jar{}, "import rules\n"
	l.Spec.Files = []flink.File{{Path: "rules.py", Content: "x = 1\n"}}
	w.ensure(r, l)
	run := filepath.Join(w.cfg.Dir, "runs", l.Run.Name())
	for name, want := range map[string]string{flink.PythonProgram: l.Spec.Python, "rules.py": "x = 1\n"} {
		if got, err := os.ReadFile(filepath.Join(run, "files", name)); err != nil || string(got) != want {
			t.Errorf("%s is %q, %v", name, got, err)
		}
	}
	w.variables(run, flink.EnvFiles+"="+filepath.Join(run, "files"))
	w.end(r, l)
}
