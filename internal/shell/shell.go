package shell

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Word is a text as one word of a command line.
func Word(s string) string { return flink.ShellWord(s) }

// Line is a command with its arguments.
func Line(words ...string) string {
	quoted := make([]string, len(words))
	for i, w := range words {
		quoted[i] = Word(w)
	}

	return strings.Join(quoted, " ")
}

// Export is the command that sets a variable for those after it.
func Export(name, value string) string { return "export " + name + "=" + Word(value) }

// Finding is the command after which the shell finds a program, and those beside it, by name alone: "" if it does already.
func Finding(program string) string {
	found, err := exec.LookPath(filepath.Base(program))
	if err == nil && sameFile(found, program) {
		return ""
	}

	return "export PATH=" + Word(filepath.Dir(program)) + `:"$PATH"`
}

// FindingThis is Finding for the program that runs.
func FindingThis() string {
	self, err := os.Executable()
	if err != nil {
		return "" // then nothing can be told but the names
	}

	return Finding(self)
}

func sameFile(a, b string) bool {
	first, err := os.Stat(a)
	if err != nil {
		return false
	}
	second, err := os.Stat(b)

	return err == nil && os.SameFile(first, second)
}
