package admin_test

import (
	"context"
	"crypto/x509"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"github.com/waterwheel-io/waterwheel/hub/admin"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
	"github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1/adminv1connect"
)

type revocable struct{ revoked atomic.Bool }

func (*revocable) Authenticate(_ context.Context, _ string, cert *x509.Certificate) (access.Principal, error) {
	return access.OfCertificate(cert)
}

func (r *revocable) Check(access.Principal) error {
	if r.revoked.Load() {
		return access.ErrUnauthenticated
	}

	return nil
}

func TestAnOpenStreamEndsWhenItsCallerIsRevoked(t *testing.T) {
	callers := new(revocable)
	d := newDesk(t, func(_ *desk, cfg *admin.Config) {
		cfg.Callers = callers
		cfg.Backup = func(ctx context.Context) (io.ReadSeekCloser, store.Revision, error) {
			<-ctx.Done()

			return nil, 0, ctx.Err()
		}
	})
	client := adminv1connect.NewRecoveryServiceClient(connect.NewClient(connecthttp.NewTransport(d.client(d.admin()), d.base)))
	stream, err := client.CreateBackup(t.Context(), new(adminv1.CreateBackupRequest))
	if err != nil {
		t.Fatal(err)
	}
	if _, err = stream.Receive(); err != nil {
		t.Fatal(err)
	}
	callers.revoked.Store(true)
	for err == nil {
		_, err = stream.Receive()
	}
	if connect.CodeOf(err) != connect.CodeUnauthenticated {
		t.Errorf("the stream ended with %v", err)
	}
}

// tenantAdmin takes every caller for an admin of the tenant default.
type tenantAdmin struct{ *revocable }

func (tenantAdmin) Authenticate(context.Context, string, *x509.Certificate) (access.Principal, error) {
	return access.Principal{Name: "token/default/ci", Grants: []access.Grant{{Role: access.Admin, Scope: "default"}}}, nil
}

// sharedDesk has a job in a cluster that the caller's tenant shares with globex.
func sharedDesk(t *testing.T) *desk {
	t.Helper()
	d := newDesk(t, func(d *desk, cfg *admin.Config) {
		cfg.Callers = tenantAdmin{new(revocable)}
		d.sessions["c1"] = admin.Session{StateRoot: "s3://state", MemoryUsed: 777, Pending: 777, Tenants: []string{"default", "globex"}}
	})
	d.fill(1)
	d.write(func(txn *store.Txn) {
		txn.PutTenant(store.Tenant{Name: "globex"})
		txn.PutCluster(store.Cluster{
			UID: "c1", Name: "eu-1", State: store.ClusterJoined, Tenants: []string{"default", "globex"}, Drain: &store.Drain{To: []string{"globex-1"}},
		})
	})

	return d
}

func TestASharedClusterShowsNothingOfTheOtherTenant(t *testing.T) {
	d := sharedDesk(t)
	_, got := d.post(d.admin(), "ClusterService/GetCluster", `{"name": "eu-1"}`)
	if text := fmt.Sprint(got); !strings.Contains(text, "agentTenants:[default]") || strings.Contains(text, "globex") || strings.Contains(text, "777") {
		t.Error(text)
	}
}

func TestAPathDoesNotTellWhichTenantsExist(t *testing.T) {
	d := sharedDesk(t)
	for method, request := range map[string]string{
		"JobService/RestartJob":        `{"name": "job-000", "from": %q}`,
		"JobService/ExportSnapshot":    `{"name": "job-000", "to": %q}`,
		"JobService/PreviewJob":        `{"job": {"metadata": {"name": "new"}, "spec": {"cluster": "eu-1", "startFrom": {"snapshot": %q}}}}`,
		"TenantService/SetTenantRules": `{"rules": [{"set": {"flinkConfiguration": {"a.dir": %q}}}]}`,
	} {
		var answers []string
		for _, name := range []string{"globex", "nobody"} {
			_, got := d.post(d.admin(), method, fmt.Sprintf(request, "s3://state/"+name+"/x"))
			answers = append(answers, strings.ReplaceAll(fmt.Sprint(got["message"]), name, "NAME"))
		}
		if answers[0] != answers[1] || !strings.Contains(answers[0], "not in the state directory") {
			t.Errorf("%s: %q", method, answers)
		}
	}
	if code, got := d.post(d.admin(), "JobService/ApplyJob", "{}"); code != 400 {
		t.Errorf("without a job: %d %v", code, got)
	}
}
