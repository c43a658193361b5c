package failures_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/failures"
)

var (
	began = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	run   = failures.Run{Run: flink.Run{UID: "u", Term: 1, Run: 1}, Generation: 3}
)

func second(n int) time.Time { return began.Add(time.Duration(n) * time.Second) }

func thrown(at int, text, site string) *flink.Cause {
	c := &flink.Cause{Class: "a.BadException", Message: text, At: second(at)}
	if site != "" {
		c.Stack = "a.BadException: " + text + "\n\tat a." + site + ".map(Job.java:1)"
	}
	return c
}

func job(state string, restarts int32, cause *flink.Cause) flink.RunObserved {
	return flink.RunObserved{REST: flink.REST{Job: &flink.JobObserved{State: state, Restarts: restarts, Cause: cause}}}
}

func restarting(cause *flink.Cause) flink.RunObserved { return job(flink.JobRestarting, 0, cause) }

func taskManagers(all ...flink.Process) flink.RunObserved {
	return flink.RunObserved{TaskManagers: all}
}

// observe shows each observation twice, and passes the log through the job's record in between.
func observe(t *testing.T, r failures.Run, all ...flink.RunObserved) flink.FailureLog {
	t.Helper()
	var log flink.FailureLog
	for i, observed := range all {
		observed.Run = r.Run
		seen := flink.Observed{At: second(100 + i), Runs: []flink.RunObserved{observed}}
		raw, err := json.Marshal(failures.CountObserved(log, []failures.Run{r}, seen))
		if log = (flink.FailureLog{}); err != nil || json.Unmarshal(raw, &log) != nil {
			t.Fatal(err, string(raw))
		}
		if again := failures.CountObserved(log, []failures.Run{r}, seen); !reflect.DeepEqual(again, log) {
			t.Fatalf("observation %d changed the log twice:\n%+v\n%+v", i, log, again)
		}
	}
	return log
}

func summary(groups []flink.FailureGroup) string {
	var lines []string
	for _, g := range groups {
		line := fmt.Sprintf("%s %d", g.Origin, g.Count)
		if g.AtLeast {
			line += "+"
		}
		lines = append(lines, strings.Join(strings.Fields(line+" "+g.Cause.Exception+" "+g.Cause.Text), " "))
	}
	return strings.Join(lines, "; ")
}

func TestEachFailureCountsOnceInTheGroupOfItsCause(t *testing.T) {
	result := &flink.Cause{Class: "a.BadException", Message: "x"}
	exited := flink.Process{ID: "tm-1", State: flink.ProcessExited, ExitCode: 1, Reason: "java.lang.OutOfMemoryError: Metaspace"}
	shared := func(r flink.RunObserved) flink.RunObserved {
		r.Shared = &flink.Sharing{}
		return r
	}
	for name, c := range map[string]struct {
		seen []flink.RunObserved
		want string
	}{
		"healthy":                  {[]flink.RunObserved{job(flink.JobRunning, 0, nil)}, ""},
		"other records, one place": {[]flink.RunObserved{restarting(thrown(1, "ann", "A")), restarting(thrown(2, "bob", "A"))}, "Task 2 a.BadException bob"},
		"one text, other places":   {[]flink.RunObserved{restarting(thrown(1, "x", "A")), restarting(thrown(2, "x", "B"))}, "Task 1 a.BadException x; Task 1 a.BadException x"},
		"generated classes":        {[]flink.RunObserved{restarting(thrown(1, "x", "Calc$1")), restarting(thrown(2, "x", "Calc$25"))}, "Task 2 a.BadException x"},
		"other numbers":            {[]flink.RunObserved{restarting(thrown(1, "row 7", "")), restarting(thrown(2, "row 81", ""))}, "Task 2 a.BadException row 81"},
		"restarts between looks":   {[]flink.RunObserved{restarting(thrown(1, "x", "")), job(flink.JobRunning, 9, thrown(50, "x", ""))}, "Task 2+ a.BadException x"},
		"failing, failed, archived": {
			[]flink.RunObserved{job(flink.JobFailing, 0, thrown(1, "x", "")), job(flink.JobFailed, 0, result), job(flink.JobFailed, 0, thrown(1, "x", ""))},
			"Task 1 a.BadException x",
		},
		"restarted, then failed": {[]flink.RunObserved{restarting(thrown(1, "x", "")), job(flink.JobFailed, 0, result)}, "Task 2 a.BadException x"},
		"the fence":              {[]flink.RunObserved{job(flink.JobFailed, 0, &flink.Cause{Class: flink.FencedClass})}, ""},
		"main() after its job":   {[]flink.RunObserved{{REST: flink.REST{Program: &flink.Main{Main: flink.MainFailed, Cause: result}}}}, "Program 1 a.BadException x"},
		"a crash on a host":      {[]flink.RunObserved{taskManagers(exited), taskManagers(exited, flink.Process{ID: "tm-2"})}, "TaskManager 1 java.lang.OutOfMemoryError Metaspace"},
		"crashes in a pod": {
			[]flink.RunObserved{{JobManager: flink.Process{Ended: true}}, {JobManager: flink.Process{Restarts: 1}}, {JobManager: flink.Process{Restarts: 3}}},
			"JobManager 3",
		},
		"a crash before the job shared its Flink": {[]flink.RunObserved{shared(taskManagers(exited))}, ""},
		"a crash in a shared Flink":               {[]flink.RunObserved{shared(taskManagers()), shared(taskManagers(exited))}, "TaskManager 1 java.lang.OutOfMemoryError Metaspace"},
	} {
		if got := summary(observe(t, run, c.seen...).Groups); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	ended := run
	ended.Ended = true
	if log := observe(t, ended, taskManagers(exited)); !reflect.DeepEqual(log, flink.FailureLog{}) {
		t.Errorf("a process of a run that was stopped counts: %+v", log)
	}
}

func TestAGroupHasItsFirstAndLastTime(t *testing.T) {
	g := observe(t, run, restarting(thrown(1, "x", "A")), restarting(thrown(2, "x", "B")), restarting(thrown(3, "x", "A"))).Groups[0]
	if g.ID != 1 || g.First != second(1) || g.Last != second(3) || g.Run != run.Run || g.Generation != 3 {
		t.Errorf("got %+v", g)
	}
}

func TestARecordStaysSmall(t *testing.T) {
	var log flink.FailureLog
	var stacks failures.Stacks
	var archive failures.Archive
	for i := range 100 {
		long := strings.Repeat("x", 1000+i)
		cause := flink.Cause{Class: "a.E" + strings.Repeat("x", i), Message: long, Task: long, By: flink.ByJob, Stack: strings.Repeat(long, 9)}
		log, stacks = failures.Split(failures.CountFailedStart(log, run, cause, second(i)), stacks)
		archive, _ = archive.With("north", stacks.Into(log))
	}
	raw, err := json.Marshal(log)
	if err != nil || len(raw) > 8<<10 || len(log.Groups) != flink.MaxFailureGroups || len(stacks) != flink.MaxFailureGroups {
		t.Errorf("%d bytes, %d groups, %d stack traces: %v", len(raw), len(log.Groups), len(stacks), err)
	}
	kept := archive.ByCause()
	if len(kept) != 12 || !archive.More || kept[0].ID != 100 || len(kept[11].Stack) != flink.MaxStack {
		t.Errorf("the hub keeps %d groups, more: %t, the newest is %d", len(kept), archive.More, kept[0].ID)
	}
}

func TestTheHubJoinsTheLogsOfClusters(t *testing.T) {
	north := observe(t, run, restarting(thrown(1, "x", "A")), restarting(thrown(2, "x", "A")))
	south := observe(t, run, restarting(thrown(3, "x", "A")))
	restarted, _ := failures.Split(north, nil)

	archive, failed := failures.Archive{}.With("north", north)
	archive, _ = archive.With("south", south)
	archive, failedAgain := archive.With("north", restarted)
	got := archive.ByCause()
	if summary(got) != "Task 3 a.BadException x" || got[0].First != second(1) || got[0].Last != second(3) || archive.More {
		t.Errorf("got %+v", archive)
	}
	if len(failed) != 1 || len(failedAgain) != 0 || archive.Groups[1].Stack == "" {
		t.Errorf("new: %v, then %v; kept: %+v", failed, failedAgain, archive.Groups)
	}

	restarted.Groups[0].Cause.Withheld = true
	if archive, _ = archive.With("north", restarted); archive.Groups[1].Stack != "" {
		t.Error("a stack trace stays though the cluster's owner now withholds it")
	}
}
