package flink

import "time"

// Sign is one kind of failure of a job, as often as it was seen.
type Sign struct {
	ID     string // stable: a row of flink/failure, or a rule's own name
	Count  int    // failures since First
	First  time.Time
	Last   time.Time
	Said   string // the newest failure in one line
	Run    Run    // that it was last seen in
	Saved  int64  `json:",omitzero"` // checkpoints that the run had completed at the newest failure
	Whole  int64  `json:",omitzero"` // restarts that the run had counted then
	Source string `json:",omitzero"` // the process that failed, such as "JobManager" or "TaskManager"; empty: the job

	// Of failures that count only while the job makes no progress.
	Digest int64     `json:",omitzero"` // of the newest one's innermost class and message
	Up     time.Time `json:",omitzero"` // when all tasks were first seen to run after it
	Done   int32     `json:",omitzero"` // the most tasks that a batch job has had finished

	// Of those that can stop the job.
	Position Position `json:",omitzero"` // the newest that was read
	Unproven bool     `json:",omitzero"` // a checkpoint has completed since First, and it is not known whether the sources advanced

	// Of a user's rule only.
	Row    int    `json:",omitzero"` // failures after the last completed checkpoint
	Due    bool   `json:",omitzero"` // the condition was true at the newest failure
	Broken string `json:",omitzero"` // why the condition could not be evaluated
}

// MaxSigns is how many kinds of failure are kept of a job, besides one for each healing rule of its users.
const MaxSigns = 16
