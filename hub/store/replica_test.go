//go:build postgres

package store

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	server "github.com/waterwheel-io/waterwheel/e2e/framework/postgres"
	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/hub/store/postgres"
)

const testKeys = "the keys"

// site is one database with a hub.
type site struct {
	server *server.Server
	url    string
	db     *postgres.DB
}

// emptySite has no hub yet.
func emptySite(ctx context.Context, s *server.Server) (*site, error) {
	url, err := s.NewDatabase(ctx)
	if err != nil {
		return nil, err
	}
	db, err := postgres.Open(ctx, func() (string, error) { return url + "?pool_max_conn_idle_time=1s&pool_health_check_period=1s", nil })
	return &site{server: s, url: url, db: db}, err
}

// siteOf has the store of a directory.
func siteOf(ctx context.Context, s *server.Server, dir string) (*site, error) {
	at, err := emptySite(ctx, s)
	if err == nil {
		_, err = CopyToDatabase(ctx, dir, Export{To: at.db, Keys: testKeys})
	}
	return at, err
}

func newSite(t *testing.T) *site {
	t.Helper()
	dir := t.TempDir()
	check(t, create(dir))
	at, err := siteOf(t.Context(), server.Start(t), dir)
	check(t, err)
	t.Cleanup(at.db.Close)
	return at
}

func check(t tester, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("%v", err)
	}
}

func (at *site) replica() *Replica { return NewReplica(at.db, testKeys, slog.New(slog.DiscardHandler)) }

// sql runs statements as the database's operator.
func (at *site) sql(t *testing.T, statements string) string {
	t.Helper()
	out, err := at.server.QueryIn(t.Context(), filepath.Base(at.url), statements)
	check(t, err)
	return strings.TrimSpace(out)
}

// tryLead has a lease that no slow machine lets end by itself. The tenant "repaired" shows that commits were lost.
func tryLead(ctx context.Context, r *Replica, o Options) (*Store, error) {
	if _, err := r.Follow(ctx); err != nil {
		return nil, err
	}
	return r.Lead(ctx, o, Candidacy{Lease: time.Hour, Repair: func(txn *Txn) error {
		txn.PutTenant(Tenant{Name: "repaired"})
		return nil
	}})
}

func lead(t tester, r *Replica) *running {
	t.Helper()
	s, err := tryLead(t.Context(), r, Options{})
	check(t, err)
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	leader := &running{Store: s, cancel: cancel, ended: make(chan error, 1)}
	go func() { leader.ended <- s.Run(ctx) }()
	return leader
}

// failed waits for a leader that must stop by itself.
func (r *running) failed(t *testing.T) {
	t.Helper()
	defer r.cancel()
	if err := <-r.ended; err == nil {
		t.Fatal("the leader ended without an error")
	}
	check(t, r.Close())
}

func follow(t tester, r *Replica) View {
	t.Helper()
	_, err := r.Follow(t.Context())
	check(t, err)
	view, _ := r.View()
	return view
}

func job(uid string) func(*Txn) { return func(txn *Txn) { putJob(txn, "c1", uid, uid, 1) } }

// The tests of the bbolt store that neither look at its file nor need simulated time. Each directory stands for a database.
func TestPostgresConformsToTheStoreOnBbolt(t *testing.T) {
	pg, sites := server.Start(t), map[string]*site{}
	defer func() {
		openUnderTest = Open
		for _, at := range sites {
			at.db.Close()
		}
	}()
	openUnderTest = func(ctx context.Context, o Options) (_ *Store, err error) {
		if o.Init {
			if err := create(o.Dir); err != nil {
				return nil, err
			}
		}
		if sites[o.Dir] == nil {
			if sites[o.Dir], err = siteOf(ctx, pg, o.Dir); err != nil {
				return nil, err
			}
		}
		return tryLead(ctx, sites[o.Dir].replica(), o)
	}
	for _, test := range []func(*testing.T){
		TestStoreIsAMapThatSurvives, TestDatabasesOfEachSchemaOpen,
		TestEveryKindOfRowIsThereAgainAfterReopen, TestNamesAreFoundMovedAndGivenUp, TestAWriteThatGivesOneNameTwiceIsRefused,
		TestAnErrorOfOneWriteAbortsThatWriteAlone, TestAWriteThatPutsNothingTakesNoRevision, TestOrdersOfOneWriteFitOneFrame,
		TestFeedOfAWriteComesWholeAndTheCursorGoesToTheHead,
		TestTombstonesAndRefusedOrdersAreToBeSentAgainAlsoAfterARestart, TestSparseIndexesFollowTheirJobsAlsoAfterARestart,
		TestAuditIsAChainAcrossReopen, TestAChangedAuditRecordBreaksTheChain, TestABusyTenantPushesOutOnlyItsOwnAuditRecords, TestTheLastFiftySpecsAreKept,
		TestNoAgentSpeaksForAnothersJobOrAnotherTerm, TestANackStandsUntilTheOrderChangesOrItIsTakenBack, TestWhatWasObservedOfAJobGoesWithIt,
		TestStatusesOfManyClustersComeAtOnce,
	} {
		t.Run(strings.TrimPrefix(filepath.Ext(runtime.FuncForPC(reflect.ValueOf(test).Pointer()).Name()), ".Test"), test)
	}
}

// postgres.sql is a dump of the tables and the function that release 6bb4da7f created and then led with.
func TestPostgresTablesOfAReleaseOpen(t *testing.T) {
	at, err := emptySite(t.Context(), server.Start(t))
	check(t, err)
	defer at.db.Close()
	dump, err := os.ReadFile(releasedFile(t, "postgres.sql"))
	check(t, err)
	at.sql(t, "SET check_function_bodies = off;"+string(dump)) // the function comes before its tables
	standby := at.replica()
	follow(t, standby)

	s := lead(t, at.replica())
	checkReleased(t, s)
	s.write(t, func(txn *Txn) { txn.PutTenant(Tenant{Name: "new"}) })
	s.stop(t)
	if _, ok := follow(t, standby).Tenant("new"); !ok {
		t.Error("a standby does not see a new tenant")
	}
}

// Three replicas follow at random times and lead in turn.
func TestPostgresStandbysTakeOverWithAllRows(t *testing.T) {
	pg := server.Start(t)
	empty := t.TempDir()
	check(t, create(empty))
	rapid.Check(t, func(t *rapid.T) {
		at, err := siteOf(t.Context(), pg, empty)
		check(t, err)
		defer at.db.Close()
		replicas, leader := []*Replica{at.replica(), at.replica(), at.replica()}, 0
		m := model{jobs: map[string]Job{}, statuses: map[string]string{}}
		s := lead(t, replicas[leader])
		defer func() { s.cancel() }()
		for range rapid.IntRange(1, 40).Draw(t, "steps") {
			other := rapid.IntRange(0, 2).Draw(t, "replica")
			switch rapid.SampledFrom([]string{"write", "write", "status", "follow", "take over"}).Draw(t, "step") {
			case "write":
				m.write(t, s)
			case "status":
				m.status(t, s)
			case "follow":
				if other != leader {
					if diff := cmp.Diff(everything(s.View()), everything(follow(t, replicas[other]))); diff != "" {
						t.Fatalf("-leader +standby:\n%s", diff)
					}
				}
			case "take over":
				s.stop(t)
				before := s.Ancestry()
				s, leader = lead(t, replicas[other]), other
				if after := s.Ancestry(); !cmp.Equal(before, after[:len(after)-1]) {
					t.Fatalf("the ancestry was %v, and is %v", before, after)
				}
			}
			m.check(t, s)
		}
		s.stop(t)
	})
}

func TestPostgresFencesALeaderWhoseLeaseHasEnded(t *testing.T) {
	at := newSite(t)
	first, second := at.replica(), at.replica()
	frozen := lead(t, first)
	frozen.write(t, job("before"))
	if _, err := tryLead(t.Context(), second, Options{}); !errors.Is(err, postgres.ErrFenced) {
		t.Fatalf("a claim during the lease: %v", err)
	}
	at.sql(t, "UPDATE waterwheel_hub SET lease_end = now()")
	next := lead(t, second)
	defer next.stop(t)
	_, err := frozen.Write(t.Context(), who, func(txn *Txn) error { job("fenced")(txn); return nil })
	if !errors.Is(err, ErrClosed) || errors.Is(err, ErrUnknown) {
		t.Errorf("a write of the former leader: %v, want a certain refusal", err)
	}
	frozen.failed(t)
	next.write(t, job("after"))
	if state, err := at.db.State(t.Context()); err != nil || !state.Leased {
		t.Errorf("the former leader released its successor's lease: %+v, %v", state, err)
	}
	if got := fmt.Sprint(follow(t, first).JobsOf("c1")); got != "[after before]" {
		t.Errorf("the former leader has the jobs %s", got)
	}
}

func TestPostgresRefusesAClaimWithRowsThatAreBehind(t *testing.T) {
	at := newSite(t)
	s, late := lead(t, at.replica()), at.replica()
	follow(t, late)
	s.write(t, job("unseen"))
	s.stop(t)
	if _, err := late.Lead(t.Context(), Options{}, Candidacy{Lease: time.Hour}); !errors.Is(err, postgres.ErrFenced) {
		t.Errorf("got %v", err)
	}
}

func TestPostgresThatLostCommitsIsRepairedByTheNextLeader(t *testing.T) {
	at := newSite(t)
	knows, lagging := at.replica(), at.replica()
	s := lead(t, knows)
	s.write(t, job("kept"))
	follow(t, lagging)
	at.sql(t, "CREATE TABLE old_hub AS TABLE waterwheel_hub; CREATE TABLE old_rows AS TABLE waterwheel_rows")
	s.write(t, job("lost"))
	at.sql(t, `TRUNCATE waterwheel_hub, waterwheel_rows; INSERT INTO waterwheel_hub TABLE old_hub; INSERT INTO waterwheel_rows TABLE old_rows;
		UPDATE waterwheel_hub SET lease_end = now()`)
	unaware := lead(t, lagging)
	unaware.write(t, job("later"))
	unaware.write(t, job("still later"))
	s.stop(t)

	follow(t, knows)
	if _, err := unaware.Write(t.Context(), who, func(txn *Txn) error { job("fenced")(txn); return nil }); !errors.Is(err, ErrClosed) {
		t.Errorf("a write after the loss was reported: %v", err)
	}
	unaware.failed(t)
	s = lead(t, lagging)
	defer s.stop(t)
	view := follow(t, knows)
	if _, repaired := view.Tenant("repaired"); !repaired || fmt.Sprint(view.JobsOf("c1")) != "[kept later still later]" {
		t.Errorf("repaired: %v, jobs: %v", repaired, view.JobsOf("c1"))
	}
	if state, err := at.db.State(t.Context()); err != nil || state.Lost {
		t.Errorf("the loss is not cleared: %+v, %v", state, err)
	}
}

func TestPostgresGetsLostRevocationsBackFromAReplicaThatHadThem(t *testing.T) {
	at := newSite(t)
	knows, lagging := at.replica(), at.replica()
	s := lead(t, knows)
	s.write(t, func(txn *Txn) { txn.PutServiceToken(ServiceToken{Hash: "revoked", Name: "ci"}) })
	follow(t, lagging)
	at.sql(t, "CREATE TABLE old_hub AS TABLE waterwheel_hub; CREATE TABLE old_rows AS TABLE waterwheel_rows")
	s.write(t, func(txn *Txn) { txn.DeleteServiceToken("revoked") })
	s.stop(t)
	at.sql(t, `TRUNCATE waterwheel_hub, waterwheel_rows; INSERT INTO waterwheel_hub TABLE old_hub; INSERT INTO waterwheel_rows TABLE old_rows;
		UPDATE waterwheel_hub SET lease_end = now()`)
	deposes := func(r *Replica) bool {
		follow(t, r)
		deposed, err := r.DeposeUnaware(t.Context())
		check(t, err)
		return deposed
	}

	follow(t, knows) // it reports the loss, and the other one is first to lead
	unaware := lead(t, lagging)
	unaware.write(t, func(txn *Txn) { txn.PutServiceToken(ServiceToken{Hash: "new", Name: "other"}) })
	if loss := unaware.View().Loss(); loss.FoundAt.IsZero() || !loss.KeptUntil.IsZero() {
		t.Errorf("the leader without the lost commits says %+v", loss)
	}
	if !deposes(knows) {
		t.Fatal("the replica that has the revocation lets the other one lead")
	}
	if _, err := unaware.Write(t.Context(), who, func(txn *Txn) error { job("fenced")(txn); return nil }); !errors.Is(err, ErrClosed) {
		t.Errorf("a write of the deposed leader: %v", err)
	}
	unaware.failed(t)
	s = lead(t, knows)
	defer s.stop(t)
	if tokens := s.View().ServiceTokens(); len(tokens) != 1 || tokens[0].Hash != "new" || s.View().Loss().KeptUntil.IsZero() {
		t.Errorf("the tokens are %+v after the loss %+v", tokens, s.View().Loss())
	}
	if deposes(lagging) {
		t.Error("a replica that lost nothing deposes the leader")
	}
}

func TestPostgresForgetsOldDeletionsAndALateStandbyLoadsAgain(t *testing.T) {
	at := newSite(t)
	s, late := lead(t, at.replica()), at.replica()
	defer s.stop(t)
	s.write(t, job("gone"))
	follow(t, late)
	s.write(t, func(txn *Txn) { dropJob(txn, "c1", "gone") })
	for hour, want := range []string{"3", "0"} {
		at.sql(t, "UPDATE waterwheel_hub SET prune_at = 'epoch'")
		s.write(t, job("other"))
		if got := at.sql(t, "SELECT count(*) FROM waterwheel_rows WHERE value IS NULL"); got != want {
			t.Errorf("after %d hours: %s deletions, want %s", hour+1, got, want)
		}
	}
	if got := fmt.Sprint(follow(t, late).JobsOf("c1")); got != "[other]" {
		t.Errorf("the standby has the jobs %s", got)
	}
}

func TestPostgresIsNotLedByAnotherHubAnOlderVersionOrFromDamagedRows(t *testing.T) {
	at := newSite(t)
	s := lead(t, at.replica())
	s.write(t, job("j1"))
	s.stop(t)
	if _, err := NewReplica(at.db, "other keys", nil).Follow(t.Context()); !errors.Is(err, ErrOtherHub) {
		t.Errorf("with other keys: %v", err)
	}
	old := at.replica()
	follow(t, old)
	at.sql(t, "UPDATE waterwheel_hub SET schema = schema + 1")
	_, followed := old.Follow(t.Context())
	if _, led := old.Lead(t.Context(), Options{}, Candidacy{Lease: time.Hour}); !errors.Is(followed, ErrNewerSchema) || !errors.Is(led, postgres.ErrFenced) {
		t.Errorf("after a newer version: %v, %v", followed, led)
	}
	at.sql(t, "UPDATE waterwheel_hub SET schema = schema - 1; UPDATE waterwheel_rows SET value = set_bit(value, 300, 1 - get_bit(value, 300)) WHERE tbl = 'jobs'")
	if _, err := at.replica().Follow(t.Context()); err == nil || !strings.Contains(err.Error(), `jobs "j1": checksum`) {
		t.Errorf("with a damaged bit: %v", err)
	}
}

func TestPostgresThatIsAwayEndsTheLeadAndLosesNothing(t *testing.T) {
	at := newSite(t)
	r := at.replica()
	s := lead(t, r)
	s.write(t, job("before"))
	start := at.server.Stop(t)
	if _, err := s.SpecHistory("before"); !errors.Is(err, ErrNoDatabase) {
		t.Errorf("a read: %v", err)
	}
	if _, err := s.Write(t.Context(), who, func(txn *Txn) error { job("during")(txn); return nil }); !errors.Is(err, ErrUnknown) || !errors.Is(err, ErrNoDatabase) {
		t.Errorf("a write: %v", err)
	}
	s.failed(t)
	if _, err := r.Follow(t.Context()); err == nil || strings.Contains(err.Error(), server.Password) {
		t.Errorf("following: %v", err)
	}
	start()
	at.sql(t, "UPDATE waterwheel_hub SET lease_end = now()")
	s = lead(t, r)
	defer s.stop(t)
	view := s.View()
	if _, repaired := view.Tenant("repaired"); repaired || fmt.Sprint(view.JobsOf("c1")) != "[before]" {
		t.Errorf("repaired: %v, jobs: %v", repaired, view.JobsOf("c1"))
	}
}

func TestPostgresTakesAWholeStoreAndGivesItBackAsABackup(t *testing.T) {
	dir, pg := t.TempDir(), server.Start(t)
	s := start(t, Options{Dir: dir, Init: true})
	s.write(t, job("gone"))
	s.write(t, func(txn *Txn) { job("j1")(txn); dropJob(txn, "c1", "gone") })
	check(t, s.PutStatuses(t.Context(), "c1", []StatusRow{{JobUID: "j1", Status: flink.Status{Term: 1, Message: "runs"}}}, true))
	at, err := emptySite(t.Context(), pg)
	check(t, err)
	defer at.db.Close()
	if _, err := CopyToDatabase(t.Context(), dir, Export{To: at.db, Keys: testKeys}); !errors.Is(err, ErrLocked) {
		t.Errorf("a copy while the hub runs: %v", err)
	}
	want := told(t, s.Store)
	s.stop(t)
	for range 2 { // the second call is that after a kill
		info, err := CopyToDatabase(t.Context(), dir, Export{To: at.db, Keys: testKeys})
		if err != nil || info.Jobs != 1 || info.Revision != 2 {
			t.Fatalf("%+v, %v", info, err)
		}
	}
	s = lead(t, at.replica())
	defer s.stop(t)
	file, restored := filepath.Join(t.TempDir(), "backup"), t.TempDir()
	_, err = s.Backup(t.Context(), file)
	check(t, err)
	_, err = Restore(t.Context(), file, restored)
	check(t, err)
	back := start(t, Options{Dir: restored})
	if inDatabase, inBackup := told(t, s.Store), told(t, back.Store); inDatabase != want || inBackup != want {
		t.Errorf("the file had\n%s\nthe database has\n%s\nits backup has\n%s", want, inDatabase, inBackup)
	}
	back.write(t, job("j2"))
	back.stop(t)
	if _, err := CopyToDatabase(t.Context(), restored, Export{To: at.db, Keys: testKeys}); !errors.Is(err, postgres.ErrExists) {
		t.Errorf("another store into the same database: %v", err)
	}
}
