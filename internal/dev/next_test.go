package dev

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// A shell gets what `dev up` printed, and a program that says how it was called in place of waterwheel.
func TestWhatUpPrintsCanBePasted(t *testing.T) {
	root := t.TempDir()
	d := dev{at: layout(filepath.Join(root, "it's my world")), bin: binaries{cli: filepath.Join(root, "my bin", "waterwheel")}}
	if err := errors.Join(os.Mkdir(string(d.at), 0o755), os.Mkdir(filepath.Dir(d.bin.cli), 0o755),
		os.WriteFile(d.at.example(), nil, 0o644),
		os.WriteFile(d.bin.cli, []byte("#!/bin/sh\nprintf '%s|' \"$@\"\necho \"$WATERWHEEL_CONFIG\"\n"), 0o755)); err != nil {
		t.Fatal(err)
	}
	var printed bytes.Buffer
	d.whatNext(newProgress(&printed), world{Clusters: []cluster{{Name: "dev-1"}}}, false)
	var commands strings.Builder
	for line := range strings.Lines(printed.String()) {
		if strings.HasPrefix(line, "  ") {
			commands.WriteString(line)
		}
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-e")
	cmd.Stdin, cmd.Env = strings.NewReader(commands.String()), []string{"PATH=/usr/bin:/bin", "HOME=" + root}
	out, err := cmd.CombinedOutput()
	var want strings.Builder
	for _, called := range []string{
		"get|clusters|", "apply|-f|D/example.yaml|--wait|", "describe|job|example|", "dev|status|--dir|D|", "console|",
		"dev|cut|dev-1|--dir|D|", "dev|heal|dev-1|--dir|D|", "dev|down|--dir|D|",
	} {
		want.WriteString(strings.ReplaceAll(called+"D/config.yaml\n", "D", string(d.at)))
	}
	if err != nil || string(out) != want.String() {
		t.Errorf("%v\ngot\n%s\nwant\n%s\nprinted\n%s", err, out, want.String(), printed.String())
	}
}

func TestACommandOfAnotherWorldNamesIt(t *testing.T) {
	t.Setenv("XDG_DATA_HOME", t.TempDir())
	home := must(DefaultDir(os.Getenv))
	if got := CommandLine(must(resolve(home)), "up"); got != "waterwheel dev up" {
		t.Errorf("of the default world: %s", got)
	}
	_, err := dev{at: "/no such world"}.status(t.Context())
	if err == nil || !strings.Contains(err.Error(), "`waterwheel dev up --dir '/no such world'`") {
		t.Errorf("got %v", err)
	}
}

func TestTheExamplesManifestSaysWhatItWasTold(t *testing.T) {
	text, err := Example{Jar: "a.jar", Main: "x.Main", Args: []string{"--rate", "20", `": {`}}.manifest("dev-1", "1.20")
	if err != nil {
		t.Fatal(err)
	}
	var job struct {
		Spec struct {
			Cluster, FlinkVersion string
			Jar                   struct {
				URI, EntryClass string
				Args            []string
			}
		}
	}
	if err := yaml.UnmarshalStrict([]byte(text), &struct {
		APIVersion, Kind string
		Metadata         struct{ Name string }
		Spec             any
	}{}); err != nil {
		t.Error(err)
	}
	if err := yaml.Unmarshal([]byte(text), &job); err != nil {
		t.Fatal(err)
	}
	s := job.Spec
	if s.Cluster != "dev-1" || s.FlinkVersion != "1.20" || s.Jar.URI != "local:///opt/flink/usrlib/a.jar" || s.Jar.EntryClass != "x.Main" ||
		len(s.Jar.Args) != 3 || s.Jar.Args[1] != "20" || s.Jar.Args[2] != `": {` {
		t.Errorf("%+v of\n%s", s, text)
	}
}
