package ca

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
)

// keptOutRefresh is the least time between two writes for one cluster that is kept out. It is well below suspicion.
const keptOutRefresh = time.Hour

// keptOutBy is the receipt of the cluster that still asks for the name of another one.
func keptOutBy(named store.Cluster, now time.Time) (r receipt, ok bool) {
	k := named.KeptOut
	ok = k != nil && now.Sub(k.AskedAt) <= suspicion && json.Unmarshal([]byte(k.Receipt), &r) == nil

	return r, ok
}

// recordKeptOut records that a cluster cannot return while another one has its name. Of several it keeps the newest: the others
// were removed before that one could join.
func recordKeptOut(txn *store.Txn, named store.Cluster, r receipt, serial string, notAfter time.Time) error {
	if have, ok := keptOutBy(named, txn.Now()); ok {
		isRecorded := have.UID == r.UID && !have.JoinedAt.Before(r.JoinedAt) && txn.Now().Sub(named.KeptOut.AskedAt) < keptOutRefresh
		if isRecorded || have.JoinedAt.After(r.JoinedAt) {
			return nil
		}
	}
	text, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("recording the receipt of cluster %s: %w", r.Name, err)
	}
	named.KeptOut = &store.KeptOut{Receipt: string(text), CertSerial: serial, CertNotAfter: notAfter, AskedAt: txn.Now()}
	txn.PutCluster(named)
	txn.Note(r.Name + " is kept out by another cluster of that name")

	return nil
}

// letIn restores the cluster that a removed one kept out. It is part of the write that removes: the jobs of the removed cluster may
// run in the other one, and must not be free for a failover until that has confirmed its jobs.
func (m *Members) letIn(txn *store.Txn, removed store.Cluster) (uid string) {
	r, ok := keptOutBy(removed, txn.Now())
	if !ok || !r.lostFrom(txn) {
		return ""
	}
	m.restoreCluster(txn, r, removed.KeptOut.CertSerial, removed.KeptOut.CertNotAfter)
	r.restoreTenants(txn)
	restored, _ := txn.ClusterByName(removed.Name)

	return restored.UID
}

// Namesake is what a person has to know of a cluster whose name keeps another one out; "" if there is nothing.
func (m *Members) Namesake(clusterUID string) string {
	c, _ := m.store.View().Cluster(clusterUID)
	if _, ok := keptOutBy(c, time.Now()); !ok {
		return ""
	}

	return fmt.Sprintf("Another cluster joined under this name after the backup, and cannot return while this one has the name. "+
		"To let it in: `waterwheel cluster remove %s --force`", c.Name)
}
