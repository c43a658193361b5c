package heal

import (
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// rule says what to do about one kind of trouble. One that has neither cures nor words for people leaves the job to Flink.
type rule struct {
	id      string
	symptom string          // what is wrong, in words
	signs   []string        // the failures that it is about, by flink.Sign.ID
	process string          // whose they are: jobManager, taskManager, or empty for anybody's
	needs   func(Case) bool // the jobs that it applies to; nil: all

	times  int           // it needs so many failures,
	within time.Duration // each at most this long after the one before,
	lasts  time.Duration // and at least this long from the first to the last
	inRow  bool          // progress or a network error ends the count

	unproven bool // it is not known whether the job made progress

	hiddenBy []string // signs of what the failure may only follow from: no change while there is a recent one
	cures    []cure   // weakest first
	proof    time.Duration
	beyond   func(flink.Spec) string // what else a person can do if the cures are used up; nil or empty: nothing

	user  bool   // a user wrote it
	stop  string // why the job is stopped and what to correct; %s is the newest failure
	retry Retry  // of a job that it stops
	holds string // why the job is left to Flink, and what a person can do
}

// Processes of a run, as in flink.Sign.Source. A task fails in a TaskManager, so a failure of the job counts as one of it.
const (
	jobManager  = "JobManager"
	taskManager = "TaskManager"
)

// oneDay is for how long a failure counts that no rule says more about.
const oneDay = 24 * time.Hour

// covers reports whether the rule is about a kind of failure of a process.
func (r rule) covers(id, source string) bool {
	ours := r.process == "" || r.process == source || r.process == taskManager && source == ""
	return ours && slices.Contains(r.signs, id)
}

// acts reports whether the rule changes or stops jobs.
func (r rule) acts() bool { return len(r.cures) > 0 || r.stop != "" }

// ruleFor is the rule about a kind of failure. One that the table does not know is counted alone.
func ruleFor(id, source string) rule {
	for _, r := range rules {
		if r.covers(id, source) {
			return r
		}
	}
	return rule{within: oneDay}
}

// ruleOf is the rule of a decision; zero: it is gone.
func (c Case) ruleOf(d flink.Decision) rule {
	all := c.rules()
	i := slices.IndexFunc(all, func(r rule) bool { return r.id == d.Rule })
	if i < 0 {
		return rule{}
	}
	return all[i]
}

// rules are all that apply to the job, in the order in which they are searched.
func (c Case) rules() []rule { return slices.Concat(ofUsers(c.Users), rules) }

// newest is the sign of a rule that was seen last.
func (r rule) newest(signs []flink.Sign) (newest flink.Sign, ok bool) {
	for _, s := range signs {
		if r.covers(s.ID, s.Source) && (!ok || s.Last.After(newest.Last)) {
			newest, ok = s, true
		}
	}
	return newest, ok
}
