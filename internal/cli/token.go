package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/spf13/cobra"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/shell"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) tokenCmd() *cobra.Command {
	return group("token", "Create, list and revoke tokens for CI and for customers",
		"  waterwheel token create ci --tenant acme --role operator --out acme.yaml\n  waterwheel token list",
		a.tokenCreateCmd(), a.tokenListCmd(), a.tokenRevokeCmd())
}

// tokenOptions are the flags of token create.
type tokenOptions struct {
	role, expires, out, address, form string
	allTenants                        bool
}

func (a *app) tokenCreateCmd() *cobra.Command {
	var o tokenOptions
	cmd := &cobra.Command{
		Use: "create NAME --role ROLE", Short: "Create a token; prints a context with the hub's address, its root certificate and the token", Args: args(1, 1),
		Long: `Create a token with a role in one tenant. The hub shows it only once.

viewer    reads jobs, and the clusters of the tenant
operator  also applies, restarts, moves and deletes jobs
admin     also manages the tenant's tokens, roles, webhooks, rules and own clusters, and reads its audit log`,
		Example: "  waterwheel token create ci --tenant acme --role operator --out acme.yaml\n" +
			"  waterwheel token create dashboard --all-tenants --role viewer --expires 30d -o token",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			tenant, err := a.tokenTenant(h, o.allTenants)
			if err != nil {
				return err
			}
			req, err := o.request(args[0], tenant)
			if err != nil {
				return err
			}
			return o.create(cmd, h, req)
		}),
	}
	f := cmd.Flags()
	f.StringVar(&o.role, "role", "", "viewer, operator or admin")
	f.BoolVar(&o.allTenants, "all-tenants", false, "the role counts in the whole hub")
	f.StringVar(&o.expires, "expires", "90d", "lifetime, such as 12h or 30d; at most 366d")
	f.StringVar(&o.out, "out", "", "new file to write, instead of stdout")
	f.StringVar(&o.address, "hub-address", "", "host:port at which the token's user reaches the hub (default: as the hub says)")
	f.StringVarP(&o.form, "output", "o", "context", "context or token")
	return cmd
}

// tokenTenant is the tenant that a command names; empty for all.
func (a *app) tokenTenant(h *hub, all bool) (string, error) {
	switch {
	case all && a.tenant != "":
		return "", usagef("use either --tenant or --all-tenants")
	case all:
		return "", nil
	}
	return h.tenant, nil
}

func (o tokenOptions) request(name, tenant string) (*adminv1.CreateTokenRequest, error) {
	lifetime, err := time.ParseDuration(o.expires)
	if days, ok := strings.CutSuffix(o.expires, "d"); ok {
		var n uint64
		n, err = strconv.ParseUint(days, 10, 16)
		lifetime = time.Duration(n) * 24 * time.Hour
	}
	_, _, addressErr := net.SplitHostPort(o.address)
	switch {
	case o.role == "":
		return nil, usagef("--role is required: viewer, operator or admin")
	case err != nil || lifetime <= 0:
		return nil, usagef("--expires %q: must be a lifetime such as 12h or 30d", o.expires)
	case o.form != "context" && o.form != "token":
		return nil, usagef("-o %s: must be context or token", o.form)
	case o.address != "" && addressErr != nil:
		return nil, usagef("--hub-address %q: must be host:port", o.address)
	}
	grant := adminv1.Grant_builder{Role: o.role, Tenant: tenant, Hub: o.allTenants}.Build()
	return adminv1.CreateTokenRequest_builder{Name: name, Grant: grant, Lifetime: durationpb.New(lifetime)}.Build(), nil
}

// create opens the file first: a token that cannot be saved would be lost.
func (o tokenOptions) create(cmd *cobra.Command, h *hub, req *adminv1.CreateTokenRequest) error {
	w, discard := cmd.OutOrStdout(), func() error { return nil }
	if o.out != "" {
		f, err := os.OpenFile(o.out, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return usagef("--out needs a new file: %v", err)
		}
		defer f.Close()
		w, discard = f, func() error { return errors.Join(f.Close(), os.Remove(o.out)) }
	}
	got, err := h.access.CreateToken(cmd.Context(), req)
	if err != nil {
		return errors.Join(err, discard())
	}
	c := Context{
		Name: cmp.Or(req.GetGrant().GetTenant(), "hub") + "-" + req.GetName(), Hub: cmp.Or(o.address, got.GetHubAddress()),
		Tenant: req.GetGrant().GetTenant(), CAData: got.GetCaBundle(), Token: got.GetSecret(),
	}
	text := []byte(c.Token + "\n")
	if o.form == "context" {
		text, err = yaml.MarshalWithOptions(Config{CurrentContext: c.Name, Contexts: []Context{c}}, yaml.UseLiteralStyleIfMultiline(true))
	}
	if err == nil {
		_, err = w.Write(text)
	}
	if err != nil {
		return fmt.Errorf("the token was created, but not saved: %w: revoke it, and create another", err)
	}
	o.tell(cmd, got, c)
	return nil
}

// tell writes to stderr, because stdout may be the token's file.
func (o tokenOptions) tell(cmd *cobra.Command, got *adminv1.CreateTokenResponse, c Context) {
	t := got.GetToken()
	lines := []string{fmt.Sprintf("%s created: %s, until %s", tokenName(t), grantOf(t.GetGrant()), t.GetExpiresAt().AsTime().Format(time.RFC3339))}
	lines = append(lines, got.GetNotes()...)
	host, _, _ := net.SplitHostPort(c.Hub)
	if o.form == "context" && o.address == "" && (host == "localhost" || net.ParseIP(host).IsLoopback() || strings.HasSuffix(host, ".svc")) {
		lines = append(lines, fmt.Sprintf("The address %s works only beside the hub. For other machines, change hub in the context, or use --hub-address.", c.Hub))
	}
	if o.form == "context" && o.out != "" {
		lines = append(lines, fmt.Sprintf("Keep %s secret. To use it: %s, or waterwheel config import %s --use", o.out, shell.Export(configVariable, o.out), shell.Word(o.out)))
	}
	for _, line := range lines {
		fmt.Fprintln(cmd.ErrOrStderr(), oneLine(line))
	}
}

func (a *app) tokenListCmd() *cobra.Command {
	var form output
	cmd := &cobra.Command{
		Use: "list", Short: "List the tokens that you can revoke; --tenant selects one tenant", Args: args(0, 0),
		Example: "  waterwheel token list --tenant acme",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			if err := form.check(); err != nil {
				return err
			}
			got, err := h.access.ListTokens(cmd.Context(), adminv1.ListTokensRequest_builder{Tenant: a.tenant}.Build())
			switch {
			case err != nil:
				return err
			case form == asJSON || form == asYAML:
				return form.one(cmd.OutOrStdout(), got)
			case len(got.GetItems()) == 0:
				say(cmd, "No tokens. Create one with waterwheel token create NAME --role ROLE")
				return nil
			}
			t := newTable("TENANT", "NAME", "ROLE", "EXPIRES", "AGE", "CREATED-BY", "LAST-USED")
			for _, token := range got.GetItems() {
				t.add(plain(cmp.Or(token.GetGrant().GetTenant(), "(all)")), plain(token.GetName()), plain(token.GetGrant().GetRole()),
					plain(until(a.now(), token.GetExpiresAt())), plain(age(a.now(), token.GetCreatedAt())), plain(caller(token.GetCreatedBy())),
					plain(lastUse(a.now(), token)))
			}
			return t.write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout()))
		}),
	}
	cmd.Flags().StringVarP((*string)(&form), "output", "o", "", "json or yaml")
	return cmd
}

// lastUse does not say "never": an earlier hub recorded no use.
func lastUse(now time.Time, token *adminv1.Token) string {
	if !token.HasLastUsedAt() {
		return "not known"
	}
	return age(now, token.GetLastUsedAt()) + " ago"
}

func (a *app) tokenRevokeCmd() *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use: "revoke NAME", Short: "Revoke a token, and the tokens that were created with it", Args: args(1, 1),
		Example: "  waterwheel token revoke ci --tenant acme",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			tenant, err := a.tokenTenant(h, all)
			if err != nil {
				return err
			}
			req := adminv1.RevokeTokenRequest_builder{Name: args[0], Tenant: tenant, Hub: all}
			if full, ok := strings.CutPrefix(args[0], "token/"); ok { // as in audit records
				req = adminv1.RevokeTokenRequest_builder{Name: full, Hub: true}
				if tenant, name, ok := strings.Cut(full, "/"); ok {
					req = adminv1.RevokeTokenRequest_builder{Name: name, Tenant: tenant}
				}
			}
			got, err := h.access.RevokeToken(cmd.Context(), req.Build())
			for _, t := range got.GetRevoked() {
				say(cmd, "%s revoked", tokenName(t))
			}
			return err
		}),
	}
	cmd.Flags().BoolVar(&all, "all-tenants", false, "the token is one of the whole hub")
	return cmd
}

func grantOf(g *adminv1.Grant) access.Grant {
	return access.Grant{Role: access.Role(oneLine(g.GetRole())), Scope: cmp.Or(oneLine(g.GetTenant()), access.Hub)}
}

func tokenName(t *adminv1.Token) string {
	return access.TokenName(grantOf(t.GetGrant()).Scope, oneLine(t.GetName()))
}
