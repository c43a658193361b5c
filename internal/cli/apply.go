package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"connectrpc.com/connect/v2"
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

type document = manifest.Document[*flinkv1.Job]

func jobForm() manifest.Form[*flinkv1.Job] {
	return manifest.Form[*flinkv1.Job]{
		APIVersion: wire.APIVersion, Kind: wire.KindJob, Ignored: []string{"status"},
		New: func() *flinkv1.Job { return new(flinkv1.Job) },
	}
}

func (a *app) applyCmd() *cobra.Command {
	var files []string
	var dry, check bool
	var wait rollout
	var prune pruning
	var form output
	cmd := &cobra.Command{
		Use: "apply -f FILE", Short: "Create or update jobs from manifests", Args: args(0, 0),
		Example: "  waterwheel apply -f job.yaml --wait\n  waterwheel get job clicks -o yaml | waterwheel apply -f -\n" +
			"  waterwheel apply -f jobs/ --prune -l team=ads",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := prune.check(cmd); err != nil {
				return err
			}
			verdicts, applied := &diffReport{form: form}, new(applyReport)
			apply := func() error {
				return a.withManifests(cmd, args, files, func(h *hub, all []document) error {
					docs, err := prune.chosen(cmd, all)
					if err != nil {
						return err
					}
					if form == asJSON {
						h.applied = applied
					}
					switch pruned, many, err := h.undeclared(cmd.Context(), prune, all, docs); {
					case err != nil:
						return err
					case dry:
						return previewPruned(cmd, pruned, h.previewAll(cmd, docs, checking{true, check, wait.timeout}, verdicts))
					case check:
						return usagef("--check needs --dry-run")
					default:
						return a.applyAndPrune(cmd, h, docs, wait, pruned, many && !prune.yes)
					}
				})
			}
			switch {
			case dry && prune.wanted && form == asJSON:
				return usagef("-o json does not list the jobs that --prune would delete: use --dry-run without one of them")
			case dry:
				return verdicts.around(cmd, apply)
			}
			return besideJSON(cmd, form, apply, func(failure string) proto.Message {
				return adminv1.ApplyOutput_builder{Jobs: applied.jobs, Error: failure}.Build()
			})
		},
	}
	cmd.Flags().StringArrayVarP(&files, "filename", "f", nil, "file, directory, or - for stdin; can be repeated")
	cmd.Flags().BoolVar(&dry, "dry-run", false, "change nothing; show what would change, as waterwheel diff does")
	wait.flags(cmd, "each job")
	prune.flags(cmd)
	checkFlags(cmd, &check, nil)
	return jsonFlag(cmd, &form, "an ApplyOutput, or with --dry-run a DiffOutput")
}

// withManifests reads all files before the hub is asked for anything.
func (a *app) withManifests(cmd *cobra.Command, args, files []string, do func(h *hub, docs []document) error) error {
	if len(files) == 0 {
		return usagef("-f is required: -f FILE, -f DIRECTORY or -f - (stdin)")
	}
	docs, err := jobForm().Load(files, cmd.InOrStdin())
	faults, ok := errors.AsType[manifest.Faults](err)
	if err != nil && !ok {
		return err
	}
	jarFiles, unread := readFiles(docs)
	switch {
	case ok && unread != nil:
		return &exitError{code: ExitUsage, bare: []string{faults.Error(), strings.TrimSpace(unread.Error())}}
	case ok:
		return a.allFaults(cmd.Context(), docs, faults)
	case unread != nil:
		return unread
	}
	return a.run(func(_ *cobra.Command, h *hub, _ []string) error {
		if err := h.once(docs); err != nil {
			return err
		}
		if err := h.checkKnowsSecrets(cmd, docs); err != nil {
			return err
		}
		h.jarFiles = jarFiles
		return do(h, docs)
	})(cmd, args)
}

// once fills in tenants and refuses a job that is declared twice.
func (h *hub) once(docs []document) error {
	seen := map[string]document{}
	for _, d := range docs {
		m := d.Value.GetMetadata()
		if m == nil {
			m = new(flinkv1.Metadata)
			d.Value.SetMetadata(m)
		}
		if m.GetTenant() == "" {
			m.SetTenant(orDefault(h.tenant))
		}
		key := m.GetTenant() + "/" + m.GetName()
		if first, ok := seen[key]; ok && m.GetName() != "" {
			return usagef("job %s is declared twice: %s:%d and %s:%d", key, first.File, first.Line, d.File, d.Line)
		}
		seen[key] = d
	}
	return nil
}

// applyAll applies all manifests. A refused one does not keep back the others; a hub that does not answer does. All refusals are
// told.
func (h *hub) applyAll(cmd *cobra.Command, docs []document, wait rollout) error {
	if err := h.supply(cmd, docs); err != nil {
		return err
	}
	var failed refusals
	var applied []*flinkv1.Job
	from := map[*flinkv1.Job]document{}
	for d, a := range h.answers(cmd.Context(), docs) {
		refusal := h.inTenant(d.Value.GetMetadata().GetTenant(), h.explain(cmd.Context(), a.err))
		if h.applied.add(d, a.ApplyJobResponse, refusal); refusal != nil {
			failed.add(refusal)
			if failed.fatal() {
				break
			}
			continue
		}
		sayApplied(cmd, d.Value.GetMetadata().GetName(), a.ApplyJobResponse)
		applied, from[a.GetJob()] = append(applied, a.GetJob()), d
	}
	for _, j := range applied {
		if failed.fatal() {
			break
		}
		err := h.inTenant(j.GetMetadata().GetTenant(), inFile(from[j], h.explain(cmd.Context(), h.followRollout(cmd, j, wait))))
		if wait.wait || wait.settled {
			h.applied.addWait(cmd.Context(), h, j, err)
		}
		if err != nil {
			failed.add(err)
		}
	}
	return failed.err()
}

func sayApplied(cmd *cobra.Command, name string, resp *adminv1.ApplyJobResponse) {
	say(cmd, "job/%s %s", name, resp.GetResult())
	sayNotes(cmd, resp.GetNotes())
	sayReplaced(cmd, resp)
}

// apply sends one manifest. Without a generation in it, the one that the job
// has now is the expectation, so that a change made meanwhile is noticed.
func (h *hub) apply(ctx context.Context, d document) (*adminv1.ApplyJobResponse, error) {
	m := d.Value.GetMetadata()
	if !m.HasGeneration() && m.GetName() != "" {
		resp, err := h.jobs.GetJob(ctx, adminv1.GetJobRequest_builder{Tenant: m.GetTenant(), Name: m.GetName()}.Build())
		switch {
		case err == nil:
			m.SetGeneration(resp.GetJob().GetMetadata().GetGeneration())
		case notFound(err):
			m.SetGeneration(0)
		default:
			return nil, err
		}
	}
	resp, err := h.jobs.ApplyJob(ctx, adminv1.ApplyJobRequest_builder{Job: d.Value}.Build())
	if err != nil {
		return nil, h.refusedManifest(ctx, d, err)
	}
	return resp, nil
}

// refusedManifest gives each fault that the hub found its place in the file.
func (h *hub) refusedManifest(ctx context.Context, d document, err error) error {
	call, ok := errors.AsType[*connect.Error](err)
	if !ok || !isAnswer(call) && !isUnanswered(err) {
		return err
	}
	if e := faultsIn(d.Where, call); e != nil {
		return inFile(d, e)
	}
	if e, ok := errors.AsType[*exitError](h.explain(ctx, err)); ok {
		return &exitError{code: e.code, err: err, text: fmt.Sprintf("%s: job/%s: %s", d.File, d.Value.GetMetadata().GetName(), e.text)}
	}
	return err
}

// faultsIn has the faults that the hub found with their places; nil: it found none.
func faultsIn(where func(field string) string, refused *connect.Error) error {
	e := &exitError{code: ExitUsage, err: refused}
	for _, f := range badFields(refused) {
		e.bare = append(e.bare, where(f.GetField())+": "+faultLine(f))
	}
	if len(e.bare) == 0 {
		return nil
	}
	return e
}

// refusals gathers errors; the first one decides the exit code.
type refusals struct {
	first *exitError
	lines []string
	away  bool  // the hub did not answer
	other error // not one of a single job
}

func (r *refusals) add(err error) {
	e, ok := errors.AsType[*exitError](err)
	if !ok {
		r.other = err
		return
	}
	if r.first == nil {
		r.first = e
	}
	r.away = r.away || e.code == ExitUnreachable
	r.lines = append(r.lines, e.bare...)
	if e.text != "" {
		r.lines = append(r.lines, "error: "+oneLine(e.text))
	}
	r.lines = append(r.lines, e.details...)
}

// fatal reports whether the next call would only fail alike.
func (r *refusals) fatal() bool {
	return r.other != nil || r.away
}

func (r *refusals) err() error {
	switch {
	case r.other != nil:
		return r.other
	case r.first == nil:
		return nil
	}
	return &exitError{code: r.first.code, bare: r.lines, err: r.first}
}
