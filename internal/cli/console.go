package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"connectrpc.com/connect/v2"
	"github.com/pkg/browser"
	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/access"
	"github.com/waterwheel-io/waterwheel/internal/forward"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// consoleOptions are the flags of console.
type consoleOptions struct {
	noBrowser bool
	port      uint16
	local     bool // --port is given
}

func (a *app) consoleCmd() *cobra.Command {
	var o consoleOptions
	cmd := &cobra.Command{
		Use: "console", Short: "Open the console in a browser, signed in as you", Args: args(0, 0),
		Long: `Open the console in a browser, with your rights. The link works once, within 10 minutes.
If browsers do not trust the hub's certificate, the command keeps running, and forwards a port of this machine to the hub.`,
		Example: "  waterwheel console\n  waterwheel console --no-browser --port 8080",
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, err := loadConfig()
			if err != nil {
				return err
			}
			c, err := cfg.chosen(a.context)
			if err != nil {
				return err
			}
			o.local = cmd.Flags().Changed("port")
			return a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
				if _, err := h.access.WhoAmI(cmd.Context(), new(adminv1.WhoAmIRequest)); err != nil && connect.CodeOf(err) != connect.CodeUnimplemented {
					return err // explained as by every other command
				}
				proof, err := c.credentials(cfg, a.now())
				if err != nil {
					return err
				}
				link, err := consoleLink(cmd.Context(), c.Hub, proof)
				if err != nil {
					return err
				}
				return o.open(cmd, cfg, c, link)
			})(cmd, nil)
		},
	}
	cmd.Flags().BoolVar(&o.noBrowser, "no-browser", false, "print the link, and open no browser")
	cmd.Flags().Uint16Var(&o.port, "port", 0, "always forward, from this port of 127.0.0.1; 0: any")
	return cmd
}

func (o consoleOptions) open(cmd *cobra.Command, cfg *Config, c Context, link access.ConsoleLink) error {
	if origin := consoleOrigin(c, link); origin != "" && !o.local {
		if u, err := url.Parse(origin); err != nil || !access.SafeURL(u) {
			return usagef("context %q: console %q: must be an https URL; http works only on loopback", c.Name, origin)
		}
		showLink(cmd, origin+link.Path)
		o.browse(cmd, origin+link.Path)
		return nil
	}
	config, err := c.serverCheck(cfg)
	if err != nil {
		return err
	}
	lis, err := new(net.ListenConfig).Listen(cmd.Context(), "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(int(o.port))))
	if err != nil {
		return usagef("--port %d: %v; choose another port", o.port, err)
	}
	address := "http://" + lis.Addr().String() + link.Path
	showLink(cmd, address)
	cmd.PrintErrf("Forwarding to the hub at %s. Press Ctrl-C to stop.\n", c.Hub)
	go o.browse(cmd, address) // some browsers return only when they are closed
	return forward.Serve(cmd.Context(), lis, c.Hub, config)
}

func showLink(cmd *cobra.Command, address string) {
	cmd.PrintErrln("This link signs one browser in as you, within 10 minutes:")
	say(cmd, "%s", oneLine(address))
}

func (o consoleOptions) browse(cmd *cobra.Command, address string) {
	if !o.noBrowser && browser.OpenURL(address) != nil {
		cmd.PrintErrln("No browser was found. Open the link yourself.")
	}
}

// consoleOrigin is where a browser reaches the hub without a warning; empty: nowhere.
func consoleOrigin(c Context, link access.ConsoleLink) string {
	switch {
	case c.Console != "":
		return strings.TrimSuffix(c.Console, "/")
	case c.CAFile == "" && c.CAData == "":
		return "https://" + strings.TrimSuffix(c.Hub, ":443")
	case link.PublicAddress != "":
		return "https://" + strings.TrimSuffix(link.PublicAddress, ":443")
	}
	return ""
}

func consoleLink(ctx context.Context, address string, proof credentials) (link access.ConsoleLink, err error) {
	transport := &http.Transport{TLSClientConfig: proof.tls, ForceAttemptHTTP2: true, Proxy: http.ProxyFromEnvironment}
	defer transport.CloseIdleConnections()
	client := http.Client{Timeout: answerLimit, Transport: withBearer{host: address, bearer: proof.bearer, next: transport}}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+address+access.ConsoleLinkPath, nil)
	if err != nil {
		return link, err
	}
	resp, err := client.Do(req)
	if err != nil {
		return link, exitf(ExitUnreachable, "the hub at %s gave no link: %v", address, err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, 4<<10))
	switch {
	case err != nil:
		return link, fmt.Errorf("reading the link: %w", err)
	case resp.StatusCode == http.StatusNotFound:
		return link, exitf(ExitError, "the hub at %s is too old to have a console: upgrade it", address)
	case resp.StatusCode != http.StatusOK:
		return link, exitf(ExitError, "%s", oneLine(strings.TrimSpace(string(body))))
	case json.Unmarshal(body, &link) != nil || !strings.HasPrefix(link.Path, "/"):
		return link, exitf(ExitError, "the server at %s did not answer with a link: check that it is a hub", address)
	}
	return link, nil
}
