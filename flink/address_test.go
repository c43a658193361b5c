package flink_test

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
)

// addressCases are shared with AddressTest of the launcher, which also holds them against Flink's own Path.
type addressCases struct {
	Spellings []struct {
		Text, Address string
		Checkpoint    *int64
	}
	Below []struct{ Address, Dir, Rest string }
}

func readAddressCases(t *testing.T) (cases addressCases) {
	t.Helper()
	data, err := os.ReadFile("testdata/addresses.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(data, &cases); err != nil || len(cases.Spellings) == 0 || len(cases.Below) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	return cases
}

func TestAddressSpellings(t *testing.T) {
	for _, c := range readAddressCases(t).Spellings {
		a, err := flink.ParseAddress(c.Text)
		if a.String() != c.Address || (err != nil) != (c.Address == "") || a.IsZero() != (c.Address == "") {
			t.Errorf("%q is %q, %v; want %q", c.Text, a, err, c.Address)
		}
		if again := flink.AddressOf(a.String()); again != a {
			t.Errorf("%q is %#v, and then %#v", c.Text, a, again)
		}
		if same := flink.SamePath(c.Text, c.Address); same != (err == nil || c.Text == "") || flink.SamePath(c.Text, c.Address+"/x") {
			t.Errorf("%q is the same as %q: %t", c.Text, c.Address, same)
		}
		if got := flink.NormalizePath(c.Text); err == nil && got != c.Address {
			t.Errorf("NormalizePath(%q) = %q, want %q", c.Text, got, c.Address)
		}
		if n, ok := a.CheckpointID(); ok != (c.Checkpoint != nil) || ok && n != *c.Checkpoint {
			t.Errorf("%q is checkpoint %d, %t", c.Text, n, ok)
		}
	}
}

func TestAddressBelow(t *testing.T) {
	for _, c := range readAddressCases(t).Below {
		a, dir := flink.AddressOf(c.Address), flink.AddressOf(c.Dir)
		rest, ok := a.Below(dir)
		if rest != c.Rest || ok != (c.Rest != "") {
			t.Errorf("%q below %q: %q, %t; want %q", c.Address, c.Dir, rest, ok, c.Rest)
		}
		if ok && dir.Join(rest) != a {
			t.Errorf("%q joined with %q is %q, want %q", dir, rest, dir.Join(rest), a)
		}
	}
}

func TestAddressDirectories(t *testing.T) {
	for text, want := range map[string]struct{ dir, job, local string }{
		"file:///s/acme/u1/t1/r2":  {"file:/s/acme/u1/t1", "file:/s/acme/u1", "/s/acme/u1/t1/r2"},
		"s3://b/u1/acme/u1/fences": {"s3://b/u1/acme/u1", "s3://b/u1/acme/u1", ""},
		"s3://b/acme/u1/":          {"s3://b/acme", "s3://b/acme/u1", ""},
		"s3://u1/acme/u12/t1":      {"s3://u1/acme/u12", "", ""},
		"file://host/s":            {"file://host", "", ""},
		"/":                        {"", "", "/"},
		"":                         {},
	} {
		a := flink.AddressOf(text)
		local, _ := a.LocalPath()
		if a.Dir() != flink.AddressOf(want.dir) || a.JobDirectory("u1") != flink.AddressOf(want.job) || local != want.local {
			t.Errorf("%q: directory %q, of the job %q, local path %q; want %+v", text, a.Dir(), a.JobDirectory("u1"), local, want)
		}
	}
}

func TestAddressIsCheckpointOf(t *testing.T) {
	run, next := flink.Run{UID: "u1", Term: 1, Run: 1}, flink.Run{UID: "u1", Term: 1, Run: 2}
	dir := flink.AddressOf("/s").Join(run.JobID())
	for a, want := range map[flink.Address]bool{
		dir.Join("chk-4/_metadata"):       true,
		dir.Join("chk-4/shared"):          false,
		dir.Join("chk-4x"):                false,
		dir.Join(next.JobID() + "/chk-4"): false,
		{}:                                false,
	} {
		if a.IsCheckpointOf(run) != want {
			t.Errorf("%q is a checkpoint of %s: %t", a, run, !want)
		}
	}
}
