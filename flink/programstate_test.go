package flink_test

import (
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

func TestProgramInputsChangeWithWhatAProgramCanRead(t *testing.T) {
	a, b := flink.Variable{Name: "A", Value: "1"}, flink.Variable{Name: "B", Value: "2"}
	base := flink.Spec{Python: "x = 1\n", Env: []flink.Variable{a, b}}
	for name, c := range map[string]struct {
		edit    func(*flink.Spec)
		changes bool
	}{
		"the text":               {func(s *flink.Spec) { s.Python = "x = 2\n" }, true},
		"a variable":             {func(s *flink.Spec) { s.Env = []flink.Variable{a, {Name: "B", Value: "3"}} }, true},
		"a file":                 {func(s *flink.Spec) { s.Files = []flink.File{{Path: "q.sql", Content: "x"}} }, true},
		"a system property":      {func(s *flink.Spec) { s.JavaOptions = []string{"-Dfirm=a"} }, true},
		"the order of variables": {func(s *flink.Spec) { s.Env = []flink.Variable{b, a} }, false},
		"line ends":              {func(s *flink.Spec) { s.Python = "x = 1\r\n" }, false},
		"the collector":          {func(s *flink.Spec) { s.JavaOptions = []string{"-XX:+UseZGC"} }, false},
		"a rescale and a move":   {func(s *flink.Spec) { s.Parallelism, s.Cluster = 4, "other" }, false},
	} {
		edited := base
		c.edit(&edited)
		if got := edited.ProgramInputs() != base.ProgramInputs(); got != c.changes {
			t.Errorf("%s changes the digest: %v, want %v", name, got, c.changes)
		}
	}
}
