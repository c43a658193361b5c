package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/internal/build"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) clusterCmd() *cobra.Command {
	return group("cluster", "Invite, check, list, show and remove clusters",
		"  waterwheel cluster invite eu-1 --tenants acme\n  waterwheel cluster check eu-1 --tenant acme",
		a.inviteCmd(), a.clusterCheckCmd(), a.clusterGetCmd("list"), a.clusterGetCmd("get"), a.labelCmd(), a.clusterTenantsCmd(), a.removeCmd())
}

// clusterGetCmd is get clusters under the name that lies near.
func (a *app) clusterGetCmd(verb string) *cobra.Command {
	use, short, example, most := "list", "List the clusters", "  waterwheel cluster list -o wide", 0
	if verb == "get" {
		use, short, example, most = "get NAME", "Show one cluster", "  waterwheel cluster get eu-1 -o yaml", 1
	}
	var form output
	cmd := &cobra.Command{
		Use: use, Short: short, Args: args(most, most),
		Example: example,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := form.check(); err != nil {
				return err
			}
			return a.run(func(cmd *cobra.Command, h *hub, args []string) error {
				g := getter{app: a, hub: h, out: cmd.OutOrStdout(), errs: cmd.ErrOrStderr(), form: form, kind: "clusters"}
				if most > 0 {
					var err error
					if g.name, err = named("cluster", args[0]); err != nil {
						return err
					}
				}
				return g.once(cmd.Context())
			})(cmd, args)
		},
	}
	cmd.Flags().StringVarP((*string)(&form), "output", "o", "", "wide, json or yaml")
	return cmd
}

func (a *app) removeCmd() *cobra.Command {
	var force bool
	cmd := &cobra.Command{
		Use: "remove NAME", Short: "Remove a cluster that has no jobs", Args: args(1, 1),
		Example: "  waterwheel drain eu-1 --to eu-2 && waterwheel cluster remove eu-1",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := named("cluster", args[0])
			if err != nil {
				return err
			}
			var left []string
			if force { // the hub forgets these jobs with the cluster
				left = h.deletedJobs(cmd.Context(), name)
			}
			req := adminv1.RemoveClusterRequest_builder{Name: name, Force: force}.Build()
			if _, err := h.clusters.RemoveCluster(cmd.Context(), req); err != nil {
				return err
			}
			say(cmd, "cluster/%s removed", name)
			for _, line := range left {
				say(cmd, "%s", line)
			}
			return nil
		}),
	}
	cmd.Flags().BoolVar(&force, "force", false, "remove a cluster that is gone: ban its agent and keep the last status of its jobs")
	return cmd
}

// deletedJobs says of each job that is being deleted on a cluster where its newest snapshot is. It is empty if the hub does
// not tell: the removal counts more.
func (h *hub) deletedJobs(ctx context.Context, cluster string) []string {
	tenants, err := h.tenants.ListTenants(ctx, new(adminv1.ListTenantsRequest))
	if err != nil {
		return nil
	}
	var lines []string
	for _, t := range tenants.GetItems() {
		of := *h
		of.tenant = t.GetName()
		jobs, err := of.allJobs(ctx, cluster)
		if err != nil {
			continue
		}
		for _, j := range jobs {
			path := j.GetStatus().GetSnapshot().GetPath()
			if j.GetStatus().GetState() == string(flink.Deleting) && path != "" {
				lines = append(lines, fmt.Sprintf("job/%s of tenant %s was being deleted; its newest snapshot is %s", j.GetMetadata().GetName(), t.GetName(), path))
			}
		}
	}
	return lines
}

func (a *app) clusterTable(clusters []*adminv1.Cluster, wide bool) *table {
	header := []string{"NAME", "STATE", "CONNECTED", "LAST-SEEN", "VERSION", "CERT-EXPIRY", "PENDING", "JOBS"}
	owned := slices.ContainsFunc(clusters, func(c *adminv1.Cluster) bool { return len(c.GetTenants()) > 0 })
	if owned {
		header = append(header, "TENANTS")
	}
	if wide {
		header = append(header, "MEMORY", "FLINK", "UID", "MESSAGE")
	}
	t := newTable(header...)
	for _, c := range clusters {
		row := []cell{
			plain(c.GetName()), stateOfCluster(c), connectedCell(c), aging(age(a.now(), c.GetLastSeen())), agentCell(c, wide),
			aging(until(a.now(), c.GetCertificateExpiresAt())), plain(pending(c)), number(c.GetRows()),
		}
		if owned {
			row = append(row, plain(tenantsText(c)))
		}
		if wide {
			row = append(row, plain(memory(c)), plain(strings.Join(c.GetFlinkVersions(), ",")), plain(c.GetUid()), plain(c.GetMessage()))
		}
		t.add(row...)
	}
	return t
}

func agentCell(c *adminv1.Cluster, wide bool) cell {
	if c.HasUpgrade() {
		return cell{text: agentVersion(c, wide) + " (behind)", colour: yellow}
	}
	return plain(agentVersion(c, wide))
}

// agentVersion is short unless the table is wide.
func agentVersion(c *adminv1.Cluster, wide bool) string {
	if wide {
		return c.GetAgentVersion()
	}
	return build.Short(c.GetAgentVersion())
}

// stateOfCluster also says whether the cluster gets new jobs.
func stateOfCluster(c *adminv1.Cluster) cell {
	switch {
	case c.GetDrain().GetPaused():
		return cell{text: "drain paused", colour: yellow}
	case c.HasDrain():
		return cell{text: "draining", colour: yellow}
	case c.GetCordoned():
		return cell{text: "cordoned", colour: yellow}
	}
	return plain(c.GetState())
}

func connectedCell(c *adminv1.Cluster) cell {
	switch {
	case c.HasNoApiServerSince():
		return cell{text: "yes (no API server)", colour: red}
	case c.GetConnected():
		return cell{text: "yes", colour: green}
	case c.GetState() == "invited":
		return cell{text: "no", colour: yellow}
	}
	return cell{text: "no", colour: red}
}

// pending is how many rows the agent has not recorded yet, as far as the hub knows.
func pending(c *adminv1.Cluster) string {
	if c.GetRowsPending() < 0 {
		return "?"
	}
	return fmt.Sprint(c.GetRowsPending())
}

// memory is how much of the declared memory of a cluster is taken.
func memory(c *adminv1.Cluster) string {
	if c.GetMemoryTotal() == 0 {
		if c.GetMemoryUsed() == 0 {
			return ""
		}
		return Bytes(c.GetMemoryUsed())
	}
	return fmt.Sprintf("%s/%s", Bytes(c.GetMemoryUsed()), Bytes(c.GetMemoryTotal()))
}
