package cli

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink/move"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (a *app) moveCmd() *cobra.Command {
	var to string
	var cancel, dry, wait bool
	var timeout time.Duration
	cmd := &cobra.Command{
		Use: "move JOB --to CLUSTER", Short: "Move a job to another cluster, with its state", Args: args(1, 1),
		Long: `Move a job to another cluster, with its state.

The other cluster first starts Flink and checks the program and the job's state, while the job keeps running. Then the job stops
with a savepoint and continues from it there. If a step fails, the job stays where it was, or goes back with its state.

Both clusters need access to the same state storage. While a failover is blocked, --to gives it another target.

` + checkHelp,
		Example: "  waterwheel move clicks --to eu-2 --dry-run\n  waterwheel move clicks --to eu-2\n  waterwheel move clicks --cancel",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			switch {
			case err != nil:
				return err
			case cancel == (to != ""), cancel && dry:
				return usagef("use --to CLUSTER or --cancel")
			case dry:
				return h.tryMove(cmd, name, to, timeout)
			}
			resp, err := h.jobs.MoveJob(cmd.Context(), adminv1.MoveJobRequest_builder{Tenant: h.tenant, Name: name, Cluster: to, Cancel: cancel}.Build())
			switch {
			case unknownCall(err):
				return exitf(ExitError, "the hub at %s is too old to move jobs: upgrade it", h.server)
			case err != nil:
				return err
			}
			for _, note := range resp.GetNotes() {
				cmd.PrintErrf("Warning: %s\n", oneLine(note))
			}
			if !wait {
				say(cmd, "job/%s is moving; see waterwheel describe job %[1]s", name)
				return nil
			}
			return h.followMove(cmd, name, cancel, timeout)
		}),
	}
	cmd.Flags().StringVar(&to, "to", "", "cluster to go to")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "only check whether the cluster can run the job, and say what the move would mean")
	cmd.Flags().BoolVar(&cancel, "cancel", false, "stop the move under way; the job stays where it was, or goes back")
	cmd.Flags().BoolVar(&wait, "wait", true, "wait until the job is there, and show each step")
	cmd.Flags().DurationVar(&timeout, "timeout", 20*time.Minute, "how long to wait; the move goes on after that")
	return cmd
}

// steps say what happens in the phases of a move.
var steps = map[move.Phase]string{
	move.Preparing: "TO starts Flink and checks the program and the state", move.Releasing: "FROM stops the job",
	move.Starting: "TO starts the job", move.Tidying: "The job runs in TO; FROM cleans up",
	move.Returning: "TO stops what it began", move.Undoing: "The job stays in FROM; TO cleans up",
}

// quiet is after which time without a step it is said what a move waits for.
const quiet = 20 * time.Second

// followMove says each step of a move, until it is over.
func (h *hub) followMove(cmd *cobra.Command, name string, canceled bool, timeout time.Duration) error {
	var said move.Phase
	var last *flinkv1.Move
	var stays string // not the source after a canceled failover that had reached its target
	told, waits := time.Now(), ""
	over := goal{text: "to be moved", met: func(j *flinkv1.Job) bool {
		last, stays = j.GetStatus().GetMove(), j.GetStatus().GetCluster()
		phase := move.Phase(last.GetPhase())
		if text := steps[phase]; phase != said && text != "" {
			text = strings.NewReplacer("FROM", last.GetFrom(), "TO", last.GetTo()).Replace(text)
			cmd.PrintErrf("%s  %s\n", last.GetSince().AsTime().Local().Format("15:04:05"), oneLine(text))
			told = time.Now()
		}
		if now := oneLine(last.GetMessage()); now != waits && phase == said && time.Since(told) > quiet {
			cmd.PrintErrf("          %s\n", now)
			told, waits = time.Now(), now
		}
		said = phase
		unanswered := phase == move.Undoing && time.Since(told) > quiet // a target that is down never cleans up
		return unanswered || slices.Contains([]move.Phase{move.Moved, move.Failed}, phase)
	}}
	if err := h.await(cmd.Context(), name, over, timeout); err != nil {
		return err
	}
	switch {
	case last.GetPhase() == string(move.Moved):
		moved := "moved"
		if isFailover(last) {
			moved = "failed over"
		}
		say(cmd, "job/%s %s to %s%s", name, moved, last.GetTo(), downFor(last))
		return nil
	case canceled:
		say(cmd, "job/%s stays in %s", name, stays)
		return nil
	}
	return exitf(ExitError, "job/%s stays in %s: %s", name, stays, oneLine(last.GetMessage()))
}
