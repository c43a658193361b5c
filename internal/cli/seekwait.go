package cli

import (
	"github.com/waterwheel-io/waterwheel/flink"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// tellOutcome reports whether there is no more to wait for. A request stays open if the job fails, since the next one builds on it.
// The first snapshot ends a request, but it can lie before the records to skip, so the wait goes on until one lies behind them.
func (s *seeking) tellOutcome(j *flinkv1.Job, request flink.Intent) (bool, error) {
	st := j.GetStatus()
	isDone := request.Outcome == flink.IntentDone
	isItsRun := st.GetRun() > request.AfterRun && st.GetRecordedRestart() >= request.ID.Restart
	isDown := st.GetState() == string(flink.Failing) || st.GetState() == string(flink.Failed)
	skips := request.Seek.CountSkips() > 0
	if isDone && s.wayBack == "" {
		s.wayBack = st.GetRestored().GetIntended()
	}
	switch {
	case request.HasEnded() && !isDone:
		say(s.cmd, "%s", inBlocks(j))
		return true, exitf(ExitError, "request %s has ended, and the seek is not known to be done", request.ID)
	case isItsRun && isDown && st.GetSummary().GetNeedsPerson():
		return true, s.tellNextFailure(j, request)
	case !isDone, isDown:
		return false, nil
	case st.GetState() == string(flink.Finished): // a batch job saves no snapshot
		say(s.cmd, "job/%s has run with the seek, and has finished", s.name)
	case !skips:
		say(s.cmd, "job/%s has started with the seek, and has saved a snapshot", s.name)
	case st.GetSkipping() == flink.SkipsPassed:
		say(s.cmd, "job/%s has passed what it was to skip, and has saved a snapshot after that", s.name)
	case st.GetSkipping() == "":
		say(s.cmd, "job/%s has started with the seek, and has saved a snapshot. It is not known whether it has passed what it was to skip", s.name)
	case st.GetSummary().GetSuspended():
		return true, exitf(ExitError, "job/%s was suspended before it had passed what it is to skip. It skips that when it is resumed", s.name)
	default:
		return false, nil
	}
	s.sayWayBack(s.wayBack)
	return true, nil
}

func (s *seeking) tellNextFailure(j *flinkv1.Job, request flink.Intent) error {
	for _, line := range causeLines(j.GetStatus()) {
		say(s.cmd, "%s", line)
	}
	if request.Outcome != flink.IntentDone {
		return exitf(ExitError, "job/%s fails again, and request %s stays open: see `waterwheel why %[1]s`", s.name, request.ID)
	}
	s.sayWayBack(s.wayBack)
	return exitf(ExitError, "job/%s has started with the seek, but fails again: see `waterwheel why %[1]s`", s.name)
}
