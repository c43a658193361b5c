package heal

import (
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

// Notice counts what went wrong since the last look. run is the job's current run as it was seen. A look counts each kind of
// failure once, however often it happened: so nobody takes one incident for many.
//
// users are the rules that users wrote: their conditions are evaluated here, once for each failure.
//
// After a person has changed or restarted the job, the caller goes on with Forgive.
func Notice(had []flink.Sign, run flink.RunObserved, users []flink.HealingRule, now time.Time) []flink.Sign {
	var signs, theirs []flink.Sign
	for _, s := range had {
		if ofUser(s) {
			theirs = append(theirs, s)
			continue
		}
		if over(s, run, now) {
			continue
		}
		r := ruleFor(s.ID, s.Source)
		if r.stopsWithoutProgress() {
			s = notePosition(s, run.REST.Job)
		}
		if r.inRow {
			s = noteProgress(s, run.REST.Job, now)
		}
		signs = append(signs, s)
	}
	ends := ofProcesses(run, now)
	forgetGone(signs, ends, run.Run)
	theirs = stillCount(theirs, users, now)
	ignored := false
	for _, f := range slices.Concat(ofJob(signs, run, now), ends) {
		if known(signs, f, run) {
			continue
		}
		if !f.again {
			theirs, ignored = match(theirs, users, f, run)
		}
		signs = count(signs, f, run, ignored)
		if f.network {
			excuse(signs)
		}
	}
	if j := run.REST.Job; j != nil && j.WithoutBroker != "" {
		excuse(signs)
	}
	for len(signs) > flink.MaxSigns {
		oldest := slices.MinFunc(signs, func(a, b flink.Sign) int { return a.Last.Compare(b.Last) })
		signs = slices.DeleteFunc(signs, func(s flink.Sign) bool { return s == oldest })
	}
	return append(signs, theirs...)
}

// Forgive has all failures up to now count no more. The signs still know of them, so that none is taken for a new one.
func Forgive(signs []flink.Sign) []flink.Sign {
	signs = slices.Clone(signs)
	for i := range signs {
		signs[i].Count, signs[i].Done = 0, 0
	}
	return signs
}

// excuse ends the counts that lead to a stop: during an outage, clients also fail in ways that do not name the network.
func excuse(signs []flink.Sign) {
	for i, s := range signs {
		if ruleFor(s.ID, s.Source).stopsWithoutProgress() {
			signs[i].Count = 0
		}
	}
}

// calm is for how long a new run has to work without a failure that no rule tries to cure, until it counts as over.
const calm = time.Hour

// over reports whether a failure is a thing of the past. One whose ended process can still be seen stays: it would be
// counted again.
func over(s flink.Sign, run flink.RunObserved, now time.Time) bool {
	if s.Run == run.Run {
		return now.Sub(s.Last) > oneDay && (s.Source == "" || s.Whole == 0)
	}
	quiet := calm
	if r := ruleFor(s.ID, s.Source); r.proof > 0 {
		quiet = r.proof / 2 // before the remedy counts as proven: a later failure is a first one again
	}
	since, j := s.Last, run.REST.Job
	if j != nil && j.StartTime.After(since) {
		since = j.StartTime
	}
	return now.Sub(s.Last) > oneDay || j != nil && j.AllRunning() && now.Sub(since) >= quiet
}

// ended reports whether somebody stopped the job, or it is done. Whoever starts it again may have corrected it.
func ended(j *flink.JobObserved) bool {
	return j != nil && (j.State == flink.JobCanceled || j.State == flink.JobFinished)
}

// forgetGone lowers what signs know of ended processes to what can still be seen: the next end is more than that again.
func forgetGone(signs []flink.Sign, ends []failed, run flink.Run) {
	for i := range signs {
		s := &signs[i]
		if s.Source == "" || s.Run != run {
			continue
		}
		visible := int64(0)
		for _, f := range ends {
			if f.id == s.ID && f.source == s.Source {
				visible = f.whole
			}
		}
		s.Whole = min(s.Whole, visible)
	}
}

// known reports whether a failure was counted before. A process's failure is new if more of its kind have ended than the sign
// knows of.
func known(signs []flink.Sign, f failed, run flink.RunObserved) bool {
	return f.source != "" && slices.ContainsFunc(signs, func(s flink.Sign) bool {
		return s.ID == f.id && s.Source == f.source && s.Run == run.Run && f.whole <= s.Whole
	})
}

// count adds a new failure to its sign. After one that is ignored the count starts anew.
func count(signs []flink.Sign, f failed, run flink.RunObserved, ignored bool) []flink.Sign {
	i := slices.IndexFunc(signs, func(s flink.Sign) bool { return s.ID == f.id && s.Source == f.source })
	if i < 0 {
		signs, i = append(signs, flink.Sign{ID: f.id, Source: f.source, First: f.at}), len(signs)
	}
	s, r := &signs[i], ruleFor(f.id, f.source)
	if r.inRow {
		digest := int64(crc32.ChecksumIEEE([]byte(f.class + f.message)))
		if digest != s.Digest && !knowsPosition(*s, run.REST.Job) && saved(*s, run.REST.Job) >= movedOnAfter {
			s.Count = 0
		}
		if digest == s.Digest && strings.HasSuffix(s.Said, f.said) {
			f.said = s.Said // it may name the table, which not every look can tell
		}
		s.Digest, s.Up = digest, time.Time{}
	}
	if s.Count == 0 || f.at.Sub(s.Last) > r.within {
		s.Count, s.First, s.Unproven = 0, f.at, false
	}
	s.Count++
	if ignored {
		s.Count = 0
	}
	s.Last, s.Said, s.Run, s.Whole = f.at, f.said, run.Run, f.whole
	if j := run.REST.Job; j != nil {
		s.Saved, s.Done = j.Completed, max(s.Done, j.BatchDone)
	}
	return signs
}
