package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"

	"connectrpc.com/connect/v2"
	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/joblog"
	"github.com/waterwheel-io/waterwheel/internal/printable"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

type logsOptions struct {
	follow, previous, jobManager bool
	taskManager, tail            int32
}

func (a *app) logsCmd() *cobra.Command {
	var o logsOptions
	cmd := &cobra.Command{
		Use: "logs JOB", Short: "Print the logs of a job's processes, with the rows of print sinks", Args: args(1, 1),
		Long: `Print the logs of a job's processes, with the rows of print sinks.

Without flags it prints the JobManager and the first 8 TaskManagers, with [jm] or [tm1] before each line.
Secrets are masked. The owner of the job's cluster has to allow it, with inspect.logs of the agent.`,
		Example: `  waterwheel logs clicks -f
  waterwheel logs clicks --taskmanager 1 --tail 20
  waterwheel logs clicks --previous`,
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			req, err := o.request(cmd.Flags().Changed("taskmanager"))
			if err != nil {
				return err
			}
			req.SetTenant(h.tenant)
			req.SetName(name)
			return printLogs(cmd, h, req)
		}),
	}
	f := cmd.Flags()
	f.BoolVarP(&o.follow, "follow", "f", false, "print new lines until the process ends, for at most an hour")
	f.BoolVarP(&o.previous, "previous", "p", false, "print the end of the last process that crashed or was replaced")
	f.BoolVar(&o.jobManager, "jobmanager", false, "only the JobManager")
	f.Int32Var(&o.taskManager, "taskmanager", 0, "only the TaskManager with this `number`, from 1")
	f.Int32Var(&o.tail, "tail", 200, fmt.Sprintf("last `lines` of each process, at most %d", joblog.MaxTail))
	return cmd
}

func (o logsOptions) request(oneTaskManager bool) (*adminv1.StreamLogsRequest, error) {
	req := adminv1.StreamLogsRequest_builder{TaskManager: o.taskManager, Follow: o.follow, Previous: o.previous, TailLines: o.tail}
	switch {
	case oneTaskManager && o.taskManager < 1:
		return nil, usagef("--taskmanager %d: must be the number of a TaskManager, from 1", o.taskManager)
	case oneTaskManager && o.jobManager:
		return nil, usagef("use either --jobmanager or --taskmanager; without both you get all processes")
	case o.tail < 0 || o.tail > joblog.MaxTail:
		return nil, usagef("--tail %d: must be between 0 and %d", o.tail, joblog.MaxTail)
	case o.follow && o.previous:
		return nil, usagef("use either --follow or --previous: the previous process has ended")
	case !oneTaskManager && !o.jobManager:
		req.TaskManager = joblog.All
	}
	if o.tail == 0 {
		req.TailLines = -1
	}
	return req.Build(), nil
}

// printLogs writes lines to standard output, and all else to standard error.
func printLogs(cmd *cobra.Command, h *hub, req *adminv1.StreamLogsRequest) error {
	stream, err := h.inspect.StreamLogs(cmd.Context(), req)
	if err != nil {
		return err
	}
	defer stream.Close()
	out := bufio.NewWriter(cmd.OutOrStdout())
	for begun := false; ; begun = true {
		m, err := stream.Receive()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if call, ok := errors.AsType[*connect.Error](err); ok && begun && !isAnswer(call) && cmd.Context().Err() == nil {
			return exitf(ExitUnreachable, "the connection to the hub at %s has ended (%s): run the command again", h.server, root(err))
		}
		if err != nil {
			return err
		}
		if s := m.GetSource(); s != nil {
			cmd.PrintErrln(oneLine(fmt.Sprintf("%s of run %s in cluster %s. %s", s.GetProcess(), s.GetRun(), s.GetCluster(), s.GetNote())))
		}
		for _, line := range m.GetLines() {
			fmt.Fprintln(out, printable.Line(line))
		}
		if err := out.Flush(); err != nil {
			return err
		}
		if m.GetEnd() != "" {
			cmd.PrintErrln("End of the log: " + oneLine(m.GetEnd()))
		}
	}
}
