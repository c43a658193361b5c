package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// maxURLFile is more than the hub takes as a URL.
const maxURLFile = 4 << 10

func (a *app) webhookCmd() *cobra.Command {
	return group("webhook", "Send failovers, stopped jobs and other events to a URL or to Slack",
		"  waterwheel webhook create chat --format slack --url-file slack.url\n  waterwheel webhook test chat",
		a.webhookCreateCmd(), a.webhookListCmd(), a.webhookTestCmd(), a.webhookDeleteCmd())
}

func (a *app) webhookCreateCmd() *cobra.Command {
	var req adminv1.CreateWebhookRequest_builder
	var file string
	cmd := &cobra.Command{
		Use: "create NAME --url URL", Short: "Create a webhook; prints its signing secret", Args: args(1, 1),
		Long: `Create a webhook for the events of a tenant from now on. The hub shows its signing secret only once.
An admin of the hub must have allowed the URL's host.

failover.waiting    the hub holds an automatic failover back, and needs a person
failover.started    a job leaves a lost cluster
failover.blocked    the other cluster cannot run it yet
failover.completed  it runs there
job.rolledback      the agent or a person took a job back to an earlier version
job.stopped         a job does not work, and needs a person
job.finding         a job loses rows or writes none, or soon will
job.slot            a replication slot was left behind, or has rested for an hour
job.attention       a job needs a person for any other reason, such as its lag
cluster.lost        a cluster has been silent for 90 seconds
cluster.back        it is connected again
token.expiring      a token of the tenant has 14 days left

An admin of the hub can also name hub.credential.expiring: the same for the hub's tokens, admins and root.`,
		Example: "  waterwheel webhook create pager --url https://hooks.example.org/waterwheel > pager.secret\n" +
			"  waterwheel webhook create chat --format slack --url-file slack.url --events job.stopped,cluster.lost",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) (err error) {
			if (req.Url == "") == (file == "") {
				return usagef("use either --url or --url-file")
			}
			if strings.Contains(file, "://") { // the error of opening it would repeat a secret
				return usagef("--url-file needs a file: use --url for the URL itself")
			}
			if file != "" {
				if req.Url, err = readURL(cmd.InOrStdin(), file); err != nil {
					return usagef("--url-file: %v", err)
				}
			}
			req.Tenant, req.Name = h.tenant, args[0]
			got, err := h.webhooks.CreateWebhook(cmd.Context(), req.Build())
			if err != nil {
				return err
			}
			if _, err := fmt.Fprintln(cmd.OutOrStdout(), oneLine(got.GetSecret())); err != nil {
				return fmt.Errorf("the webhook was created, but its secret was not saved: %w: delete it, and create it again", err)
			}
			w := got.GetWebhook()
			fmt.Fprintln(cmd.ErrOrStderr(), oneLine(fmt.Sprintf( // stdout may be the secret's file
				"webhook/%s created for %s. Its signing secret is shown only once. To try it: waterwheel webhook test %[1]s --tenant %[3]s",
				w.GetName(), w.GetOrigin(), w.GetTenant())))
			return nil
		}),
	}
	f := cmd.Flags()
	f.StringVar(&req.Url, "url", "", "where the hub posts events")
	f.StringVar(&file, "url-file", "", "file with the URL, or - for stdin; for a URL that is a secret, such as Slack's")
	f.StringVar(&req.Format, "format", "cloudevents", "cloudevents or slack")
	f.StringSliceVar(&req.Events, "events", nil, "types of events, with commas (default: all)")
	return cmd
}

func readURL(in io.Reader, file string) (string, error) {
	if file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return "", err
		}
		defer f.Close()
		in = f
	}
	text, err := io.ReadAll(io.LimitReader(in, maxURLFile))
	return strings.TrimSpace(strings.ToValidUTF8(string(text), "\x00")), err
}

func (a *app) webhookListCmd() *cobra.Command {
	var form output
	cmd := &cobra.Command{
		Use: "list", Short: "List the webhooks of a tenant, each with its last delivery", Args: args(0, 0),
		Example: "  waterwheel webhook list --tenant acme",
		RunE: a.run(func(cmd *cobra.Command, h *hub, _ []string) error {
			if err := form.check(); err != nil {
				return err
			}
			got, err := h.webhooks.ListWebhooks(cmd.Context(), adminv1.ListWebhooksRequest_builder{Tenant: h.tenant}.Build())
			switch {
			case err != nil:
				return err
			case form == asJSON || form == asYAML:
				return form.one(cmd.OutOrStdout(), got)
			case len(got.GetItems()) == 0:
				say(cmd, "No webhooks in tenant %s. Create one with waterwheel webhook create NAME --url URL", h.tenant)
				return nil
			}
			t := newTable("NAME", "FORMAT", "TO", "EVENTS", "WAITING", "GIVEN-UP", "LAST", "RESULT")
			for _, w := range got.GetItems() {
				last, result := "never", "-"
				if d := w.GetLastDelivery(); d != nil {
					last, result = age(a.now(), d.GetAt())+" ago", deliveryText(d)
				}
				t.add(plain(w.GetName()), plain(w.GetFormat()), plain(w.GetOrigin()), plain(cmp.Or(strings.Join(w.GetEvents(), ","), "all")),
					number(w.GetWaiting()), plain(fmt.Sprint(w.GetGivenUp())), plain(last), plain(result))
			}
			return t.write(cmd.OutOrStdout(), a.colour(cmd.OutOrStdout()))
		}),
	}
	cmd.Flags().StringVarP((*string)(&form), "output", "o", "", "json or yaml")
	return cmd
}

func webhookNames(ctx context.Context, h *hub, _ []string) ([]cobra.Completion, error) {
	resp, err := h.webhooks.ListWebhooks(ctx, adminv1.ListWebhooksRequest_builder{Tenant: h.tenant}.Build())
	var out []cobra.Completion
	for _, w := range resp.GetItems() {
		out = append(out, w.GetName())
	}
	return out, err
}

func deliveryText(d *adminv1.WebhookDelivery) string {
	if d.GetDelivered() {
		return d.GetEventType() + " delivered: " + d.GetResult()
	}
	return d.GetEventType() + " not delivered: " + d.GetResult()
}

func (a *app) webhookTestCmd() *cobra.Command {
	return &cobra.Command{
		Use: "test NAME", Short: "Send a test event to a webhook; exit code 1 if it is not delivered", Args: args(1, 1),
		Example: "  waterwheel webhook test pager",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name := strings.TrimPrefix(args[0], "webhook/")
			got, err := h.webhooks.TestWebhook(cmd.Context(), adminv1.TestWebhookRequest_builder{Tenant: h.tenant, Name: name}.Build())
			switch {
			case err != nil:
				return err
			case !got.GetDelivery().GetDelivered():
				return exitf(ExitError, "webhook/%s: %s", name, deliveryText(got.GetDelivery()))
			}
			say(cmd, "webhook/%s: %s", name, deliveryText(got.GetDelivery()))
			return nil
		}),
	}
}

func (a *app) webhookDeleteCmd() *cobra.Command {
	return &cobra.Command{
		Use: "delete NAME", Short: "Delete a webhook, and the events that wait for it", Args: args(1, 1),
		Example: "  waterwheel webhook delete pager",
		RunE: a.run(func(cmd *cobra.Command, h *hub, args []string) error {
			name := strings.TrimPrefix(args[0], "webhook/")
			if _, err := h.webhooks.DeleteWebhook(cmd.Context(), adminv1.DeleteWebhookRequest_builder{Tenant: h.tenant, Name: name}.Build()); err != nil {
				return err
			}
			say(cmd, "webhook/%s deleted", name)
			return nil
		}),
	}
}
