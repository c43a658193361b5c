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

func TestTheVersionIsToldOrComesFromGit(t *testing.T) {
	for _, c := range []struct {
		told, tag, changes string
		want               string // "": refused
	}{
		{told: "0.2.0", want: "0.2.0"},
		{told: "v0.2.0-rc.1", tag: "v0.1.0", changes: " M x", want: "0.2.0-rc.1"},
		{told: "0.2"},
		{told: "0.2.0+build"}, // no image can be tagged so
		{told: "latest"},
		{told: "0.2.0 "},
		{tag: "v0.2.0", want: "0.2.0"},
		{tag: "v2", want: "0.0.0-dev-f30ad84b1c2d"},
		{want: "0.0.0-dev-f30ad84b1c2d"},
		{tag: "v0.2.0", changes: " M x", want: "0.0.0-dev-f30ad84b1c2d-changed"},
	} {
		got, err := chooseVersion(c.told, func(args ...string) (string, error) {
			switch args[0] {
			case "rev-parse":
				return "f30ad84b1c2d", nil
			case "status":
				return c.changes, nil
			}
			if c.tag == "" {
				return "", errors.New("no tag")
			}

			return c.tag, nil
		})
		if got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}

func TestWithoutGitTheVersionHasToBeTold(t *testing.T) {
	_, err := chooseVersion("", func(...string) (string, error) { return "", errors.New("no repository") })
	if err == nil || !strings.Contains(err.Error(), "RELEASE=0.2.0") {
		t.Errorf("got %v", err)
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
