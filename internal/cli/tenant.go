package cli

import (
	"context"
	"errors"
	"fmt"

	"connectrpc.com/connect/v2"
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/manifest"
	"github.com/waterwheel-io/waterwheel/internal/wire"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	flinkv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/flink/v1"
)

func (a *app) tenantCmd() *cobra.Command {
	return group("tenant", "Create and delete tenants, and set their quotas and healing rules",
		"  waterwheel tenant create acme\n  waterwheel tenant quota acme --jobs 20",
		a.tenantCreateCmd(), a.tenantDeleteCmd(),
		a.tenantQuotaCmd(), a.tenantRulesCmd())
}

func (a *app) tenantRulesCmd() *cobra.Command {
	var file string
	var remove bool
	cmd := &cobra.Command{
		Use: "rules NAME [-f FILE | --remove]", Short: "Show, set or remove healing rules for all jobs of a tenant", Args: args(1, 1),
		Long: `Show, set or remove healing rules for all jobs of a tenant. They have the form of spec.healing.rules of a job. Rules of a job come
before those of its tenant. No job restarts when they change.`,
		Example: "  waterwheel tenant rules default > rules.yaml\n  waterwheel tenant rules default -f rules.yaml",
		RunE: func(cmd *cobra.Command, args []string) error {
			form := manifest.Form[*flinkv1.HealingRules]{
				APIVersion: wire.APIVersion, Kind: "HealingRules", New: func() *flinkv1.HealingRules { return new(flinkv1.HealingRules) },
			}
			var docs []manifest.Document[*flinkv1.HealingRules]
			switch {
			case file != "" && remove:
				return usagef("use either -f or --remove")
			case file != "":
				var err error
				if docs, err = form.Load([]string{file}, cmd.InOrStdin()); err != nil {
					return err
				}
				if len(docs) > 1 {
					return usagef("%s has %d lists of rules: a tenant has one", file, len(docs))
				}
			case remove:
				docs = append(docs, manifest.Document[*flinkv1.HealingRules]{})
			}
			return a.run(func(cmd *cobra.Command, h *hub, args []string) error {
				name, err := named("tenant", args[0])
				if err != nil {
					return err
				}
				if len(docs) == 0 {
					return h.showRules(cmd, name, form)
				}
				return h.setRules(cmd, name, docs[0])
			})(cmd, args)
		},
	}
	cmd.Flags().StringVarP(&file, "filename", "f", "", "file with the rules, or - for stdin; they replace all earlier ones")
	cmd.Flags().BoolVar(&remove, "remove", false, "remove all rules of the tenant")
	return cmd
}

func (h *hub) showRules(cmd *cobra.Command, name string, form manifest.Form[*flinkv1.HealingRules]) error {
	all, err := h.allTenants(cmd.Context(), name)
	if err != nil {
		return err
	}
	for _, t := range all {
		rules := flinkv1.HealingRules_builder{ApiVersion: form.APIVersion, Kind: form.Kind, Rules: t.(*adminv1.Tenant).GetHealingRules()}
		if _, err := cmd.OutOrStdout().Write(manifest.YAML(rules.Build())); err != nil {
			return fmt.Errorf("write the rules: %w", err)
		}
	}
	return nil
}

func (h *hub) setRules(cmd *cobra.Command, name string, d manifest.Document[*flinkv1.HealingRules]) error {
	resp, err := h.tenants.SetTenantRules(cmd.Context(), adminv1.SetTenantRulesRequest_builder{Name: name, Rules: d.Value.GetRules()}.Build())
	if call, ok := errors.AsType[*connect.Error](err); ok {
		if faults := faultsIn(d.Where, call); faults != nil {
			return faults
		}
	}
	switch {
	case err != nil:
		return err
	case !resp.GetChanged():
		say(cmd, "tenant/%s unchanged", name)
	default:
		say(cmd, "tenant/%s configured; jobs that get the rules, without a restart: %d", name, resp.GetJobs())
	}
	return nil
}

func (a *app) tenantCreateCmd() *cobra.Command {
	return &cobra.Command{
		Use: "create NAME", Short: "Create a tenant (no change if it exists)", Args: args(1, 1),
		Long: `Create a tenant (no change if it exists). Jobs name their tenant in metadata.tenant or with --tenant.
Give it clusters with "cluster invite --tenants" or "cluster tenants".
In Kubernetes a tenant's jobs run only in clusters that list the tenant in tenants[] of the agent chart's values.`,
		Example: "  waterwheel tenant create acme",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := named("tenant", args[0])
			if err != nil {
				return err
			}
			resp, err := h.tenants.CreateTenant(cmd.Context(), adminv1.CreateTenantRequest_builder{Name: name}.Build())
			if err != nil {
				return err
			}
			result := "unchanged"
			if resp.GetCreated() {
				result = "created"
			}
			say(cmd, "tenant/%s %s", name, result)
			h.warnOfOpenClusters(cmd)
			return nil
		}),
	}
}

func (a *app) tenantDeleteCmd() *cobra.Command {
	return &cobra.Command{
		Use: "delete NAME", Short: "Delete a tenant that has no jobs and no clusters", Args: args(1, 1),
		Long: `Delete a tenant that has no jobs and no clusters. Its tokens, roles and webhooks end, and its deleted jobs cannot be brought back.
Admins of the hub can still read its audit records, with --all-tenants.`,
		Example: "  waterwheel tenant delete acme",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := named("tenant", args[0])
			if err != nil {
				return err
			}
			resp, err := h.removals.DeleteTenant(cmd.Context(), adminv1.DeleteTenantRequest_builder{Name: name}.Build())
			if err != nil {
				return h.tooOld(err, "deleting tenants")
			}
			say(cmd, "tenant/%s deleted", name)
			sayNotes(cmd, resp.GetNotes())
			return nil
		}),
	}
}

// allTenants are all tenants, or the one of a name.
func (h *hub) allTenants(ctx context.Context, name string) ([]proto.Message, error) {
	resp, err := h.tenants.ListTenants(ctx, new(adminv1.ListTenantsRequest))
	if err != nil || name == "" {
		return messages(resp.GetItems()), err
	}
	var known []string
	for _, t := range resp.GetItems() {
		if t.GetName() == name {
			return []proto.Message{t}, nil
		}
		known = append(known, t.GetName())
	}
	return nil, exitf(ExitNotFound, "no tenant %q%s", name, flink.Meant(name, known))
}

// tenantTable marks the tenant that commands are for when they name none.
func (h *hub) tenantTable(tenants []*adminv1.Tenant) *table {
	t := newTable("NAME", "CURRENT", "JOBS", "MEMORY")
	for _, x := range tenants {
		current := ""
		if x.GetName() == orDefault(h.tenant) {
			current = "*"
		}
		t.add(plain(x.GetName()), plain(current), plain(jobsUsed(x, "")), plain(memoryUsed(x, "")))
	}
	return t
}
