package main

import (
	"archive/zip"
	"bytes"
	"testing"
	"testing/fstest"

	"github.com/waterwheel-io/waterwheel/agent/launcher"
)

func TestAnotherCompilerComparesOnlyTheSources(t *testing.T) {
	fresh := jarOf(t, "a1", "17", "code")
	for _, c := range []struct {
		name      string
		committed []byte
		current   bool
	}{
		{"the same jar", jarOf(t, "a1", "17", "code"), true},
		{"the same compiler, other classes", jarOf(t, "a1", "17", "other code"), false},
		{"the same compiler, other sources", jarOf(t, "b2", "17", "code"), false},
		{"another compiler, the same sources", jarOf(t, "a1", "25", "other code"), true},
		{"another compiler, other sources", jarOf(t, "b2", "25", "code"), false},
		{"no compiler", jarOf(t, "a1", "", "code"), false},
		{"no jar", []byte("text"), false},
	} {
		if got := jarIsCurrent(c.committed, fresh); got != c.current {
			t.Errorf("%s: current is %t, want %t", c.name, got, c.current)
		}
	}
}

func TestTheCommittedJarNamesItsSourcesAndCompiler(t *testing.T) {
	for _, key := range []string{sourcesKey, compilerKey} {
		if manifestValue(launcher.Jar, key) == "" {
			t.Errorf("the manifest has no %q", key)
		}
	}
}

func jarOf(t *testing.T, sources, compiler, class string) []byte {
	t.Helper()
	var jar bytes.Buffer
	w := zip.NewWriter(&jar)
	err := w.AddFS(fstest.MapFS{
		"META-INF/MANIFEST.MF": {Data: []byte(sourcesKey + sources + "\r\n" + compilerKey + compiler + "\r\n\r\n")},
		"Main.class":           {Data: []byte(class)},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return jar.Bytes()
}
