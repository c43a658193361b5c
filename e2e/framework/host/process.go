package host

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Find lists the processes of a program whose command line has all the texts. An empty program is any.
func Find(program string, texts ...string) []int {
	files, _ := filepath.Glob("/proc/[0-9]*/cmdline") // the pattern is valid
	var pids []int
	for _, file := range files {
		line, _ := os.ReadFile(file) // empty if the process has ended
		first, _, _ := strings.Cut(string(line), "\x00")
		missing := slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(string(line), text) })
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		if err == nil && !missing && (program == "" || filepath.Base(first) == program) {
			pids = append(pids, pid)
		}
	}
	return pids
}
