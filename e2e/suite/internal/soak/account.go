package soak

import (
	"crypto/sha256"
	"crypto/sha512"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// The state of a key has a count, and a text of so many hashes in hex.
const (
	HashesPerKey = 16
	KeysPerMiB   = 1 << 20 / (HashesPerKey * 2 * sha512.Size)
)

// Account knows the rows that a job owes. For the record n, the job writes "n,count,digest,version": how many records of the
// key n % keys it has read, the digest of the text that it has kept since the key's first record, and its own version.
//
// Its memory grows with the keys and the rows that are owed, and not with those that have arrived.
type Account struct {
	counts   []int64
	owed     map[reading]bool
	versions []int
	arrived  int64
}

// reading tells the rows apart that a record causes before and after a seek.
type reading struct{ n, count int64 }

// NewAccount is that of a job in its version 0, which has read nothing.
func NewAccount(keys int) *Account {
	return &Account{counts: make([]int64, keys), owed: map[reading]bool{}, versions: []int{0}}
}

func (a *Account) key(n int64) int64 { return n % int64(len(a.counts)) }

// Expect notes that the job reads a record, for the first time or again. Records of one key are noted in the job's order.
func (a *Account) Expect(n int64) {
	a.counts[a.key(n)]++
	a.owed[reading{n, a.counts[a.key(n)]}] = true
}

// Allow names the versions whose rows may arrive from now on.
func (a *Account) Allow(versions ...int) { a.versions = versions }

// Receive takes a committed row. It returns an error unless the job owes exactly that row.
func (a *Account) Receive(row string) error {
	var r reading
	var digest string
	var version int
	if _, err := fmt.Sscanf(strings.ReplaceAll(row, ",", " ")+"\n", "%d %d %s %d\n", &r.n, &r.count, &digest, &version); err != nil {
		return fmt.Errorf("row %q is not n,count,digest,version: %w", row, err)
	}
	if !a.owed[r] {
		for owed := range a.owed {
			if owed.n == r.n {
				return fmt.Errorf("row %q has a wrong count: want %d", row, owed.count)
			}
		}
		return fmt.Errorf("row %q is not owed: it has arrived before, or the job was not to read its record", row)
	}
	if want := digestOf(a.key(r.n)); digest != want {
		return fmt.Errorf("row %q has a wrong digest: want %s", row, want)
	}
	if !slices.Contains(a.versions, version) {
		return fmt.Errorf("row %q has a wrong version: want one of %v", row, a.versions)
	}
	delete(a.owed, r)
	a.arrived++
	return nil
}

// Missing returns an error while the job owes a row for a record below a number.
func (a *Account) Missing(below int64) error {
	var records []int64
	for r := range a.owed {
		if r.n < below {
			records = append(records, r.n)
		}
	}
	if len(records) == 0 {
		return nil
	}
	return fmt.Errorf("rows are missing: %d, of the records %d to %d", len(records), slices.Min(records), slices.Max(records))
}

// Arrived counts the right rows.
func (a *Account) Arrived() int64 { return a.arrived }

func digestOf(key int64) string {
	digest := sha256.New()
	for i := range int64(HashesPerKey) {
		fmt.Fprintf(digest, "%x", sha512.Sum512(strconv.AppendInt(nil, key*HashesPerKey+i, 10)))
	}
	return fmt.Sprintf("%.8x", digest.Sum(nil))
}
