package store

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/bbolt"
)

// settled is a directory with a store of so many jobs that has rows of every kind.
func settled(t *testing.T, jobs int) string {
	t.Helper()
	dir := t.TempDir()
	s := start(t, Options{Dir: dir, Init: true, faults: unsynced})
	for i := range jobs {
		s.write(t, func(txn *Txn) {
			putJob(txn, "c1", fmt.Sprintf("j%d", i), fmt.Sprintf("job-%d", i), 1)
			switch i {
			case 0:
				txn.PutOrder(FeedRow{ClusterUID: "c1", UID: "gone"})
			case 1:
				txn.DropOrder("c1", "gone")
			}
		})
	}
	if err := s.PutStatuses(t.Context(), "c1", []StatusRow{{JobUID: "j1", Status: statusOf(1)}}, true); err != nil {
		t.Fatal(err)
	}
	for i := range min(10, 2*jobs) {
		n := i % jobs
		s.write(t, func(txn *Txn) { putJob(txn, "c1", fmt.Sprintf("j%d", n), fmt.Sprintf("job-%d", n), int32(2+i/jobs)) })
	}
	s.stop(t)
	return dir
}

func alter(t *testing.T, path string, fn func([]byte) []byte) {
	t.Helper()
	b, err := os.ReadFile(path)
	if err == nil {
		err = os.WriteFile(path, fn(b), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// tamper changes a file's content, and its sum with it.
func tamper(t *testing.T, path string, fn func(backend) []change) {
	t.Helper()
	db, err := bbolt.Open(path, 0o600, boltOptions())
	if err == nil {
		b := &boltFile{db: db}
		err = errors.Join(b.commit(fn(b)), b.close())
	}
	if err != nil {
		t.Fatal(err)
	}
}

// newerMeta damages the newer meta page: bbolt would go on from the older.
func newerMeta(t *testing.T) func([]byte) []byte {
	return func(b []byte) []byte {
		m, err := newestMeta(bytes.NewReader(b))
		if err != nil {
			t.Fatal(err)
		}
		b[int(m.txid%2)*int(m.pageSize)+pageHead+48] ^= 1
		return b
	}
}

// update changes a file's content, but not its sum.
func update(t *testing.T, path string, fn func(*bbolt.Tx) error) {
	t.Helper()
	db, err := bbolt.Open(path, 0o600, boltOptions())
	if err == nil {
		err = errors.Join(db.Update(fn), db.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}

func cut(n int) func([]byte) []byte { return func(b []byte) []byte { return b[:min(n, len(b))] } }

// flip changes a bit wherever a text stands.
func flip(t *testing.T, what string) func([]byte) []byte {
	return func(b []byte) []byte {
		if !bytes.Contains(b, []byte(what)) {
			t.Fatalf("%q is not in the file", what)
		}
		return bytes.ReplaceAll(b, []byte(what), append([]byte{what[0] ^ 1}, what[1:]...))
	}
}

func otherFormat(b []byte) []byte { return bytes.Repeat([]byte("x"), len(b)) }

// refuses checks that Open refuses a file of a directory, and says why and what helps.
func refuses(t *testing.T, dir, file, says string) {
	t.Helper()
	_, err := Open(t.Context(), Options{Dir: dir})
	if !errors.Is(err, ErrDamaged) {
		t.Fatalf("open: %v, want ErrDamaged", err)
	}
	for _, want := range []string{filepath.Join(dir, file) + ": ", says, "restore", "backup", "waterwheel-hub init"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q does not say %q", err, want)
		}
	}
}

func TestOpenRefusesWhatItCannotTrustAndSaysWhatHelps(t *testing.T) {
	base := settled(t, 40)
	rows := func(dir string) string { return filepath.Join(dir, rowsFile) }
	for name, c := range map[string]struct {
		do   func(dir string)
		says string
	}{
		"no directory":      {func(dir string) { _ = os.RemoveAll(dir) }, "is missing"},
		"rows missing":      {func(dir string) { _ = os.Remove(rows(dir)) }, "is missing"},
		"rows empty":        {func(dir string) { alter(t, rows(dir), cut(0)) }, "is empty"},
		"rows cut to 8 KiB": {func(dir string) { alter(t, rows(dir), cut(8192)) }, "cut off"},
		"another format":    {func(dir string) { alter(t, rows(dir), otherFormat) }, "not a store's file"},
		"bit in a row":      {func(dir string) { alter(t, rows(dir), flip(t, "j33 generation 1")) }, "checksum"},
		"newer schema": {func(dir string) {
			tamper(t, rows(dir), func(backend) []change { return []change{putKey(tableMeta, metaSchema, []byte{0, writtenSchema + 1})} })
		}, "newer version"},
		"a bit makes it the schema without a sum": {func(dir string) {
			update(t, rows(dir), func(tx *bbolt.Tx) error { return tx.Bucket([]byte(tableMeta)).Put([]byte(metaSchema), []byte{0, 1}) })
		}, "table is not known"},
		"newer meta page of the rows": {func(dir string) { alter(t, rows(dir), newerMeta(t)) }, "meta page"},
		"head of the rows": {func(dir string) {
			update(t, rows(dir), func(tx *bbolt.Tx) error {
				return tx.Bucket([]byte(tableMeta)).Put([]byte(metaHead), be8(Revision(51)))
			})
		}, "checksum"},
		"a row less": {func(dir string) {
			update(t, rows(dir), func(tx *bbolt.Tx) error {
				return tx.Bucket([]byte(tableJobs)).Delete([]byte("j20"))
			})
		}, "checksum"},
		"a table with another name": {func(dir string) {
			alter(t, rows(dir), func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("assignments"), []byte("assignmentt")) })
		}, "checksum"},
		"no sum": {func(dir string) {
			update(t, rows(dir), func(tx *bbolt.Tx) error { return tx.Bucket([]byte(tableMeta)).Delete([]byte(metaSum)) })
		}, "checksum"},
		"a row in another's place": {func(dir string) {
			tamper(t, rows(dir), func(b backend) []change {
				other, _ := b.read(tableJobs, oneKey("j2"))
				return []change{putKey(tableJobs, "j1", other[0])}
			})
		}, "stands in the place of"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			copyFiles(t, base, dir)
			c.do(dir)
			refuses(t, dir, rowsFile, c.says)
		})
	}
}

func TestInitRefusesAnExistingStore(t *testing.T) {
	for _, name := range storeFiles {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Open(t.Context(), Options{Dir: dir, Init: true}); err == nil || !strings.Contains(err.Error(), name+" exists") {
			t.Errorf("init beside %s: %v", name, err)
		}
	}
}

func TestInitMakesFilesForTheOwnerAlone(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new", "hub")
	_ = mustOpen(t, Options{Dir: dir, Init: true}).Close()
	for _, name := range []string{"", rowsFile} {
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil || info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s: %v, %v", name, info, err)
		}
	}
}

// Of all that a single wrong bit can do, in any byte that rows.db uses, Open refuses it or has the very rows that were
// written. Most flips never get as far as bbolt: inspect refuses them. The others are opened for real.
func TestEveryFlippedBitIsRefusedOrHarmless(t *testing.T) {
	base := settled(t, 2)
	want := contents(t, base)
	b, size := usedBytes(t, filepath.Join(base, rowsFile))
	tried, passed := 0, 0
	ranges, page := used(t, b)
	for _, r := range ranges {
		for i := r[0]; i < r[1]; i++ {
			for bit := range 8 {
				if testing.Short() && i-r[0] > 256 && bit != i%8 {
					continue // far into a page there are values
				}
				tried++
				b[i] ^= 1 << bit
				if inspect(t.Context(), bytes.NewReader(b), size, nil) == nil {
					passed++
					if !testing.Short() || passed%7 == 0 { // a different bit of each byte
						refusedOrHarmless(t, b, want, fmt.Sprintf("page %d, byte %d, bit %d", i/page, i%page, bit))
					}
				}
				b[i] ^= 1 << bit
			}
		}
	}
	t.Logf("%d flips, %d harmless", tried, passed)
	if tried < 8*2*metaLen || passed > tried/4 {
		t.Errorf("of %d flips %d passed: the test does not reach what it means to", tried, passed)
	}
}

// The same of a store with more pages, branches among them, and of bytes in no use: a spread over the file.
func TestRandomDamageNeverGivesOtherRows(t *testing.T) {
	base := settled(t, 40)
	want := contents(t, base)
	random := rand.New(rand.NewPCG(1, 2))
	b, _ := usedBytes(t, filepath.Join(base, rowsFile))
	const rounds = 100
	for n := range rounds {
		i, bit := (n*len(b)+random.IntN(len(b)))/rounds, random.IntN(8)
		b[i] ^= 1 << bit
		refusedOrHarmless(t, b, want, fmt.Sprintf("byte %d, bit %d", i, bit))
		b[i] ^= 1 << bit
	}
}

// A pointer that leads to a page of the past finds good rows: some, or older ones. Every such page is tried at every
// pointer to a page in use. (A page may have been written again as it was: then nothing is lost.)
func TestAPointerToAPageOfThePastIsRefused(t *testing.T) {
	base := settled(t, 40)
	want := contents(t, base)
	b, size := usedBytes(t, filepath.Join(base, rowsFile))
	m, err := newestMeta(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	w := newWalker(t.Context(), bytes.NewReader(b), m, nil)
	if err := w.file(); err != nil {
		t.Fatal(err)
	}
	page, tried, refused := int(m.pageSize), 0, 0
	for past := uint64(2); past < m.pages; past++ {
		if at := int(past) * page; w.seen.has(past) || le.Uint64(b[at:]) != past || le.Uint16(b[at+10:]) == 0 {
			continue
		}
		for _, now := range w.seen.all() {
			pointer := le.AppendUint64(nil, now)
			for i := 2 * page; i+8 <= len(b); i++ { // a page's number at its head is no pointer
				if i%page == 0 || !w.seen.has(uint64(i/page)) || !bytes.Equal(b[i:i+8], pointer) {
					continue
				}
				tried++
				le.PutUint64(b[i:], past)
				if inspect(t.Context(), bytes.NewReader(b), size, nil) != nil || refusedOrHarmless(t, b, want, fmt.Sprintf("page %d for %d", past, now)) {
					refused++
				}
				le.PutUint64(b[i:], now)
			}
		}
	}
	t.Logf("%d pointers, %d refused", tried, refused)
	if refused == 0 {
		t.Errorf("of %d pointers none was refused: the test does not reach what it means to", tried)
	}
}

// What bbolt does not survive must not keep the file's lock: the next Open of this process would be told of another hub.
func TestAFileThatBboltPanicsOverIsUnlocked(t *testing.T) {
	dir := settled(t, 2)
	path := filepath.Join(dir, rowsFile)
	f, err := lock(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	_, err = openBolt(f, func(path string, mode os.FileMode, o *bbolt.Options) (*bbolt.DB, error) {
		_, _ = bbolt.Open(path, mode, o) // locked and mapped, and nobody has it
		panic("page 3")
	})
	if !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "damaged pages: page 3") {
		t.Fatalf("open: %v, want the panic", err)
	}
	_ = mustOpen(t, Options{Dir: dir}).Close()
}

// all lists a set's pages in order.
func (p pages) all() (ids []uint64) {
	for id := range uint64(len(p) * 64) {
		if p.has(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// contents is all that a copy of a store tells.
func contents(t *testing.T, base string) string {
	t.Helper()
	dir := t.TempDir()
	copyFiles(t, base, dir)
	s := mustOpen(t, Options{Dir: dir})
	defer s.Close()
	return told(t, s)
}

// used are the bytes of the pages in use, without the room left in them.
func used(t *testing.T, b []byte) (ranges [][2]int, page int) {
	t.Helper()
	m, err := newestMeta(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	w := newWalker(t.Context(), bytes.NewReader(b), m, nil)
	if err := w.file(); err != nil {
		t.Fatal(err)
	}
	page = int(m.pageSize)
	ranges = [][2]int{{0, metaLen}, {page, page + metaLen}}
	for _, id := range w.seen.all() {
		from := int(id) * page
		last := len(bytes.TrimRight(b[from:from+page], "\x00"))
		ranges = append(ranges, [2]int{from, from + min(last+8, page)})
	}
	return ranges, page
}

// told is all that a store tells, but of its epochs, the newest of which is its own.
func told(t *testing.T, s *Store) string {
	t.Helper()
	out := []any{everything(s.View()), s.Ancestry()[:1]}
	audit, err := s.AuditTail(1000)
	if err != nil {
		t.Fatal(err)
	}
	out = append(out, audit)
	for _, uid := range s.View().JobsOf("c1") {
		specs, err := s.SpecHistory(uid)
		if err != nil {
			t.Fatal(err)
		}
		status, ok := s.Status(uid)
		out = append(out, specs, status, ok)
	}
	v, ok, err := s.Stub("c1", "gone")
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(append(out, v, ok)...)
}

// refusedOrHarmless opens a store whose file has these bytes. Without an epoch: it has to wait for the disk.
func refusedOrHarmless(t *testing.T, b []byte, want, what string) (refused bool) {
	t.Helper()
	dir := t.TempDir()
	defer os.RemoveAll(dir)
	if err := os.WriteFile(filepath.Join(dir, rowsFile), b, 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := read(t.Context(), Options{Dir: dir})
	if err != nil {
		if !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: %v, want ErrDamaged", what, err)
		}
		return true
	}
	defer s.Close()
	if got := told(t, s); got != want {
		t.Errorf("%s: other rows:\n%s\nwant\n%s", what, got, want)
	}
	return false
}
