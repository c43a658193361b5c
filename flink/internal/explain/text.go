package explain

import (
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/waterwheel-io/waterwheel/flink"
)

// quotedBytes is how much a message has of the words of others.
const quotedBytes = 300

const andMore = " and %d more"

// Bounded is somebody else's words, not too many of them.
func Bounded(text string) string { return Clipped(text, quotedBytes) }

// Clipped is at most n bytes of a text.
func Clipped(text string, n int) string {
	if len(text) <= n {
		return text
	}
	for n > 0 && !utf8.RuneStart(text[n]) {
		n--
	}
	return text[:n] + "…"
}

// Join puts a separator between two texts, unless one of them is empty.
func Join(a, separator, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return strings.TrimSuffix(a, ".") + separator + b
}

// Age is a duration for people.
func Age(d time.Duration) string { return d.Round(time.Second).String() }

// Bytes is an amount of memory for people.
func Bytes(n int64) string {
	switch {
	case n >= 1<<30 && n%(1<<30) == 0:
		return fmt.Sprintf("%dGi", n>>30)
	case n >= 10<<30:
		return fmt.Sprintf("%.1fGi", float64(n)/(1<<30))
	}
	return fmt.Sprintf("%dMi", n>>20)
}

// Clock is the time of day in UTC.
func Clock(t time.Time) string { return t.UTC().Format("15:04:05Z") }

// When is the date and the time in UTC.
func When(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05Z") }

// Brief names a snapshot without the long path to it, which the status has.
func Brief(path string) string {
	name := path[strings.LastIndexByte(path, '/')+1:]
	n, is := flink.CheckpointID(path)
	switch {
	case path == "":
		return "none"
	case is:
		return fmt.Sprintf("checkpoint %d", n)
	case strings.HasPrefix(name, "savepoint"):
		return name
	}
	return "snapshot " + name
}

// KindOfSnapshot names a snapshot to the job's owner.
func KindOfSnapshot(path string) string {
	if _, isCheckpoint := flink.CheckpointID(path); isCheckpoint || path == "" {
		return Brief(path)
	}
	return "a savepoint"
}
