package sqlcases

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func caseWith(t *testing.T, files map[string]string) testCase {
	t.Helper()
	c := testCase{Out: io.Discard, dir: t.TempDir()}
	c.job = tables{Inputs: []table{orders(appends)}, Outputs: []table{{Name: "sums", Columns: orders(nil).Columns[:2]}}}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

func TestACaseNeedsOneFileForEachTable(t *testing.T) {
	const some, none = "id\n1\n", "id\n"
	for want, files := range map[string]map[string]string{
		"": {"orders.jsonl": `{"id": 1}`, "sums.expected.csv": none, "README.md": "", ".DS_Store": ""},
		"orders.csv: does not exist, but the job reads orders":                                 {"sums.expected.csv": some},
		"create it with the first line id,name, or by --update":                                {"orders.csv": some},
		`sum.expected.csv: belongs to no table of the job (did you mean "sums.expected.csv"?)`: {"orders.csv": some, "sum.expected.csv": some},
		"orders.jsonl has rows for the same table":                                             {"orders.csv": some, "orders.jsonl": "", "sums.expected.csv": some},
		"no file has a row, so the case would test nothing":                                    {"orders.csv": none, "sums.expected.csv": none},
	} {
		_, err := caseWith(t, files).read()
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%v: got %v, want %q", files, err, want)
		}
	}
}

func update(c testCase) error {
	c.Update = true
	files, err := c.read()
	if err != nil {
		return err
	}
	return c.update(files[1:], outcome{Results: [][][]*string{tableOf("10|b", "9|")}})
}

func TestAnUpdateWritesSortedRowsInTheFormatThatIsThere(t *testing.T) {
	for _, want := range []struct{ before, name, text string }{
		{"README.md", "sums.expected.csv", "id,name\n9,\n10,b\n"},
		{"sums.expected.jsonl", "sums.expected.jsonl", `{"id":9,"name":null}` + "\n" + `{"id":10,"name":"b"}` + "\n"},
	} {
		c := caseWith(t, map[string]string{"orders.csv": "id\n1\n", want.before: "<<<<<<< HEAD"})
		err := update(c)
		if got, _ := os.ReadFile(filepath.Join(c.dir, want.name)); err != nil || string(got) != want.text {
			t.Errorf("%s has %q (%v), want %q", want.name, got, err, want.text)
		}
	}
}

func TestAnUpdateWritesNothingOutsideItsCase(t *testing.T) {
	outside := t.TempDir()
	linked, named := caseWith(t, map[string]string{"orders.csv": "id\n1\n"}), caseWith(t, map[string]string{"orders.csv": "id\n1\n"})
	if err := os.Symlink(filepath.Join(outside, "other.csv"), filepath.Join(linked.dir, "sums.expected.csv")); err != nil {
		t.Fatal(err)
	}
	named.job.Outputs[0].Name = "../" + filepath.Base(outside) + "/sums"
	for _, c := range []testCase{linked, named} {
		err := update(c)
		if written, _ := os.ReadDir(outside); err == nil || len(written) > 0 {
			t.Errorf("wrote %v, with the error %v", written, err)
		}
	}
}

func TestTheCasesAreTheDirectoriesOfTheJob(t *testing.T) {
	dir := caseWith(t, map[string]string{"README.md": ""}).dir
	os.Mkdir(filepath.Join(dir, "late"), 0o755)
	if got, err := (Test{Dir: dir}).directories(); err != nil || len(got) != 1 || got[0] != filepath.Join(dir, "late") {
		t.Errorf("got %v (%v), want the case late", got, err)
	}
	os.WriteFile(filepath.Join(dir, "orders.csv"), nil, 0o644)
	if _, err := (Test{Dir: dir}).directories(); err == nil || !strings.Contains(err.Error(), "orders.csv: belongs to no case") {
		t.Errorf("a file beside the cases gives %v", err)
	}
}
