package jobs_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

func TestApplyLeavesAJobAwayFromAClusterThatTakesNone(t *testing.T) {
	for why, named := range map[string]store.Cluster{
		"is cordoned":      {State: store.ClusterJoined, Cordoned: true},
		"is banned":        {State: store.ClusterJoined, Banned: true},
		"was removed":      {State: store.ClusterRemoved},
		"is not connected": {State: store.ClusterJoined},
	} {
		t.Run(why, func(t *testing.T) {
			w := twoClusters(t)
			w.Away = func(uid string) bool { return uid == "c1" }
			w.apply(t, withCluster(wanted("clicks"), "eu-2"), jobs.Created)
			put := func(c store.Cluster) {
				c.UID, c.Name = "c1", "eu-1"
				if _, err := w.store.Write(t.Context(), store.Audit{Who: "admin/test", Verb: "set up"}, func(txn *store.Txn) error { txn.PutCluster(c); return nil }); err != nil {
					t.Fatal(err)
				}
			}
			put(named)
			file := wanted("clicks")
			for changes, result := range []jobs.Result{jobs.Unchanged, jobs.Configured} {
				file.Spec.Parallelism += int32(changes)
				note := "stays in eu-2, because cluster eu-1 " + why
				p, err := w.Preview(t.Context(), "admin/ann", file, nil)
				if err != nil || p.Result != result || len(p.Changes) != changes || !strings.Contains(strings.Join(p.Effects, " "), note) {
					t.Errorf("preview %+v, %v", p, err)
				}
				j := w.apply(t, file, result)
				if notes := strings.Join(w.Notes(j, file.Spec), " "); j.Moving() || j.Spec.Cluster != "eu-2" || j.Spec.Parallelism != file.Spec.Parallelism || !strings.Contains(notes, note) {
					t.Errorf("spec %+v, notes %q", j.Spec, notes)
				}
			}
			w.Away = nil
			put(store.Cluster{State: store.ClusterJoined})
			if notes := w.Notes(w.apply(t, file, jobs.Configured), file.Spec); !slices.Equal(notes, []string{"The job moves from eu-2 to eu-1."}) {
				t.Errorf("notes %q", notes)
			}
		})
	}
}
