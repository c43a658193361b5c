package timeline_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/internal/timeline"
)

// Steps of a job, as Situation/State. A plus begins the next run.
const (
	starts      = "+Warming/Starting Submitting/Starting InSync/Running"
	checks      = "SpecChanged/Running Checking/Running"
	takesOver   = "TakingSavepoint/Upgrading +Submitting/Upgrading InSync/Running"
	isRefused   = "PreflightRefused/Running"
	crashes     = "TasksNotRunning/Failing Unstable/Failing"
	recovers    = "InSync/Running"
	rollsBack   = "Canceling/Failing +Submitting/Upgrading PreflightRefused/Running"
	isRestarted = "RestartAsked/Running"
	isEvicted   = "Evicted/Running"
)

// job plays an agent, and the hub that hears it.
type job struct {
	facts   timeline.Facts
	status  flink.Status
	cluster string
	now     time.Time

	isCutOff, hasOlderAgent bool
}

func newJob(hasOlderAgent bool) *job {
	j := &job{now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), cluster: "n", hasOlderAgent: hasOlderAgent}
	j.facts.Clusters, j.status.Term = map[string]string{"n": "north", "s": "south"}, 1
	return j.edit().does(starts)
}

func (j *job) wait(d time.Duration) *job {
	j.now = j.now.Add(d)
	return j
}

func (j *job) edit(fields ...string) *job {
	j.facts.Job.Generation++
	j.status.RecordedGeneration++
	v := timeline.Version{Generation: j.facts.Job.Generation, At: j.wait(time.Second).now, By: "ann", Fields: fields}
	j.facts.Versions = append(j.facts.Versions, v)
	return j
}

func (j *job) does(steps ...string) *job {
	st := &j.status
	for step := range strings.FieldsSeq(strings.Join(steps, " ")) {
		step, isNewRun := strings.CutPrefix(step, "+")
		if isNewRun {
			st.Run++
		}
		situation, state, _ := strings.Cut(step, "/")
		st.AsOf = j.wait(time.Second).now
		if situation == "InSync" {
			st.ObservedGeneration = st.RecordedGeneration
		}
		if situation != st.Situation || state != string(st.State) {
			t := flink.Transition{At: j.now, Situation: situation, State: flink.JobState(state), Run: st.Run, Message: fmt.Sprint(rand.Int())}
			if !j.hasOlderAgent {
				t.Generation = st.RecordedGeneration
			}
			st.Transitions = append(slices.Clone(st.Transitions[max(0, len(st.Transitions)+1-flink.MaxTransitions):]), t)
		}
		st.Situation, st.State = situation, flink.JobState(state)
		if !j.isCutOff {
			j.hear()
		}
	}
	return j
}

func (j *job) hear() { j.facts.Log = j.facts.Log.With(j.cluster, j.status, j.now) }

// lines are the entries, the oldest first, without that of the job's creation.
func (j *job) lines() string {
	var lines []string
	for _, e := range slices.Backward(timeline.Entries(j.facts)) {
		lines = append(lines, fmt.Sprintf("%s: %s", e.Kind, e.Outcome))
	}
	return strings.TrimPrefix(strings.Join(lines, "; "), "Create: Started; ")
}

func (j *job) movesSouth(kind move.Kind) {
	m := move.Move{Kind: kind, From: "n", To: "s", Term: 1, Began: j.wait(time.Second).now, Phase: move.Moved, Snapshot: "s3://chk-1", By: "bob"}
	if kind == move.Ordinary {
		j.status.RecordedRestart++
		j.does("TakingSavepoint/Suspending Suspended/Suspended")
	}
	j.edit("spec.cluster")
	j.cluster, j.status = "s", flink.Status{Term: 2, RecordedGeneration: j.status.RecordedGeneration}
	j.isCutOff = true
	j.does("Warming/Suspended Standby/Suspended")
	j.isCutOff = false
	m.RunsAt, m.Since = j.does(starts).now, j.now.Add(time.Hour)
	j.facts.Moves = append(j.facts.Moves, m)
}

func TestOneEntryForEachThingThatHappened(t *testing.T) {
	for _, c := range []struct {
		name, want string
		play       func(*job)
	}{
		{"an edit", "Edit: Applied", func(j *job) { j.edit("spec.sql").does(checks, takesOver) }},
		{"an edit on its way", "Edit: Waiting", func(j *job) { j.edit("spec.sql") }},
		{"an edit in progress", "Edit: In progress", func(j *job) { j.edit("spec.sql").does(checks) }},
		{"an edit without a new run", "Edit: Applied", func(j *job) { j.edit("spec.priority").does(recovers) }},
		{"an edit after an edit", "Edit: Replaced; Edit: Applied", func(j *job) { j.edit("spec.sql").does(checks).edit("spec.sql").does(checks, takesOver) }},
		{"a refused edit", "Edit: Refused", func(j *job) { j.edit("spec.sql").does(checks, isRefused) }},
		{"two refused edits", "Edit: Refused; Edit: Refused", func(j *job) { j.edit("spec.sql").does(isRefused).edit("spec.sql").does(isRefused) }},
		{"a refused edit is tried again", "Edit: Applied", func(j *job) { j.edit("spec.sql").does(checks, isRefused, checks, isRefused, checks, takesOver) }},
		{"a refused edit is taken back", "Edit: Refused; Edit: Applied", func(j *job) { j.edit("spec.sql").does(checks, isRefused).edit("spec.sql").does(recovers) }},
		{"a failure beside a refused edit", "Edit: Refused; Failure: Recovered", func(j *job) { j.edit("spec.sql").does(checks, isRefused, crashes, isRefused) }},
		{"an edit that cannot restore", "Edit: Rolled back", func(j *job) { j.edit("spec.sql").does(checks, "+Starting/Upgrading", rollsBack) }},
		{"an edit that crashes", "Edit: Rolled back; Failure: Recovered", func(j *job) { j.edit("spec.sql").does(checks, takesOver, crashes, crashes, rollsBack) }},
		{"a crash loop", "Failure: Failing", func(j *job) { j.does(strings.Repeat(crashes+" ", 100)) }},
		{"relapses", "Failure: Recovered", func(j *job) { j.does(crashes, recovers, crashes, recovers) }},
		{"failures far apart", "Failure: Recovered; Failure: Recovered", func(j *job) { j.does(crashes, recovers).wait(time.Hour).does(crashes, recovers) }},
		{"a silent JobManager that was lost", "Unseen: Not known; Failure: Failed", func(j *job) { j.does("Silent/Unknown JobManagerLost/Failing StartImpossible/Failed") }},
		{"an edit ends a crash loop", "Failure: Failed; Edit: Applied", func(j *job) { j.does(crashes).edit("spec.sql").does("SpecChanged/Failing", takesOver) }},
		{"two drains", "Eviction: Moved; Eviction: Moved", func(j *job) { j.does(isEvicted, takesOver).wait(time.Minute).does(isEvicted, takesOver) }},
		{"a handover", "Eviction: Moved", func(j *job) { j.does(isEvicted, recovers, "Evicted/Upgrading", recovers) }},
		{"a drain beside a refused edit", "Edit: Refused; Eviction: Moved", func(j *job) { j.edit("spec.sql").does(checks, isRefused, isEvicted, "+Starting/Upgrading", isRefused) }},
		{"a drain without another node", "Eviction: Evicted; Failure: Failing", func(j *job) { j.does(isEvicted, "Evicted/Upgrading Silent/Failing") }},
		{"a check", "Create: Started", func(j *job) { j.does("Trying/Running", recovers) }},
		{"a restart", "Restart: Restarted", func(j *job) {
			j.status.RecordedRestart++
			j.does(isRestarted, takesOver)
		}},
		{"a restart that is taken back", "Restart: Not done", func(j *job) {
			j.status.RecordedRestart++
			j.does(isRestarted, recovers)
		}},
		{"suspend and resume", "Suspend: Suspended; Resume: Resumed", func(j *job) {
			j.edit("spec.state").facts.Versions[1].Suspended = true
			j.does("TakingSavepoint/Suspending Suspended/Suspended").edit("spec.state").does(starts)
		}},
		{"a decision", "Scaling: Proven", func(j *job) {
			j.facts.Decisions = []flink.Decision{{ID: 1, At: j.wait(time.Second).now, By: flink.ByAutoscale, Outcome: flink.Proven, Changes: []flink.Change{{}}}}
			j.does("Tuning/Running", takesOver)
		}},
		{"a move", "Move: Moved", func(j *job) { j.movesSouth(move.Ordinary) }},
		{"a failover, and an edit before the lost cluster is back", "Failover: Failed over; Edit: Applied", func(j *job) {
			j.movesSouth(move.Rescue)
			j.edit("spec.sql").does(checks, takesOver)
		}},
		{"much happens unheard", "Unseen: Not known; Failure: Recovered", func(j *job) {
			j.isCutOff = true
			j.does(strings.Repeat(crashes+" ", 30), recovers).hear()
		}},
		{"the job is older than the hub's log", "Create: Saved; Edit: Saved; Failure: Recovered", func(j *job) {
			j.edit("spec.sql").does(checks, takesOver)
			j.facts.Log, j.status.Transitions = timeline.Log{}, j.status.Transitions[len(j.status.Transitions)-1:]
			j.hear()
			j.does(crashes, recovers)
		}},
	} {
		for _, hasOlderAgent := range []bool{false, true} {
			j := newJob(hasOlderAgent)
			c.play(j)
			if got := j.lines(); got != c.want {
				t.Errorf("%s, older agent %t:\n got %s\nwant %s", c.name, hasOlderAgent, got, c.want)
			}
			if j.status.RecordedGeneration > j.facts.Log.Generation {
				continue
			}
			if again := j.facts.Log.With(j.cluster, j.status, j.now.Add(time.Hour)); !reflect.DeepEqual(again, j.facts.Log) {
				t.Errorf("%s: the same status changes the log again", c.name)
			}
		}
	}
}

func TestARollbackAndANewSecretAreCalledSo(t *testing.T) {
	entries := timeline.Entries(timeline.Facts{Versions: []timeline.Version{
		{Generation: 2, Fields: []string{flink.SecretVersionField("kafka")}}, {Generation: 3, Fields: []string{"spec.jar.sha256"}, RollbackTo: 1},
	}})
	if got := entries[1].Headline + " " + entries[0].Headline; got != "Changed the secret kafka. Rolled back to generation 1." {
		t.Error(got)
	}
}

func TestAVersionIsRefusedUntilItRuns(t *testing.T) {
	j := newJob(false)
	j.edit("spec.sql").does(checks, isRefused)
	j.edit("spec.sql").does(checks, takesOver, crashes, rollsBack)
	j.edit("spec.sql").does(checks, takesOver)
	j.status.RecordedRestart++
	j.does(isRestarted, isRefused)
	j.edit("spec.sql").does(checks, isRefused)
	j.status.RecordedRestart++
	j.does(isRestarted, takesOver)
	for generation, want := range map[int32]timeline.Outcome{1: "", 2: timeline.Refused, 3: timeline.RolledBack, 4: "", 5: ""} {
		if got := j.facts.Log.RefusalOf(generation, j.facts.Job); got != want {
			t.Errorf("generation %d is %q, want %q", generation, got, want)
		}
	}
}

func TestAFailoverSaysWhoAskedAndThatRowsRepeat(t *testing.T) {
	j := newJob(false)
	j.movesSouth(move.Rescue)
	e := timeline.Entries(j.facts)[0]
	const want = "Failover from north to south. The job continued from a snapshot, and read the rows after it again."
	if e.Headline != want || e.By != "bob" || e.Tone != timeline.Warning || len(e.Steps) != 3 {
		t.Errorf("got %+v", e)
	}
}

func TestACauseBelongsToTheEpisodeOfItsFailure(t *testing.T) {
	j := newJob(false)
	failedAt := j.wait(time.Minute).now
	j.does(crashes, recovers).edit("spec.sql").does(checks, takesOver)
	cause := flink.Quote{Exception: "a.BadException"}
	j.facts.Log = j.facts.Log.WithCauses([]flink.FailureGroup{{Run: flink.Run{Term: 1}, Last: failedAt, Cause: cause}})
	for _, e := range timeline.Entries(j.facts) {
		if (e.Cause == cause) != (e.Kind == timeline.Failure) {
			t.Errorf("%s has the cause %v", e.Kind, e.Cause)
		}
	}
}

func TestAWeekOfFailuresLeavesEarlierEntriesAndStaysSmall(t *testing.T) {
	j := newJob(false)
	j.status.RecordedRestart++
	j.does(isRestarted, takesOver)
	for range 7 * 24 * 4 {
		j.wait(15*time.Minute).does(crashes, recovers)
	}
	raw, err := json.Marshal(j.facts.Log)
	if err != nil || len(raw) > 48<<10 {
		t.Errorf("%d bytes: %v", len(raw), err)
	}
	entries := timeline.Entries(j.facts)
	if !strings.HasPrefix(j.lines(), "Restart: Restarted; Failure") || !strings.Contains(entries[97].Headline, "failed and recovered 575 times") {
		t.Errorf("%d entries, the oldest: %+v", len(entries), entries[len(entries)-3:])
	}
}
