package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) roleCmd() *cobra.Command {
	return group("role", "Give, list and revoke the roles of people who sign in",
		"  waterwheel role grant viewer --group acme-analysts --tenant acme\n  waterwheel role list --tenant acme",
		a.roleGrantCmd(), a.roleListCmd(), a.roleRevokeCmd())
}

// holder is the flags that name a person or a group.
type holder struct{ user, group string }

func (o *holder) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.user, "user", "", "a person, as whoami shows the name without user/")
	cmd.Flags().StringVar(&o.group, "group", "", "a group, as whoami shows it")
}

func (o *holder) check() error {
	if (o.user == "") == (o.group == "") {
		return usagef("use either --user NAME or --group NAME")
	}
	o.user = strings.TrimPrefix(o.user, access.UserName(""))
	return nil
}

func (o *holder) name() string {
	if o.group != "" {
		return access.GroupName(oneLine(o.group))
	}
	return access.UserName(oneLine(o.user))
}

func (a *app) roleGrantCmd() *cobra.Command {
	var to holder
	cmd := &cobra.Command{
		Use: "grant ROLE --user NAME | --group NAME", Short: "Give a person or a group the role viewer, operator or admin in the tenant", Args: args(1, 1),
		Example: "  waterwheel role grant operator --user ann@acme.example\n  waterwheel role grant viewer --group acme-analysts",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			if err := to.check(); err != nil {
				return err
			}
			req := adminv1.GrantRoleRequest_builder{Tenant: h.tenant, User: to.user, Group: to.group, Role: args[0]}.Build()
			if _, err := h.roles.GrantRole(cmd.Context(), req); err != nil {
				return h.tooOld(err, "roles of tenants")
			}
			say(cmd, "%s is %s of tenant %s", to.name(), args[0], h.tenant)
			return nil
		}),
	}
	to.flags(cmd)
	return cmd
}

func (a *app) roleListCmd() *cobra.Command {
	var form output
	cmd := &cobra.Command{
		Use: "list", Short: "List the roles that were given in the tenant, without those in the hub's configuration", Args: args(0, 0),
		Example: "  waterwheel role list --tenant acme",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			if err := form.check(); err != nil {
				return err
			}
			got, err := h.roles.ListRoles(cmd.Context(), adminv1.ListRolesRequest_builder{Tenant: h.tenant}.Build())
			switch {
			case err != nil:
				return h.tooOld(err, "roles of tenants")
			case form == asJSON || form == asYAML:
				return form.one(cmd.OutOrStdout(), got)
			case len(got.GetItems()) == 0:
				say(cmd, "No roles were given in tenant %s. Give one with waterwheel role grant ROLE --user NAME", h.tenant)
				return nil
			}
			t := newTable("NAME", "ROLE", "AGE", "GRANTED-BY")
			for _, b := range got.GetItems() {
				t.add(plain((&holder{b.GetUser(), b.GetGroup()}).name()), plain(b.GetRole()), plain(age(a.now(), b.GetGrantedAt())), plain(caller(b.GetGrantedBy())))
			}
			return t.write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout()))
		}),
	}
	cmd.Flags().StringVarP((*string)(&form), "output", "o", "", "json or yaml")
	return cmd
}

func (a *app) roleRevokeCmd() *cobra.Command {
	var from holder
	cmd := &cobra.Command{
		Use: "revoke --user NAME | --group NAME", Short: "Take the role of a person or a group in the tenant away", Args: args(0, 0),
		Example: "  waterwheel role revoke --user ann@acme.example --tenant acme",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			if err := from.check(); err != nil {
				return err
			}
			got, err := h.roles.RevokeRole(cmd.Context(), adminv1.RevokeRoleRequest_builder{Tenant: h.tenant, User: from.user, Group: from.group}.Build())
			if err != nil {
				return h.tooOld(err, "roles of tenants")
			}
			say(cmd, "the role of %s in tenant %s is revoked", from.name(), h.tenant)
			if tokens := got.GetTokens(); len(tokens) > 0 {
				say(cmd, "The tokens that it created keep working: %s. To end one: waterwheel token revoke NAME", oneLine(strings.Join(tokens, ", ")))
			}
			return nil
		}),
	}
	from.flags(cmd)
	return cmd
}
