package cli

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/identity"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) adminRenewCmd() *cobra.Command {
	return &cobra.Command{
		Use: "renew", Short: "Replace your own key, certificate and roots in the context", Args: args(0, 0),
		Example: "  waterwheel admin renew --context prod",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			cfg, err := loadConfig()
			if err != nil {
				return err
			}
			c, err := cfg.chosen(a.context)
			if err != nil {
				return err
			}
			if c.hasBearer() {
				return usagef("context %q uses a token or a login, and has no certificate to renew", c.Name)
			}
			if c, err = cfg.Find(a.context); err != nil { // as saved, without what the environment changes
				return err
			}
			return renewAdmin(cmd, h, cfg, c)
		}),
	}
}

// renewAdmin writes the new key and certificate into the context itself: one file is replaced at once, three are not.
func renewAdmin(cmd *cobra.Command, h *hub, cfg *Config, c Context) error {
	source, err := c.source(cfg)
	if err != nil {
		return err
	}
	me, err := identity.IDOf(source.Certificate().Leaf)
	if err != nil {
		return err
	}
	key, err := identity.NewKey()
	if err != nil {
		return err
	}
	pem, err := identity.EncodeKey(key)
	if err != nil {
		return err
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		return err
	}
	if err := cfg.Save(); err != nil { // before the hub records a certificate that could not be kept
		return err
	}
	got, err := h.admins.IssueAdmin(cmd.Context(), adminv1.IssueAdminRequest_builder{Name: me.Name(), Csr: csr}.Build())
	if err != nil {
		return err
	}
	old := cfg.file(c.CertFile)
	c.CAFile, c.CertFile, c.KeyFile = "", "", ""
	c.CAData, c.CertData, c.KeyData = got.GetCaBundle(), got.GetCertificate(), string(pem)
	cfg.Set(c)
	if err := cfg.Save(); err != nil {
		return err
	}
	say(cmd, "admin/%s renewed, valid until %s. The key and the certificate are in %s", me.Name(), got.GetNotAfter().AsTime().Format(time.DateOnly), cfg.path)
	if old != "" {
		say(cmd, "The context no longer uses %s. For scripts that need such files, run: waterwheel admin create %s", old, me.Name())
	}
	return nil
}
