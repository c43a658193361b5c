package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// reachTimeout is for one address.
const reachTimeout = 15 * time.Second

func reachCommand() *cobra.Command {
	var domain string
	c := &cobra.Command{
		Use: "reach HOST:PORT…", Short: "Check that the hub of a trust domain answers at these addresses", Args: cobra.MinimumNArgs(1),
		Long: "Check that the hub of a trust domain answers at these addresses. Reads the server's name without verifying it:\n" +
			"it finds a wrong address or a proxy that ends TLS; it is not a security check.",
		Example: "  waterwheel-hub reach hub.example.org:7443 --trust-domain example.org",
		RunE: func(c *cobra.Command, addrs []string) error {
			want, err := identity.HubID(domain)
			if err != nil {
				return err
			}
			var errs []error
			for _, addr := range addrs {
				errs = append(errs, reach(c.Context(), c.OutOrStdout(), addr, want))
			}

			return errors.Join(errs...)
		},
	}
	c.Flags().StringVar(&domain, "trust-domain", "waterwheel", "SPIFFE trust domain of the hub")

	return c
}

// reach shakes hands at one address.
func reach(ctx context.Context, w io.Writer, addr string, want identity.ID) error {
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	dialer := tls.Dialer{Config: &tls.Config{
		MinVersion:         tls.VersionTLS13,
		NextProtos:         []string{"h2"},
		InsecureSkipVerify: true, // nothing is sent; what it finds out is said in Long
		VerifyConnection: func(s tls.ConnectionState) error {
			id, err := identity.IDOf(s.PeerCertificates[0])
			if err == nil && id != want {
				err = fmt.Errorf("the server is %s, not %s", id, want)
			}

			return err
		},
	}}
	conn, err := dialer.DialContext(ctx, "tcp", addr)
	if err != nil {
		return fmt.Errorf("%s: %w", addr, err)
	}
	fmt.Fprintf(w, "%s answers as %s\n", addr, want)

	return conn.Close()
}
