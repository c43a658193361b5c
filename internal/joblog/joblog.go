package joblog

import (
	"context"
	"fmt"
	"io"
	"time"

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
