package joblog

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Limits of one request for logs.
const (
	MaxTail  = 10_000    // lines of one process
	MaxBytes = 256 << 20 // of all its lines
	MaxTime  = time.Hour
)

// All asks for all processes in place of the number of a TaskManager.
const All = -1

// Log is the output of one start of a process.
type Log struct {
	Run         flink.Run
	TaskManager int    // from 1; 0: the JobManager
	ID          string // as Flink's REST API names a TaskManager
	End         *End   // nil: the process exists
	// Read writes the last lines. With follow it then writes new ones, until the process or ctx ends.
	Read func(ctx context.Context, tail int, follow bool, w io.Writer) error
}

// End is how a process ended.
type End struct {
	At      time.Time
	How     string // such as "exited with code 137"
	Crashed bool
}

// Exited is the end of a process with an exit code; -1: the code is not known.
func Exited(at time.Time, code int) *End {
	const terminated = 128 + 15 // by SIGTERM, which is how runs are stopped
	if code < 0 {
		return &End{At: at, How: "ended without an exit code", Crashed: true}
	}
	return &End{At: at, How: fmt.Sprintf("exited with code %d", code), Crashed: code != 0 && code != terminated}
}

// Process names the process for people.
func (l Log) Process() string {
	if l.TaskManager == 0 {
		return "JobManager"
	}
	return fmt.Sprintf("TaskManager %d", l.TaskManager)
}

// Printable writes out all that could command a terminal or reorder a line, such as \x1b. Tabs stay. Its result is valid
// UTF-8, and does not change in a second call.
func Printable(line string) string {
	if utf8.ValidString(line) && !strings.ContainsFunc(line, commands) {
		return line
	}
	var b strings.Builder
	for _, r := range strings.ToValidUTF8(line, "\uFFFD") {
		switch {
		case !commands(r):
			b.WriteRune(r)
		case r <= unicode.MaxLatin1:
			fmt.Fprintf(&b, `\x%02x`, r)
		default:
			fmt.Fprintf(&b, `\u%04x`, r)
		}
	}
	return b.String()
}

func commands(r rune) bool {
	return r != '\t' && unicode.IsControl(r) || r > unicode.MaxLatin1 && unicode.In(r, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}
