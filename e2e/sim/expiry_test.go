package sim_test

import (
	"strings"
	"testing"
	"time"

	"connectrpc.com/connect/v2"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/waterwheel-io/waterwheel/proto/client"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

// withNewToken is a client with the token that `token create` prints.
func (f *fleet) withNewToken(line string) *connect.Client {
	c, _ := f.As(tokenForm.FindString(f.run(line)))
	return c
}

// expiring is what a caller learns from the overview, and from the header of that answer.
func (f *fleet) expiring(c *connect.Client) (names, warning string) {
	ctx, call := connect.NewClientContext(f.t.Context())
	overview, err := adminv1connect.NewFleetServiceClient(c).GetOverview(ctx, &adminv1.GetOverviewRequest{})
	f.must(err)
	for _, credential := range overview.GetExpiringCredentials() {
		names += credential.GetName() + " "
	}
	return names, call.ResponseHeader().Get(client.WarningHeader)
}

func TestAnExpiringTokenIsToldOnceAndOnlyToItsTenant(t *testing.T) {
	withReceiver(t, func(f *fleet, r *receiver) {
		r.create("acme", "--tenant acme")
		r.create("default", "")
		r.create("vendor", "--events hub.credential.expiring")
		boss := f.withNewToken("token create boss --tenant acme --role admin")
		board := f.withNewToken("token create board --all-tenants --role viewer")
		if names, warning := f.expiring(boss); names+warning != "" {
			t.Errorf("a new token is told %q, %q", names, warning)
		}
		r.restartHub(77 * 24 * time.Hour)
		f.shows("token list --tenant acme", "77d ago")
		f.run("token create brief --tenant default --role viewer --expires 12h")
		sleep(time.Minute)
		r.restartHub(0)
		sleep(time.Minute)
		r.got("acme", "token.expiring token/acme/boss")
		r.got("default")
		r.got("vendor", "hub.credential.expiring token/board")

		if names, warning := f.expiring(board); names != "" || warning == "" {
			t.Errorf("a viewer is told %q, %q", names, warning)
		}
		_, err := adminv1connect.NewWebhookServiceClient(boss).CreateWebhook(f.t.Context(), adminv1.CreateWebhookRequest_builder{
			Tenant: "acme", Name: "hub", Url: "http://hooks.test/hub", Events: []string{"dev.waterwheel.hub.credential.expiring"},
		}.Build())
		if connect.CodeOf(err) != connect.CodePermissionDenied {
			t.Errorf("a tenant asks for the events of the hub: %v", err)
		}
		names, warning := f.expiring(boss)
		if names != "token/acme/boss " {
			t.Errorf("the tenant's admin sees %q", names)
		}
		sleep(time.Minute)
		if _, warning = f.expiring(f.withNewToken(f.advice(warning, "token create"))); warning != "" {
			t.Errorf("the successor is told %q", warning)
		}
		if metrics, err := f.Metrics(); !strings.Contains(metrics, `"boss-20000331"`) || strings.Contains(metrics, `"brief"`) {
			t.Errorf("the gauge must have the successor, and no short-lived token: %v\n%s", err, metrics)
		}
	})
}

func TestTheFirstAdminIsToldOnceAlthoughTheStoreLacksIt(t *testing.T) {
	withReceiver(t, func(f *fleet, r *receiver) {
		r.create("vendor", "--events hub.credential.expiring")
		for _, away := range []time.Duration{355 * 24 * time.Hour, 0} {
			r.restartHub(away)
			sleep(time.Minute)
			f.run("whoami")
			sleep(time.Minute)
		}
		r.got("vendor", "hub.credential.expiring admin/test")
	})
}

func TestAnObjectShowsThatTheTokenOfItsControllerExpires(t *testing.T) {
	withTenants(t, func(all *fleet) {
		g := gitOps{fences: fenced(all), namespace: "shop"}
		g.join("north", "default")
		var stop func()
		g.api, stop = startController(g.t.Context(), g.World, tokenForm.FindString(g.run("token create gitops --tenant default --role operator --expires 337h")))
		defer stop()
		sleep(time.Second)
		g.commit(nil)
		g.is("Healthy", kstatus.CurrentStatus, "!Warning")
		sleep(time.Hour)
		g.is("Healthy", kstatus.CurrentStatus, "Warning: Token gitops expires at", "waterwheel token create gitops-")
	})
}
