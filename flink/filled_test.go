package flink_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestOnlyFilledFilesReferToVariables(t *testing.T) {
	const pipeline = "org.apache.flink.cdc.cli.CliFrontend"
	files := []flink.File{{Path: "a.yaml", Content: "$(B) $(A) $(B) $$(TEXT) $(PATH)"}, {Path: "run.sh", Content: "$(date)"}}
	for _, c := range []struct {
		class, arg string
		want       []string
	}{
		{"Clicks", flink.FilesDir + "/a.yaml", nil},
		{"Clicks", "--config=" + flink.FilledDir + "/a.yaml", []string{"A", "B"}},
		{pipeline, flink.FilesDir + "/a.yaml", []string{"A", "B"}},
		{pipeline, flink.FilesDir, nil},
	} {
		s := flink.Spec{Jar: flink.Jar{EntryClass: c.class, Args: []string{c.arg}}, Files: files}
		if got := s.FilledVariables(); !slices.Equal(got, c.want) {
			t.Errorf("%s %s: got %q, want %q", c.class, c.arg, got, c.want)
		}
	}
}

func TestAFilledFileMustExist(t *testing.T) {
	jar := flink.Jar{URI: "file:///a.jar", Args: []string{flink.FilledDir + "/a.yaml", flink.FilledDir + "/b.yaml"}}
	got := flink.Validate("team-a", "clicks", nil, flink.Spec{Cluster: "eu-1", FlinkVersion: "2.3", Jar: jar, Files: []flink.File{{Path: "a.yaml"}}})
	if len(got) != 1 || !strings.Contains(got[0].String(), "spec.jar.args[1]") {
		t.Errorf("got %v, want a fault of the second argument", got)
	}
}
