package cli

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	reports "github.com/waterwheel-io/waterwheel/flink/report"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

const (
	untilFinished  = "finished"
	finishedWithin = 24 * time.Hour
)

// cannotFinish says why a job will not finish unless a person acts; nil: it may yet.
func cannotFinish(j *flinkv1.Job) *string {
	if why := unsettled(j); why != nil {
		return why
	}
	if s := summaryOf(j); s.GetCurrent() && s.GetReason() == reports.Failing && s.GetSeverity() == reports.Critical {
		return new(fmt.Sprintf("job/%s keeps failing: %s", j.GetMetadata().GetName(), sentence(j.GetStatus())))
	}
	return nil
}

// finishes is met when the run that a restart has asked for reaches the end of its input.
func finishes(restarted *flinkv1.Job) goal {
	asked := restarted.GetMetadata()
	isOwnRun := func(j *flinkv1.Job) bool {
		m := j.GetMetadata()
		return m.GetUid() == asked.GetUid() && m.GetRestart() == asked.GetRestart()
	}
	return goal{
		text: "to finish",
		met: func(j *flinkv1.Job) bool {
			return isOwnRun(j) && summaryOf(j).GetUpToDate() && j.GetStatus().GetState() == string(flink.Finished)
		},
		lost: func(j *flinkv1.Job) *string {
			switch {
			case !isOwnRun(j):
				return new(fmt.Sprintf("job/%s was restarted again, so it is not known how this run has ended", asked.GetName()))
			case summaryOf(j).GetSuspended():
				return new(fmt.Sprintf("job/%s is suspended, so it does not finish: run `waterwheel resume %[1]s`", asked.GetName()))
			}
			return cannotFinish(j)
		},
	}
}

// followRestart waits for a job that was restarted: until it is up to date, or until it has finished.
func (h *hub) followRestart(cmd *cobra.Command, j *flinkv1.Job, opened []string, until string, timeout time.Duration) error {
	name := j.GetMetadata().GetName()
	if until == "" {
		if err := h.concludeRequests(cmd, j, opened, h.arrives(cmd, j, timeout)); err != nil {
			return err
		}
		say(cmd, "job/%s is up to date", name)
		if wire.SpecFromProto(j.GetSpec()).IsBatch() {
			cmd.PrintErrln("It is a batch job, which can still fail. To wait for its end, use --until finished.")
		}
		return nil
	}
	if !cmd.Flags().Changed("timeout") {
		timeout = finishedWithin
	}
	cmd.PrintErrf("Waiting until job/%s has finished\n", name)
	ended := h.reaches(cmd, j, func(int32) goal { return finishes(j) }, timeout)
	if err := h.concludeRequests(cmd, j, opened, ended); err != nil {
		return err
	}
	say(cmd, "job/%s has finished", name)
	return nil
}
