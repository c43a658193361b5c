package ca

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/identity"
	"github.com/waterwheel-io/waterwheel/internal/telemetry"
)

// receipt is the hub's record of a cluster that has joined. Its agent gets it with each certificate, as JSON after a MAC, and shows it
// to a hub that was restored from an older backup. Agents store it: fields are only added.
type receipt struct {
	UID, Name           string
	SiteUID             string // empty: not known yet
	EnrolmentKey        string // its hash
	CreatedAt, JoinedAt time.Time
	Tenants             []string  `json:",omitempty"`
	TenantsAt           time.Time `json:",omitzero"`
	SPIFFEID            string    `json:",omitempty"`
	RootMACs            [][]byte  `json:",omitempty"` // one for each trusted root: see rootMAC
}

// Receipt is the signed receipt of a cluster as it is now.
func (m *Members) Receipt(clusterUID string) []byte { return m.receiptFor(clusterUID) }

// receiptFor is the signed receipt of a cluster.
func (m *Members) receiptFor(clusterUID string) []byte {
	c, _ := m.store.View().Cluster(clusterUID)
	r := receipt{c.UID, c.Name, c.SiteUID, c.EnrolmentKey, c.CreatedAt, c.JoinedAt, c.Tenants, c.TenantsAt, c.SPIFFEID, nil}
	for _, by := range m.authority.roots().trusted {
		r.RootMACs = append(r.RootMACs, r.rootMAC(by))
	}
	text, err := json.Marshal(r)
	if err != nil || m.SignReceipt == nil {
		return nil
	}

	return append(m.SignReceipt(text), text...)
}

// readReceipt reads a receipt that this hub signed for a cluster.
func (m *Members) readReceipt(clusterUID string, signed []byte) (receipt, bool) {
	r, ok := m.openReceipt(signed)

	return r, ok && r.UID == clusterUID
}

// openReceipt reads a receipt that this hub signed.
func (m *Members) openReceipt(signed []byte) (r receipt, ok bool) {
	if len(signed) <= sha256.Size || m.SignReceipt == nil {
		return receipt{}, false
	}
	mac, text := signed[:sha256.Size], signed[sha256.Size:]
	ok = hmac.Equal(mac, m.SignReceipt(text)) && json.Unmarshal(text, &r) == nil
	if ok && m.authority.Retired(1) {
		ok = slices.ContainsFunc(m.authority.roots().trusted, func(by root) bool {
			want := r.rootMAC(by)

			return want != nil && slices.ContainsFunc(r.RootMACs, func(got []byte) bool { return hmac.Equal(got, want) })
		})
	}

	return r, ok
}

// rootMAC ties a receipt to a root. Without it, a copy of the hub's keys could still make receipts, and so get certificates, after
// the first root is retired.
func (r receipt) rootMAC(by root) []byte {
	key, err := derive(by.key, "waterwheel receipt v1")
	if err != nil {
		return nil
	}
	h := hmac.New(sha256.New, key)
	fmt.Fprintf(h, "%q %q %q %q %q %d %q %d", r.UID, r.Name, r.SiteUID, r.EnrolmentKey, r.SPIFFEID, r.JoinedAt.UnixMicro(), r.Tenants, r.TenantsAt.UnixMicro())

	return h.Sum(nil)
}

// lostFrom reports whether the hub has lost the joining that a receipt records. A cluster that was removed stays so.
func (r receipt) lostFrom(hub reader) bool {
	c, known := hub.Cluster(r.UID)

	return !known || standing(c) == nil && c.JoinedAt.Before(r.JoinedAt)
}

// hasNewerTenants reports whether the hub has lost a change of the cluster's tenants that a receipt records.
func (r receipt) hasNewerTenants(hub reader) bool {
	c, known := hub.Cluster(r.UID)

	return known && standing(c) == nil && c.TenantsAt.Before(r.TenantsAt)
}

// showsNewLoss reports whether a receipt records a lost change that is later than the last loss which the hub has found.
func (r receipt) showsNewLoss(txn *store.Txn) bool {
	found := txn.Loss().FoundAt

	return r.lostFrom(txn) && r.JoinedAt.After(found) || r.hasNewerTenants(txn) && r.TenantsAt.After(found)
}

// restoreTenants takes the tenants of a receipt, if they are newer. The cluster then has to confirm its jobs.
func (r receipt) restoreTenants(txn *store.Txn) {
	if r.hasNewerTenants(txn) {
		c, _ := txn.Cluster(r.UID)
		c.Tenants, c.TenantsAt, c.Recovery.Unconfirmed = r.Tenants, r.TenantsAt, true
		txn.PutTenantsOf(c)
		txn.Note(fmt.Sprintf("%s, tenants %v", r.Name, r.Tenants))
	}
}

// Readmit restores the record of a cluster that joined, or got a new agent, after the backup which the hub was restored from. The
// caller has seen a certificate of the cluster, with this serial number and end. It also restores a later change of the
// cluster's tenants. Any other receipt changes nothing.
func (m *Members) Readmit(ctx context.Context, clusterUID string, signed []byte, serial string, notAfter time.Time) error {
	r, ok := m.readReceipt(clusterUID, signed)
	if !ok {
		return nil
	}

	return m.readmit(ctx, r, serial, notAfter)
}

var errUnconfirmed = errors.New("the hub has lost changes, and renews this certificate after the agent has connected and confirmed its jobs")

// readBeforeReplacing restores what an agent's receipt has and the hub lost, before a renewal gives the agent a new receipt. Older
// agents show theirs only on a stream or after their certificate has ended, so they have to wait for that.
func (m *Members) readBeforeReplacing(ctx context.Context, caller identity.Peer, signed []byte) error {
	uid := caller.ID.Name()
	if r, ok := m.readReceipt(uid, signed); ok {
		return m.readmit(ctx, r, caller.Serial, caller.NotAfter)
	}
	if c, _ := m.store.View().Cluster(uid); c.Recovery.Unconfirmed && standing(c) == nil {
		return errUnconfirmed
	}

	return nil
}

func (m *Members) readmit(ctx context.Context, r receipt, serial string, notAfter time.Time) error {
	if view := m.store.View(); !r.lostFrom(&view) && !r.hasNewerTenants(&view) {
		return nil
	}
	_, err := m.store.Write(ctx, audit("cluster/"+r.UID, "cluster.readmit", r.UID, r.Name), func(txn *store.Txn) error {
		if m.ReceiptIsAhead != nil && r.showsNewLoss(txn) {
			m.ReceiptIsAhead(txn, r.Name)
		}
		defer r.restoreTenants(txn) // in the same write, so that the cluster is never open in between
		if !r.lostFrom(txn) {
			return nil
		}
		if other, taken := txn.ClusterByName(r.Name); taken && other.UID != r.UID {
			return recordKeptOut(txn, other, r, serial, notAfter)
		}
		m.restoreCluster(txn, r, serial, notAfter)

		return nil
	})

	return err
}

// restoreCluster writes the record of a cluster whose name no other one has. The cluster then has to confirm its jobs.
func (m *Members) restoreCluster(txn *store.Txn, r receipt, serial string, notAfter time.Time) {
	if other, bound := txn.ClusterBySPIFFEID(r.SPIFFEID); bound && other.UID != r.UID {
		return
	}
	if r.SPIFFEID != "" {
		txn.Bind(r.SPIFFEID, r.UID)
	}
	c, _ := txn.Cluster(r.UID)
	c.SPIFFEID, c.InvitedID = r.SPIFFEID, ""
	c.Replaced = c.Replaced || c.State == store.ClusterJoined
	c.UID, c.Name, c.State, c.CreatedAt, c.JoinedAt = r.UID, r.Name, store.ClusterJoined, r.CreatedAt, r.JoinedAt
	c.SiteUID, c.EnrolmentKey, c.CertSerial, c.CertNotAfter = r.SiteUID, r.EnrolmentKey, serial, notAfter
	c.Recovery.Unconfirmed = true
	txn.PutCluster(c)
	m.log.Info("restoring a cluster that joined after the backup", telemetry.KeyCluster, c.Name, "cluster_uid", c.UID)
}
