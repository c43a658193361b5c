package admin

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

func TestTheEventsOfAClusterHaveNoJobOfAnotherTenant(t *testing.T) {
	s, err := store.Open(t.Context(), store.Options{Dir: t.TempDir(), Init: true})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	defer func() {
		stop()
		if err := errors.Join(<-ended, s.Close()); err != nil {
			t.Error(err)
		}
	}()
	at := func(minute int) time.Time { return time.Date(2026, 1, 2, 12, minute, 0, 0, time.UTC) }
	shared := store.Cluster{UID: "c1", Name: "eu-1", State: store.ClusterJoined, CreatedAt: at(0), JoinedAt: at(1), Tenants: []string{"acme", "globex"}}
	shared.AddEvent(store.ClusterWasLost, at(4), "")
	_, err = s.Write(ctx, store.Audit{Who: "test", Verb: "test"}, func(txn *store.Txn) error {
		txn.PutTenant(store.Tenant{Name: "acme"})
		txn.PutTenant(store.Tenant{Name: "globex"})
		txn.PutCluster(shared)
		txn.PutJob(store.Job{
			UID: "u1", Tenant: "acme", Name: "clicks",
			Moves: []move.Move{{From: "c3", To: "c2", Phase: move.Moved, Began: at(2)}, {From: "c2", To: "c1", Phase: move.Moved, Began: at(3)}},
		})
		txn.PutJob(store.Job{
			UID: "u2", Tenant: "globex", Name: "orders",
			Move: &move.Move{Kind: move.Rescue, From: "c1", To: "c2", Phase: move.Moved, Began: at(5)},
		})

		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	view, connected := s.View(), adminv1.Cluster_builder{Connected: true}.Build()
	for scope, want := range map[string][]string{
		"acme":     {"Lost", "Move acme clicks", "Joined", "Invited"},
		"globex":   {"Move globex orders failover", "Lost", "Joined", "Invited"},
		access.Hub: {"Move globex orders failover", "Lost", "Move acme clicks", "Joined", "Invited"},
	} {
		var got []string
		for _, e := range clusterEvents(access.Principal{Grants: []access.Grant{{Role: access.Viewer, Scope: scope}}}, &view, shared, connected) {
			line := strings.TrimSpace(e.GetKind() + " " + e.GetTenant() + " " + e.GetJob())
			if e.GetMove().GetFailover() {
				line += " failover"
			}
			got = append(got, line)
		}
		if !slices.Equal(got, want) {
			t.Errorf("a viewer of %s sees %q, want %q", scope, got, want)
		}
	}
}
