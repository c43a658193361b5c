package store

import (
	"encoding/json"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/rollout"
	"github.com/waterwheel-io/waterwheel/internal/rehearsal"
)

// releasedFile unpacks a file that release 6bb4da7f wrote. All have the same four writes, with most fields of each row set.
func releasedFile(t *testing.T, name string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	unpack(t, filepath.Join("testdata", "6bb4da7f", name+".gz"), path)
	return path
}

func TestTheStoreOfAReleaseOpensWhole(t *testing.T) {
	s := start(t, Options{Dir: filepath.Dir(releasedFile(t, rowsFile))})
	defer s.stop(t)
	checkReleased(t, s)
}

// Release eebb9ee4 opened the store of 6bb4da7f, added a rehearsal, and set each field of cluster, job, status and notice.
func TestTheStoreOfSchema7OpensWhole(t *testing.T) {
	dir := t.TempDir()
	unpack(t, filepath.Join("testdata", "eebb9ee4", rowsFile+".gz"), filepath.Join(dir, rowsFile))
	s := start(t, Options{Dir: dir})
	defer s.stop(t)
	checkNoFieldIsLost(t, s)
	checkRowLosesNoField(t, s, tableRehearsals, oneKey(key("c1", "acme")), new(rehearsal.Rehearsal))
	if r := s.View().Rehearsal("c1", "acme"); r.FlinkVersion != "2.3" || r.State() != rehearsal.Passed {
		t.Errorf("rehearsal: %+v", r)
	}
}

// Release 744d0ad6 opened the store of eebb9ee4, and set each field of each row but the order. The job got a new generation.
func TestTheStoreOfSchema8OpensWhole(t *testing.T) {
	dir := t.TempDir()
	unpack(t, filepath.Join("testdata", "744d0ad6", rowsFile+".gz"), filepath.Join(dir, rowsFile))
	s := start(t, Options{Dir: dir})
	defer s.stop(t)
	checkNoFieldIsLost(t, s)
	checkRowLosesNoField(t, s, tableRehearsals, oneKey(key("c1", "acme")), new(rehearsal.Rehearsal))

	job, _ := s.View().JobByName("acme", "clicks")
	checkReleasedHistory(t, "the job", &job.History)
	checkRowLosesNoField(t, s, tableHistory, oneKey(historyKey(job.UID, int64(job.Generation))), new(Job))
	row, _ := s.Status(job.UID)
	checkReleasedHistory(t, "the status", row.Status.History)
	checkReleasedHistory(t, "earlier reports", row.Forgotten)
}

// checkReleasedHistory compares with constants, so it also fails if a stored word gets another meaning.
func checkReleasedHistory(t *testing.T, of string, h *flink.History) {
	t.Helper()
	if h == nil || len(h.Versions) != 3 || len(h.Intents) != 6 {
		t.Fatalf("history of %s: %+v", of, h)
	}
	head := flink.Head{Kind: flink.HeadKnown, Snapshot: "s3://state/j1/savepoints/t2-r5-0/savepoint-1", Generation: 2, Term: 2, Run: 5, Number: 7}
	if h.Head != head {
		t.Errorf("head of %s: %+v", of, h.Head)
	}
	for i, kind := range []flink.VerdictKind{flink.VersionSettled, flink.VersionRan, flink.VersionRefused} {
		if h.Versions[i].Kind != kind {
			t.Errorf("verdict %d of %s: %+v", i, of, h.Versions[i])
		}
	}
	for i, want := range []flink.Intent{
		{Kind: flink.IntentAllow, By: flink.IntentByPerson, Outcome: flink.IntentDone},
		{Kind: flink.IntentStartFrom, By: flink.IntentByMove, Outcome: flink.IntentDone},
		{Kind: flink.IntentStartEmpty, By: flink.IntentByPerson, Outcome: flink.IntentWithdrawn},
		{Kind: flink.IntentSeek, By: flink.IntentByPerson, Outcome: flink.IntentDone},
		{Kind: flink.IntentSeek, By: flink.IntentByPerson, Outcome: flink.IntentOpen},
		{Kind: flink.IntentStartFrom, By: flink.IntentByUndelete, Outcome: flink.IntentRefused},
	} {
		if got := h.Intents[i]; got.Kind != want.Kind || got.By != want.By || got.Outcome != want.Outcome {
			t.Errorf("intent %d of %s: %+v", i, of, got)
		}
	}
	if open := h.Intents[4]; open.Seek != (flink.Seek{Source: "clicks", To: flink.SeekOldest}) {
		t.Errorf("open seek of %s: %+v", of, open)
	}
}

// A hub on PostgreSQL wrote this backup. One of a hub on bbolt is a copy of its file.
func TestTheBackupOfAReleaseIsRestoredWhole(t *testing.T) {
	dir := t.TempDir()
	info, err := Restore(t.Context(), releasedFile(t, "backup"), dir)
	if err != nil || info.Revision != 4 || info.Jobs != 1 || info.Clusters != 1 || info.LastWrite.IsZero() {
		t.Fatalf("%+v, %v", info, err)
	}
	s := start(t, Options{Dir: dir})
	defer s.stop(t)
	checkReleased(t, s)
}

func checkReleased(t *testing.T, s *running) {
	t.Helper()
	checkReleasedJob(t, s)
	checkNoFieldIsLost(t, s)
	v := s.View()
	if secrets := v.Secrets("acme"); len(secrets) != 1 || secrets[0].Name != "kafka" || secrets[0].Newest().WrappedKeys["key"] == nil {
		t.Errorf("secrets: %+v", secrets)
	}
	if roles := v.RoleBindingsOf("subject"); len(roles) != 1 || roles[0].Tenant != "acme" {
		t.Errorf("roles: %+v", roles)
	}
	if r, ok := v.Rollout("acme", 2); !ok || len(v.Steps(r)) != 1 {
		t.Errorf("rollout: %+v with %+v", r, v.Steps(r))
	}
	if deleted := v.DeletedJobs("acme", "views"); len(deleted) != 1 || deleted[0].UID != "j0" {
		t.Errorf("deleted jobs: %+v", deleted)
	}
	if remains, ok, err := s.Remains("j0"); !ok || err != nil || remains.Job.Name != "views" {
		t.Errorf("remains: %+v, %v", remains, err)
	}
	records, _, err := s.SearchAudit(AuditFilter{Tenant: "acme", Job: "clicks"}, 0, 10) // the two oldest are in the archive
	var verbs []string
	for _, r := range records {
		verbs = append(verbs, r.Verb)
	}
	if err != nil || !slices.Equal(verbs, []string{"job.delete", "job.restart", "job.apply"}) {
		t.Errorf("audit: %v, %v", verbs, err)
	}
}

func checkReleasedJob(t *testing.T, s *running) {
	t.Helper()
	j, ok := s.View().JobByName("acme", "clicks")
	if !ok || j.UID != "j1" || j.Spec.StateChange != (flink.StateChange{ID: "0123456789ab", State: flink.StateKeep}) {
		t.Errorf("job: %+v", j)
	}
	if rows, _, _ := s.Feed("c1", 0, 1<<20, nil); len(rows) != 1 || string(rows[0].Body) != "order" {
		t.Errorf("feed: %+v", rows)
	}
	refused := flink.RefusedChange{ID: "ba9876543210", Generation: 2, Empty: true, Keep: true, Operators: "sum"}
	if r, ok := s.Status("j1"); !ok || r.Status.State != flink.Running || r.Status.RefusedChange != refused {
		t.Errorf("status: %+v", r)
	}
	if specs, err := s.SpecHistory("j1"); err != nil || len(specs) != 1 || specs[0].Generation != 2 {
		t.Errorf("history: %+v, %v", specs, err)
	}
}

// checkNoFieldIsLost reads a row of each type and encodes it again, as a hub does when it changes the row.
func checkNoFieldIsLost(t *testing.T, s *running) {
	t.Helper()
	all := keyRange{"", "\xff"}
	for _, kind := range []struct {
		table string
		keys  keyRange
		into  any
	}{
		{tableTenants, all, new(Tenant)},
		{tableAdmins, all, new(Admin)},
		{tableClusters, all, new(Cluster)},
		{tableTokens, all, new(Token)},
		{tableBindings, all, new(binding)},
		{tableAuthority, oneKey(authorityKey), new(Authority)},
		{tableAuthority, oneKey(lossKey), new(lossRow)},
		{tableJobs, all, new(Job)},
		{tableAssignments, all, new(flink.Assignment)},
		{tableOrders, all, new(FeedRow)},
		{tableServiceTokens, all, new(ServiceToken)},
		{tableSignOuts, all, new(SignOut)},
		{tableBrowsers, all, new(Browser)},
		{tableRoles, all, new(RoleBinding)},
		{tableDeletedJobs, all, new(DeletedJob)},
		{tableSecrets, all, new(Secret)},
		{tableRollouts, all, new(rollout.Rollout)},
		{tableSteps, all, new(rollout.Step)},
		{tableWebhooks, all, new(Webhook)},
		{tableNotices, all, new(Notice)},
		{tableObserved, all, new(StatusRow)},
		{tableHistory, oneKey(activityKey("j1")), new(Activity)},
		{tableHistory, oneKey(remainsKey("j0")), new(Remains)},
	} {
		checkRowLosesNoField(t, s, kind.table, kind.keys, kind.into)
	}
}

func checkRowLosesNoField(t *testing.T, s *running, table string, keys keyRange, into any) {
	t.Helper()
	rows, err := s.backend.read(table, keys)
	if err != nil || len(rows) != 1 {
		t.Fatalf("%T: %d rows, %v", into, len(rows), err)
	}
	_, r, saved, err := decodeValue[any](rows[0])
	if err != nil {
		t.Fatal(err)
	}
	if lost := lostFields("", saved, reencoded(t, r.Header, into)); len(lost) > 0 {
		t.Errorf("%T loses or changes %v", into, lost)
	}
}

func reencoded(t *testing.T, text []byte, through any) (kept any) {
	t.Helper()
	if err := json.Unmarshal(text, through); err != nil {
		t.Fatalf("%T: %v", through, err)
	}
	again, err := json.Marshal(through)
	if err == nil {
		err = json.Unmarshal(again, &kept)
	}
	if err != nil {
		t.Fatalf("%T: %v", through, err)
	}
	return kept
}

// lostFields are the paths at which two JSON values differ. Fields that only the second has do not count.
func lostFields(path string, saved, kept any) (lost []string) {
	switch saved := saved.(type) {
	case map[string]any:
		fields, _ := kept.(map[string]any)
		for name, value := range saved {
			lost = append(lost, lostFields(path+"."+name, value, fields[name])...)
		}
	case []any:
		items, _ := kept.([]any)
		if len(items) != len(saved) {
			return []string{path}
		}
		for i, value := range saved {
			lost = append(lost, lostFields(path+"[]", value, items[i])...)
		}
	default:
		if !reflect.DeepEqual(saved, kept) {
			return []string{path}
		}
	}
	return lost
}
