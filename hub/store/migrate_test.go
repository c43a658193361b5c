package store

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/bbolt"
)

// filesOf is the content of a directory's files, by name.
func filesOf(t *testing.T, dir string) map[string][]byte {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{}
	for _, e := range entries {
		if e.IsDir() {
			continue
		}
		if files[e.Name()], err = os.ReadFile(filepath.Join(dir, e.Name())); err != nil {
			t.Fatal(err)
		}
	}
	return files
}

func dirWith(t *testing.T, files map[string][]byte) string {
	t.Helper()
	dir := t.TempDir()
	for name, b := range files {
		if err := os.WriteFile(filepath.Join(dir, name), b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// A copy of the directory taken before a step is what a kill there leaves.
func TestAKillAtAnyStepOfAMigrationLosesNothing(t *testing.T) {
	for schema := 1; schema < oneFile; schema++ {
		t.Run(fmt.Sprint(schema), func(t *testing.T) {
			dir := t.TempDir()
			unpackStore(t, schema, dir)
			old := filesOf(t, dir)
			left := map[string]map[string][]byte{}
			_ = mustOpen(t, Options{Dir: dir, faults: faults{step: func(step string) { left[step] = filesOf(t, dir) }}}).Close()
			for _, step := range []string{"commit", "replace the file", "replace log.db", "remove the journal"} {
				files := left["migration: "+step]
				if files == nil {
					t.Fatalf("no kill before %q was tried", step)
				}
				for name, b := range old {
					if (step == "commit" || step == "replace the file") && !bytes.Equal(files[name], b) {
						t.Errorf("before %q, %s is changed", step, name)
					}
				}
				if step == "replace log.db" {
					files[oldLogFile+".making"] = []byte("half")
				}
				killed := dirWith(t, files)
				golden(t, killed)
				if names := slices.Sorted(maps.Keys(filesOf(t, killed))); !slices.Equal(names, []string{oldLogFile, rowsFile}) {
					t.Errorf("after a kill before %q the files are %v", step, names)
				}
			}
		})
	}
}

// A hub of schema 4 made a journal of log.db, and may have been killed before it removed log.db.
func TestAMigrationReadsTheJournalIfThereAreBothLogs(t *testing.T) {
	dir := t.TempDir()
	unpackStore(t, 3, dir)
	_, log, err := readOldLog(t.Context(), dir, 3)
	if err != nil {
		t.Fatal(err)
	}
	files := filesOf(t, dir)
	files[oldJournalFile], files[oldLogFile] = journalOf(log.id, log.first, log.frames), []byte("not read")
	golden(t, dirWith(t, files))
}

// Every older hub opens log.db, and refuses a file of a newer schema with that reason.
func TestAMigratedStoreTellsOlderHubsItsSchema(t *testing.T) {
	for schema := 1; schema < oneFile; schema++ {
		dir := t.TempDir()
		unpackStore(t, schema, dir)
		_ = mustOpen(t, Options{Dir: dir}).Close()
		for _, name := range []string{rowsFile, oldLogFile} {
			update(t, filepath.Join(dir, name), func(tx *bbolt.Tx) error {
				if got := tx.Bucket([]byte("meta")).Get([]byte("schema")); !bytes.Equal(got, []byte{0, writtenSchema}) {
					t.Errorf("from schema %d: %s has schema %v", schema, name, got)
				}
				if name == oldLogFile && tx.Bucket([]byte("log")) == nil {
					t.Errorf("from schema %d: a hub of schema 2 would report the missing bucket instead", schema)
				}
				return nil
			})
		}
	}
}

// oldRecord is the frame of a write in an older log.
func oldRecord(rev Revision, rows ...Row) []byte {
	b := append(slices.Concat(be8(rev), make([]byte, 16)), byte(len(rows)))
	for _, r := range rows {
		b = r.append(b)
	}
	return frame(b)
}

// relog replaces the journal of a store with one of other records.
func relog(t *testing.T, dir string, with func(oldLog) oldLog) {
	t.Helper()
	alter(t, filepath.Join(dir, oldJournalFile), func(b []byte) []byte {
		log, err := parseJournal(b)
		if err != nil {
			t.Fatal(err)
		}
		log = with(log)
		return journalOf(log.id, log.first, log.frames)
	})
}

func TestAMigrationRefusesDamagedFilesAndLeavesThem(t *testing.T) {
	altered := func(fn func([]byte) []byte) func(string) { return func(path string) { alter(t, path, fn) } }
	removed := func(path string) { _ = os.Remove(path) }
	relogged := func(first Revision, revisions ...Revision) func(string) {
		return func(path string) {
			relog(t, filepath.Dir(path), func(log oldLog) oldLog {
				log.first, log.frames = first, nil
				for _, rev := range revisions {
					log.frames = append(log.frames, oldRecord(rev))
				}
				return log
			})
		}
	}
	for name, c := range map[string]struct { // rows.db is at revision 3
		schema int
		file   string
		do     func(path string)
		says   string
	}{
		"journal missing":             {4, oldJournalFile, removed, "is missing"},
		"journal empty":               {4, oldJournalFile, altered(cut(0)), "is empty"},
		"journal cut to 1 page":       {4, oldJournalFile, altered(cut(4096)), "cut off"},
		"journal of another format":   {4, oldJournalFile, altered(otherFormat), "not a journal"},
		"bit in the journal":          {4, oldJournalFile, altered(flip(t, "default")), "checksum"},
		"log begins too late":         {4, oldJournalFile, relogged(5, 5, 6), "revisions 4 to 4 are missing"},
		"log older than the rows":     {4, oldJournalFile, relogged(1, 1, 2), "it is older"},
		"a record in another's place": {4, oldJournalFile, relogged(3, 3, 5), "revision 5 stands in its place"},
		"log of another hub": {4, oldJournalFile, func(path string) {
			relog(t, filepath.Dir(path), func(log oldLog) oldLog { log.id = journalID; return log })
		}, "another hub"},
		"bit in a row":               {4, rowsFile, altered(flip(t, "order 2")), "checksum"},
		"bit in a row without a sum": {1, rowsFile, altered(flip(t, "job.apply")), "checksum"},
		"a row less": {4, rowsFile, func(path string) {
			update(t, path, func(tx *bbolt.Tx) error { return tx.Bucket([]byte(tableObserved)).Delete([]byte("j1")) })
		}, "checksum"},
		"a bit makes it the schema without a sum": {3, rowsFile, func(path string) {
			update(t, path, func(tx *bbolt.Tx) error { return tx.Bucket([]byte(tableMeta)).Put([]byte(metaSchema), []byte{0, 1}) })
		}, "checksum"},
		"log.db missing": {3, oldLogFile, removed, "is missing"},
		"bit in log.db":  {3, oldLogFile, altered(flip(t, "default")), "checksum"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			unpackStore(t, c.schema, dir)
			c.do(filepath.Join(dir, c.file))
			before := filesOf(t, dir)
			refuses(t, dir, c.file, c.says)
			if !maps.EqualFunc(before, filesOf(t, dir), bytes.Equal) {
				t.Error("the files were changed")
			}
		})
	}
}

func TestAMigrationAppliesTheWritesOfTheLog(t *testing.T) {
	dir := t.TempDir()
	unpackStore(t, 4, dir)
	rows := []Row{{Table: tableJobs, Key: "j1", Deleted: true}}
	for _, j := range rareJobs() {
		header, err := json.Marshal(j)
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, Row{Table: tableJobs, Key: j.UID, Header: header})
	}
	large := Row{Table: tableOrders, Key: key("c2", "large"), Header: []byte(`{"ClusterUID":"c2"}`), Body: bytes.Repeat([]byte("x"), migrateBytes)}
	relog(t, dir, func(log oldLog) oldLog {
		log.frames = append(log.frames, oldRecord(5, large), oldRecord(6, rows...))
		return log
	})
	s := mustOpen(t, Options{Dir: dir})
	defer s.Close()
	checkRareJobs(t, s.View())
	if order, _ := s.Order("c2", "large"); len(order.Body) != migrateBytes || s.View().Head() != 6 {
		t.Errorf("an order of %d bytes at revision %d", len(order.Body), s.View().Head())
	}
	specs, err := s.SpecHistory("j1")
	if _, ok := s.View().Job("j1"); ok || err != nil || len(specs) > 0 || s.saidBefore("j1") != nil {
		t.Errorf("a deleted job: exists %v, history %v, %v, status %v", ok, specs, err, s.saidBefore("j1"))
	}
}

// An older hub may have been killed between the write that deleted a job and the one that deleted its status.
func TestAMigrationDropsAStatusWhoseJobIsGone(t *testing.T) {
	dir := t.TempDir()
	unpackStore(t, 4, dir)
	tamper(t, filepath.Join(dir, rowsFile), func(backend) []change {
		return []change{putKey(tableObserved, "gone", frame([]byte(`{"JobUID":"gone","ClusterUID":"c1"}`)))}
	})
	s := mustOpen(t, Options{Dir: dir})
	defer s.Close()
	if _, ok := s.Status("gone"); ok || s.saidBefore("gone") != nil {
		t.Error("a job that is gone has a status")
	}
	if _, ok := s.Status("j1"); !ok {
		t.Error("a job that exists has no status")
	}
}

func TestNoOtherHubStartsDuringAMigration(t *testing.T) {
	dir := t.TempDir()
	unpackStore(t, 4, dir)
	var errs []error
	_ = mustOpen(t, Options{Dir: dir, faults: faults{step: func(step string) {
		if step == "migration: commit" || step == "migration: remove the journal" {
			_, err := Open(t.Context(), Options{Dir: dir})
			errs = append(errs, err)
		}
	}}}).Close()
	if len(errs) != 2 || !errors.Is(errs[0], ErrLocked) || !errors.Is(errs[1], ErrLocked) {
		t.Errorf("second opens: %v, want ErrLocked twice", errs)
	}
}

func TestInitRefusesTheStoreOfAnOlderVersion(t *testing.T) {
	dir := t.TempDir()
	unpackStore(t, 3, dir)
	if _, err := Open(t.Context(), Options{Dir: dir, Init: true}); err == nil || !strings.Contains(err.Error(), "exists") {
		t.Errorf("init: %v, want a refusal", err)
	}
}
