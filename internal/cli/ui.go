package cli

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/pkg/browser"
	"github.com/spf13/cobra"

	"github.com/waterwheel-io/waterwheel/internal/flinkui"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func (a *app) uiCmd() *cobra.Command {
	var port uint16
	var noBrowser bool
	cmd := &cobra.Command{
		Use: "ui JOB", Short: "Open Flink's web UI of a job, read-only", Args: args(1, 1),
		Long: `Open Flink's web UI of a job, read-only, until you press Ctrl-C.

The pages come through the hub and are served on this machine only. Secrets are masked.
The owner of the job's cluster has to allow it, with inspect.flinkUI of the agent.`,
		Example: "  waterwheel ui clicks\n  waterwheel ui clicks --port 8081 --no-browser",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name, err := jobName(args[0])
			if err != nil {
				return err
			}
			ctx := cmd.Context()
			lis, err := new(net.ListenConfig).Listen(ctx, "tcp", fmt.Sprintf("127.0.0.1:%d", port))
			if err != nil {
				return fmt.Errorf("--port %d: %s: choose another port", port, root(err))
			}
			defer lis.Close()
			if _, err := h.inspect.OpenFlinkUI(ctx, adminv1.OpenFlinkUIRequest_builder{Tenant: h.tenant, Name: name}.Build()); err != nil {
				return err
			}
			key := rand.Text()
			address := fmt.Sprintf("http://%s/%s/", lis.Addr(), key)
			cmd.PrintErrf("Flink's UI of job/%s, read-only. Press Ctrl-C to close it.\n", name)
			say(cmd, "%s", address)
			if !noBrowser {
				go browser.OpenURL(address) //nolint:errcheck // the address is printed too
			}
			server := &http.Server{Handler: localUI(key, h.flinkPages(name)), ReadHeaderTimeout: 10 * time.Second}
			defer context.AfterFunc(ctx, func() { _ = server.Close() })()
			if err := server.Serve(lis); ctx.Err() == nil {
				return err
			}
			return nil
		}),
	}
	cmd.Flags().Uint16Var(&port, "port", 0, "port on 127.0.0.1; 0: any free one")
	cmd.Flags().BoolVar(&noBrowser, "no-browser", false, "print the address, and open no browser")
	return cmd
}

func (h *hub) flinkPages(name string) flinkui.Reader {
	return func(ctx context.Context, path string) (flinkui.Page, error) {
		resp, err := h.inspect.ReadFlink(ctx, adminv1.ReadFlinkRequest_builder{Tenant: h.tenant, Name: name, Path: path}.Build())
		return flinkui.Page{Status: int(resp.GetStatus()), ContentType: resp.GetContentType(), Body: resp.GetBody()}, err
	}
}

// localUI serves only requests that have the key, which keeps out other pages and other users of this machine. It also refuses
// the name of any other host, which a page could have pointed at this machine.
func localUI(key string, read flinkui.Reader) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host, _, _ := net.SplitHostPort(r.Host)
		given, rest := flinkui.Split(r, "/")
		if host != "127.0.0.1" && host != "localhost" || subtle.ConstantTimeCompare([]byte(given), []byte(key)) != 1 {
			flinkui.Refuse(w, r, http.StatusForbidden, "Open the address that `waterwheel ui` has printed")
			return
		}
		flinkui.Serve(w, r, rest, read)
	})
}
