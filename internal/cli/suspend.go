package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// stateChange is suspend or resume.
type stateChange struct{ verb, short, state, doing, already string }

var (
	suspension = stateChange{"suspend", "Stop jobs and keep their state", flink.StateSuspended, "suspending", "is already suspended"}
	resumption = stateChange{"resume", "Start suspended jobs again, with their state", flink.StateRunning, "resuming", "is not suspended"}
)

func (a *app) stateCmd(c stateChange) *cobra.Command {
	var s selection
	var dry bool
	var wait rollout
	cmd := &cobra.Command{
		Use: c.verb + " JOB...", Short: c.short,
		Long:    c.short + ".\n\nThis sets spec.state to " + c.state + ". The next apply sets it to what the manifest says.",
		Example: "  waterwheel " + c.verb + " clicks --wait\n  waterwheel " + c.verb + " -l team=ads",
		RunE: func(cmd *cobra.Command, args []string) error {
			names, err := jobArguments(cmd, args, &s)
			if err != nil {
				return err
			}
			return a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
				if len(names) == 0 {
					if names, err = h.namesIn(cmd.Context(), s); err != nil {
						return err
					}
				}
				if dry {
					return h.previewState(cmd, c, names)
				}
				return h.changeState(cmd, c, names, wait)
			})(cmd, args)
		},
	}
	s.labelFlag(cmd, "all jobs")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "change nothing; show what would change, as waterwheel diff does")
	wait.flags(cmd, "each job")
	return cmd
}

func (h *hub) changeState(cmd *cobra.Command, c stateChange, names []string, wait rollout) error {
	var failed refusals
	var changed []*flinkv1.Job
	tryEach(cmd.Context(), h, &failed, names, func(name string) error {
		resp, err := h.setState(cmd.Context(), name, c.state)
		switch {
		case err != nil:
			return err
		case resp.GetResult() == "unchanged":
			say(cmd, "job/%s %s", name, c.already)
		default:
			say(cmd, "job/%s %s", name, c.doing)
			sayNotes(cmd, resp.GetNotes())
		}
		changed = append(changed, resp.GetJob())
		return nil
	})
	tryEach(cmd.Context(), h, &failed, changed, func(j *flinkv1.Job) error { return h.followRollout(cmd, j, wait) })
	return failed.err()
}

func (h *hub) previewState(cmd *cobra.Command, c stateChange, names []string) error {
	var docs []document
	for _, name := range names {
		j, err := h.withState(cmd.Context(), name, c.state)
		if err != nil {
			return err
		}
		docs = append(docs, document{File: c.verb, Value: j})
	}
	return h.previewAll(cmd, docs, checking{}, new(diffReport))
}

// setState suspends or resumes a job. An older hub gets the changed manifest.
func (h *hub) setState(ctx context.Context, name, state string) (*adminv1.ApplyJobResponse, error) {
	var resp interface {
		GetApplied() *adminv1.ApplyJobResponse
	}
	var err error
	if state == flink.StateSuspended {
		resp, err = h.actions.SuspendJob(ctx, adminv1.SuspendJobRequest_builder{Tenant: h.tenant, Name: name}.Build())
	} else {
		resp, err = h.actions.ResumeJob(ctx, adminv1.ResumeJobRequest_builder{Tenant: h.tenant, Name: name}.Build())
	}
	if !unknownCall(err) {
		return resp.GetApplied(), err
	}
	j, err := h.withState(ctx, name, state)
	if err != nil {
		return nil, err
	}
	return h.jobs.ApplyJob(ctx, adminv1.ApplyJobRequest_builder{Job: j}.Build())
}

func (h *hub) withState(ctx context.Context, name, state string) (*flinkv1.Job, error) {
	j, err := h.job(ctx, name)
	if err != nil {
		return nil, err
	}
	j = wire.Declared(j)
	j.GetSpec().SetState(state)
	return j, nil
}
