package cli

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) restartCmd() *cobra.Command {
	var from, until string
	var empty, unsaved, dry, wait bool
	var timeout time.Duration
	cmd := &cobra.Command{
		Use: "restart JOB", Short: "Restart a job with its state, or from a given snapshot", Args: args(1, 1),
		Long: `Restart a job. A running job is stopped with a savepoint and continues from it. A Failed job continues from its newest snapshot.
A Finished job has no state left. Use --empty or --from.

With --from, the job starts once from the checkpoint or savepoint at PATH. Use it when the job waits because its newest
state is unknown or damaged. The job processes everything after that snapshot again. The savepoint of the stopped run is
kept, and "waterwheel describe job" lists it.

With --empty, the job starts without any state, as if it had never run. Use it for a Finished job, or if the state is lost.

With --no-savepoint, the job is canceled and continues from its newest checkpoint. Use it when savepoints fail or take too long.

Each of these three flags opens a request, which counts once and ends if it is refused. "waterwheel why JOB" lists open requests, and
"waterwheel withdraw JOB" ends them. If --wait fails, it withdraws its request; if it only times out, the request stays open.`,
		Example: "  waterwheel restart clicks\n  waterwheel restart clicks --from s3://bucket/state/savepoints/savepoint-1a2b3c\n  waterwheel restart nightly --empty --until finished",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			switch {
			case empty && cmd.Flags().Changed("from"):
				return usagef("use --from or --empty, not both")
			case unsaved && (empty || cmd.Flags().Changed("from")):
				return usagef("use --no-savepoint without --from and --empty")
			case cmd.Flags().Changed("from") && from == "":
				return usagef("--from needs the path of a checkpoint or savepoint")
			case until != "" && until != untilFinished:
				return usagef("--until %q: must be finished", until)
			case (wait || until != "") && timeout <= 0:
				return usagef("--timeout %s: must be greater than 0", timeout)
			case empty:
				from = flink.FromNothing // for an older hub, which would start it from the newest snapshot
			}
			req := adminv1.RestartJobRequest_builder{Tenant: h.tenant, Name: name, From: from, Empty: empty, NoSavepoint: unsaved}.Build()
			if dry {
				return h.previewRestart(cmd, req)
			}
			resp, err := h.jobs.RestartJob(cmd.Context(), req)
			if err != nil {
				return err
			}
			sayRestart(cmd, req, resp)
			if !wait && until == "" {
				return nil
			}
			return h.followRestart(cmd, resp.GetJob(), openedByRestart(resp.GetJob(), req), until, timeout)
		}),
	}
	cmd.Flags().StringVar(&from, "from", "", "path of the checkpoint or savepoint to start from")
	cmd.Flags().BoolVar(&empty, "empty", false, "start without any state; records that a seek has skipped stay skipped")
	cmd.Flags().BoolVar(&unsaved, "no-savepoint", false, "take no savepoint; continue from the newest checkpoint")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "change nothing; show what the restart would do")
	cmd.Flags().BoolVar(&wait, "wait", false, "wait until the job is Ready again")
	cmd.Flags().StringVar(&until, "until", "", "finished: wait for the end of this run, and fail as soon as it needs a person")
	cmd.Flags().DurationVar(&timeout, "timeout", 5*time.Minute, "how long to wait; with --until, the default is 24h")
	return cmd
}

func sayRestart(cmd *cobra.Command, req *adminv1.RestartJobRequest, resp *adminv1.RestartJobResponse) {
	how := ""
	switch {
	case req.GetEmpty():
		how = " without state"
	case req.GetFrom() != "":
		how = " from " + req.GetFrom()
	case req.GetNoSavepoint() && !wire.NextOf(resp.GetJob()).Naming().IsOpen():
		how = " from its newest checkpoint"
	}
	switch name := req.GetName(); {
	case resp.GetJob().GetSpec().GetState() == flink.StateSuspended:
		say(cmd, "job/%s stays suspended; `waterwheel resume %[1]s` starts it%s", name, how)
	case len(resp.GetNotes()) > 0:
		say(cmd, "job/%s has a request to restart%s", name, how)
	default:
		say(cmd, "job/%s restarting%s", name, how)
	}
	sayNotes(cmd, resp.GetNotes())
	sayNotes(cmd, resp.GetWarnings())
}
