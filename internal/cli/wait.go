package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"connectrpc.com/connect/v2"
	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/feed"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// goal is what a job is waited for. A status that is not live meets none: what
// was so an hour ago is not known to be so now.
type goal struct {
	text string
	gone bool                         // met when the job is no more
	met  func(j *flinkv1.Job) bool    // nil: never while it is there
	lost func(j *flinkv1.Job) *string // why it will not be met any more; nil: it may yet
}

var jobStates = []string{
	string(flink.Pending), string(flink.Starting), string(flink.Running), string(flink.Suspending), string(flink.Suspended),
	string(flink.Upgrading), string(flink.Failing), string(flink.Failed), string(flink.Finished), string(flink.Deleting), string(flink.Unknown),
}

func deleted() goal { return goal{text: "deleted", gone: true} }

// parseGoal reads condition=Ready, condition=Ready=False, state=Running, settled or deleted.
func parseGoal(s string) (goal, error) {
	what, value, _ := strings.Cut(s, "=")
	switch {
	case s == "deleted":
		return deleted(), nil
	case s == goalSettled:
		return hasSettled(0), nil
	case what == "state":
		if !slices.Contains(jobStates, value) {
			return goal{}, usagef("--for %s: state must be one of %s%s", s, strings.Join(jobStates, " "), flink.Meant(value, jobStates))
		}
		return inState(flink.JobState(value)), nil
	case what == "condition":
		return inCondition(s, value)
	}
	return goal{}, usagef("--for %q: must be condition=CONDITION, state=STATE, settled or deleted", s)
}

func inState(state flink.JobState) goal {
	g := goal{text: "state=" + string(state), met: func(j *flinkv1.Job) bool {
		return current(j) && j.GetStatus().GetState() == string(state)
	}}
	if state == flink.Finished {
		g.lost = cannotFinish
	}
	return g
}

func inCondition(s, value string) (goal, error) {
	types := []string{flink.ConditionReady, flink.ConditionReconciling, flink.ConditionStalled, flink.ConditionHeld}
	statuses := []string{flink.True, flink.False, flink.UnknownStatus}
	typ, status, given := strings.Cut(value, "=")
	if !given {
		status = flink.True
	}
	if !slices.Contains(types, typ) || !slices.Contains(statuses, status) {
		return goal{}, usagef("--for %s: condition must be one of %s, with =True, =False or =Unknown%s", s, strings.Join(types, ", "), flink.Meant(typ, types))
	}
	return goal{text: s, met: func(j *flinkv1.Job) bool {
		if typ == flink.ConditionReady && status == flink.True {
			return isReady(j)
		}
		if typ == flink.ConditionHeld { // of a job that was never held, nobody says that it is not
			return current(j) && (held(j.GetStatus()) != nil) == (status == flink.True)
		}
		return current(j) && condition(j.GetStatus(), typ).GetStatus() == status
	}}, nil
}

// settled is what apply waits for: the spec of a generation is carried out, as far as it goes by itself.
func settled(generation int32) goal {
	return goal{
		text: "to be up to date",
		met:  func(j *flinkv1.Job) bool { return summaryOf(j).GetUpToDate() },
		lost: func(j *flinkv1.Job) *string {
			if now := j.GetMetadata().GetGeneration(); generation > 0 && now > generation {
				return new(fmt.Sprintf("job/%s was changed again: generation %d took the place of %d", j.GetMetadata().GetName(), now, generation))
			}
			return unsettled(j)
		},
	}
}

// unsettled says why the spec of a job that is not settled will not be carried out by itself; nil: it may yet be.
func unsettled(j *flinkv1.Job) *string {
	if !summaryOf(j).GetStuck() {
		return nil
	}
	s, how := j.GetStatus(), "is not up to date"
	if s.GetState() == string(flink.Failed) && s.GetNack().GetClass() != feed.ClassPermanent {
		how = "Failed"
	}
	why := sentence(s)
	if isRefusedByVerdict(s) {
		why = s.GetSummary().GetHeadline() // failWith adds the rest
	}
	return new(fmt.Sprintf("job/%s %s: %s", j.GetMetadata().GetName(), how, why))
}

func (a *app) waitCmd() *cobra.Command {
	var want string
	var timeout time.Duration
	cmd := &cobra.Command{
		Use: "wait job/NAME --for GOAL", Short: "Wait until a job reaches a condition or a state, or is deleted", Args: args(1, 2),
		Example: "  waterwheel wait job/clicks --for condition=Ready --timeout 60s\n  waterwheel wait job/clicks --for state=Suspended",
		RunE: func(cmd *cobra.Command, args []string) error {
			kind, name, err := object(args)
			if err != nil {
				return err
			}
			if kind != "jobs" || name == "" {
				return usagef("usage: waterwheel wait job/NAME --for condition=Ready")
			}
			g, err := parseGoal(want)
			if err != nil {
				return err
			}
			return a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
				if want == goalSettled {
					j, err := h.job(cmd.Context(), name)
					if err != nil {
						return err
					}
					timeout = settleTimeout(cmd, j, timeout)
				}
				if err := h.await(cmd.Context(), name, g, timeout); err != nil {
					return err
				}
				say(cmd, "job/%s %s", name, g.text)
				return nil
			})(cmd, args)
		},
	}
	cmd.Flags().StringVar(&want, "for", "condition=Ready", "condition=Ready|Reconciling|Stalled|Held (also with =False), state=STATE, settled, or deleted")
	cmd.Flags().DurationVar(&timeout, "timeout", time.Minute, "how long to wait")
	return cmd
}

// await looks at a job until a goal is met. A hub that was there and does not
// answer any more is waited for too.
func (h *hub) await(ctx context.Context, name string, g goal, timeout time.Duration) error {
	if timeout <= 0 {
		return usagef("--timeout %s: must be greater than 0", timeout)
	}
	var last *flinkv1.Job
	var failure error
	watched := new(mirror)
	look := func(ctx context.Context) (bool, error) {
		j, err := h.jobIn(ctx, watched, name)
		switch {
		case notFound(err) && g.gone:
			return true, nil
		case err != nil && ctx.Err() == nil && last != nil && passing(err):
			failure = err
			return false, nil
		case err != nil:
			return false, err
		case g.gone && last != nil && j.GetMetadata().GetUid() != last.GetMetadata().GetUid():
			return true, nil // another one has the name by now
		}
		last, failure = j, nil
		if g.met != nil && g.met(j) {
			return true, nil
		}
		if g.lost != nil {
			if why := g.lost(j); why != nil {
				return false, failWith(j, ExitError, *why)
			}
		}
		return false, nil
	}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	done, err := look(limited)
	if !done && err == nil {
		watched = h.mirrorJob(limited, name)
		defer watched.stop()
		err = watched.each(limited, func() (bool, error) { return look(limited) })
	}
	switch {
	case err == nil, ctx.Err() != nil, limited.Err() == nil:
		return err
	case failure != nil:
		return h.explain(ctx, failure)
	case last == nil:
		return h.explain(ctx, err)
	}
	return &exitError{code: ExitTimeout, err: context.DeadlineExceeded, text: fmt.Sprintf("timed out after %s waiting for job/%s %s: it is %s: %s",
		timeout, name, g.text, stateCell(last.GetStatus()).text, orElse(sentence(last.GetStatus()), "no report from its cluster yet"))}
}

// passing reports whether a call that failed may succeed a little later. Of a broken connection Connect's code says
// little: a reset is "canceled" to it.
func passing(err error) bool {
	call, ok := errors.AsType[*connect.Error](err)
	if ok && !isAnswer(call) {
		return !distrust(err) && !signedOut(err)
	}
	return ok && (call.Code() == connect.CodeResourceExhausted || call.Code() == connect.CodeUnavailable || call.Code() == connect.CodeDeadlineExceeded)
}
