package admin_test

import (
	"context"
	"crypto/x509"
	"io"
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
