package flinkrest

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// The answers of REST, as far as decisions need them. Fields that are not named
// here, such as kilobytes of serialized throwables, are never kept.

type overviewAnswer struct {
	TaskManagers int32  `json:"taskmanagers"`
	SlotsTotal   int32  `json:"slots-total"`
	SlotsFree    int32  `json:"slots-available"`
	Version      string `json:"flink-version"`
}

type jobsAnswer struct {
	Jobs []jobAnswer `json:"jobs"`
}

type jobAnswer struct {
	ID        string           `json:"jid"`
	Name      string           `json:"name"`
	State     string           `json:"state"`
	StartTime int64            `json:"start-time"`
	Tasks     map[string]int32 `json:"tasks"`
}

func (a jobAnswer) observed() *flink.JobObserved {
	return &flink.JobObserved{
		ID: a.ID, Name: failure.OneLine(a.Name), State: a.State, StartTime: millis(a.StartTime),
		TasksRunning: a.Tasks["running"] + a.Tasks["finished"], TasksTotal: a.Tasks["total"],
	}
}

// batch is the type of a job whose tasks run in stages.
const batch = "BATCH"

type verticesAnswer struct {
	Type     string `json:"job-type"`
	Vertices []struct {
		ID          string `json:"id"`
		Name        string `json:"name"`
		Status      string `json:"status"`
		Group       string `json:"slotSharingGroupId"`
		Parallelism int32  `json:"parallelism"`
		Max         int32  `json:"maxParallelism"`
		Tasks       struct {
			Finished int32 `json:"FINISHED"`
		} `json:"tasks"`
	} `json:"vertices"`
}

// batchDone counts the finished tasks of a batch job. Those of a streaming job run again after each failure.
func (a verticesAnswer) batchDone() (n int32) {
	if a.Type != batch {
		return 0
	}
	for _, v := range a.Vertices {
		n += v.Tasks.Finished
	}
	return n
}

func (a verticesAnswer) parallelism() int32 {
	var p int32
	for _, v := range a.Vertices {
		p = max(p, v.Parallelism)
	}
	return p
}

// suspect is the vertex that threw a stack, as far as that can be told.
func (a verticesAnswer) suspect(stack string) string {
	var all, failed []string
	for _, v := range a.Vertices {
		if all = append(all, v.Name); v.Status == flink.JobFailed {
			failed = append(failed, v.Name)
		}
	}
	return failure.Suspect(stack, all, failed)
}

// requirementsAnswer is by vertex.
type requirementsAnswer map[string]struct {
	Parallelism struct {
		Upper int32 `json:"upperBound"`
	} `json:"parallelism"`
}

func (a requirementsAnswer) parallelism() int32 {
	var p int32
	for _, v := range a {
		p = max(p, v.Parallelism.Upper)
	}
	return p
}

type checkpointsAnswer struct {
	Counts struct {
		Completed int64 `json:"completed"`
	} `json:"counts"`
	Latest struct {
		Completed *checkpointAnswer `json:"completed"`
		Savepoint *checkpointAnswer `json:"savepoint"`
		Failed    *checkpointAnswer `json:"failed"`
		Restored  *struct {
			ID          int64  `json:"id"`
			At          int64  `json:"restore_timestamp"`
			IsSavepoint bool   `json:"is_savepoint"`
			Path        string `json:"external_path"`
		} `json:"restored"`
	} `json:"latest"`
}

// checkpointingAnswer is how a job takes checkpoints, with what its program said about it.
type checkpointingAnswer struct {
	StateBackend string `json:"state_backend"`
	Interval     int64  `json:"interval"` // milliseconds, as the next one; the greatest number there is if it takes none by itself
	Timeout      int64  `json:"timeout"`
	MinPause     int64  `json:"min_pause"`
	External     *struct {
		Dropped bool `json:"delete_on_cancellation"`
	} `json:"externalization"`
}

// longestRhythm is more than any interval that is meant.
const longestRhythm = 10 * 365 * 24 * time.Hour

// rhythm is how often a job takes a checkpoint, negative if it takes none, and how long one may take.
func (a checkpointingAnswer) rhythm() (every, timeout time.Duration) {
	if ms := max(a.Interval, a.MinPause); ms > 0 && max(ms, a.Timeout) < longestRhythm.Milliseconds() {
		return time.Duration(ms) * time.Millisecond, time.Duration(max(a.Timeout, 0)) * time.Millisecond
	}
	return -1, 0
}

type checkpointAnswer struct {
	ID          int64  `json:"id"`
	IsSavepoint bool   `json:"is_savepoint"`
	Type        string `json:"checkpoint_type"` // of a stop's savepoint: SYNC_SAVEPOINT
	AckedAt     int64  `json:"latest_ack_timestamp"`
	Path        string `json:"external_path"`
	Discarded   bool   `json:"discarded"`
	Failure     string `json:"failure_message"`
	InFlight    int64  `json:"persisted_data"` // bytes
	Bytes       int64  `json:"state_size"`
}

// rowsInFlight reports whether the newest checkpoint holds rows that were between two tasks.
func (a checkpointsAnswer) rowsInFlight() bool {
	return a.Latest.Completed != nil && a.Latest.Completed.InFlight > 0
}

// largeState is the size of the newest checkpoint; 0: it is small, or there is none.
func (a checkpointsAnswer) largeState() int64 {
	if a.Latest.Completed == nil || a.Latest.Completed.Bytes < flink.LargeState {
		return 0
	}
	return a.Latest.Completed.Bytes
}

// snapshot is the checkpoint as something to start from; ok is false when it is
// gone, or lies nowhere that can be named.
func (a *checkpointAnswer) snapshot() (flink.Snapshot, bool) {
	if a == nil || a.Discarded || !strings.Contains(a.Path, "/") || strings.HasPrefix(a.Path, "<") {
		return flink.Snapshot{}, false
	}
	s := flink.Snapshot{
		Path: flink.NormalizePath(a.Path), Kind: flink.KindCheckpoint, ID: a.ID, CompletedAt: millis(a.AckedAt),
	}
	if a.IsSavepoint {
		s.Kind, s.ID = flink.KindSavepoint, 0
	}
	return s, true
}

// latest is the newest checkpoint or savepoint of a stop; both draw their ids from one counter. Any other savepoint commits
// nothing, and Flink aborts its transactions when it recovers: a start from it can lose output.
func (a checkpointsAnswer) latest() flink.Snapshot {
	c, haveC := a.Latest.Completed.snapshot()
	s, haveS := a.Latest.Savepoint.snapshot()
	if haveS && a.Latest.Savepoint.Type != "SAVEPOINT" && (!haveC || a.Latest.Savepoint.ID > a.Latest.Completed.ID) {
		return s
	}
	return c
}

// failure is why the newest checkpoint failed, if none was completed after it.
func (a checkpointsAnswer) failure() string {
	f := a.Latest.Failed
	if f == nil {
		return ""
	}
	for _, done := range []*checkpointAnswer{a.Latest.Completed, a.Latest.Savepoint} {
		if done != nil && done.ID > f.ID {
			return ""
		}
	}
	return failure.OneLine(f.Failure)
}

func (a checkpointsAnswer) restored() *flink.Restored {
	r := a.Latest.Restored
	if r == nil {
		return nil
	}
	return &flink.Restored{Path: flink.NormalizePath(r.Path), ID: r.ID, IsSavepoint: r.IsSavepoint, At: millis(r.At)}
}

type metricsAnswer []struct {
	ID    string `json:"id"`
	Value string `json:"value"`
}

// count reads a counter. Metrics may be missing, late, NaN or negative: then it is 0.
func (a metricsAnswer) count(id string) int32 {
	for _, m := range a {
		if m.ID != id {
			continue
		}
		if f, err := strconv.ParseFloat(m.Value, 64); err == nil && f > 0 && f < 1<<31 {
			return int32(f)
		}
	}
	return 0
}

type failureAnswer struct {
	Class string `json:"class"`
	Stack string `json:"stack-trace"`
}

type resultAnswer struct {
	Result *struct {
		Failure *failureAnswer `json:"failure-cause"`
	} `json:"job-execution-result"`
}

type triggerAnswer struct {
	Status struct {
		ID string `json:"id"`
	} `json:"status"`
	Operation *struct {
		Location string         `json:"location"`
		Failure  *failureAnswer `json:"failure-cause"`
	} `json:"operation"`
}

// savepointInText finds the path that a stop names when its savepoint was
// written and its job failed afterwards.
var savepointInText = regexp.MustCompile(`[Ss]avepoint has been created at:? *(\S+?)[,.]?(\s|$)`)

// trigger is the state of an asynchronous operation. COMPLETED is also said of
// one that failed: the failure tells, and it may name a savepoint all the same.
func (a triggerAnswer) trigger(id string) *flink.Trigger {
	t := &flink.Trigger{ID: id, Completed: a.Status.ID == "COMPLETED"}
	if a.Operation == nil {
		return t
	}
	if a.Operation.Location != "" {
		t.Location = flink.NormalizePath(a.Operation.Location)
	}
	if f := a.Operation.Failure; f != nil {
		c := cause(f.Class, f.Stack, "")
		t.Failure = &c
		if m := savepointInText.FindStringSubmatch(f.Stack); m != nil && strings.Contains(f.Stack, "StopWithSavepointStoppingException") {
			t.Location = flink.NormalizePath(m[1])
		}
	}
	return t
}

// cause is the innermost cause of a stack text; class is what stands beside the text, should that say nothing.
func cause(class, stack, task string) flink.Cause {
	c := failure.OfJob(stack, task)
	if c.Class == "" && c.Message == "" {
		c.Class = failure.OneLine(class)
	}
	c.Stack = failure.ShortStack(stack)
	return c
}

// millis turns Flink's milliseconds into a time; "none" is 0 or -1 there.
func millis(ms int64) time.Time {
	if ms <= 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}
