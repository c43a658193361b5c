package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/agent"
	"github.com/waterwheel-io/waterwheel/agent/doctor"
	"github.com/waterwheel-io/waterwheel/internal/build"
)

func doctorCommand(file *string) *cobra.Command {
	var form, bundle string
	c := &cobra.Command{
		Use: "doctor", Short: "Check everything that the agent needs; prints one line per check, with what to do; exits 1 if one fails", Args: cobra.NoArgs,
		Example: "  waterwheel-agent doctor --config /etc/waterwheel/agent.yaml\n  waterwheel-agent doctor --config /etc/waterwheel/agent.yaml --bundle bundle.tar.gz",
		RunE: func(c *cobra.Command, _ []string) error {
			if bundle != "" {
				return saveBundle(c, *file, bundle)
			}
			return examine(c.Context(), c.OutOrStdout(), *file, form)
		},
	}
	c.Flags().StringVarP(&form, "output", "o", "", "json (default: text)")
	c.Flags().StringVar(&bundle, "bundle", "", "write findings, configuration, status and metrics to this `FILE`, masked, as .tar.gz; - for standard output")
	c.MarkFlagsMutuallyExclusive("output", "bundle")
	return c
}

// saveBundle succeeds also if checks fail: that is when a bundle is needed.
func saveBundle(c *cobra.Command, file, to string) error {
	cfg, err := agent.LoadConfig(file)
	if err != nil {
		return err
	}
	found, err := agent.Doctor(c.Context(), cfg)
	if err != nil {
		found = []doctor.Finding{{Level: doctor.Fail, What: "configuration", Finding: err.Error()}}
	}
	var archive bytes.Buffer
	if err := agent.WriteBundle(c.Context(), &archive, cfg, build.Version(version), found); err != nil {
		return err
	}
	if to == "-" {
		_, err = archive.WriteTo(c.OutOrStdout())
	} else {
		err = os.WriteFile(to, archive.Bytes(), 0o600)
	}
	if err != nil {
		return fmt.Errorf("--bundle: %w; in a pod, use --bundle - and redirect the output", err)
	}
	c.PrintErrln("The bundle is written. Read it before you hand it over: tar -xzf FILE")
	return nil
}

func examine(ctx context.Context, w io.Writer, file, form string) error {
	write := doctor.Write
	switch form {
	case "":
	case "json":
		write = doctor.WriteJSON
	default:
		return fmt.Errorf("-o %s: must be json", form)
	}
	cfg, err := agent.LoadConfig(file)
	if err != nil {
		return err
	}
	found, err := agent.Doctor(ctx, cfg)
	if err != nil {
		return err
	}
	if err := write(w, found); err != nil {
		return err
	}
	if doctor.Failed(found) {
		return errors.New("the agent cannot work here until the checks marked FAIL pass")
	}
	return nil
}
