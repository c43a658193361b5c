package cli

import (
	"strings"

	"github.com/spf13/cobra"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) adminListCmd() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the admins with certificates, except those from waterwheel-hub init or --offline", Args: args(0, 0),
		Example: "  waterwheel admin list",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			got, err := h.access.ListAdmins(cmd.Context(), new(adminv1.ListAdminsRequest))
			if err != nil {
				return err
			}
			t := newTable("NAME", "EXPIRES", "AGE", "CREATED-BY")
			for _, admin := range got.GetItems() {
				expires := until(a.now(), admin.GetExpiresAt())
				if admin.GetRevoked() {
					expires = "revoked"
				}
				t.add(plain(admin.GetName()), plain(expires), plain(age(a.now(), admin.GetIssuedAt())), plain(caller(admin.GetIssuedBy())))
			}
			defer cmd.PrintErrln("Admins from waterwheel-hub init or --offline are listed only after they were revoked.")
			return t.write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout()))
		}),
	}
}

func (a *app) adminRevokeCmd() *cobra.Command {
	var unlisted bool
	cmd := &cobra.Command{
		Use: "revoke NAME", Short: "Revoke all certificates of an admin", Args: args(1, 1),
		Example: "  waterwheel admin revoke ann",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := named("admin", args[0])
			if err != nil {
				return err
			}
			got, err := h.access.RevokeAdmin(cmd.Context(), adminv1.RevokeAdminRequest_builder{Name: name, Unlisted: unlisted}.Build())
			if err != nil {
				return err
			}
			say(cmd, "admin/%s revoked", name)
			tellTokensLeft(cmd, got.GetTokens())
			return nil
		}),
	}
	cmd.Flags().BoolVar(&unlisted, "unlisted", false, "the admin is from waterwheel-hub init or --offline")
	return cmd
}

// signOut ends the ID tokens of another person.
func signOut(cmd *cobra.Command, h *hub, user string) error {
	user = strings.TrimPrefix(user, "user/")
	got, err := h.access.SignOutUser(cmd.Context(), adminv1.SignOutUserRequest_builder{Name: user}.Build())
	if err != nil {
		return err
	}
	say(cmd, "user/%s signed out. To keep this person out, also disable the account at the provider.", user)
	tellTokensLeft(cmd, got.GetTokens())
	return nil
}

func tellTokensLeft(cmd *cobra.Command, tokens []*adminv1.Token) {
	if len(tokens) > 0 {
		say(cmd, "The tokens that this caller created still work. To revoke them:")
	}
	for _, t := range tokens {
		say(cmd, "  waterwheel token revoke %s", tokenName(t))
	}
}
