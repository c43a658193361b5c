package launcher

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// runPython has run.py run a program beside the module helper, and returns what it printed and what it says of a failure.
func runPython(t *testing.T, program string, args ...string) (printed string, failure map[string]any) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{"__main__.py": program, "helper.py": "def f(x):\n    return 1 / x\n", "wrong.py": "def f(:\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	report := filepath.Join(dir, "failure.json")
	cmd := exec.CommandContext(t.Context(), "python3", append([]string{"java/dev/waterwheel/launcher/run.py", report, "false", filepath.Join(dir, "__main__.py")}, args...)...)
	cmd.Env = append(os.Environ(), "PYTHONDONTWRITEBYTECODE=1")
	var errors strings.Builder
	cmd.Stderr = &errors
	out, err := cmd.Output()
	said, missing := os.ReadFile(report)
	if (err != nil) != (missing == nil) {
		t.Fatalf("it ended with %v, and says of it %q\n%s", err, said, errors.String())
	}
	if missing == nil {
		if err := json.Unmarshal(said, &failure); err != nil {
			t.Fatal(err)
		}
	}
	return string(out), failure
}

func TestAPythonProgramRunsAsByItself(t *testing.T) {
	const program = `
import os, sys, __main__
import helper
def f(): pass
if __name__ == "__main__":
    print(sys.argv[1:], os.path.basename(sys.argv[0]), os.path.basename(__file__), helper.f(1), f.__module__, __main__.f is f)
    sys.exit(0)
`
	printed, failure := runPython(t, program, "--a", "b c")
	if want := "['--a', 'b c'] __main__.py __main__.py 1.0 __main__ True\n"; printed != want || failure != nil {
		t.Errorf("it printed %q, want %q; failure: %v", printed, want, failure)
	}
}

func TestAFailureOfAPythonProgramIsNamedByItsPlace(t *testing.T) {
	for program, want := range map[string]struct {
		line    float64
		message string
	}{
		"a = 1\ndef f(:\n":                     {2, "SyntaxError: "},
		"a = 1\n\nb = a + c\n":                 {3, "NameError: name 'c' is not defined"},
		"import helper\nhelper.f(0)\n":         {2, "ZeroDivisionError: division by zero (helper.py, line 2)"},
		"import os\nimport wrong\n":            {2, "SyntaxError: "},
		"import json\njson.loads('')\n":        {2, "json.decoder.JSONDecodeError: Expecting value"},
		"import sys\nif 1:\n  sys.exit('no')":  {3, "The program called sys.exit('no')"},
		"import missing_module\n":              {1, "ModuleNotFoundError: No module named 'missing_module'"},
		"raise ValueError('two\\nlines')\n":    {1, "ValueError: two\nlines"},
		"def f():\n    raise KeyError(1)\nf()": {2, "KeyError: 1"},
	} {
		_, got := runPython(t, program)
		if message, _ := got["message"].(string); got["line"] != want.line || !strings.HasPrefix(message, want.message) || got["column"].(float64) < 1 || got["java"] != "" {
			t.Errorf("%s\ngot %v, want line %v and %q", program, got, want.line, want.message)
		}
	}
}

func TestWhatJavaSaysIsLeftToJava(t *testing.T) {
	const program = `
class Py4JJavaError(Exception):
    pass
raise Py4JJavaError("An error occurred while calling o5.executeSql.\n: org.example.A: wrong\n\tat org.example.B\nCaused by: org.example.C: why")
`
	_, got := runPython(t, program)
	if want := "org.example.A: wrong\n\tat org.example.B\nCaused by: org.example.C: why"; got["java"] != want || got["line"] != 4. {
		t.Errorf("got %v, want %q in line 4", got, want)
	}
}
