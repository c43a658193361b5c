package cli

import (
	"context"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/choose"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// pruning is the flags of apply that choose manifests, and delete the jobs that no manifest has.
type pruning struct {
	selection
	wanted, yes bool
}

func (p *pruning) flags(cmd *cobra.Command) {
	p.labelFlag(cmd, "only manifests")
	cmd.Flags().BoolVar(&p.wanted, "prune", false, "then delete the jobs that match -l and are in no manifest, each with a savepoint")
	cmd.Flags().BoolVarP(&p.yes, "yes", "y", false, "with --prune: do not ask before many jobs are deleted")
}

func (p *pruning) check(cmd *cobra.Command) error {
	if err := p.selection.check(cmd); err != nil {
		return err
	}
	if p.wanted && p.labels == "" {
		return usagef("--prune needs -l with the labels that all jobs of these manifests have, such as -l team=ads")
	}
	return nil
}

// chosen are the manifests that match. That none does is an error, so a wrong directory or label deletes nothing.
func (p *pruning) chosen(cmd *cobra.Command, docs []document) (matching []document, err error) {
	for _, d := range docs {
		if m := d.Value.GetMetadata(); p.selector.Matches(m.GetLabels()) {
			matching = append(matching, d)
		} else {
			cmd.PrintErrf("job/%s skipped: it does not match -l %s\n", oneLine(m.GetName()), p.labels)
		}
	}
	if len(matching) == 0 && p.labels != "" {
		return nil, usagef("nothing was changed: no manifest matches -l %s", p.labels)
	}
	return matching, nil
}

// undeclared are the jobs to delete, in the tenants of the chosen manifests. The job of a manifest that was not chosen stays too.
func (h *hub) undeclared(ctx context.Context, p pruning, all, chosen []document) (jobs []doomed, many bool, err error) {
	if !p.wanted {
		return nil, false, nil
	}
	keep := map[string][]string{}
	for _, d := range chosen {
		keep[d.Value.GetMetadata().GetTenant()] = nil
	}
	for _, d := range all {
		m := d.Value.GetMetadata()
		if names, ok := keep[m.GetTenant()]; ok {
			keep[m.GetTenant()] = append(names, m.GetName())
		}
	}
	for _, tenant := range slices.Sorted(maps.Keys(keep)) {
		plan, err := h.of(tenant).planPrune(ctx, p.selection, keep[tenant])
		if err != nil {
			return nil, false, err
		}
		many = many || plan.GetConfirm()
		for _, j := range plan.GetJobs() {
			jobs = append(jobs, doomed{jobKey{tenant, j.GetName()}, new(j.GetGeneration())})
		}
	}
	return jobs, many || choose.Many(len(jobs), len(jobs)+len(chosen)), nil
}

func (h *hub) planPrune(ctx context.Context, s selection, keep []string) (*adminv1.PlanJobPruneResponse, error) {
	plan, err := h.actions.PlanJobPrune(ctx, adminv1.PlanJobPruneRequest_builder{Tenant: h.tenant, LabelSelector: s.labels, Keep: keep}.Build())
	if !unknownCall(err) {
		return plan, err
	}
	jobs, err := h.selected(ctx, s)
	return choose.Undeclared(jobs, keep), err
}

// previewPruned adds the jobs that would be deleted to the result of a preview.
func previewPruned(cmd *cobra.Command, jobs []doomed, previewed error) error {
	for _, j := range jobs {
		say(cmd, "job/%s would be deleted", j.name)
	}
	if previewed == nil && len(jobs) > 0 {
		return &exitError{code: ExitError}
	}
	return previewed
}

// applyAndPrune asks before it changes anything, and deletes only after all manifests were applied.
func (a *app) applyAndPrune(cmd *cobra.Command, h *hub, docs []document, wait rollout, jobs []doomed, ask bool) error {
	if ask {
		if err := a.confirmDeletion(cmd, jobs); err != nil {
			return err
		}
	}
	if err := h.applyAll(cmd, docs, wait); err != nil {
		if len(jobs) > 0 {
			cmd.PrintErrln("No job was pruned, since not all manifests were applied.")
		}
		return err
	}
	return h.deleteAll(cmd, jobs, deletion{wait: wait.wait || wait.settled, missing: true, timeout: wait.timeout})
}
