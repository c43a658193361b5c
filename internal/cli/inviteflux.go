package cli

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/waterwheel-io/waterwheel/internal/build"
	"github.com/waterwheel-io/waterwheel/internal/shell"
)

const examplePublishedChart = "oci://registry.example.org/team/charts/waterwheel-agent"

var chartWithoutTag = regexp.MustCompile(`^oci://[^/\s@]+(/[a-z0-9._-]+)+$`)

// fluxChannel is the channel that a cluster follows with Flux. Without a name, its owner runs Helm.
type fluxChannel struct {
	name      string
	keyFile   string
	publicKey string // in PEM
}

// readFlags must come before the invitation, which replaces the cluster's last token.
func (f *fluxChannel) readFlags(cmd *cobra.Command, chart string) (err error) {
	if !cmd.Flags().Changed("flux") {
		if f.keyFile != "" {
			return usagef("--public-key needs --flux early or --flux stable")
		}
		return nil
	}
	switch err := build.CheckChannel(f.name); {
	case err != nil:
		return usagef("--flux %v", err)
	case cmd.Flags().Changed("output"):
		return usagef("--flux prints YAML for Kubernetes: leave out --output")
	case !chartWithoutTag.MatchString(chart):
		return usagef("--chart %q: --flux needs the published chart without a tag, such as %s", chart, examplePublishedChart)
	case f.keyFile == "":
		return usagef("--flux needs --public-key, the file that verifies your releases, such as cosign.pub")
	}
	f.publicKey, err = readCosignPublicKey(f.keyFile)
	return err
}

// readCosignPublicKey returns only the key, so that nothing else of the file can get into Git.
func readCosignPublicKey(file string) (string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", usagef("--public-key: %v", err)
	}
	if block, _ := pem.Decode(text); block != nil {
		if _, err := x509.ParsePKIXPublicKey(block.Bytes); err == nil {
			return string(pem.EncodeToMemory(block)), nil
		}
	}
	return "", usagef("--public-key %q: must be a public key in PEM, such as cosign.pub", file)
}

// printForFlux prints the objects for Git. The token goes to standard error, with the other steps.
func (v invitation) printForFlux(cmd *cobra.Command, channel fluxChannel) error {
	for _, object := range v.fluxObjects(channel) {
		text, err := yaml.Marshal(object)
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintf(cmd.OutOrStdout(), "---\n%s", text); err != nil {
			return err
		}
	}
	v.writeFluxSteps(cmd.ErrOrStderr())
	return nil
}

// fluxObjects have no Namespace: if Flux pruned that, the agent's identity and records would go with it.
func (v invitation) fluxObjects(channel fluxChannel) []map[string]any {
	type fields = map[string]any
	const name, keySecret = "waterwheel-agent", "waterwheel-release-key"
	metadata := fields{"name": name, "namespace": v.namespace}
	// The old replicas work on after a failed upgrade. A rollback would also take back the CRD, which is a template of the chart.
	retry := fields{"strategy": fields{"name": "RetryOnFailure"}}
	return []fields{
		{
			"apiVersion": "v1", "kind": "Secret", "metadata": fields{"name": keySecret, "namespace": v.namespace},
			"stringData": fields{"cosign.pub": channel.publicKey},
		},
		{
			"apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "OCIRepository", "metadata": metadata,
			"spec": fields{
				"interval": "10m", "url": v.chart, "ref": fields{"tag": channel.name},
				"layerSelector": fields{"mediaType": "application/vnd.cncf.helm.chart.content.v1.tar+gzip", "operation": "copy"},
				"verify":        fields{"provider": "cosign", "secretRef": fields{"name": keySecret}},
			},
		},
		{
			"apiVersion": "helm.toolkit.fluxcd.io/v2", "kind": "HelmRelease", "metadata": metadata,
			"spec": fields{
				"interval": "10m", "chartRef": fields{"kind": "OCIRepository", "name": name},
				"install": retry, "upgrade": retry, "values": v.fluxValues(),
			},
		},
	}
}

// fluxValues name no image: the signed chart has its digest, and so the image follows the channel.
func (v invitation) fluxValues() map[string]any {
	ofHub := map[string]string{"address": v.GetHubAddress(), "trustDomain": v.GetTrustDomain(), "caPin": v.GetCaPin(), "spiffeID": v.GetHubSpiffeId()}
	maps.DeleteFunc(ofHub, func(_, value string) bool { return value == "" })
	values := map[string]any{"hub": ofHub, "clusterName": v.GetCluster().GetName()}
	if v.spiffeID != "" {
		values["spiffe"] = map[string]string{"id": v.spiffeID}
	}
	var tenants []map[string]string
	for _, name := range v.GetCluster().GetTenants() {
		tenants = append(tenants, map[string]string{"name": name, "namespace": tenantNamespace(name)})
	}
	if len(tenants) > 0 {
		values["tenants"] = tenants
	}
	return values
}

func (v invitation) writeFluxSteps(w io.Writer) {
	const createOrUpdate = "--dry-run=client -o yaml | kubectl apply --server-side -f -"
	name, namespace := oneLine(v.GetCluster().GetName()), shell.Word(v.namespace)
	fmt.Fprintf(w, "cluster/%s invited. Its owner first runs:\n\n  kubectl create namespace %s %s\n", name, namespace, createOrUpdate)
	if v.GetToken() != "" {
		fmt.Fprintf(w, "  kubectl -n %s create secret generic waterwheel-agent-join %s %s\n", namespace, shell.Word("--from-literal=token="+oneLine(v.GetToken())), createOrUpdate)
		fmt.Fprintf(w, "\nThe token works once, until %s (%s). Keep it out of Git.\n", v.GetExpiresAt().AsTime().Format(time.RFC3339), until(v.now, v.GetExpiresAt()))
	}
	fmt.Fprintln(w, "\nThe owner then adds stateStorage and other values to the HelmRelease, and commits the objects. They hold nothing secret.")
	if v.GetCluster().GetState() != "invited" {
		fmt.Fprintln(w, "This cluster has joined before. Flux reuses no values, so copy those of the installed chart, above all its tenants.")
	}
	fmt.Fprintf(w, "%s"+checkAfterJoining+"\n", v.inside(), name)
}
