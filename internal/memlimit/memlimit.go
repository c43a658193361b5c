package memlimit

import (
	"io/fs"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
)

// Apply sets the collector's limit, if the container has one. GOMEMLIMIT in the environment has the last word.
func Apply() {
	if limit, ok := read(os.DirFS("/sys/fs/cgroup")); ok && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(limit)
	}
}

// read returns nine tenths of what the container may use; the rest is for the pages of mapped files. Not ok: it has no limit.
func read(root fs.FS) (bytes int64, ok bool) {
	for _, name := range []string{"memory.max", "memory/memory.limit_in_bytes"} { // cgroup v2 and v1
		text, _ := fs.ReadFile(root, name) // one of them is missing
		if n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && n > 0 && n < 1<<50 {
			return n / 10 * 9, true
		}
	}

	return 0, false
}
