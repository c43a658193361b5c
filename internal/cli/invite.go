package cli

import (
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/spf13/cobra"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"

	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/shell"
)

// invitation is what whoever runs the invited cluster is told.
type invitation struct {
	*adminv1.InviteClusterResponse
	now       time.Time
	chart     string // where Helm finds the agent's chart
	namespace string // of the agent
	spiffeID  string // of the agent; empty: it joins with a token
	windows   bool   // its shells do not continue a line after a backslash
}

func (a *app) inviteCmd() *cobra.Command {
	var form output
	var address string
	var replace bool
	var tenants []string
	var flux fluxChannel
	inv := invitation{windows: a.os == "windows"}
	cmd := &cobra.Command{
		Use: "invite NAME", Short: "Add a cluster: prints the command that installs its agent, with a one-time token", Args: args(1, 1),
		Example: "  waterwheel cluster invite eu-1 --tenants acme\n  waterwheel cluster invite eu-1 --hub-address hub.example.org:7443 --chart ./waterwheel-agent-1.0.0.tgz\n" +
			"  waterwheel cluster invite eu-1 --flux stable --chart " + examplePublishedChart + " --public-key cosign.pub > eu-1.yaml",
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := form.check(); err != nil {
				return err
			}
			if err := checkInviteFlags(cmd, inv.spiffeID, tenants, address); err != nil {
				return err
			}
			if err := flux.readFlags(cmd, inv.chart); err != nil {
				return err
			}
			return a.run(func(cmd *cobra.Command, h *hub, args []string) error {
				name, err := named("cluster", args[0])
				if err != nil {
					return err
				}
				inv.InviteClusterResponse, err = h.clusters.InviteCluster(cmd.Context(), adminv1.InviteClusterRequest_builder{
					Name: name, Replace: replace, Tenants: tenants, SpiffeId: inv.spiffeID,
				}.Build())
				if err != nil {
					return err
				}
				if err := inv.understood(h.server, name, tenants); err != nil {
					return err
				}
				defer warnOfClusters(cmd.ErrOrStderr(), inv.GetCluster())
				if address != "" {
					inv.SetHubAddress(address)
				}
				inv.now = a.now()
				return inv.print(cmd, form, flux)
			})(cmd, args)
		},
	}
	f := cmd.Flags()
	f.StringVarP((*string)(&form), "output", "o", "", "json or yaml; includes the hub's root certificates")
	f.StringVar(&address, "hub-address", "", "host:port at which this cluster reaches the hub (default: the hub's agentsAddress)")
	f.StringSliceVar(&tenants, "tenants", nil, "tenants that own the cluster: it gets no jobs of others (default: none, so only admins of the hub can put jobs there)")
	f.BoolVar(&replace, "replace", false, "new token for a cluster that already joined; the agent that uses it takes over the running jobs")
	f.StringVar(&inv.spiffeID, "spiffe-id", "", "no token: bind the cluster to the agent that gets this SPIFFE ID from a Workload API")
	f.StringVar(&inv.chart, "chart", "charts/waterwheel-agent", "the agent's Helm chart: a directory, a file or a URL")
	f.StringVar(&inv.namespace, "namespace", "waterwheel-agent", "namespace for the agent")
	f.StringVar(&flux.name, "flux", "", "print objects for Flux that follow this `channel` of --chart: early or stable")
	f.StringVar(&flux.keyFile, "public-key", "", "with --flux: `file` with cosign's public key, which verifies each release")
	return cmd
}

const checkAfterJoining = "\nWhen the agent has joined, prove that the cluster can run jobs:\n\n  waterwheel cluster check %s"

func (v invitation) print(cmd *cobra.Command, form output, flux fluxChannel) error {
	switch {
	case form == asJSON || form == asYAML:
		return form.one(cmd.OutOrStdout(), v.InviteClusterResponse)
	case flux.name != "":
		return v.printForFlux(cmd, flux)
	}
	if err := v.write(cmd.OutOrStdout()); err != nil {
		return err
	}
	say(cmd, checkAfterJoining, oneLine(v.GetCluster().GetName()))
	return nil
}

func checkInviteFlags(cmd *cobra.Command, spiffeID string, tenants []string, address string) error {
	if err := identity.CheckWorkloadID(spiffeID); cmd.Flags().Changed("spiffe-id") && err != nil {
		return usagef("--spiffe-id %v", err)
	}
	if cmd.Flags().Changed("tenants") && len(tenants) == 0 {
		return usagef("--tenants is empty: name the tenants that own the cluster, or leave the flag out")
	}
	if _, _, err := net.SplitHostPort(address); address != "" && err != nil {
		return usagef("--hub-address %q: must be host:port", address)
	}
	return nil
}

// understood refuses the answer of an older hub, which ignores the fields that it does not know.
func (v invitation) understood(server, name string, tenants []string) error {
	switch {
	case len(tenants) > 0 && len(v.GetCluster().GetTenants()) == 0:
		return exitf(ExitError, "the hub at %s is too old for --tenants, and has invited cluster %s for all tenants: upgrade the hub, and invite again", server, name)
	case v.spiffeID != "" && v.GetHubSpiffeId() == "":
		return exitf(ExitError, "the hub at %s is too old for --spiffe-id, and has invited cluster %s with a token: upgrade the hub, and invite again", server, name)
	}
	return nil
}

// write tells first how to join in Kubernetes, then how on a host.
func (v invitation) write(w io.Writer) error {
	if v.spiffeID != "" {
		return v.writeBound(w)
	}
	_, err := fmt.Fprintf(w, `cluster/%s invited. The token works once, until %s (%s). A new invitation replaces it.

In Kubernetes, install the agent with:

%s%s
tenants[] of the chart's values sets the namespaces of jobs and their quotas: docs/operations/install.md.
To review the agent's permissions first: waterwheel-agent rbac, and docs/security.md.

On a host, put these into the agent's configuration file, but the token into the file that hub.tokenFile names:

  hub.address       %s
  hub.trustDomain   %s
  hub.caPin         %s
%s  token             %s
`,
		oneLine(v.GetCluster().GetName()), v.GetExpiresAt().AsTime().Format(time.RFC3339), until(v.now, v.GetExpiresAt()), v.helm(), v.inside(),
		oneLine(v.GetHubAddress()), oneLine(v.GetTrustDomain()), oneLine(v.GetCaPin()), v.hostTenants("  tenants           "), oneLine(v.GetToken()))
	return err
}

// hostTenants is the line without which an agent on a host would serve all tenants; empty: the cluster is open.
func (v invitation) hostTenants(key string) string {
	if len(v.GetCluster().GetTenants()) == 0 {
		return ""
	}
	return key + "[" + oneLine(strings.Join(v.GetCluster().GetTenants(), ", ")) + "]\n"
}

// writeBound is write for a cluster that is bound to a SPIFFE ID.
func (v invitation) writeBound(w io.Writer) error {
	_, err := fmt.Fprintf(w, `cluster/%s invited. The agent with the SPIFFE ID %s joins as this cluster; there is no token.

In Kubernetes with the SPIFFE CSI driver, install the agent with:

%s%s
On a host, put these into the agent's configuration file:

  hub.address     %s
  hub.spiffeID    %s
  spiffe.id       %[2]s
  spiffe.socket   unix:///PATH/OF/THE/WORKLOAD/API
%[7]s`,
		oneLine(v.GetCluster().GetName()), v.spiffeID, v.helm(), v.inside(), oneLine(v.GetHubAddress()), oneLine(v.GetHubSpiffeId()),
		v.hostTenants("  tenants         "))
	return err
}

// inside warns of an address that the hub's chart makes up where nobody gave it one: no other cluster can resolve it.
func (v invitation) inside() string {
	host, _, err := net.SplitHostPort(v.GetHubAddress())
	if err != nil || !strings.HasSuffix(host, ".svc") {
		return ""
	}
	return fmt.Sprintf(`
  %s resolves only in the hub's own cluster. For an agent in another cluster, invite again with --hub-address HOST:PORT,
  or set agentsAddress in the hub's chart first.
`, oneLine(host))
}

// helm is the command that installs the agent, for a shell.
func (v invitation) helm() string {
	parts := []string{
		"helm upgrade --install waterwheel-agent " + shell.Word(v.chart),
		"--namespace " + shell.Word(v.namespace) + " --create-namespace --reset-then-reuse-values", // typed again, it forgets no value that was given beside it
	}
	for _, s := range append([][2]string{
		{"image.repository", v.GetAgentImageRepository()},
		{"image.tag", v.GetAgentImageTag()},
		{"hub.address", v.GetHubAddress()},
		{"hub.trustDomain", v.GetTrustDomain()},
		{"hub.caPin", v.GetCaPin()},
		{"hub.spiffeID", v.GetHubSpiffeId()},
		{"spiffe.id", v.spiffeID},
		{"clusterName", v.GetCluster().GetName()},
		{"join.token", v.GetToken()},
	}, chartTenants(v.GetCluster())...) {
		if s[1] != "" {
			parts = append(parts, "--set-string "+shell.Word(s[0]+"="+helmValue(s[1])))
		}
	}
	if v.windows {
		return "  " + strings.Join(parts, " ") + "\n"
	}
	return "  " + strings.Join(parts, " \\\n    ") + "\n"
}

// helmValue is a value as --set reads it: a comma would begin the next one, a brace a list.
func helmValue(s string) string {
	return strings.NewReplacer(`\`, `\\`, `,`, `\,`, `{`, `\{`, `}`, `\}`).Replace(s)
}
