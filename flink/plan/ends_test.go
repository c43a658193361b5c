package plan_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/config"
	"github.com/waterwheel-io/waterwheel/flink/plan"
)

func TestAnEndNobodySawNamesNoExitCode(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	for code, want := range map[int]string{
		-1:  "its JobManager ended, and its exit code is not known",
		137: "its JobManager ended with exit code 137",
	} {
		run := flink.Run{UID: worldUID, Term: 1, Run: 1}
		m := plan.Memory{Term: 1, LastRun: 1, Current: &plan.RunRecord{Run: run, Phase: plan.PhaseProven, PhaseSince: now}}
		seen := flink.Observed{At: now, Runs: []flink.RunObserved{{
			Run: run, JobManager: flink.Process{State: flink.ProcessExited, ExitCode: code},
		}}}
		p := plan.Next(flink.Order{UID: worldUID, Tenant: worldTenant, Term: 1}, seen, m, now)
		if !strings.Contains(p.Status.Message, "(lost: "+want+")") {
			t.Errorf("exit %d: %s", code, p.Status.Message)
		}
	}
}

func TestALostTaskManagersOwnWordsAreTold(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	run := flink.Run{UID: worldUID, Term: 1, Run: 1}
	m := plan.Memory{Term: 1, LastRun: 1, Current: &plan.RunRecord{Run: run, Phase: plan.PhaseProven, PhaseSince: now}}
	const memory = "ended with exit code 255: java.lang.OutOfMemoryError: Java heap space"
	for id, told := range map[string]bool{"tm-1-3": true, "tm-1-1": false} {
		seen := flink.Observed{At: now, Runs: []flink.RunObserved{{
			Run: run, JobManager: flink.Process{State: flink.ProcessRunning},
			TaskManagers: []flink.Process{
				{State: flink.ProcessExited, ID: id, ExitCode: 255, Reason: "java.lang.OutOfMemoryError: Java heap space"},
				{State: flink.ProcessRunning, ID: "tm-1-4"},
			},
			REST: flink.REST{Asked: true, Reachable: true, JobsListed: true, Job: &flink.JobObserved{
				ID: run.JobID(), State: flink.JobRestarting, TasksTotal: 2,
				Cause: &flink.Cause{Message: "TaskManager with id tm-1-3 is no longer reachable."},
			}},
		}}}
		order := flink.Order{UID: worldUID, Tenant: worldTenant, Term: 1, Spec: m.Current.Spec}
		p := plan.Next(order, seen, m, now)
		if p.Situation != plan.TasksNotRunning || strings.Contains(p.Status.Message, memory) != told {
			t.Errorf("%s: %s: %s", id, p.Situation, p.Status.Message)
		}
	}
}

func TestAJobThatRunsAgainSaysWhatItCameThrough(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	run := flink.Run{UID: worldUID, Term: 1, Run: 1}
	spec := flink.Default(flink.Spec{})
	m := plan.Memory{Term: 1, LastRun: 1, Current: &plan.RunRecord{Run: run, Spec: spec, Phase: plan.PhaseProven, PhaseSince: now.Add(-time.Hour)}}
	const killed = "exited with code 137 (OOMKilled)"
	for name, c := range map[string]struct {
		restarts int32
		cause    *flink.Cause
		tm       flink.Process
		want     string
		not      string
	}{
		"it never failed": {0, nil, flink.Process{}, "Running since", ";"},
		"some minutes ago": {
			37, &flink.Cause{Class: "com.example.Bug", Message: "no", At: now.Add(-4 * time.Minute)},
			flink.Process{},
			"restarted its tasks 37 times, the last time at 11:56:00Z: com.example.Bug: no", killed,
		},
		"long ago": {37, &flink.Cause{Message: "no", At: now.Add(-time.Hour)}, flink.Process{}, "Running since", "restarted"},
		"its TaskManager was killed in place": {
			1, &flink.Cause{Message: "TaskManager with id tm-a is no longer reachable.", At: now.Add(-time.Minute)},
			flink.Process{ID: "tm-a", Restarts: 1, Reason: killed},
			"reachable.; it " + killed, "started again",
		},
		"and Flink does not say which": {0, nil, flink.Process{ID: "tm-a", Restarts: 2, Reason: killed, StartedAt: now.Add(-time.Minute)}, "tm-a was restarted twice, the last time at 11:59:00Z: it " + killed, "Flink restarted"},
	} {
		c.tm.State = flink.ProcessRunning
		seen := flink.Observed{At: now, Runs: []flink.RunObserved{{
			Run: run, JobManager: flink.Process{State: flink.ProcessRunning}, TaskManagers: []flink.Process{c.tm},
			REST: flink.REST{Asked: true, Reachable: true, JobsListed: true, TaskManagers: 1, Job: &flink.JobObserved{
				ID: run.JobID(), State: flink.JobRunning, TasksTotal: 1, TasksRunning: 1, Restarts: c.restarts, Cause: c.cause,
			}},
		}}}
		p := plan.Next(flink.Order{UID: worldUID, Tenant: worldTenant, Term: 1, Spec: spec}, seen, m, now)
		if msg := p.Status.Message; p.Situation != plan.InSync || !strings.Contains(msg, c.want) || strings.Contains(msg, c.not) {
			t.Errorf("%s: %s: %s", name, p.Situation, msg)
		}
	}
}

func TestARunWhoseTaskManagersHangIsOver(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		down       time.Duration // since when the tasks do not run
		age        time.Duration // of the TaskManager's process
		registered int32
		deleted    bool
		over       bool
	}{
		"hung":                {2 * time.Minute, time.Hour, 0, false, true},
		"not yet so long":     {119 * time.Second, time.Hour, 0, false, false},
		"replaced just now":   {2 * time.Minute, time.Minute, 0, false, false},
		"registered":          {2 * time.Minute, time.Hour, 1, false, false},
		"asked for savepoint": {2 * time.Minute, time.Hour, 0, true, false},
	} {
		run := flink.Run{UID: worldUID, Term: 1, Run: 1}
		m := plan.Memory{Term: 1, LastRun: 1, Current: &plan.RunRecord{
			Run: run, Phase: plan.PhaseProven, PhaseSince: now.Add(-time.Hour), NotRunning: now.Add(-c.down),
		}}
		seen := flink.Observed{At: now, Runs: []flink.RunObserved{{
			Run: run, JobManager: flink.Process{State: flink.ProcessRunning},
			TaskManagers: []flink.Process{{State: flink.ProcessRunning, ID: "tm-1-1", StartedAt: now.Add(-c.age)}},
			REST: flink.REST{Asked: true, Reachable: true, JobsListed: true, TaskManagers: c.registered, Job: &flink.JobObserved{
				ID: run.JobID(), State: flink.JobCreated,
			}},
		}}}
		p := plan.Next(flink.Order{UID: worldUID, Tenant: worldTenant, Term: 1, Deleted: c.deleted}, seen, m, now)
		if e := p.Memory.Current.End; (e != nil && e.Kind == plan.EndLost) != c.over {
			t.Errorf("%s: over is %v, want %v: %s: %s", name, e != nil, c.over, p.Situation, p.Status.Message)
		}
	}
}

func TestAJobStoppedBySomebodyElseGoesOnFromThatSavepointWhenAsked(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	run := flink.Run{UID: worldUID, Term: 1, Run: 1}
	spec := flink.Default(flink.Spec{UpgradeMode: flink.UpgradeSavepoint})
	order := flink.Order{UID: worldUID, Tenant: worldTenant, Term: 1, Spec: spec}
	for kind, want := range map[string]string{flink.KindSavepoint: "file:/s/theirs", flink.KindCheckpoint: ""} {
		m := plan.Memory{
			Term: 1, LastRun: 1, HadSnapshot: true,
			Current: &plan.RunRecord{Run: run, Spec: spec, Phase: plan.PhaseProven, PhaseSince: now},
		}
		alive := flink.RunObserved{
			Run: run, JobManager: flink.Process{State: flink.ProcessRunning},
			REST: flink.REST{Asked: true, Reachable: true, JobsListed: true, Job: &flink.JobObserved{
				ID: run.JobID(), State: flink.JobFinished,
				Latest: flink.Snapshot{Path: "file:/s/theirs", Kind: kind, ID: 7, CompletedAt: now},
			}},
		}
		unread := alive // the first look finds it over, and is not told its checkpoints
		unread.REST.Job = &flink.JobObserved{ID: run.JobID(), State: flink.JobFinished, Unread: true}
		m = plan.Next(order, flink.Observed{At: now, Runs: []flink.RunObserved{unread}}, m, now).Memory
		now := now.Add(config.AnswersFor)
		m = plan.Next(order, flink.Observed{At: now, Runs: []flink.RunObserved{alive}}, m, now).Memory
		p := plan.Next(order, flink.Observed{At: now}, m, now)
		if p.Situation != plan.JobFinished || strings.Contains(p.Status.Message, "snapshot theirs") != (want != "") {
			t.Errorf("%s: %s: %s", kind, p.Situation, p.Status.Message)
		}
		again := order
		again.Restart++
		p = plan.Next(again, flink.Observed{At: now}, p.Memory, now)
		if got := p.Memory.Current; want != "" && got.Intended != want || want == "" && p.Situation != plan.JobFinished {
			t.Errorf("%s: restarted from %q: %s: %s", kind, got.Intended, p.Situation, p.Status.Message)
		}
	}
}

// TestTheLastCheckpointCounts: a JobManager tells that a job is over, and for a moment still what it said of its checkpoints before.
func TestTheLastCheckpointCounts(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	run := flink.Run{UID: worldUID, Term: 1, Run: 1}
	spec := flink.Default(flink.Spec{UpgradeMode: flink.UpgradeLastState})
	checkpoint := func(id int64) flink.Snapshot {
		return flink.Snapshot{Path: fmt.Sprintf("file:/s/%s/chk-%d", run.JobID(), id), Kind: flink.KindCheckpoint, ID: id}
	}
	for state, kind := range map[string]plan.EndKind{flink.JobCanceled: plan.EndCanceled, flink.JobFailed: plan.EndFailed} {
		m := plan.Memory{Term: 1, LastRun: 1, HadSnapshot: true, Snapshot: checkpoint(197), Current: &plan.RunRecord{
			Run: run, Spec: spec, Phase: plan.PhaseProven, PhaseSince: now.Add(-time.Hour), Checkpoint: checkpoint(197),
			CancelSince: now.Add(-time.Second),
		}}
		look := func(now time.Time, told int64) plan.Plan {
			return plan.Next(flink.Order{UID: worldUID, Tenant: worldTenant, Term: 1, Spec: spec}, flink.Observed{At: now, Runs: []flink.RunObserved{{
				Run: run, JobManager: flink.Process{State: flink.ProcessRunning},
				REST: flink.REST{Asked: true, Reachable: true, JobsListed: true, Job: &flink.JobObserved{
					ID: run.JobID(), State: state, Latest: checkpoint(told), StartTime: now.Add(-time.Hour),
				}},
			}}}, m, now)
		}
		p := look(now, 197)
		if p.Memory.Current.End != nil || !p.RequeueAt.Equal(now.Add(config.AnswersFor)) {
			t.Errorf("%s: an answer from before its end is taken for the last: %s: %s, again at %s", state, p.Situation, p.Status.Message, p.RequeueAt)
		}
		m = p.Memory
		p = look(p.RequeueAt, 198)
		if c := p.Memory.Current; c.End == nil || c.End.Kind != kind || p.Memory.Snapshot.Path != checkpoint(198).Path {
			t.Errorf("%s: it goes on from %s: %s: %s", state, p.Memory.Snapshot.Path, p.Situation, p.Status.Message)
		}
	}
}

// TestAStopWhoseTasksAreGoneIsNotWaitedFor is what Flink 1.20 does when the TaskManagers die during a stop with
// savepoint: the job stays RUNNING with no task, and its savepoint in progress.
func TestAStopWhoseTasksAreGoneIsNotWaitedFor(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	run := flink.Run{UID: worldUID, Term: 1, Run: 1}
	for name, c := range map[string]struct {
		down    time.Duration // since when not all tasks run
		running int32
		state   string
		deleted bool
		cancels bool
	}{
		"no task is left":            {20 * time.Second, 0, flink.JobRunning, false, true},
		"not yet so long":            {19 * time.Second, 0, flink.JobRunning, false, false},
		"some finish later":          {time.Minute, 1, flink.JobRunning, false, false},
		"stopped, its path to come":  {time.Minute, 0, flink.JobFinished, false, false},
		"a savepoint is insisted on": {time.Minute, 0, flink.JobRunning, true, false},
	} {
		m := plan.Memory{Term: 1, LastRun: 1, Current: &plan.RunRecord{
			Run: run, Phase: plan.PhaseProven, PhaseSince: now.Add(-time.Hour), Seen: true, NotRunning: now.Add(-c.down),
			StopTrigger: "t", StopDir: "file:/s/sp", StopSince: now.Add(-time.Minute),
		}}
		seen := flink.Observed{At: now, Runs: []flink.RunObserved{{
			Run: run, JobManager: flink.Process{State: flink.ProcessRunning},
			REST: flink.REST{
				Asked: true, Reachable: true, JobsListed: true, Trigger: &flink.Trigger{ID: "t"},
				Job: &flink.JobObserved{ID: run.JobID(), State: c.state, TasksRunning: c.running, TasksTotal: 3},
			},
		}}}
		order := flink.Order{UID: worldUID, Tenant: worldTenant, Term: 1, Generation: 2, Deleted: c.deleted, Policy: flink.DeleteSavepoint}
		p := plan.Next(order, seen, m, now)
		if _, ok := p.Action.(plan.CancelJob); ok != c.cancels {
			t.Errorf("%s: cancels %v, want %v: %s: %s", name, ok, c.cancels, p.Situation, p.Status.Message)
		}
		if (p.Situation == plan.DeleteBlocked) != c.deleted {
			t.Errorf("%s: %s: %s", name, p.Situation, p.Status.Message)
		}
		if p.Memory.Current.StopDir == "" {
			t.Errorf("%s: the directory of the stop is forgotten, and with it a savepoint that was completed", name)
		}
	}
}

// TestASecondExecuteIsHeardOfAfterTheFirst is a main() that is slow: its first job is there before it is refused.
func TestASecondExecuteIsHeardOfAfterTheFirst(t *testing.T) {
	now := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	run := flink.Run{UID: worldUID, Term: 1, Run: 1}
	m := plan.Memory{Term: 1, LastRun: 1, Current: &plan.RunRecord{Run: run, Phase: plan.PhaseSubmitted, PhaseSince: now.Add(-3 * time.Minute), AtWork: now.Add(-3 * time.Minute)}}
	order := flink.Order{UID: worldUID, Tenant: worldTenant, Term: 1}
	for started, asks := range map[time.Duration]bool{time.Second: true, time.Minute: false} { // it may as well go on for ever
		seen := flink.Observed{At: now, Runs: []flink.RunObserved{{
			Run: run, JobManager: flink.Process{State: flink.ProcessRunning}, TaskManagers: []flink.Process{{State: flink.ProcessRunning}},
			REST: flink.REST{Asked: true, Reachable: true, JobsListed: true, TaskManagers: 1, Job: &flink.JobObserved{
				ID: run.JobID(), State: flink.JobRunning, TasksRunning: 1, TasksTotal: 1, StartTime: now.Add(-started),
			}},
		}}}
		p := plan.Next(order, seen, m, now)
		if _, ok := p.Action.(plan.Submit); ok != asks {
			t.Fatalf("%s after its start: %s %v", started, p.Situation, p.Action)
		}
		if !asks {
			continue
		}
		no := &flink.Refusal{Kind: flink.RefusedProgram, Cause: flink.Cause{Message: "Cannot have more than one execute() or executeAsync() call in a single environment."}}
		p = plan.Next(order, seen, plan.Note(p.Memory, p.Action, plan.Outcome{Err: no.Error(), Refusal: no}, now), now)
		if _, ok := p.Action.(plan.CancelJob); !ok || p.Memory.Refused == nil {
			t.Errorf("half a program goes on: %s: %s", p.Situation, p.Status.Message)
		}
	}
}

// An undelete continues from the snapshot of the last report.
func TestAJobThatIsDeletedWhileItsJobManagerIsSilentReportsItsNewestCheckpoint(t *testing.T) {
	s := newScript()
	reported := func() int64 { return s.w.statuses[len(s.w.statuses)-1].Snapshot.ID }
	s.play(t, []string{"order interval=2s", "run 30s", "kill rest", "run 30s"})
	seen := reported()
	s.play(t, []string{"delete cancel", "run 20s"})
	if last := reported(); !s.gone || last <= seen {
		t.Errorf("gone %t, with checkpoint %d; the job has saved for 30s after checkpoint %d", s.gone, last, seen)
	}
}
