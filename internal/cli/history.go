package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink/plan"
	"github.com/waterwheel-io/waterwheel/internal/timeline"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

// A row of the history has so many changes, and so many characters of each value. The rest is in -o yaml.
const (
	changesShown = 3
	valueShown   = 40
)

func (a *app) historyCmd() *cobra.Command {
	var form output
	cmd := &cobra.Command{
		Use: "history JOB", Short: "List the versions of a job: who changed what", Args: args(1, 1),
		Long:    "List the last 50 versions of a job, oldest first: who changed what, and which version runs.\nWith -o yaml, all values and the whole specs are shown.",
		Example: "  waterwheel history clicks\n  waterwheel rollback clicks --to 3",
		RunE: func(cmd *cobra.Command, args []string) error {
			if form == asWide {
				return usagef("-o wide: must be json or yaml")
			}
			if err := form.check(); err != nil {
				return err
			}
			return a.run(func(cmd *cobra.Command, h *hub, args []string) error {
				name, err := jobName(args[0])
				if err != nil {
					return err
				}
				j, versions, err := h.versions(cmd.Context(), name)
				if err != nil {
					return err
				}
				if form == asJSON || form == asYAML {
					return form.one(cmd.OutOrStdout(), adminv1.ListJobVersionsResponse_builder{Items: versions}.Build())
				}
				return a.historyTable(j, versions).write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout()))
			})(cmd, args)
		},
	}
	cmd.Flags().StringVarP((*string)(&form), "output", "o", "", "json or yaml")
	return cmd
}

// versions are a job and its specs, oldest first; the last is the newest.
func (h *hub) versions(ctx context.Context, name string) (*flinkv1.Job, []*adminv1.JobVersion, error) {
	j, err := h.job(ctx, name)
	if err != nil {
		return nil, nil, err
	}
	resp, err := h.jobs.ListJobVersions(ctx, adminv1.ListJobVersionsRequest_builder{Tenant: h.tenant, Name: name}.Build())
	if unknownCall(err) {
		return nil, nil, exitf(ExitError, "the hub at %s is too old to list versions: upgrade it", h.server)
	}
	return j, resp.GetItems(), err
}

func (a *app) historyTable(j *flinkv1.Job, versions []*adminv1.JobVersion) *table {
	t := newTable("GENERATION", "AGE", "BY", "STATE", "CHANGES")
	for _, v := range versions {
		t.add(number(v.GetGeneration()), aging(age(a.now(), v.GetChangedAt())), plain(caller(v.GetChangedBy())), versionState(j, v), plain(changesText(v)))
	}
	return t
}

// versionState says of the version that runs what the job does, and of a newer one why it does not run yet.
func versionState(j *flinkv1.Job, v *adminv1.JobVersion) cell {
	s := j.GetStatus()
	switch timeline.Outcome(v.GetRefusal()) { //nolint:exhaustive // a version has no other
	case timeline.Refused:
		return cell{text: "Refused", colour: red}
	case timeline.RolledBack:
		return cell{text: "Rolled back", colour: red}
	}
	switch v.GetGeneration() {
	case s.GetObservedGeneration():
		return stateCell(s)
	case j.GetMetadata().GetGeneration():
		if s.GetSituation() == string(plan.PreflightRefused) {
			return cell{text: "Refused", colour: red}
		}
		return cell{text: "Pending", colour: yellow}
	}
	return plain("")
}

func changesText(v *adminv1.JobVersion) string {
	if v.GetGeneration() == 1 {
		return "created"
	}
	var parts []string
	for i, c := range v.GetChanges() {
		if i == changesShown {
			parts = append(parts, fmt.Sprintf("%d more", len(v.GetChanges())-i))
			break
		}
		parts = append(parts, fmt.Sprintf("%s: %s -> %s", strings.TrimPrefix(c.GetField(), "spec."), shown(c.GetBefore()), shown(c.GetAfter())))
	}
	return strings.Join(parts, ", ")
}

func shown(value string) string {
	if r := []rune(value); len(r) > valueShown {
		value = string(r[:valueShown-1]) + "…"
	}
	return orNone(value)
}

// caller is a SPIFFE ID without its trust domain, such as admin/ann. Names of tokens and people stay as they are.
func caller(id string) string {
	rest, spiffe := strings.CutPrefix(id, "spiffe://")
	if _, path, ok := strings.Cut(rest, "/"); ok && spiffe {
		return path
	}
	return id
}
