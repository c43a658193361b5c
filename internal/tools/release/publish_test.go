package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/internal/build"
)

// e2e/install has what needs cosign or the real programs.
func TestAPackage(t *testing.T) {
	pack := func(t *testing.T) string {
		dist := t.TempDir()
		must(runRelease(t, "package", "-arch", "amd64", "-systems", "linux", "-out", dist))

		return dist
	}
	read := func(dist, file string) string { return string(must(os.ReadFile(filepath.Join(dist, file)))) }
	dist := pack(t)
	host, _ := serveRegistry(t, false)
	checkRefused := func(t *testing.T, want string) {
		if _, err := runRelease(t, "publish", "-registry", host, "-key", "unused", "-from", dist); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}

	t.Run("has the same bytes each time", func(t *testing.T) {
		if first, second := read(dist, sums), read(pack(t), sums); first != second {
			t.Errorf("first:\n%s\nthen:\n%s", first, second)
		}
	})
	t.Run("lists what a mirror needs", func(t *testing.T) {
		lists := read(dist, "mirror-images.txt") + read(dist, "mirror-maven.txt")
		for _, want := range []string{
			"/waterwheel-agent:" + build.Release + "@sha256:", "\nflink:1.20.", "\nflink:2.3.",
			"  org/apache/flink/flink-sql-connector-kafka/", "  org/apache/flink/flink-s3-fs-hadoop/",
		} {
			if !strings.Contains(lists, want) {
				t.Errorf("no %q in:\n%s", want, lists)
			}
		}
	})
	t.Run("does not replace another one with its number", func(t *testing.T) {
		must(runRelease(t, "images", "-registry", host, "-arch", "arm64"))
		checkRefused(t, "exists with other content")
	})
	t.Run("is not signed after a change", func(t *testing.T) {
		if err := os.Truncate(filepath.Join(dist, "waterwheel-hub-"+build.Release+".tgz"), 100); err != nil {
			t.Fatal(err)
		}
		checkRefused(t, "does not match SHA256SUMS")
	})
}
