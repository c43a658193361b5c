package inspect

import (
	"cmp"
	"slices"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/joblog"
)

// maxTaskManagers are read at once, beside the JobManager.
const maxTaskManagers = 8

func only(logs []joblog.Log, fits func(joblog.Log) bool) []joblog.Log {
	return slices.DeleteFunc(slices.Clone(logs), func(l joblog.Log) bool { return !fits(l) })
}

func lives(l joblog.Log) bool { return l.End == nil }

// byEnd puts the process that ended first at the beginning, and those that live at the end.
func byEnd(a, b joblog.Log) int {
	switch {
	case lives(a) && lives(b):
		return cmp.Or(cmp.Compare(a.Run.Term, b.Run.Term), cmp.Compare(a.Run.Run, b.Run.Run))
	case lives(a):
		return 1
	case lives(b):
		return -1
	}
	return a.End.At.Compare(b.End.At)
}

// processes has the last start of each process of a run, the JobManager first. If that run has no log, it takes the newest that has.
func processes(all []joblog.Log, run flink.Run) []joblog.Log {
	if len(all) == 0 {
		return nil
	}
	if !slices.ContainsFunc(all, func(l joblog.Log) bool { return l.Run == run }) {
		run = slices.MaxFunc(all, byEnd).Run
	}
	logs := only(all, func(l joblog.Log) bool { return l.Run == run })
	slices.SortStableFunc(logs, func(a, b joblog.Log) int { return cmp.Or(cmp.Compare(a.TaskManager, b.TaskManager), byEnd(b, a)) })
	return slices.CompactFunc(logs, func(a, b joblog.Log) bool { return a.TaskManager == b.TaskManager })
}

// previous is the process with a number that ended last. Of joblog.All it is the most telling one in the run where a process
// ended last: the last that crashed, or else the JobManager, which logs why a job failed.
func previous(all []joblog.Log, number int) (joblog.Log, bool) {
	ended := only(all, func(l joblog.Log) bool { return !lives(l) && (number == joblog.All || l.TaskManager == number) })
	if len(ended) == 0 {
		return joblog.Log{}, false
	}
	last := slices.MaxFunc(ended, byEnd)
	if number != joblog.All {
		return last, true
	}
	for _, telling := range []func(joblog.Log) bool{
		func(l joblog.Log) bool { return l.End.Crashed },
		func(l joblog.Log) bool { return l.TaskManager == 0 },
	} {
		if found := only(ended, func(l joblog.Log) bool { return l.Run == last.Run && telling(l) }); len(found) > 0 {
			return slices.MaxFunc(found, byEnd), true
		}
	}
	return last, true
}

// ofRun has the logs of one run of a job. For a run without logs of its own, they are those of the Flink that the job shares.
func ofRun(all []joblog.Log, uid, run string) ([]joblog.Log, error) {
	logs := only(all, func(l joblog.Log) bool { return l.Run.UID == uid && l.Run.String() == run })
	if len(logs) == 0 {
		logs = only(all, func(l joblog.Log) bool { return l.Run.UID != uid })
	}
	if len(logs) == 0 {
		return nil, refuse("the log of that run is gone, or is in a cluster that had the job before")
	}
	return logs, nil
}

// choose gives the logs that a query asks for, all of one run, and how many TaskManagers that run has.
func choose(all []joblog.Log, current flink.Run, number int, earlier bool) (logs []joblog.Log, taskManagers int, err error) {
	count := func(logs []joblog.Log) int {
		return len(only(logs, func(l joblog.Log) bool { return l.TaskManager > 0 }))
	}
	if earlier {
		l, ok := previous(all, number)
		if !ok {
			return nil, 0, refuse("no such process of the job has ended, or its log is gone: leave out --previous for those that run")
		}
		return []joblog.Log{l}, count(processes(all, l.Run)), nil
	}
	if logs = processes(all, current); len(logs) == 0 {
		return nil, 0, refuse("the job has no process, and no log of an earlier one is kept: see `waterwheel why JOB`")
	}
	run, taskManagers := logs[0].Run, count(logs)
	if number == joblog.All {
		return logs[:min(len(logs), len(logs)-taskManagers+maxTaskManagers)], taskManagers, nil
	}
	if logs = only(logs, func(l joblog.Log) bool { return l.TaskManager == number }); len(logs) == 0 {
		return nil, 0, refuse("run %s has no %s; its TaskManagers: %d", run, joblog.Log{TaskManager: number}.Process(), taskManagers)
	}
	return logs, taskManagers, nil
}
