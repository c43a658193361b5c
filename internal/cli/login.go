package cli

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pkg/browser"
	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/login"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// loginLimit is how long a person has to sign in.
const loginLimit = 10 * time.Minute

// loginOptions are the flags of login.
type loginOptions struct {
	name, caFile, providerCA string
	device, noBrowser        bool
	port                     uint16
}

func (a *app) loginCmd() *cobra.Command {
	var o loginOptions
	cmd := &cobra.Command{
		Use: "login [HOST:PORT]", Short: "Sign in at the hub's OpenID Connect provider", Args: args(0, 1),
		Long: `Sign in at the hub's OpenID Connect provider, and make that login the current context.
Without an address, the hub is that of the current context. A context with a certificate or a token stays as it is.`,
		Example: "  waterwheel login api.example.org\n  waterwheel login hub.example.org:7444 --ca ca.pem --device",
		RunE: func(cmd *cobra.Command, args []string) error {
			cfg, err := loadConfig()
			if err != nil {
				return err
			}
			c, err := o.context(cfg, a.context, args)
			if err != nil {
				return err
			}
			c.Tenant = cmp.Or(a.tenant, c.Tenant)
			return o.login(cmd, cfg, c)
		},
	}
	f := cmd.Flags()
	f.BoolVar(&o.device, "device", false, "print a code to enter on another machine")
	f.BoolVar(&o.noBrowser, "no-browser", false, "print the address of the login page, and open no browser")
	f.Uint16Var(&o.port, "port", 0, "port of the redirect to http://127.0.0.1:PORT/callback (default: any)")
	f.StringVar(&o.name, "name", "", "name of the context (default: the hub's host)")
	f.StringVar(&o.caFile, "ca", "", "file with the hub's root certificates (PEM), unless the hub has a public certificate")
	f.StringVar(&o.providerCA, "provider-ca", "", "file with the provider's root certificates (PEM), if the system does not trust it")
	return cmd
}

// context is the one that a login will be saved in.
func (o loginOptions) context(cfg *Config, chosen string, args []string) (c Context, err error) {
	if len(args) > 0 {
		c.Hub = strings.TrimSuffix(strings.TrimPrefix(args[0], "https://"), "/")
		if !strings.Contains(c.Hub, ":") {
			c.Hub += ":443"
		}
	} else if c, err = cfg.Find(chosen); err != nil {
		if len(cfg.Contexts) == 0 {
			err = usagef("name the hub: waterwheel login HOST:PORT")
		}
		return c, err
	}
	host, _, err := net.SplitHostPort(c.Hub)
	if err != nil || strings.Contains(c.Hub, "/") {
		return c, usagef("hub %q: must be host:port", c.Hub)
	}
	if c.SessionFile == "" {
		c.Name = host
	}
	c.Name = cmp.Or(o.name, c.Name)
	if i := cfg.index(c.Name); i >= 0 {
		old := cfg.Contexts[i]
		if old.SessionFile == "" || old.Hub != c.Hub {
			return c, exitf(ExitConflict, "context %q exists, for another hub or credential: choose a name with --name", c.Name)
		}
		c = old
	}
	c.dropCredentials()
	sum := sha256.Sum256([]byte(c.Name))
	c.SessionFile = filepath.Join("sessions", fmt.Sprintf("%x.json", sum[:8]))
	return c, c.change(Context{CAFile: o.caFile})
}

// login saves nothing unless the hub accepts the ID token.
func (o loginOptions) login(cmd *cobra.Command, cfg *Config, c Context) error {
	config, err := c.serverCheck(cfg)
	if err != nil {
		return err
	}
	h := connectTo(c, credentials{tls: config})
	where, err := h.access.GetLogin(cmd.Context(), new(adminv1.GetLoginRequest))
	if err != nil {
		return h.explain(cmd.Context(), err)
	}
	if where.GetIssuer() == "" {
		return exitf(ExitError, "the hub at %s has no OpenID Connect provider: ask its admin for a token, or to set access.oidc", c.Hub)
	}
	file := login.File(cfg.file(c.SessionFile))
	last, _ := file.Load() // there may be none
	provider := login.Provider{Issuer: where.GetIssuer(), ClientID: where.GetClientId(), Scopes: where.GetScopes()}
	provider.ClientSecret, provider.UserInfo = where.GetClientSecret(), where.GetUserInfo()
	if provider.CAFile, err = absolute(cmp.Or(o.providerCA, last.CAFile)); err != nil {
		return err
	}
	session, err := o.signIn(cmd, provider)
	if err != nil {
		return err
	}
	h = connectTo(c, credentials{config, func(context.Context) (string, error) { return session.Bearer(), nil }})
	me, err := h.access.WhoAmI(cmd.Context(), new(adminv1.WhoAmIRequest))
	if err != nil {
		return h.explain(cmd.Context(), err)
	}
	c.Tenant = cmp.Or(c.Tenant, usualTenant(me))
	cfg.Set(c)
	cfg.CurrentContext = c.Name
	if err := errors.Join(file.Save(session), cfg.Save()); err != nil {
		return err
	}
	say(cmd, "Signed in. Context %q is now current.", c.Name)
	showCaller(cmd, c.Hub, orDefault(c.Tenant), me)
	if grants := me.GetGrants(); c.Tenant == "" && len(grants) > 0 && !slices.ContainsFunc(grants, (*adminv1.Grant).GetHub) {
		cmd.PrintErrln("You have roles in several tenants. Choose one with --tenant, here or in each command.")
	}
	if os.Getenv(tokenVariable)+os.Getenv(tokenFileVariable) != "" {
		cmd.PrintErrf("Commands use the token in %s or %s instead, until you unset it.\n", tokenVariable, tokenFileVariable)
	}
	return nil
}

func (o loginOptions) signIn(cmd *cobra.Command, p login.Provider) (s login.Session, err error) {
	ctx, cancel := context.WithTimeout(cmd.Context(), loginLimit)
	defer cancel()
	if o.device {
		s, err = p.ByDevice(ctx, func(address, code string) {
			cmd.PrintErrf("Open %s on any machine, and enter the code %s\n", oneLine(address), oneLine(code))
		})
	} else {
		s, err = p.ByBrowser(ctx, o.port, func(address string) {
			cmd.PrintErrf("Sign in with a browser on this machine. Without one, use --device.\n  %s\n", oneLine(address))
			if !o.noBrowser {
				go browser.OpenURL(address) //nolint:errcheck // the address is printed too
			}
		})
	}
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		err = exitf(ExitTimeout, "nobody signed in within %s: run `waterwheel login` again", Age(loginLimit))
	}
	return s, err
}

// usualTenant is the tenant that a new context gets; empty for a caller with a role in the hub, or one that must choose.
func usualTenant(me *adminv1.WhoAmIResponse) string {
	if me.HasUsualTenant() {
		return me.GetUsualTenant()
	}
	grants := me.GetGrants()
	if len(grants) == 0 || slices.ContainsFunc(grants, (*adminv1.Grant).GetHub) {
		return ""
	}
	return grants[0].GetTenant()
}

func (a *app) logoutCmd() *cobra.Command {
	var user string
	cmd := &cobra.Command{
		Use: "logout", Short: "End the login of the current context", Args: args(0, 0),
		Example: "  waterwheel logout\n  waterwheel logout --user ann@acme.example",
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("user") {
				return a.run(func(cmd *cobra.Command, h *hub, _ []string) error { return signOut(cmd, h, user) })(cmd, args)
			}
			cfg, err := loadConfig()
			if err != nil {
				return err
			}
			c, err := cfg.Find(a.context)
			if err != nil {
				return err
			}
			if c.SessionFile == "" {
				return usagef("context %q has no login; to delete it: waterwheel config delete-context", c.Name)
			}
			if err := endLogin(cmd, cfg, c); err != nil {
				return err
			}
			say(cmd, "context %q signed out", c.Name)
			return nil
		},
	}
	cmd.Flags().StringVar(&user, "user", "", "as an admin of the hub: end all logins of this person instead")
	return cmd
}

// endLogin deletes the session of a context, if it has one, and asks the provider to end it.
func endLogin(cmd *cobra.Command, cfg *Config, c Context) error {
	file := login.File(cfg.file(c.SessionFile))
	session, err := file.Load()
	if err != nil || session.IDToken == "" {
		return nil //nolint:nilerr // the file holds no login
	}
	if err := os.Remove(string(file)); err != nil {
		return err
	}
	if err := session.Revoke(cmd.Context()); err != nil {
		cmd.PrintErrln("The login is deleted here, but the provider has not ended it: " + oneLine(err.Error()))
	}
	return nil
}

func (a *app) whoamiCmd() *cobra.Command {
	var form output
	cmd := &cobra.Command{
		Use: "whoami", Short: "Show your name and roles at the hub", Args: args(0, 0),
		Example: "  waterwheel whoami --context prod",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			if err := form.check(); err != nil {
				return err
			}
			me, err := h.access.WhoAmI(cmd.Context(), new(adminv1.WhoAmIRequest))
			if err != nil {
				return err
			}
			if form == asJSON || form == asYAML {
				return form.one(cmd.OutOrStdout(), me)
			}
			showCaller(cmd, h.server, h.tenant, me)
			return nil
		}),
	}
	cmd.Flags().StringVarP((*string)(&form), "output", "o", "", "json or yaml")
	return cmd
}

func showCaller(cmd *cobra.Command, server, tenant string, me *adminv1.WhoAmIResponse) {
	var roles []string
	for _, g := range me.GetGrants() {
		roles = append(roles, grantOf(g).String())
	}
	for _, field := range [][2]string{
		{"Name:", caller(me.GetName())},
		{"Roles:", cmp.Or(strings.Join(roles, ", "), "none; an admin of a tenant gives one with `waterwheel role grant`")},
		{"Groups:", strings.Join(me.GetGroups(), ", ")},
		{"Expires:", me.GetExpiresAt().AsTime().Format(time.RFC3339)},
		{"Hub:", server},
		{"Tenant:", tenant},
	} {
		if field[1] != "" {
			say(cmd, "%-9s %s", field[0], oneLine(field[1]))
		}
	}
	sayNotes(cmd, me.GetNotes())
}
