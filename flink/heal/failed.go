package heal

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// failed is a failure as a look saw it.
type failed struct {
	id, source string // as in flink.Sign
	said       string
	class      string // of the exception; empty: none is known
	message    string
	again      bool // another sign of the failure before it
	network    bool // something does not answer
	at         time.Time
	whole      int64 // restarts that the run has counted; of a process, how many of its kind have ended like this
}

// maxSaid bounds what is kept of a failure's text, in bytes.
const maxSaid = 300

// ofJob is the newest failure of a run's job, unless it is counted already.
func ofJob(signs []flink.Sign, run flink.RunObserved, now time.Time) []failed {
	j := run.REST.Job
	if j == nil || ended(j) {
		return nil
	}
	var last time.Time
	var said []string
	for _, s := range signs {
		if s.Run == run.Run && s.Source == "" {
			said = append(said, s.Said)
			if s.Last.After(last) {
				last = s.Last
			}
		}
	}
	if c := j.Cause; c != nil {
		f := failed{source: "", said: failure.Context(*c) + shortened(c.String()), class: c.Class, message: c.Message, at: c.At, whole: int64(j.Restarts)}
		seen := !c.At.After(last) || now.Sub(c.At) > oneDay
		if c.At.IsZero() { // Flink does not say when a job failed for good: each run does that once
			f.at, seen = now, slices.ContainsFunc(said, func(s string) bool { return strings.HasSuffix(s, shortened(c.String())) })
		}
		if !seen {
			return kindsOf(f, c)
		}
	}
	return expired(j, last, now)
}

// kindsOf are the signs of a job's failure: its kind, and sameFailure if a restart may only repeat it.
func kindsOf(f failed, c *flink.Cause) []failed {
	v := failure.ClassifyCause(c, failure.AtRunning)
	f.id = cmp.Or(v.ID, unclassified)
	if v.Kind == failure.Transient && !slices.Contains(ofProgram, v.ID) {
		f.network = v.Away()
		return []failed{f}
	}
	same := f
	same.id, same.again = sameFailure, true
	return []failed{f, same}
}

// withRepeats adds sameFailure to the ends of processes, for those of TaskManagers that the program may cause.
func withRepeats(ends []failed) []failed {
	var same failed
	for _, f := range ends {
		if f.source == taskManager && slices.Contains(ofProgram, f.id) {
			f.id, f.again, f.whole = sameFailure, true, same.whole+f.whole
			same = f
		}
	}
	if same.id == "" {
		return ends
	}
	return append(ends, same)
}

// checkpointLimit is Flink's own limit for a checkpoint.
const checkpointLimit = 10 * time.Minute

// expired is a checkpoint that took too long, of a job that goes on all the same. Flink does not say when: while that is the
// newest, another one expires each time the limit has passed.
func expired(j *flink.JobObserved, last, now time.Time) []failed {
	id := failure.ClassifyCause(&flink.Cause{Message: j.CheckpointFailure}, failure.AtRunning).ID
	limit := max(j.CheckpointTimeout, 0)
	if limit == 0 {
		limit = checkpointLimit
	}
	if id != "checkpoint-expired" || now.Sub(last) < limit*3/2 {
		return nil
	}
	return []failed{{id: id, said: shortened(j.CheckpointFailure), message: j.CheckpointFailure, at: now, whole: int64(j.Restarts)}}
}

// ofProcesses are the kinds of ends of a run's processes.
func ofProcesses(run flink.RunObserved, now time.Time) []failed {
	var all []failed
	add := func(source string, p flink.Process) {
		ends := int64(p.Restarts)
		if p.Ended || p.State == flink.ProcessExited {
			ends++
		}
		id, last := endOf(p)
		if ends == 0 || id == "" {
			return
		}
		if i := slices.IndexFunc(all, func(f failed) bool { return f.id == id && f.source == source }); i >= 0 {
			all[i].whole += ends
			all[i].said, all[i].class, all[i].message = shortened(p.Reason), last.Class, last.Message
			return
		}
		all = append(all, failed{id: id, source: source, said: shortened(p.Reason), class: last.Class, message: last.Message, at: now, whole: ends})
	}
	for _, p := range run.JobManagers() {
		add(jobManager, p)
	}
	for _, p := range run.TaskManagers {
		add(taskManager, p)
	}
	if run.Shared != nil && len(run.Shared.Jobs) > 0 {
		return all // another job may cause them
	}
	return withRepeats(all)
}

// unremarkable are codes of a process that ended well, or that somebody ended; -1 is one that nobody knows.
var unremarkable = []int{0, -1, 128 + 9, 128 + 15}

// endOf is the kind of a process's last end, and its cause; empty: nothing went wrong in it. In Kubernetes its reason begins with
// the code.
func endOf(p flink.Process) (id string, last flink.Cause) {
	code, words := p.ExitCode, p.Reason
	if rest, ok := strings.CutPrefix(words, "exited with code "); ok {
		digits, _, _ := strings.Cut(strings.ReplaceAll(rest, ":", " "), " ")
		code, _ = strconv.Atoi(digits)
		if _, cause, ok := strings.Cut(rest, ": "); ok {
			words = cause
		}
	}
	chain := failure.Parse(words)
	last = failure.Innermost(chain)
	if id := failure.Classify(chain, failure.InLog).ID; id != "" {
		return id, last
	}
	if slices.Contains(unremarkable, code) {
		return "", last
	}
	return processEnded, last
}

func shortened(s string) string {
	s = failure.OneLine(s)
	if len(s) > maxSaid {
		s = strings.ToValidUTF8(s[:maxSaid], "") + "…"
	}
	return s
}
