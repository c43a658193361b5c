package cli

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/flink"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) clusterTenantsCmd() *cobra.Command {
	var req adminv1.SetClusterTenantsRequest_builder
	cmd := &cobra.Command{
		Use: "tenants NAME [--add TENANTS] [--remove TENANTS] [--open]", Short: "Show or change the tenants that own a cluster", Args: args(1, 1),
		Long: `Show or change the tenants that own a cluster. The cluster gets no job of another tenant.

A cluster without tenants is open: only admins of the hub can put jobs there, but those of any tenant. A tenant's tokens and
users need a cluster that the tenant owns.

A change is refused while the cluster has jobs of a tenant that it would no longer serve.`,
		Example: "  waterwheel cluster tenants eu-1 --add acme,acme-test\n  waterwheel cluster tenants eu-1 --remove acme-test",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) (err error) {
			if req.Name, err = named("cluster", args[0]); err != nil {
				return err
			}
			var resp interface{ GetCluster() *adminv1.Cluster }
			if req.Open || len(req.Add)+len(req.Remove) > 0 {
				resp, err = h.tenancy.SetClusterTenants(cmd.Context(), req.Build())
			} else {
				resp, err = h.clusters.GetCluster(cmd.Context(), adminv1.GetClusterRequest_builder{Name: req.Name}.Build())
			}
			if err != nil {
				return h.tooOld(err, "tenants of clusters")
			}
			say(cmd, "cluster/%s tenants: %s", req.Name, oneLine(tenantsText(resp.GetCluster())))
			warnOfClusters(cmd.ErrOrStderr(), resp.GetCluster())
			return nil
		}),
	}
	cmd.Flags().StringSliceVar(&req.Add, "add", nil, "tenants to add")
	cmd.Flags().StringSliceVar(&req.Remove, "remove", nil, "tenants to remove; at least one must remain")
	cmd.Flags().BoolVar(&req.Open, "open", false, "remove all tenants: only admins of the hub can then put jobs there")
	return cmd
}

// tooOld explains a call that the hub does not know.
func (h *hub) tooOld(err error, what string) error {
	if unknownCall(err) {
		return exitf(ExitError, "the hub at %s is too old for %s: upgrade it", h.server, what)
	}
	return err
}

func tenantsText(c *adminv1.Cluster) string {
	return cmp.Or(strings.Join(c.GetTenants(), ","), "(none)") + sharedText(c)
}

func sharedText(c *adminv1.Cluster) string {
	switch n := c.GetOtherTenants(); n {
	case 0:
		return ""
	case 1:
		return " (shared with 1 other tenant)"
	default:
		return fmt.Sprintf(" (shared with %d other tenants)", n)
	}
}

// warnOfClusters names the clusters that are open, and the tenants that their own cluster's agent refuses.
func warnOfClusters(w io.Writer, clusters ...*adminv1.Cluster) {
	var open []*adminv1.Cluster
	for _, c := range clusters {
		if c.GetWarning() != "" {
			open = append(open, c)
		}
		for _, tenant := range c.GetTenants() {
			if served := c.GetAgentTenants(); len(served) > 0 && !slices.Contains(served, tenant) {
				fmt.Fprintf(w, "Warning: The agent of cluster %s does not serve tenant %s. Its owner has to add it to `tenants` in the agent's chart or configuration\n",
					oneLine(c.GetName()), oneLine(tenant))
			}
		}
	}
	switch len(open) {
	case 0:
	case 1:
		fmt.Fprintln(w, "Warning: "+oneLine(open[0].GetWarning()))
	default:
		fmt.Fprintf(w, "Warning: %d clusters are open: only admins of the hub can put jobs there, but those of any tenant. "+
			"To give one to a tenant: `waterwheel cluster tenants %s --add TENANT`\n", len(open), oneLine(open[0].GetName()))
	}
}

// warnOfOpenClusters says nothing if the hub does not answer: the command has done its work.
func (h *hub) warnOfOpenClusters(cmd *cobra.Command) {
	if resp, err := h.clusters.ListClusters(cmd.Context(), new(adminv1.ListClustersRequest)); err == nil {
		warnOfClusters(cmd.ErrOrStderr(), slices.DeleteFunc(resp.GetItems(), func(c *adminv1.Cluster) bool { return c.GetWarning() == "" })...)
	}
}

// chartTenants are the values that give the tenants of a new cluster their namespaces. A cluster that has joined gets none: they would
// replace the list that its owner keeps.
func chartTenants(c *adminv1.Cluster) (values [][2]string) {
	if c.GetState() != "invited" {
		return nil
	}
	for i, name := range c.GetTenants() {
		values = append(values, [2]string{fmt.Sprintf("tenants[%d].name", i), name}, [2]string{fmt.Sprintf("tenants[%d].namespace", i), tenantNamespace(name)})
	}
	return values
}

// tenantNamespace is never that of the agent, or one that a cluster has already, such as default or kube-system.
func tenantNamespace(tenant string) string {
	if tenant == "agent" || tenant == "hub" {
		tenant += "-jobs"
	}
	return "waterwheel-" + tenant
}

func (a *app) tenantQuotaCmd() *cobra.Command {
	var jobs int32
	var memory string
	cmd := &cobra.Command{
		Use: "quota NAME [--jobs N] [--memory AMOUNT]", Short: "Show or set how many jobs and how much memory a tenant may have", Args: args(1, 1),
		Long: `Show or set how many jobs and how much memory a tenant may have, in all clusters together. 0 removes a limit.

A job counts with the memory that its autoscaling and healing rules may give it. A suspended job counts as a job, and takes no memory.
A quota below what the tenant uses stops no job: the hub refuses only changes that take more.`,
		Example: "  waterwheel tenant quota acme --jobs 20 --memory 64Gi\n  waterwheel tenant quota acme --memory 0",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := named("tenant", args[0])
			if err != nil {
				return err
			}
			req := adminv1.SetTenantQuotaRequest_builder{Name: name}.Build()
			if cmd.Flags().Changed("jobs") {
				req.SetJobs(jobs)
			}
			if cmd.Flags().Changed("memory") {
				n, err := flink.ParseMemory(memory)
				if memory != "0" && (err != nil || n < 1<<20) {
					return usagef("--memory %q: must be an amount such as 64Gi, or 0 for no limit", memory)
				}
				req.SetMemory(n)
			}
			t, err := h.quota(cmd, req)
			if err != nil {
				return err
			}
			say(cmd, "tenant/%s jobs: %s, memory: %s", name, jobsUsed(t, " (no limit)"), memoryUsed(t, " (no limit)"))
			if t.GetJobsQuota() > 0 && t.GetJobs() > t.GetJobsQuota() || t.GetMemory() > t.GetMemoryQuota() {
				say(cmd, "The tenant is above its quota. Its jobs keep running; changes that take more are refused.")
			}
			return nil
		}),
	}
	cmd.Flags().Int32Var(&jobs, "jobs", 0, "how many jobs the tenant may have; 0: no limit")
	cmd.Flags().StringVar(&memory, "memory", "", "how much memory its jobs may take, such as 64Gi; 0: no limit")
	return cmd
}

// quota sets what a request has, and returns the tenant.
func (h *hub) quota(cmd *cobra.Command, req *adminv1.SetTenantQuotaRequest) (*adminv1.Tenant, error) {
	if req.HasJobs() || req.HasMemory() {
		resp, err := h.tenancy.SetTenantQuota(cmd.Context(), req)
		return resp.GetTenant(), h.tooOld(err, "quotas")
	}
	found, err := h.allTenants(cmd.Context(), req.GetName())
	if err != nil {
		return nil, err
	}
	return of[*adminv1.Tenant](found)[0], nil
}

func jobsUsed(t *adminv1.Tenant, unlimited string) string {
	if t.GetJobsQuota() == 0 {
		return fmt.Sprint(t.GetJobs()) + unlimited
	}
	return fmt.Sprintf("%d/%d", t.GetJobs(), t.GetJobsQuota())
}

func memoryUsed(t *adminv1.Tenant, withoutQuota string) string {
	if t.GetMemoryQuota() == 0 {
		return Bytes(t.GetMemory()) + withoutQuota
	}
	return Bytes(t.GetMemory()) + "/" + Bytes(t.GetMemoryQuota())
}
