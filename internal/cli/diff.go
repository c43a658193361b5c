package cli

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"connectrpc.com/connect/v2"
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/waterwheel-io/waterwheel/flink"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// checkHelp is in the help of each command that has a program checked.
const checkHelp = `A check runs no statement of SQL in a lasting catalog. Of a jar or Python it runs main() up to its first execute(), with all
effects that this has. The program sees the option waterwheel.check=true then, in Python also the variable WATERWHEEL_CHECK=true.
With "check: never" in the spec, no check runs the program.`

func (a *app) diffCmd() *cobra.Command {
	var files []string
	var check bool
	var timeout time.Duration
	var many newFlink
	var verdicts diffReport
	cmd := &cobra.Command{
		Use: "diff -f FILE", Short: "Show what apply would change, and what that does to the jobs", Args: args(0, 0),
		Long: `Show what apply would change, and what that does to the jobs. Nothing is changed.

With --check, the job's cluster also starts the new version beside the running job, runs main() and compares the state, and
then ends it again. The job keeps running. This needs memory for both. For each statement of SQL, or each operator of another
program, it shows whether it keeps its state, starts empty or cannot keep it, or that this is not known. For a job
that does not run, the cluster compares the new version with its saved state, and starts no task.

With -o json, each job has a verdict: Unchanged, New, KeepsState, LosesState, NotKnown or Refused. -o markdown gives a comment
for a pull request.

` + checkHelp + `

Exit status: 0 nothing would change, 1 something would, 2 the change is refused. With --require state: 0 each job is
Unchanged, New or KeepsState, 2 one is not. No error exits with 0.`,
		Example: "  waterwheel diff -f job.yaml --check\n  waterwheel diff -f jobs/ --check --require state -o markdown\n" +
			"  waterwheel diff --check -l team=ads --flink-version 2.3",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cmp.Or(many.validate(cmd, files), verdicts.validate(check)); err != nil {
				return err
			}
			switch many.checking = (checking{true, check, timeout}); {
			case many.version != "" && (verdicts.form != asTable || verdicts.require != ""):
				return usagef("use -o and --require with -f, not with --flink-version")
			case many.version != "":
				return a.run(func(cmd *cobra.Command, h *hub, _ []string) error { return a.tryNewFlink(cmd, h, many) })(cmd, args)
			}
			return verdicts.around(cmd, func() error {
				return a.withManifests(cmd, args, files, func(h *hub, docs []document) error {
					return h.previewAll(cmd, docs, many.checking, &verdicts)
				})
			})
		},
	}
	cmd.Flags().StringArrayVarP(&files, "filename", "f", nil, "file, directory, or - for stdin; can be repeated")
	checkFlags(cmd, &check, &timeout)
	cmd.Flags().StringVarP((*string)(&verdicts.form), "output", "o", "", "json, which prints a DiffOutput, or markdown")
	cmd.Flags().StringVar(&verdicts.require, "require", "", "state: with --check, exit with 0 only if no job can lose state")
	many.flags(cmd)
	return cmd
}

// checking says whether clusters are to try the changes, and how long that may take.
type checking struct {
	offered bool // the command has --check
	wanted  bool
	timeout time.Duration
}

func checkFlags(cmd *cobra.Command, check *bool, timeout *time.Duration) {
	cmd.Flags().BoolVar(check, "check", false, "also run main() up to execute() and check the job's state in the cluster")
	if cmd.Flags().Lookup("timeout") == nil {
		cmd.Flags().DurationVar(timeout, "timeout", 5*time.Minute, "how long to wait for the check of each job")
	}
}

// previewAll shows what each manifest would change. It fails quietly with ExitError if one would.
func (h *hub) previewAll(cmd *cobra.Command, docs []document, check checking, verdicts *diffReport) error {
	if check.wanted {
		if err := h.supply(cmd, docs); err != nil {
			return err
		}
	}
	var failed refusals
	changes := false
	for _, d := range docs {
		resp, err := h.jobs.PreviewJob(cmd.Context(), adminv1.PreviewJobRequest_builder{Job: d.Value}.Build())
		switch {
		case unknownCall(err):
			return exitf(ExitError, "the hub at %s is too old to show changes beforehand: upgrade it", h.server)
		case err != nil:
			err = h.inTenant(d.Value.GetMetadata().GetTenant(), h.explain(cmd.Context(), h.refusedManifest(cmd.Context(), d, err)))
		default:
			changes = changes || resp.GetResult() != "unchanged"
			resp, err = h.previewOne(cmd, d.Value, resp, check)
			err = inFile(d, h.explain(cmd.Context(), err))
		}
		if err = verdicts.add(d, resp, err); err != nil {
			failed.add(err)
		}
		if failed.fatal() {
			break
		}
	}
	return verdicts.conclude(failed, changes)
}

// checkChange checks a change in the job's cluster. One that the job has, and that was refused there, is refused again.
func (h *hub) checkChange(cmd *cobra.Command, job *flinkv1.Job, result string, timeout time.Duration) error {
	own := *h // the manifest may name another tenant than the context
	own.tenant, h = cmp.Or(job.GetMetadata().GetTenant(), h.tenant), &own
	switch result {
	case "created":
		cmd.PrintErrf("The hub at %s is too old to check a new job\n", h.server)
	case "configured":
		return h.check(cmd, job, timeout)
	case "unchanged":
		j, err := h.job(cmd.Context(), job.GetMetadata().GetName())
		if err != nil {
			return err
		}
		if why := unsettled(j); why != nil {
			return failWith(j, ExitUsage, *why)
		}
	}
	return nil
}

// check has a job's cluster try a change, and says what came of it.
func (h *hub) check(cmd *cobra.Command, job *flinkv1.Job, timeout time.Duration) error {
	name := job.GetMetadata().GetName()
	req := adminv1.CheckJobRequest_builder{Job: job, NotAfter: timestamppb.New(time.Now().Add(timeout))}.Build()
	resp, err := h.jobs.CheckJob(cmd.Context(), req)
	switch {
	case unknownCall(err):
		return exitf(ExitError, "the hub at %s is too old to check changes in the cluster: upgrade it", h.server)
	case err != nil || resp.GetId() == "":
		return err
	}
	cmd.PrintErrf("Checking the new version of job/%s in its cluster\n", name)
	var came *flinkv1.SpecCheck
	checked := goal{text: "to be checked", met: func(j *flinkv1.Job) bool {
		came = j.GetStatus().GetCheck()
		return came.GetId() == resp.GetId() && came.GetDone()
	}, lost: func(j *flinkv1.Job) *string {
		if s := j.GetStatus(); s.GetState() != string(flink.Failed) && s.GetState() != string(flink.Finished) {
			return nil
		}
		return new(fmt.Sprintf("job/%s does not run, so the change cannot be checked beside it: %s", name, sentence(j.GetStatus())))
	}}
	if err := h.await(cmd.Context(), name, checked, timeout); err != nil {
		return err
	}
	return sayCheck(cmd, job, came)
}

// unknownCall reports whether a hub does not know a method, since it is older than this command. For an unknown service it sends only
// the status 404.
func unknownCall(err error) bool {
	call, ok := errors.AsType[*connect.Error](err)
	return ok && (call.Code() == connect.CodeUnimplemented || isAnswer(call) && flink.SaysMethodIsUnknown(call.Message()))
}

func orNone(text string) string {
	if text == "" {
		return "(none)"
	}
	return text
}
