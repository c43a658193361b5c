package failover_test

import (
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failover"
)

const (
	second = time.Second
	minute = time.Minute
)

// watched plays one look every 2 s. A letter is the heartbeat that it reads, a capital one repeats the probe, and "!" fails.
func watched(looks string) flink.LifeSign {
	w, now := failover.Watch{}.For("1"), time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	for look := range strings.SplitSeq(looks, "") {
		if now = now.Add(2 * second); look == "!" {
			w = w.For("1").Failed()
			continue
		}
		w = w.For("1").Saw(failover.Look{Beat: look, State: flink.BeatRunning, Echo: look < "a"}, now)
	}
	return w.Sign
}

func TestAWitnessCountsSilenceByItsOwnClock(t *testing.T) {
	for looks, want := range map[string]flink.LifeSign{
		"a":       {},
		"aaaa":    {Watched: 6 * second},
		"aaabb":   {Watched: 2 * second},
		"aaa!":    {Interrupted: true},
		"aaa!aa":  {Watched: 2 * second, Interrupted: true},
		"aaa!bb":  {Watched: 2 * second, Interrupted: true}, // b may be from before the failure
		"aaa!abb": {Watched: 2 * second},
		"abC":     {Storage: flink.StorageSame},
		"abcd":    {Storage: flink.StorageCopy},
		"abcdE":   {Storage: flink.StorageSame},
		"Abcde":   {Storage: flink.StorageSame},
	} {
		if got := watched(looks); got.Watched != want.Watched || got.Age < got.Watched || got.Interrupted != want.Interrupted || got.Storage != want.Storage {
			t.Errorf("%s: %+v, want %+v", looks, got, want)
		}
	}
}

func TestAnotherRequestOrRunVoidsWhatWasSeen(t *testing.T) {
	w := failover.Watch{}.For("1").Saw(failover.Look{Beat: "a", BeatRun: 1, LastRun: 2, State: flink.BeatRunning, Echo: true}, time.Time{}.Add(minute))
	if w.Sign.State != "" {
		t.Errorf("run 2 wrote no heartbeat, and the term is %s", w.Sign.State)
	}
	if got := w.For("2").Sign; got != (flink.LifeSign{Request: "2"}) {
		t.Errorf("the next request begins with %+v", got)
	}
}

func TestDecide(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*failover.Case)
		now  bool
		held string
	}{
		"both are silent":             {func(*failover.Case) {}, true, ""},
		"it stopped for a change":     {func(c *failover.Case) { c.Sign.State = flink.BeatStopped }, true, ""},
		"the agent left later":        {func(c *failover.Case) { c.Away -= second }, false, ""},
		"the job fell silent later":   {func(c *failover.Case) { c.Sign.Age -= second }, false, ""},
		"no witness":                  {func(c *failover.Case) { c.Sign = flink.LifeSign{} }, false, ""},
		"only the storage's clock":    {func(c *failover.Case) { c.Sign.Age, c.Sign.Watched = time.Hour, 20*second }, false, ""},
		"the storage was down":        {func(c *failover.Case) { c.Sign.Interrupted, c.Sign.Age, c.Sign.Watched = true, time.Hour, 7*minute }, false, ""},
		"it was down for another":     {func(c *failover.Case) { c.Troubled, c.Sign.Age, c.Sign.Watched = true, time.Hour, 7*minute }, false, ""},
		"it is back for long":         {func(c *failover.Case) { c.Sign.Interrupted, c.Sign.Age, c.Sign.Watched = true, time.Hour, 8*minute }, true, ""},
		"the agent may restart it":    {func(c *failover.Case) { c.Sign.State, c.Sign.Age = flink.BeatEnded, 7*minute }, false, ""},
		"it was failing":              {func(c *failover.Case) { c.Failing, c.Sign.Age = true, 7*minute }, false, ""},
		"the agent has not done that": {func(c *failover.Case) { c.Sign.State, c.Sign.Age = flink.BeatEnded, 8*minute }, true, ""},
		"no heartbeat":                {func(c *failover.Case) { c.Sign.State = "" }, false, "writes no heartbeat"},
		"finished":                    {func(c *failover.Case) { c.Sign.State = flink.BeatFinished }, false, "has finished"},
		"the witness reads a replica": {func(c *failover.Case) { c.Sign.Storage = flink.StorageCopy }, false, "reads a copy"},
		"a limit that the hub missed": {func(c *failover.Case) { c.Sign.Limited = true }, false, "could not report"},
		"it gave up without TaskManager": {func(c *failover.Case) {
			c.Sign.State, c.Sign.Age, c.Sign.Progress = flink.BeatEnded, minute, unplaced(5*minute)
		}, true, ""},
		"it gave up at once":           {func(c *failover.Case) { c.Sign.State, c.Sign.Progress = flink.BeatEnded, unplaced(10*second) }, false, ""},
		"it gave up before after":      {func(c *failover.Case) { c.After, c.Away, c.Sign.Progress = 10*minute, time.Hour, unplaced(5*minute) }, false, ""},
		"nobody is asked before after": {func(c *failover.Case) { c.Sign.State, c.Away = "", minute }, false, ""},
	} {
		in := failover.Case{After: 2 * minute, Away: 2 * minute}
		in.Sign = flink.LifeSign{Request: "1", State: flink.BeatRunning, Every: 10 * second, Age: 2 * minute, Watched: minute}
		c.edit(&in)
		if now, held := failover.Decide(in); now != c.now || !strings.Contains(held, c.held) || c.held == "" && held != "" {
			t.Errorf("%s: %t, %q; want %t, %q", name, now, held, c.now, c.held)
		}
	}
}

func unplaced(d time.Duration) flink.Progress {
	return flink.Progress{Tasks: flink.TasksUnplaced, TasksFor: d, SinceCheckpoint: d + 20*second, CheckpointEvery: 10 * second}
}

func noCheckpoint(tasks string, d time.Duration) flink.Progress {
	return flink.Progress{Tasks: tasks, SinceCheckpoint: d, CheckpointEvery: 10 * second}
}

func TestDecideWhileTheJobManagerLives(t *testing.T) {
	for name, c := range map[string]struct {
		progress flink.Progress
		edit     func(*flink.LifeSign)
		now      bool
		held     string
	}{
		"no TaskManager":                {progress: unplaced(2 * minute), now: true},
		"not for long enough":           {progress: unplaced(2*minute - second)},
		"the storage fails":             {progress: unplaced(time.Hour), edit: func(s *flink.LifeSign) { s.Interrupted = true }},
		"the probe is not repeated yet": {progress: unplaced(time.Hour), edit: func(s *flink.LifeSign) { s.Storage = "" }},
		"a replica":                     {progress: unplaced(time.Hour), edit: func(s *flink.LifeSign) { s.Storage = flink.StorageCopy }, held: "reads a copy"},
		"the same prefix":               {progress: unplaced(time.Hour), edit: func(s *flink.LifeSign) { s.SamePrefix = true }, held: "lacks the term"},
		"a short restore":               {progress: noCheckpoint(flink.TasksStarting, 2*minute)},
		"a long restore":                {progress: noCheckpoint(flink.TasksStarting, 3*minute), held: "restart or restore"},
		"no checkpoints":                {progress: noCheckpoint(flink.TasksRunning, 3*minute), held: "run there, but complete no checkpoint"},
		"a long interval":               {progress: flink.Progress{Tasks: flink.TasksRunning, SinceCheckpoint: time.Hour, CheckpointEvery: time.Hour}},
		"an older run":                  {},
	} {
		s := flink.LifeSign{Request: "1", State: flink.BeatRunning, Every: 10 * second, Age: second, Storage: flink.StorageSame, Progress: c.progress}
		if c.edit != nil {
			c.edit(&s)
		}
		now, held := failover.Decide(failover.Case{After: 2 * minute, Away: time.Hour, Failing: true, Sign: s})
		if now != c.now || !strings.Contains(held, c.held) || (held == "") != (c.held == "") {
			t.Errorf("%s: %t, %q; want %t, %q", name, now, held, c.now, c.held)
		}
	}
}

func TestTooMany(t *testing.T) {
	const own, with, longAgo = 2 * minute, 4 * minute, time.Hour
	for _, c := range []struct {
		away []time.Duration
		want bool
	}{
		{[]time.Duration{own}, false},
		{[]time.Duration{own, 0}, false},
		{[]time.Duration{own, with, 0}, true},
		{[]time.Duration{own, with, 0, 0}, false},
		{[]time.Duration{own, longAgo, longAgo, 0}, false},
		{[]time.Duration{own, with, longAgo, longAgo, 0}, true},
		{append(make([]time.Duration, 100), own, with, with, with), false},
		{append(make([]time.Duration, 100), own, with, with, with, with), true},
	} {
		if got := failover.TooMany(own, c.away); got != c.want {
			t.Errorf("%v: %t", c.away, got)
		}
	}
}

func TestWords(t *testing.T) {
	for want, s := range map[string]flink.LifeSign{
		"still running, last sign 21s ago":                                                           {State: flink.BeatRunning, Every: 10 * second, Age: 21 * second, Progress: noCheckpoint(flink.TasksRunning, 29*second)},
		"its tasks run, but no checkpoint for 30s, last sign of its JobManager 0s ago":               {State: flink.BeatRunning, Progress: noCheckpoint(flink.TasksRunning, 30*second)},
		"its tasks are starting, no checkpoint for 5s, last sign of its JobManager 0s ago":           {State: flink.BeatRunning, Progress: noCheckpoint(flink.TasksStarting, 5*second)},
		"no TaskManager for 1m0s, last sign of its JobManager 0s ago":                                {State: flink.BeatRunning, Progress: unplaced(minute)},
		"silent for 1s, after 5m0s without a TaskManager":                                            {State: flink.BeatEnded, Age: second, Progress: unplaced(5 * minute)},
		"progress not known (an older agent does not report it), last sign of its JobManager 0s ago": {State: flink.BeatRunning},
		"silent for 22s": {State: flink.BeatRunning, Every: 10 * second, Age: 22 * second},
		"silent for 1s":  {State: flink.BeatStopped, Every: 10 * second, Age: second},
		"silent for 3m0s, after its job failed or was canceled": {State: flink.BeatEnded, Age: 3 * minute},
		"finished 1m0s ago":                          {State: flink.BeatFinished, Age: minute},
		"no sign: its run writes no heartbeat":       {},
		"no sign: the state storage does not answer": {State: flink.BeatRunning, Interrupted: true},
	} {
		if got := failover.Words(s); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestLimitsComeFromTheRunBeforeTheSpec(t *testing.T) {
	fit, stateless := flink.Spec{UpgradeMode: flink.UpgradeSavepoint}, flink.Spec{UpgradeMode: flink.UpgradeStateless}
	for _, c := range []struct {
		spec  flink.Spec
		fence flink.Fence
		want  string
	}{
		{fit, flink.Fence{On: true, SinksChecked: true}, ""},
		{fit, flink.Fence{On: true}, "an older agent did not check"},
		{fit, flink.Fence{On: true, SinksChecked: true, Limits: []flink.Limit{flink.LimitCommitsAtEnd}}, "written twice. Use a source"},
		{fit, flink.Fence{}, "Not known whether the job has a fence"},
		{fit, flink.Fence{On: true, SinksChecked: true, Repeating: []string{"a", "b"}}, "again after a failover: a, b."},
		{fit, flink.Fence{Limits: []flink.Limit{"OfALaterAgent"}}, "this hub does not know"},
		{stateless, flink.Fence{}, "upgradeMode stateless"},
		{stateless, flink.Fence{On: true, SinksChecked: true}, "upgradeMode stateless"},
		{stateless, flink.Fence{Limits: []flink.Limit{flink.LimitNoCheckpoints}}, "without checkpoints"},
	} {
		got := failover.Limits(c.spec, c.fence)
		if len(got) != min(len(c.want), 1) || !strings.Contains(strings.Join(got, ""), c.want) {
			t.Errorf("%s, %+v: %q, want %q", c.spec.UpgradeMode, c.fence, got, c.want)
		}
	}
}
