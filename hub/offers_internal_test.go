package hub

import (
	"bytes"
	"context"
	"crypto/sha256"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/wire"
)

var testKey = macKey(bytes.Repeat([]byte{1}, macBytes))

// offerer is a hub with the clusters c1 and c2, to which a test offers rows.
type offerer struct {
	*jobs.Service
	t     *testing.T
	store *store.Store
}

func withOfferer(t *testing.T, test func(offerer)) {
	t.Helper()
	err := withStore(t.Context(), store.Options{Dir: t.TempDir(), Init: true, MAC: testKey.row}, func(ctx context.Context, s *store.Store) error {
		o := offerer{Service: jobs.New(s, wire.OrderBytes, nil), t: t, store: s}
		o.Signed, o.Decode = testKey.signed, wire.OrderFromBytes
		_, err := s.Write(ctx, store.Audit{Who: "test", Verb: "set up"}, func(txn *store.Txn) error {
			txn.PutCluster(store.Cluster{UID: "c1", Name: "eu-1", State: store.ClusterJoined})
			txn.PutCluster(store.Cluster{UID: "c2", Name: "eu-2", State: store.ClusterJoined})

			return nil
		})
		test(o)

		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// lostRow is an order for c1 that the hub signed in a write which it does not have.
func (o offerer) lostRow(changes ...func(*flink.Order)) store.FeedRow {
	o.t.Helper()
	order := flink.Order{UID: "u1", Tenant: "shop", Name: "clicks", Generation: 4, Term: 2, Spec: flink.Spec{Cluster: "eu-1"}}
	for _, change := range changes {
		change(&order)
	}
	body, err := wire.OrderBytes(order)
	if err != nil {
		o.t.Fatal(err)
	}
	hash := sha256.Sum256(body)
	row := store.FeedRow{
		ClusterUID: "c1", UID: "u1", Version: store.Version{EpochNumber: o.store.View().Epoch().Number, Revision: 1000},
		Generation: 4, Term: 2, Hash: hash[:], Body: body, Schema: jobs.OrderSchema,
	}
	row.MAC = testKey.row(row)

	return row
}

func (o offerer) adopts(cluster string, row store.FeedRow) bool {
	o.t.Helper()
	if err := o.Offered(o.t.Context(), cluster, []store.FeedRow{row}); err != nil {
		o.t.Fatal(err)
	}

	return o.store.View().CountJobsOf(cluster) > 0
}

func TestALostOrderIsAdoptedWithItsTenantAndItsBytes(t *testing.T) {
	withOfferer(t, func(o offerer) {
		row := o.lostRow()
		adopted := o.adopts("c1", row)
		view := o.store.View()
		j, _ := view.JobByName("shop", "clicks")
		order, _ := view.Order("c1", "u1")
		if _, tenant := view.Tenant("shop"); !adopted || !tenant || j.Generation != 4 || order.Term != 2 || !bytes.Equal(order.Body, row.Body) {
			t.Errorf("adopted %t, tenant %t, job %+v, order %+v", adopted, tenant, j, order)
		}
	})
}

func TestAnAdoptedJobHasItsDefaultForSnapshotsOutsideItsSpec(t *testing.T) {
	withOfferer(t, func(o offerer) {
		o.adopts("c1", o.lostRow(func(order *flink.Order) {
			order.Spec.Snapshots.Keep, order.Annotations = 5, map[string]string{"waterwheel.dev/default-keep": "5"}
		}))
		if j, _ := o.store.View().Job("u1"); j.DefaultKeep != 5 || j.Spec.Snapshots.Keep != 0 || len(j.Annotations) > 0 {
			t.Errorf("job %+v", j)
		}
	})
}

func TestOnlyWhatTheHubSignedForTheClusterIsAdopted(t *testing.T) {
	for name, c := range map[string]struct {
		cluster string
		change  func(*store.FeedRow)
	}{
		"another cluster's": {"c2", func(*store.FeedRow) {}},
		"another key":       {"c1", func(r *store.FeedRow) { r.MAC = macKey("other").row(*r) }},
		"no MAC":            {"c1", func(r *store.FeedRow) { r.MAC = nil }},
		"no body":           {"c1", func(r *store.FeedRow) { r.Body = nil }},
		"another body":      {"c1", func(r *store.FeedRow) { r.Body = bytes.Replace(r.Body, []byte("shop"), []byte("bank"), 1) }},
		"another term":      {"c1", func(r *store.FeedRow) { r.Term++ }},
		"another version":   {"c1", func(r *store.FeedRow) { r.Version.Revision++ }},
	} {
		withOfferer(t, func(o offerer) {
			row := o.lostRow()
			c.change(&row)
			if o.adopts(c.cluster, row) {
				t.Errorf("%s: adopted", name)
			}
			unclear := o.Unclear()
			if len(unclear) != 1 || unclear[0].Reason != recovery.Unverified || !strings.Contains(unclear[0].Message(), "recover discard u1") {
				t.Fatalf("%s: unclear are %+v", name, unclear)
			}
			if _, err := o.DiscardUnclear(t.Context(), "admin", "default", "u1"); err != nil || len(o.Unclear()) > 0 {
				t.Errorf("%s: discard: %v; unclear are %+v", name, err, o.Unclear())
			}
			if order, _ := o.store.View().Order(c.cluster, "u1"); !order.Deleted || order.Policy != flink.DeleteSavepoint {
				t.Errorf("%s: the cluster's order is %+v", name, order)
			}
		})
	}
}

func TestAnOldOrderBringsNoJobBack(t *testing.T) {
	withOfferer(t, func(o offerer) {
		known := o.lostRow()
		known.Version.Revision = o.store.View().Head()
		if known.MAC = testKey.row(known); o.adopts("c1", known) {
			t.Error("adopted an order of the hub's own history")
		}
		lost := o.lostRow()
		if _, err := o.store.EpochAtLeast(t.Context(), lost.Version.EpochNumber); err != nil {
			t.Fatal(err)
		}
		if err := o.Confirm(t.Context(), "c1", jobs.Confirmation{Offered: func(string) bool { return true }}); err != nil {
			t.Fatal(err)
		}
		if o.adopts("c1", lost) {
			t.Error("adopted an order from before the cluster's last offer")
		}
	})
}

func TestUnverifiedOrdersAreBounded(t *testing.T) {
	withOfferer(t, func(o offerer) {
		row := o.lostRow()
		for range 110 {
			row.UID += "x"
			o.adopts("c1", row)
		}
		if n := len(o.Unclear()); n != 100 {
			t.Errorf("%d are listed, want 100", n)
		}
	})
}
