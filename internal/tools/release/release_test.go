package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestAVersionFitsChartsImagesAndFiles(t *testing.T) {
	for told, want := range map[string]string{
		"0.2.0": "0.2.0", "v0.2.0-rc.1": "0.2.0-rc.1",
		"0.2": "", "0.2.0+build": "", "latest": "", "0.2.0 ": "", //nolint:gocritic // the space is the mistake
	} {
		if got, err := parseVersion(told); got != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %q, %v", told, got, err)
		}
	}
}

// releaseOf is what a release of one file does.
func releaseOf(t *testing.T, dir, name string) {
	t.Helper()
	d, err := open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(dir, sums)); err == nil {
		t.Error("an unfinished release has checksums")
	}
	size, err := d.add(name, func(path string) error { return os.WriteFile(path, []byte("abc"), 0o644) })
	if err != nil || size != 3 {
		t.Fatal(size, err)
	}
	if err := d.seal(); err != nil {
		t.Fatal(err)
	}
}

func TestAReleaseReplacesTheLastAndNothingElse(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "dist")
	releaseOf(t, dir, "waterwheel-1")
	if err := os.WriteFile(filepath.Join(dir, "waterwheel-notes"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	releaseOf(t, dir, "waterwheel-2")
	left, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil || len(left) != 3 {
		t.Errorf("%q, %v", left, err)
	}
	const abc = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
	if text, err := os.ReadFile(filepath.Join(dir, sums)); err != nil || string(text) != abc+"  waterwheel-2\n" {
		t.Errorf("%s, %v", text, err)
	}
}

func TestForeignChecksumsRemoveNothing(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, sums), []byte("00  ../precious\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := open(dir); err == nil || !strings.Contains(err.Error(), "../precious") {
		t.Errorf("got %v", err)
	}
}

// A chart that was packed twice differs in times alone.
func TestAPackedChartHasNoTimes(t *testing.T) {
	pack := func(at time.Time) []byte {
		var packed, again bytes.Buffer
		zip := gzip.NewWriter(&packed)
		out := tar.NewWriter(zip)
		err := out.WriteHeader(&tar.Header{Name: "chart/Chart.yaml", Typeflag: tar.TypeReg, Size: 4, ModTime: at})
		_, werr := out.Write([]byte("text"))
		if err := errors.Join(err, werr, out.Close(), zip.Close()); err != nil {
			t.Fatal(err)
		}
		files, err := unpack(&packed)
		if err != nil || files["chart/Chart.yaml"].Content != "text" {
			t.Fatal(files, err)
		}
		if err := files.Write(&again); err != nil {
			t.Fatal(err)
		}

		return again.Bytes()
	}
	if !bytes.Equal(pack(time.Unix(1e9, 0)), pack(time.Unix(2e9, 0))) {
		t.Error("they differ")
	}
}
