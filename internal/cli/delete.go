package cli

import (
	"bufio"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/choose"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// doomed is a job that is to be deleted.
type doomed struct {
	jobKey
	generation *int32 // that it must still have; nil: any
}

// deletion is how jobs are deleted.
type deletion struct {
	policy        string
	wait, missing bool // missing: a job that does not exist is no error
	timeout       time.Duration
}

func (a *app) deleteCmd() *cobra.Command {
	var how deletion
	var files []string
	var s selection
	var yes bool
	cmd := &cobra.Command{
		Use: "delete job NAME...", Short: "Delete a job; run it again with another --policy to change how the job is stopped",
		Example: "  waterwheel delete job clicks --policy savepoint --wait\n  waterwheel delete -f job.yaml\n  waterwheel delete jobs -l team=ads",
		RunE: func(cmd *cobra.Command, args []string) error {
			names, docs, err := toDelete(cmd, args, files, &s)
			if err != nil {
				return err
			}
			policies := []string{"", string(flink.DeleteSavepoint), string(flink.DeleteCancel), string(flink.DeleteOrphan)}
			if !slices.Contains(policies, how.policy) {
				return usagef("--policy %s: must be savepoint, cancel or orphan%s", how.policy, flink.Meant(how.policy, policies))
			}
			return a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
				if err := h.once(docs); err != nil {
					return err
				}
				if s.labels != "" {
					if names, err = h.namesIn(cmd.Context(), s); err != nil && (!how.missing || !isExit(err)) {
						return err
					}
				}
				var jobs []doomed
				for _, name := range names {
					jobs = append(jobs, doomed{jobKey: jobKey{h.tenant, name}})
				}
				for _, d := range docs {
					jobs = append(jobs, doomed{jobKey: jobKey{d.Value.GetMetadata().GetTenant(), d.Value.GetMetadata().GetName()}})
				}
				if s.labels != "" && !yes && choose.Many(len(jobs), len(jobs)) {
					if err := a.confirmDeletion(cmd, jobs); err != nil {
						return err
					}
				}
				return h.deleteAll(cmd, jobs, how)
			})(cmd, args)
		},
	}
	cmd.Flags().StringArrayVarP(&files, "filename", "f", nil, "delete the jobs of a file, a directory, or - for stdin; can be repeated")
	s.labelFlag(cmd, "all jobs")
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "with -l: do not ask before several jobs are deleted")
	cmd.Flags().BoolVar(&how.missing, "ignore-not-found", false, "a job that does not exist is no error")
	cmd.Flags().StringVar(&how.policy, "policy", "", "savepoint: stop with a savepoint (default); cancel: stop without one (default for stateless jobs); orphan: leave Flink running, unmanaged")
	cmd.Flags().BoolVar(&how.wait, "wait", false, "wait until the job is gone")
	cmd.Flags().DurationVar(&how.timeout, "timeout", 5*time.Minute, "how long to wait")
	return cmd
}

// toDelete reads the names on the command line, or the manifests. With a selector there is neither.
func toDelete(cmd *cobra.Command, args, files []string, s *selection) (names []string, docs []document, err error) {
	if len(files) > 0 {
		if len(args) > 0 || cmd.Flags().Changed("selector") {
			return nil, nil, usagef("use -f without names and -l")
		}
		docs, err = jobForm().Load(files, cmd.InOrStdin())
		for _, d := range docs {
			if err == nil && d.Value.GetMetadata().GetName() == "" {
				err = usagef("%s: metadata.name is required", d.Where("metadata.name"))
			}
		}
		return nil, docs, err
	}
	if len(args) > 0 {
		first := args[:min(len(args), 2)]
		if len(args) > 1 && strings.Contains(args[1], "/") {
			first = args[:1]
		}
		switch kind, name, err := object(first); {
		case err != nil:
			return nil, nil, err
		case kind != "jobs":
			return nil, nil, usagef("to remove a cluster, use waterwheel cluster remove NAME")
		case name == "" && len(args) == 1 && !cmd.Flags().Changed("selector"):
			return nil, nil, usagef("usage: waterwheel delete job NAME")
		}
	}
	names, err = jobArguments(cmd, args, s)
	return names, nil, err
}

func (h *hub) deleteAll(cmd *cobra.Command, jobs []doomed, how deletion) error {
	var failed refusals
	var deleting []doomed
	tryEach(cmd.Context(), h, &failed, jobs, func(j doomed) error {
		req := adminv1.DeleteJobRequest_builder{Tenant: j.tenant, Name: j.name, Policy: how.policy, Generation: j.generation}.Build()
		resp, err := h.jobs.DeleteJob(cmd.Context(), req)
		switch {
		case notFound(err) && how.missing:
			return nil
		case err != nil:
			return h.inTenant(j.tenant, h.explain(cmd.Context(), err))
		}
		say(cmd, "job/%s deleting", j.name)
		sayNotes(cmd, resp.GetNotes())
		deleting = append(deleting, j)
		return nil
	})
	tryEach(cmd.Context(), h, &failed, deleting, func(j doomed) error {
		if !how.wait {
			return nil
		}
		err := h.of(j.tenant).await(cmd.Context(), j.name, deleted(), how.timeout)
		if err != nil {
			return err
		}
		if last := h.of(j.tenant).lastDeleted(cmd.Context(), j.name); last != nil && last.GetItems()[0].GetSnapshot() != "" {
			cmd.PrintErrf("The last snapshot of job/%s is %s\n", j.name, oneLine(last.GetItems()[0].GetSnapshot()))
		}
		say(cmd, "job/%s deleted", j.name)
		return nil
	})
	if len(deleting) > 0 {
		h.of(deleting[0].tenant).offerUndelete(cmd, deleting)
	}
	return failed.err()
}

// confirmDeletion asks the person at the terminal. Without one it refuses.
func (a *app) confirmDeletion(cmd *cobra.Command, jobs []doomed) error {
	for _, j := range jobs {
		cmd.PrintErrf("  job/%s of tenant %s\n", oneLine(j.name), oneLine(j.tenant))
	}
	if a.attended == nil || !a.attended(cmd.InOrStdin()) {
		return usagef("nothing was changed: this would delete %d jobs. Add --yes if that is right", len(jobs))
	}
	cmd.PrintErrf("Delete these %d jobs? [y/N] ", len(jobs))
	typed := make(chan string, 1)
	go func() { // a read from a terminal cannot be interrupted; it ends with the process
		line, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n')
		typed <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-cmd.Context().Done():
		return cmd.Context().Err()
	case line := <-typed:
		if line != "y" && line != "yes" {
			return exitf(ExitError, "nothing was changed")
		}
		return nil
	}
}

// atTerminal reports whether a person can type an answer.
func atTerminal(in io.Reader) bool {
	f, ok := in.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}
