package store

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
)

func TestIndexedFieldsAreSavedWithTheirRow(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		name := rapid.String()
		for table, value := range map[string]any{
			tableJobs:        Job{Job: flink.Job{Tenant: name.Draw(t, "tenant"), Name: name.Draw(t, "name"), RestartFrom: name.Draw(t, "from")}},
			tableAssignments: flink.Assignment{ClusterUID: name.Draw(t, "cluster")},
			tableClusters:    Cluster{Name: name.Draw(t, "cluster name"), State: ClusterRemoved},
			tableOrders:      FeedRow{ClusterUID: name.Draw(t, "holder"), Deleted: true},
		} {
			rev, r, err := decodeRow(changesOf(7, Row{Table: table, Key: "k"}, value)[0].value)
			if err != nil || rev != 7 || r.indexed != indexedOf(value) {
				t.Errorf("%s: %+v at %d, %v; want %+v", table, r.indexed, rev, err, indexedOf(value))
			}
		}
	})
}

// rareJobs has one job for each sparse index, and one that only looks like them.
func rareJobs() []Job {
	job := func(uid string, set func(*Job)) Job {
		j := Job{UID: uid, Tenant: "rare", Name: uid}
		set(&j)
		return j
	}
	return []Job{
		job("plain", func(j *Job) { j.Labels = map[string]string{"Move": `"Move":{`, "Pins": `"RestartFrom":"x"`} }),
		job("moves", func(j *Job) { j.Move = &move.Move{To: "c2"} }),
		job("tried", func(j *Job) { j.Trial = &move.Move{To: "c2"} }),
		job("placed", func(j *Job) { j.Spec.Placement.Spread = "zone" }),
		job("pinned", func(j *Job) { j.Pins = []Pin{{Name: "a", For: "j1"}} }),
		job("restarts", func(j *Job) { j.RestartFrom = "s3://b/a" }),
		job("starts", func(j *Job) { j.Spec.StartFrom.Snapshot = "s3://b/a" }),
	}
}

func checkRareJobs(t *testing.T, v View) {
	t.Helper()
	want := []string{"[moves tried]", "[placed]", "[pinned]", "[restarts starts]"}
	if diff := cmp.Diff(want, sparseIndexes(v)); diff != "" {
		t.Errorf("moving, placed, pinned, naming snapshots (-want +got):\n%s", diff)
	}
}

func sparseIndexes(v View) (out []string) {
	for _, jobs := range [][]Job{v.Moving(), v.Placed(), v.Pinned(), v.NamingSnapshots()} {
		var uids []string
		for _, j := range jobs {
			uids = append(uids, j.UID)
		}
		out = append(out, fmt.Sprint(uids))
	}
	return out
}

func TestSparseIndexesFollowTheirJobsAlsoAfterARestart(t *testing.T) {
	dir := t.TempDir()
	s := withJob(t, Options{Dir: dir, Init: true})
	s.write(t, func(txn *Txn) {
		for _, j := range rareJobs() {
			txn.PutJob(j)
		}
		txn.PutAssignment(flink.Assignment{JobUID: "plain", ClusterUID: "c1"})
	})
	checkRareJobs(t, s.View())
	s.stop(t)
	s = start(t, Options{Dir: dir})
	defer s.stop(t)
	before := s.View()
	if names := before.JobNamesOf("c1", "rare"); !slices.Equal(names, []string{"plain"}) || before.CountJobsOf("c1") != 2 || before.CountJobs("rare") != 7 {
		t.Errorf("names %v; %d jobs in the cluster, %d of the tenant", names, before.CountJobsOf("c1"), before.CountJobs("rare"))
	}
	s.write(t, func(txn *Txn) {
		for _, j := range rareJobs() {
			txn.PutJob(Job{UID: j.UID, Tenant: j.Tenant, Name: j.Name})
		}
	})
	if got := fmt.Sprint(sparseIndexes(s.View())); got != "[[] [] [] []]" {
		t.Errorf("plain jobs are in sparse indexes: %s", got)
	}
	checkRareJobs(t, before)
}
