package main

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/agent/kube"
	"github.com/waterwheel-io/waterwheel/internal/controller"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

func controllerCommand() *cobra.Command {
	var tokenFile, kubeconfig, format string
	var namespaces []string
	c := &cobra.Command{
		Use: "controller", Short: "Apply the Job objects of this cluster at the hub, with a tenant's token; it needs no agent", Args: cobra.NoArgs,
		Example: "  waterwheel-agent controller --token-file acme.yaml --namespaces shop,ads --kubeconfig ~/.kube/config",
		RunE: func(c *cobra.Command, _ []string) error {
			log, err := telemetry.NewLogger(os.Stderr, format, "info")
			if err != nil {
				return err
			}
			api, err := kube.Connect(kubeconfig)
			if err != nil {
				return err
			}
			return controller.Serve(c.Context(), api, tokenFile, namespaces, log)
		},
	}
	c.Flags().StringVar(&tokenFile, "token-file", "token.yaml", "file with the hub's address and a token, from waterwheel token create --out")
	c.Flags().StringSliceVar(&namespaces, "namespaces", nil, "namespaces whose Job objects it applies (default: all)")
	c.Flags().StringVar(&kubeconfig, "kubeconfig", "", "kubeconfig file of the cluster (default: the pod's own account)")
	c.Flags().StringVar(&format, "log-format", "text", "text or json")
	return c
}
