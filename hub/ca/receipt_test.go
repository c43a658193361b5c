package ca_test

import (
	"bytes"
	"crypto/sha256"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/waterwheel-io/waterwheel/hub/ca"
	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// forgotten is a member with its receipt, of which the hub has only the invitation.
func (f *fleet) forgotten(name string) (member, []byte) {
	f.t.Helper()
	f.members.SignReceipt = func(text []byte) []byte {
		sum := sha256.Sum256(append([]byte("key"), text...))

		return sum[:]
	}
	m := f.join(name)
	pass(time.Minute)
	receipt := must(f.renew(m.certificate, must(identity.NewKey())(f.t)))(f.t).GetReceipt()
	f.put(func(c *store.Cluster) { *c = store.Cluster{UID: c.UID, Name: c.Name, State: store.ClusterInvited} }, m.cluster.UID)

	return m, receipt
}

func TestOnlyItsOwnReceiptRestoresACluster(t *testing.T) {
	inFleet(t, func(t *testing.T, f *fleet) {
		m, receipt := f.forgotten("eu-1")
		other, others := f.forgotten("eu-2")
		show := func(receipt []byte) store.Cluster {
			if err := f.members.Readmit(t.Context(), m.cluster.UID, receipt, "1", time.Now()); err != nil {
				t.Fatal(err)
			}

			return f.cluster(m.cluster.UID)
		}
		for name, wrong := range map[string][]byte{
			"none": nil, "short": receipt[:9], "another's": others, "edited": bytes.Replace(receipt, []byte("eu-1"), []byte("eu-3"), 1),
		} {
			if c := show(wrong); c.State != store.ClusterInvited || f.cluster(other.cluster.UID).State != store.ClusterInvited {
				t.Errorf("%s: %+v", name, c)
			}
		}
		if c := show(receipt); c.State != store.ClusterJoined || c.EnrolmentKey != m.cluster.EnrolmentKey || !c.Awaited() {
			t.Errorf("restored as %+v", c)
		}
	})
}

func TestARenewalWithoutAReceiptWaitsUntilTheClusterHasConfirmed(t *testing.T) {
	inFleet(t, func(t *testing.T, f *fleet) {
		m, key := f.join("eu-1"), must(identity.NewKey())(t)
		pass(time.Minute)
		f.put(func(c *store.Cluster) { c.Recovery.Unconfirmed = true }, m.cluster.UID)
		if _, err := f.renew(m.certificate, key); status.Code(err) != codes.Unavailable {
			t.Errorf("while the cluster is unconfirmed: %v, want Unavailable", err)
		}
		f.put(func(c *store.Cluster) { c.Recovery.Unconfirmed = false }, m.cluster.UID)
		must(f.renew(m.certificate, key))(t)
	})
}

func TestAReceiptUndoesNeitherARemovalNorAReplacement(t *testing.T) {
	for name, since := range map[string]func(*store.Cluster){
		"removed": func(c *store.Cluster) { c.State, c.Banned = store.ClusterRemoved, true },
		"replaced": func(c *store.Cluster) {
			c.State, c.JoinedAt, c.EnrolmentKey = store.ClusterJoined, time.Now(), "the next one"
		},
	} {
		inFleet(t, func(t *testing.T, f *fleet) {
			m, receipt := f.forgotten("eu-1")
			f.put(since, m.cluster.UID)
			before := f.store.View().Head()
			p := f.plea(m)
			p.req.SetReceipt(receipt)
			_, err := f.send(p)
			if wantRefusal(t, err, ca.ErrUnproven); f.store.View().Head() != before {
				t.Errorf("%s: the cluster became %+v", name, f.cluster(m.cluster.UID))
			}
		})
	}
}

func TestAReceiptIsWorthNothingWithoutTheEnrolmentKey(t *testing.T) {
	inFleet(t, func(t *testing.T, f *fleet) {
		m, receipt := f.forgotten("eu-1")
		stranger := m
		stranger.enrolment = must(identity.NewKey())(t)
		p := f.plea(stranger)
		p.req.SetReceipt(receipt)
		_, err := f.send(p)
		if wantRefusal(t, err, ca.ErrUnproven); f.cluster(m.cluster.UID).State != store.ClusterInvited {
			t.Errorf("the cluster became %+v", f.cluster(m.cluster.UID))
		}
		p = f.plea(m)
		p.req.SetReceipt(receipt)
		if got, err := f.send(p); err != nil || len(got.GetReceipt()) == 0 {
			t.Errorf("with the key: %v", err)
		}
	})
}
