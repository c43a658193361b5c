package cli

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// rollout says how far a command follows the spec that it applied.
type rollout struct {
	wait, settled bool
	timeout       time.Duration
}

func (r *rollout) flags(cmd *cobra.Command, jobs string) {
	cmd.Flags().BoolVar(&r.wait, "wait", false, "wait until "+jobs+" is Ready (or Suspended, or Finished)")
	cmd.Flags().BoolVar(&r.settled, "settled", false, "like --wait, and then wait until the version has run for spec.settle without failing")
	cmd.Flags().DurationVar(&r.timeout, "timeout", 5*time.Minute, "how long to wait for "+jobs+"; --settled adds spec.settle and a checkpoint interval to the default")
}

// followRollout waits for a job that was applied as far as r says, and prints the result. opened are the command's requests.
func (h *hub) followRollout(cmd *cobra.Command, j *flinkv1.Job, r rollout, opened ...string) (err error) {
	done := "is up to date"
	switch {
	case r.settled:
		done, err = "has settled", h.reaches(cmd, j, hasSettled, settleTimeout(cmd, j, r.timeout))
	case r.wait:
		err = h.arrives(cmd, j, r.timeout)
	default:
		return nil
	}
	if err = h.concludeRequests(cmd, j, opened, err); err == nil {
		say(cmd, "job/%s %s", j.GetMetadata().GetName(), done)
		h.tellOfReplay(cmd, j)
	}
	return err
}

// tellOfReplay says if the tables of a job that is up to date are not right yet. The note does not fail the command.
func (h *hub) tellOfReplay(cmd *cobra.Command, applied *flinkv1.Job) {
	if applied.GetSpec().GetSql() == "" {
		return
	}
	at := *h
	at.tenant = applied.GetMetadata().GetTenant()
	j, err := at.job(cmd.Context(), applied.GetMetadata().GetName())
	if r := wire.ReplayFromProto(j.GetStatus().GetReplay()); err == nil && (r.FromNowOn != "" || r.Progress.UnderWay()) {
		for line := range strings.SplitSeq(inBlocks(j), "\n") {
			say(cmd, "%s", line)
		}
	}
}

// arrives waits until a job is as it was applied.
func (h *hub) arrives(cmd *cobra.Command, j *flinkv1.Job, timeout time.Duration) error {
	return h.reaches(cmd, j, settled, timeout)
}

// reaches waits until the generation that was applied meets a goal. A job that moves has another generation when it is there.
func (h *hub) reaches(cmd *cobra.Command, j *flinkv1.Job, goalOf func(generation int32) goal, timeout time.Duration) error {
	m, at := j.GetMetadata(), *h
	at.tenant = m.GetTenant()
	generation := m.GetGeneration()
	if moving(j) {
		if err := at.followMove(cmd, m.GetName(), false, timeout); err != nil {
			return err
		}
		generation = 0
	}
	return at.await(cmd.Context(), m.GetName(), goalOf(generation), timeout)
}

// hasSettled is met when a generation counts as good, and lost when it is rolled back. A job that is suspended or has finished
// has nothing more to prove.
func hasSettled(generation int32) goal {
	upToDate := settled(generation)
	return goal{text: goalSettled, lost: upToDate.lost, met: func(j *flinkv1.Job) bool {
		s := j.GetStatus()
		return upToDate.met(j) && (s.GetState() != string(flink.Running) || slices.Contains(s.GetSettledGenerations(), s.GetObservedGeneration()))
	}}
}

const goalSettled = "settled"

// settleTimeout adds to a default timeout the time that a healthy job needs to settle.
func settleTimeout(cmd *cobra.Command, j *flinkv1.Job, timeout time.Duration) time.Duration {
	if cmd.Flags().Changed("timeout") {
		return timeout
	}
	spec := wire.SpecFromProto(j.GetSpec())
	return timeout + spec.SettleTime() + spec.CheckpointInterval()
}
