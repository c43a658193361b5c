package ca

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// maxRoots bounds the roots that the hub keeps, the first included: each adds two certificates to a handshake.
const maxRoots = 8

// Refusals of Rotate and Retire, and of a certificate.
var (
	ErrRoots   = errors.New("the roots were not changed")
	ErrRetired = errors.New("the hub has retired the root that signed this certificate")
)

// The states of a root.
const (
	RootSigning = "signing"
	RootTrusted = "trusted"
	RootRetired = "retired"
)

// RootStatus is the roots, oldest first, and the valid certificates that a retirement would end.
type RootStatus struct {
	Roots      []RootState
	Dependents []Dependent // admins first
}

// RootState is one root.
type RootState struct {
	Number      int
	State       string
	Certificate *x509.Certificate
}

// Dependent holds a valid certificate of a trusted root that is not the newest.
type Dependent struct {
	Role     identity.Role
	Name     string
	Root     int
	NotAfter time.Time
	Caller   bool // it is the certificate of the admin who asks

	clusterUID string
}

// holders is what the dependents are read from: the view, or the state within a write.
type holders interface {
	Admins() []store.Admin
	Clusters() []store.Cluster
}

// RootStatus is the status for an admin who calls with a chain; nil: with no certificate of this authority.
func (m *Members) RootStatus(caller []*x509.Certificate) RootStatus {
	set, view := m.authority.roots(), m.store.View()
	status := RootStatus{Dependents: m.dependents(set, &view, caller, time.Now())}
	for i, r := range set.all {
		state := RootTrusted
		switch {
		case i == len(set.all)-1:
			state = RootSigning
		case r.number < set.trusted[0].number:
			state = RootRetired
		}
		status.Roots = append(status.Roots, RootState{Number: r.number, State: state, Certificate: r.cert})
	}

	return status
}

// dependents goes by the newest certificate that the hub has recorded of each admin and cluster, and by the caller's: the hub has
// no record of admins that were created on its machine.
func (m *Members) dependents(set *rootSet, rows holders, caller []*x509.Certificate, now time.Time) []Dependent {
	if len(set.trusted) < 2 {
		return nil
	}
	var all []Dependent
	add := func(d Dependent) {
		d.Root = max(d.Root, 1) // rows from before the first rotation have no number
		if set.trusted[0].number <= d.Root && d.Root < set.trusted[len(set.trusted)-1].number && now.Before(d.NotAfter) {
			all = append(all, d)
		}
	}
	var me identity.Peer
	if len(caller) > 0 {
		me, _ = identity.PeerOfCertificate(caller[0])
		add(Dependent{Role: identity.RoleAdmin, Name: me.ID.Name(), Root: m.authority.RootOf(caller), NotAfter: me.NotAfter, Caller: true})
	}
	for _, a := range rows.Admins() {
		if a.Serial != me.Serial && a.Revoked.Allows(a.Serial) {
			add(Dependent{Role: identity.RoleAdmin, Name: a.Name, Root: a.Root, NotAfter: a.NotAfter})
		}
	}
	for _, c := range rows.Clusters() {
		if standing(c) == nil {
			add(Dependent{Role: identity.RoleCluster, Name: c.Name, Root: c.CertRoot, NotAfter: c.CertNotAfter, clusterUID: c.UID})
		}
	}

	return all
}

// Rotate creates a root, which signs for agents and admins from now on. All certificates stay valid.
func (m *Members) Rotate(ctx context.Context, who string) error {
	_, err := m.store.Write(ctx, audit(who, "root.rotate", "hub", ""), func(txn *store.Txn) error {
		row := txn.Authority()
		row.Later = slices.Clone(row.Later)
		if 1+len(row.Later) >= maxRoots {
			if row.Later[0].Number > row.Retired {
				return fmt.Errorf("%w: the hub keeps at most %d roots. First run `waterwheel root retire`", ErrRoots, maxRoots)
			}
			row.Later = row.Later[1:]
		}
		set := m.authority.read(row)
		if set.err != nil {
			return set.err
		}
		made, err := m.authority.next(set.all, set.all[len(set.all)-1].number+1)
		if err != nil {
			return err
		}
		row.Later = append(row.Later, made)
		txn.PutAuthority(row)
		txn.Note("root " + strconv.Itoa(made.Number))

		return nil
	})

	return err
}

// Retire ends the trust in all roots but the newest. While certificates depend on them it needs force, and it never locks out
// the caller.
func (m *Members) Retire(ctx context.Context, who string, caller []*x509.Certificate, force bool) (changed bool, err error) {
	_, err = m.store.Write(ctx, audit(who, "root.retire", "hub", ""), func(txn *store.Txn) error {
		row := txn.Authority()
		set := m.authority.read(row)
		if changed = len(set.trusted) > 1; !changed {
			return set.err
		}
		left := m.dependents(set, txn, caller, txn.Now())
		switch {
		case len(left) > 0 && left[0].Caller:
			return fmt.Errorf("%w: your own certificate is from root %d. Run `waterwheel admin renew` first", ErrRoots, left[0].Root)
		case len(left) > 0 && !force:
			return fmt.Errorf("%w: valid certificates depend on an older root (%d, such as %s/%s). See `waterwheel root status`; "+
				"--force makes the hub refuse them", ErrRoots, len(left), left[0].Role, left[0].Name)
		}
		row.Retired = set.trusted[len(set.trusted)-2].number
		txn.PutAuthority(row)
		for _, d := range left {
			if c, known := txn.Cluster(d.clusterUID); known {
				txn.PutCluster(c) // wakes its stream, which then ends
			}
		}
		txn.Note(fmt.Sprintf("up to root %d, ending %d certificates", row.Retired, len(left)))

		return nil
	})

	return changed, err
}
