package jobs_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/move"
	"github.com/waterwheel-io/waterwheel/flink/recovery"
	"github.com/waterwheel-io/waterwheel/hub/jobs"
	"github.com/waterwheel-io/waterwheel/hub/store"
)

var (
	update      = flag.Bool("update", false, "record the writes of moves anew")
	transcripts = flag.String("transcripts", "", "a directory for the writes of each seed, to compare two commits")
)

const (
	recordedWrites = "testdata/writes.txt"
	recordedSeeds  = 300
)

// TestMovesWriteWhatWasRecorded gives the hub random commands and reports, and compares all that it answers and saves with a record.
func TestMovesWriteWhatWasRecorded(t *testing.T) {
	recorded, err := os.ReadFile(recordedWrites)
	if err != nil {
		t.Fatal(err)
	}
	var digests []string
	var changed []uint64
	seeds := uint64(recordedSeeds)
	if testing.Short() && !*update {
		seeds /= 10
	}
	for seed := range seeds {
		transcript := transcriptOf(t, seed)
		digests = append(digests, fmt.Sprintf("%d %.8x\n", seed, sha256.Sum256(transcript)))
		if !bytes.Contains(recorded, []byte(digests[seed])) {
			changed = append(changed, seed)
		}
		if *transcripts != "" {
			must(t, os.WriteFile(filepath.Join(*transcripts, fmt.Sprint(seed)), transcript, 0o600))
		}
	}
	if seeds == recordedSeeds {
		wantEachStagePreviewed(t)
	}
	switch {
	case *update:
		must(t, os.WriteFile(recordedWrites, []byte(strings.Join(digests, "")), 0o600))
	case len(changed) > 0:
		t.Errorf("seeds %v write something else. Compare -transcripts DIR before and after your change; if all is intended, run with -update", changed)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// recording is one job between three clusters, whose agents report what fits the moment, or nearly.
type recording struct {
	world
	t        *testing.T
	rand     *rand.Rand
	uid      string
	out      bytes.Buffer
	rows     map[string]string // as last printed
	revision store.Revision    // of the last audit record that was printed

	mu       sync.Mutex
	features map[string]uint64 // by cluster; none: not known
}

var recordedClusters = map[string]string{"c1": "eu-1", "c5": "eu-2", "c6": "eu-3"}

func transcriptOf(t *testing.T, seed uint64) (transcript []byte) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := &recording{world: newWorld(t), t: t, rand: rand.New(rand.NewPCG(seed, 0)), rows: map[string]string{}, features: map[string]uint64{}}
		r.Service = jobs.New(r.store, func(o flink.Order) ([]byte, error) { return json.Marshal(o) }, rand.NewChaCha8([32]byte{}))
		r.Features = r.featuresOf
		for _, uid := range slices.Sorted(maps.Keys(recordedClusters)) {
			r.changeCluster(uid, func(c *store.Cluster) {
				*c = store.Cluster{UID: uid, Name: recordedClusters[uid], State: store.ClusterJoined}
			})
			r.features[uid] = ^uint64(0)
		}
		ctx, stop := context.WithCancel(t.Context())
		var loops sync.WaitGroup
		defer loops.Wait()
		defer stop()
		loops.Go(func() { r.Moves(ctx, func(error) {}) })
		time.Sleep(time.Millisecond) // so the two loops never write at the same moment
		loops.Go(func() { r.SaveFallbacks(ctx, func(error) {}) })
		time.Sleep(time.Millisecond)
		r.play()
		transcript = r.out.Bytes()
	})
	return transcript
}

func (r *recording) play() {
	first := wanted("clicks")
	first.Spec.FlinkVersion, first.Spec.UpgradeMode = oneOf(r, "2.3", "2.3", "1.20"), oneOf(r, first.Spec.UpgradeMode, first.Spec.UpgradeMode, flink.UpgradeLastState)
	switch r.rand.IntN(8) {
	case 0:
		first.Spec.UpgradeMode = flink.UpgradeStateless
	case 1, 2, 3:
		first.Spec.Failover.Mode = flink.FailoverAuto
	}
	r.uid = r.apply(r.t, first, jobs.Created).UID
	r.holderRuns(r.job())
	for range 60 {
		j := r.job()
		switch n := r.rand.IntN(20); {
		case j.UID == "":
			return
		case n < 8:
			r.command(j)
		case n < 9:
			r.accident()
		default:
			r.agentsReport(j)
		}
		time.Sleep(oneOf(r, 200*time.Millisecond, 200*time.Millisecond, time.Second, time.Second, time.Second, 16*time.Second))
		synctest.Wait()
		r.printWrites()
	}
}

func oneOf[T any](r *recording, of ...T) T { return of[r.rand.IntN(len(of))] }

func (r *recording) job() store.Job {
	j, _ := r.store.View().Job(r.uid)
	return j
}

func (r *recording) featuresOf(cluster string) (uint64, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	features, known := r.features[cluster]
	return features, known
}

func (r *recording) changeCluster(uid string, change func(*store.Cluster)) {
	_, err := r.store.Write(r.t.Context(), store.Audit{Who: "admin/test", Verb: "set up"}, func(txn *store.Txn) error {
		c, _ := txn.Cluster(uid)
		change(&c)
		txn.PutCluster(c)
		return nil
	})
	must(r.t, err)
}

func (r *recording) accident() {
	cluster, what := oneOf(r, "c1", "c5", "c6"), oneOf(r, "removed", "banned", "unconfirmed", "awaited", "unclear", "older agent", "away", "well", "well", "well", "well")
	if a, _ := r.store.View().Assignment(r.uid); r.job().Moving() && r.rand.IntN(2) == 0 {
		cluster, what = a.ClusterUID, oneOf(r, "removed", "banned")
	}
	fmt.Fprintf(&r.out, "! %s is %s\n", cluster, what)
	r.changeCluster(cluster, func(c *store.Cluster) {
		c.Banned, c.Recovery = what == "banned", store.Recovery{Unconfirmed: what == "unconfirmed" || what == "awaited", Skipped: what == "unconfirmed"}
		if what == "removed" {
			c.State = store.ClusterRemoved
		}
	})
	r.setUnclear(what == "unclear")
	r.mu.Lock()
	defer r.mu.Unlock()
	switch r.features[cluster] = ^uint64(0); what {
	case "older agent":
		r.features[cluster] = 0
	case "away":
		delete(r.features, cluster)
	}
}

func (r *recording) setUnclear(isUnclear bool) {
	_, err := r.store.Write(r.t.Context(), store.Audit{Who: "admin/test", Verb: "set up"}, func(txn *store.Txn) error {
		if j, _ := txn.Job(r.uid); isUnclear != (j.Unclear != "") {
			if j.Unclear = ""; isUnclear {
				j.Unclear = recovery.Missing
			}
			txn.PutJob(j)
		}
		return nil
	})
	must(r.t, err)
}

// printWrites prints the audit records since the last call, and the rows that have changed.
func (r *recording) printWrites() {
	records, err := r.store.AuditTail(10)
	must(r.t, err)
	for _, a := range records {
		if a.Revision > r.revision {
			r.revision = a.Revision
			fmt.Fprintf(&r.out, "audit %s %s %s\n", a.Who, a.Verb, a.Detail)
		}
	}
	view := r.store.View()
	a, _ := view.Assignment(r.uid)
	job := r.job()
	job.DefaultKeep, job.DefaultIndependent = 0, "" // they are no part of a move
	r.printRow("job", job)
	r.printRow("assignment", a)
	for _, cluster := range slices.Sorted(maps.Keys(recordedClusters)) {
		row, _ := view.Order(cluster, r.uid)
		r.printRow("order for "+cluster, map[string]any{"Revision": row.Version.Revision, "Body": json.RawMessage(row.Body)})
	}
}

// printRow prints the values of a row that have changed. Zero values count as absent, so a new field changes no record.
func (r *recording) printRow(name string, row any) {
	text, err := json.Marshal(row)
	must(r.t, err)
	if r.rows[name] == string(text) {
		return
	}
	before, after := valuesOf(r.rows[name]), valuesOf(string(text))
	r.rows[name] = string(text)
	all := maps.Clone(before)
	maps.Copy(all, after)
	for _, field := range slices.Sorted(maps.Keys(all)) {
		if before[field] != after[field] {
			fmt.Fprintf(&r.out, "  %s%s = %s\n", name, field, strings.ReplaceAll(after[field], r.uid, "UID"))
		}
	}
}

func valuesOf(text string) map[string]string {
	var row any
	_ = json.Unmarshal([]byte(text), &row) // before its first write a row has no text
	values := map[string]string{}
	var add func(field string, value any)
	add = func(field string, value any) {
		switch v := value.(type) {
		case map[string]any:
			for key, part := range v {
				add(field+"."+key, part)
			}
		case []any:
			for i, part := range v {
				add(fmt.Sprint(field, ".", i), part)
			}
		default:
			if text := fmt.Sprint(v); !slices.Contains([]string{"", "0", "false", "<nil>", "0001-01-01T00:00:00Z"}, text) {
				values[field] = text
			}
		}
	}
	add("", row)
	return values
}

func (r *recording) agentsReport(j store.Job) {
	switch n := r.rand.IntN(8); {
	case n == 0:
		r.forgetsJob(oneOf(r, "c1", "c5", "c6"))
	case n < 7 && j.Move != nil && !j.Move.Over():
		r.answers(j, *j.Move)
	case n < 6 && j.Trial != nil && !j.Trial.Over():
		r.answers(j, *j.Trial)
	default:
		r.holderRuns(j)
	}
}

func (r *recording) says(cluster string, term int32, st flink.Status) {
	st.Term, st.AsOf = term, time.Now()
	fmt.Fprintf(&r.out, "< %s in term %d: %s %s %s %v %v\n", cluster, term, st.State, st.Situation, st.Snapshot.Path, st.Check.Passed, len(st.Inventory.Stored))
	_ = r.store.PutStatuses(r.t.Context(), cluster, []store.StatusRow{{JobUID: r.uid, Term: term, Status: st}}, false) // refused without an order
	r.Heard(r.uid)
}

func (r *recording) forgetsJob(cluster string) {
	if row, _ := r.store.View().Order(cluster, r.uid); row.Deleted {
		fmt.Fprintf(&r.out, "< %s has forgotten it: refused=%t\n", cluster, r.Gone(r.t.Context(), cluster, r.uid, row.Term) != nil)
	}
}

func (r *recording) directory() string { return "s3://b/default/" + r.uid }

func (r *recording) checkpoint(term, run int32, number int) flink.Stored {
	name := fmt.Sprintf("t%d/r%d", term, run)
	return flink.Stored{Name: name, Path: fmt.Sprintf("%s/%s/checkpoints/a/chk-%d", r.directory(), name, number), Kind: flink.KindCheckpoint}
}

func (r *recording) running(j store.Job, term int32) flink.Status {
	return flink.Status{
		State: flink.Running, Run: 1, ObservedGeneration: j.Generation, RecordedGeneration: j.Generation, RecordedRestart: j.Restart,
		Snapshot: flink.Snapshot{Path: r.checkpoint(term, 1, 5).Path, Kind: flink.KindCheckpoint, CompletedAt: time.Now()},
		Restored: flink.RestoredStatus{Intended: j.RestartFrom, Proven: true}, Fence: flink.Fence{On: true},
		Links: flink.Links{CheckpointsDir: fmt.Sprintf("%s/t%d/r1/checkpoints", r.directory(), term)},
	}
}

func (r *recording) holderRuns(j store.Job) {
	a, _ := r.store.View().Assignment(r.uid)
	st := r.running(j, a.Term)
	switch r.rand.IntN(8) {
	case 0:
		st.Settled = []int32{j.Generation}
		st.Overrides = []flink.Override{{Field: flink.FieldParallelism, Spec: "2", Value: "8"}}
	case 1:
		if j.Move != nil && j.Move.Canceled || r.rand.IntN(2) == 0 {
			st.State, st.Situation = flink.Failed, "Fenced"
		}
	case 2:
		st = r.cannotStart(j)
	}
	r.says(a.ClusterUID, a.Term, st)
}

func (r *recording) cannotStart(j store.Job) flink.Status {
	st := flink.Status{State: flink.Failed, Situation: "StartImpossible", RecordedGeneration: j.Generation, RecordedRestart: j.Restart, Message: "no"}
	if r.rand.IntN(3) > 0 {
		st.Conditions = []flink.Condition{{Type: flink.ConditionStalled, Status: flink.True, Reason: "SnapshotMissing"}}
	}
	return st
}

// answers reports from the cluster whose turn it is.
func (r *recording) answers(j store.Job, m move.Move) {
	switch m.Phase {
	case move.Preparing:
		r.says(m.To, m.ArrivalTerm(), r.standsBy(m))
	case move.Releasing:
		st := r.running(j, m.Term)
		st.State = oneOf(r, flink.Suspended, flink.Suspended, flink.Suspended, flink.Finished)
		st.Snapshot = flink.Snapshot{Path: fmt.Sprintf("%s/savepoints/t%d-r1-0/sp", r.directory(), m.Term), Kind: flink.KindSavepoint}
		r.says(m.From, m.Term, st)
	case move.Starting:
		st := r.running(j, m.ArrivalTerm())
		if j.Spec.State == flink.StateSuspended {
			st.State = flink.Suspended
		}
		r.says(m.To, m.ArrivalTerm(), oneOf(r, st, st, r.cannotStart(j)))
	case move.Returning:
		st := oneOf(r, r.running(j, m.ArrivalTerm()), flink.Status{RecordedRestart: j.Restart})
		st.State = flink.Suspended
		r.says(m.To, m.ArrivalTerm(), st)
	default:
		r.forgetsJob(m.From)
		r.forgetsJob(m.To)
	}
}

func (r *recording) standsBy(m move.Move) flink.Status {
	st := flink.Status{State: flink.Suspended, Situation: "Standby", Check: flink.Check{ID: m.Request(), Done: true, Passed: r.rand.IntN(6) > 0, Message: "no room"}}
	have := flink.Inventory{At: time.Now(), Copied: []string{m.Request()}, Stored: []flink.Stored{r.checkpoint(m.Term, 1, 5+r.rand.IntN(3))}}
	have.Sign = flink.LifeSign{
		Request: m.Request(), State: oneOf(r, flink.BeatRunning, flink.BeatRunning, ""), Marked: m.Fences, Run: 1,
		Storage: oneOf(r, "", flink.StorageSame, flink.StorageSame, flink.StorageCopy),
	}
	switch r.rand.IntN(12) {
	case 0:
		have.Sign.Run, have.Sign.Origin = 2, have.Stored[0].Path
	case 1:
		have.Sign.Stopping, have.Copied = true, nil
	case 2:
		have.Trouble, have.Copied = "denied", nil
	case 3:
		have.Stored = nil
	}
	st.Inventory = have
	return st
}
