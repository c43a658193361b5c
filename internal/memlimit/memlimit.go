package memlimit

import (
	"io/fs"
	"math"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
)

const cgroups = "/sys/fs/cgroup"

// Apply sets the collector's limit, if the container has one. GOMEMLIMIT in the environment has the last word.
func Apply() {
	if limit, ok := read(os.DirFS(cgroups)); ok && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(limit)
	}
}

// Limit is the bytes that the process may use: the limit of its container, or else GOMEMLIMIT. 0: it has neither.
func Limit() int64 {
	if limit, ok := ofContainer(os.DirFS(cgroups)); ok {
		return limit
	}
	if limit := debug.SetMemoryLimit(-1); limit < math.MaxInt64 { // a negative value only reads
		return limit
	}

	return 0
}

// read returns nine tenths of what the container may use; the rest is for the pages of mapped files. Not ok: it has no limit.
func read(root fs.FS) (bytes int64, ok bool) {
	limit, ok := ofContainer(root)

	return limit / 10 * 9, ok
}

func ofContainer(root fs.FS) (bytes int64, ok bool) {
	for _, name := range []string{"memory.max", "memory/memory.limit_in_bytes"} { // cgroup v2 and v1
		text, _ := fs.ReadFile(root, name) // one of them is missing
		if n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && n > 0 && n < 1<<50 {
			return n, true
		}
	}

	return 0, false
}
