package admin

import (
	"crypto/rand"
	"slices"
	"sync"
	"time"

	adminv1 "github.com/waterwheel-io/waterwheel/proto/gen/waterwheel/admin/v1"
)

// A listing waits so long for the call for its next page, and an account has so many.
const (
	listingLasts = 10 * time.Second
	maxListings  = 8
)

// listing is the jobs that the first page of a list found, in their order. Its later pages cost only their own jobs.
type listing struct {
	id      string
	asked   string // by whom, and for what
	entries []*entry
	counts  *adminv1.JobCounts
	at      instant

	expiry *time.Timer // guarded by listings.mu
}

// listings are those whose last page was not read yet. One that is missing is made again.
type listings struct {
	mu        sync.Mutex
	byAccount map[string][]*listing // oldest first
}

// take returns nil if the listing has expired, or is of another caller or request. An id works once: a client that asks for one page
// again and again wants to see what has changed.
func (ls *listings) take(account, id, asked string) *listing {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	all := ls.byAccount[account]
	i := slices.IndexFunc(all, func(l *listing) bool { return l.id == id && l.asked == asked })
	if i < 0 {
		return nil
	}
	l := all[i]
	l.expiry.Stop()
	if ls.byAccount[account] = slices.Delete(all, i, i+1); len(all) == 1 {
		delete(ls.byAccount, account)
	}

	return l
}

// keep returns the id for the next page.
func (ls *listings) keep(account string, l listing) string {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	l.id = rand.Text()[:12]
	l.expiry = time.AfterFunc(listingLasts, func() { ls.take(account, l.id, l.asked) })
	all := ls.byAccount[account]
	all = append(all, &l)
	if len(all) > maxListings {
		all[0].expiry.Stop()
		all = slices.Delete(all, 0, 1)
	}
	ls.byAccount[account] = all

	return l.id
}
