package confine

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
	"github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/flink/speed"
)

// withheld stands for a text that may not leave. An empty text stays empty, since the hub reads a meaning into that.
const withheld = "(withheld)"

const possibleLoss = "Possible loss of output: a sink could not commit all that it had written. The logs of the job's TaskManagers say why"

var (
	versionForm = regexp.MustCompile(`^\d{1,2}\.\d{1,2}(?:\.\d{1,2})?`)

	jobStates = []string{
		flink.JobInitializing, flink.JobCreated, flink.JobRunning, flink.JobFailing, flink.JobFailed, flink.JobCancelling,
		flink.JobCanceled, flink.JobFinished, flink.JobRestarting, flink.JobSuspended, flink.JobReconciling,
	}
	findingCauses = []string{
		flink.CauseIdleTasks, flink.CauseSilentPartitions, flink.CauseSilentSource, flink.CauseFutureRow,
		flink.CauseRetention, flink.CauseOvertaken, flink.CauseShorterTopic, flink.CauseSlotLost, flink.CauseSlotAhead, flink.CauseBinlogPurged,
		flink.CauseSlotMoved, flink.CauseTruncated, flink.CauseTableTruncated, flink.CauseReadAgain,
		flink.CauseSameTime, flink.CauseNewTopic, flink.CauseFewOffsets, flink.CauseSlotUnused, flink.CauseOtherServer, flink.CauseLateAnswer,
		flink.CauseNoAnswer, flink.CauseNoAccess, flink.CauseNoPosition, flink.CauseNoTopicID, flink.CauseNoRetention, flink.CauseNewJobManager,
		flink.CauseManySources, flink.CauseNoMetrics, flink.CauseNoSample, flink.CauseNoLateCount, flink.CauseManyFindings, flink.CauseTotals,
		flink.CauseSlotCreation, flink.CauseTableLock, flink.CauseInOnePiece, flink.CauseUnpublished, flink.CauseSnapshots, flink.CauseNoLook,
		flink.CauseUncorrected,
	}
)

// sentences are those of the table of failures, for each kind of job, the longest first.
var sentences = sync.OnceValue(func() (all []string) {
	for _, r := range failure.Rows() {
		for _, kind := range []flink.Spec{{}, {SQL: "any"}, {Python: "any"}} {
			all = append(all, failure.Verdict{ID: r.ID, Sentence: r.Sentence}.For(kind).Sentence)
		}
	}
	slices.SortFunc(all, func(a, b string) int { return cmp.Or(cmp.Compare(len(b), len(a)), cmp.Compare(a, b)) })
	return slices.Compact(all)
})

// known is one refusal of the owner's policy, or else one sentence of the table of failures, that a text has; empty: it has none.
// A job can quote them too, so a choice of several could spell a value.
func (g *given) known(text string) string {
	for _, list := range [][]string{g.refusals, sentences()} {
		if i := slices.IndexFunc(list, func(part string) bool { return strings.Contains(text, part) }); i >= 0 {
			return list[i]
		}
	}
	return ""
}

// Text is what may leave of any text about a job.
func (f *Filter) Text(uid, text string) string {
	if text == "" || failure.KnowsClass(text) {
		return text
	}
	g := f.of(uid)
	return cmp.Or(g.known(text), withheld)
}

// Status is a status whose messages are made anew, and whose words are from fixed lists. It leaves paths to Paths, and all texts
// that decide nothing to Text.
func (f *Filter) Status(uid string, st flink.Status) flink.Status {
	st.Flink.State, st.Flink.Version = oneOf(st.Flink.State, jobStates...), versionForm.FindString(st.Flink.Version)
	st.Flink.FeaturesOff, st.Flink.Speed = st.Flink.FeaturesOff.Known(), speed.Known(st.Flink.Speed)
	st.Links.FlinkUI, st.Links.Logs = "", nil
	st.Snapshot.Kind = oneOf(st.Snapshot.Kind, flink.KindCheckpoint, flink.KindSavepoint)
	st.Skipping = oneOf(st.Skipping, flink.SkipsAhead, flink.SkipsPassed)
	withholdOtherIDs(&st.RefusedChange.ID, &st.Check.RefusedChange.ID, &st.Replay.Progress.ID)
	st.History = historyOf(st.History)
	st.Verdict = outcomeOf(st.Verdict)
	st.Check.Verdict = outcomeOf(st.Check.Verdict)
	st.Fence.Reprocessing, st.Check.OtherFormat = st.Fence.Reprocessing.Known(), st.Check.OtherFormat.Known()
	st.Fence, st.Inventory.Sign = fence(st.Fence), sign(st.Inventory.Sign)
	st.Inventory.Scrub.Damage, st.Inventory.Stored = damage(st.Inventory.Scrub.Damage), slices.Clone(st.Inventory.Stored)
	for i, s := range st.Inventory.Stored {
		st.Inventory.Stored[i].Damage = damage(s.Damage)
	}
	st.Findings = slices.Clone(st.Findings)
	for i := range st.Findings {
		found := &st.Findings[i]
		found.Cause, found.Vertex = oneOf(found.Cause, findingCauses...), f.Alias(found.Vertex)
	}
	g := f.of(uid)
	return g.withMessages(st)
}

func (g *given) withMessages(st flink.Status) flink.Status {
	e := st.Explained()
	e.Why, e.OlderFlink = cmp.Or(g.known(e.Why), g.known(e.Quote.Text)), versionForm.FindString(e.OlderFlink)
	if e.Quote != (flink.Quote{}) {
		e.Quote = kindOf(e.Quote)
		e.Quote.Text = withheld // `why` would print an empty cause
	}
	st.Explanation = &e
	name := cmp.Or(g.name, "JOB")
	e.Detail = report.Headline(st)
	st.Message = report.Advised(e.Detail, name, e.Remedies)

	st.Conditions, st.Transitions = slices.Clone(st.Conditions), slices.Clone(st.Transitions)
	for i := range st.Conditions {
		switch c := &st.Conditions[i]; c.Type {
		case flink.ConditionHeld: // the owner's words
		case flink.ConditionMajorUpgrade:
			c.Message = flink.OldState{Version: e.OlderFlink, Path: e.OlderSnapshot}.Condition(name).Message
		case flink.ConditionPossibleLoss:
			c.Message = possibleLoss
		default:
			c.Message = st.Message
		}
	}
	for i := range st.Transitions {
		t := &st.Transitions[i]
		why := &flink.Explanation{Why: cmp.Or(g.known(t.Headline), g.known(t.Message))}
		t.Headline = report.Headline(flink.Status{State: t.State, Situation: t.Situation, Explanation: why})
		t.Message, t.Node = t.Headline, oneOf(t.Node)
	}
	return st
}

// Failures is a log with only the kind of each failure.
func Failures(log flink.FailureLog) flink.FailureLog {
	log.Groups = slices.Clone(log.Groups)
	for i := range log.Groups {
		g := &log.Groups[i]
		g.Cause, g.Stack, g.ProcessID = kindOf(g.Cause), "", ""
	}
	return log
}

// kindOf keeps a class only if the table of failures names it: a program can give its own classes any name.
func kindOf(q flink.Quote) flink.Quote {
	kind := flink.Quote{ID: q.ID, Withheld: true}
	if failure.KnowsClass(q.Exception) {
		kind.Exception = q.Exception
	}
	return kind
}

// outcomeOf is a verdict without its parts, whose number and lines a job can choose as well as their texts.
func outcomeOf(v *flink.StateVerdict) *flink.StateVerdict {
	if v == nil {
		return nil
	}
	return &flink.StateVerdict{Outcome: v.WithTexts(strings.Clone).Outcome}
}

func oneOf(word string, list ...string) string {
	if word == "" || slices.Contains(list, word) {
		return word
	}
	return withheld
}

// fence keeps a limit that it does not know as one, since each limit stands against an automatic failover.
func fence(f flink.Fence) flink.Fence {
	limit := func(l flink.Limit) flink.Limit {
		if l.Sentence() == flink.Limit(withheld).Sentence() {
			return withheld
		}
		return l
	}
	f.Limits, f.Sinks = slices.Clone(f.Limits), slices.Clone(f.Sinks)
	for i, l := range f.Limits {
		f.Limits[i] = limit(l)
	}
	slices.Sort(f.Limits) // their order and their repeats could spell a value
	f.Limits = slices.Compact(f.Limits)
	for i, s := range f.Sinks {
		f.Sinks[i].Limit = limit(s.Limit)
	}
	f.Outputs = slices.Clone(f.Outputs)
	for i, o := range f.Outputs {
		f.Outputs[i].Writing = o.Writing.Known()
	}
	return f
}

func sign(s flink.LifeSign) flink.LifeSign {
	s.State = oneOf(s.State, flink.BeatRunning, flink.BeatStopped, flink.BeatEnded, flink.BeatFinished)
	s.Storage = oneOf(s.Storage, flink.StorageSame, flink.StorageCopy)
	s.Progress.Tasks = oneOf(s.Progress.Tasks, flink.TasksRunning, flink.TasksStarting, flink.TasksUnplaced)
	return s
}

func damage(d flink.Damage) flink.Damage {
	d.Kind = flink.DamageKind(oneOf(string(d.Kind), string(flink.DamageMissing), string(flink.DamageWrongSize), string(flink.DamageUnreadable)))
	return d
}
