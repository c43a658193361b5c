//go:build long && linux

package logins

import (
	"crypto/rand"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"
)

// Why a storage refuses a request.
var (
	errUnknown   = errors.New("unknown credentials")
	errExpired   = errors.New("expired credentials")
	errSignature = errors.New("wrong signature")
	errForbidden = errors.New("no permission")
)

// shortLife lets a test see credentials expire.
const shortLife = 20 * time.Second

// credential is a key of AWS, or a token, which has only an id.
type credential struct {
	id, secret, session string
	expires             time.Time // zero: never
}

// authority issues the credentials of one test, and records what its storage makes of them.
type authority struct {
	// life is that of temporary credentials.
	life time.Duration
	// fault is the storage's answer to all valid credentials. With errExpired, they are issued with an end in the past instead.
	fault error

	mu         sync.Mutex
	issued     map[string]credential
	lastExpiry time.Time
	reads      []string
	refusals   []error
}

func newAuthority() *authority { return &authority{life: shortLife, issued: map[string]credential{}} }

// issueKey returns a credential that does not expire.
func (a *authority) issueKey() credential {
	a.mu.Lock()
	defer a.mu.Unlock()
	c := credential{id: rand.Text(), secret: rand.Text()}
	a.issued[c.id] = c
	return c
}

func (a *authority) issueTemporary() credential {
	a.mu.Lock()
	defer a.mu.Unlock()
	c := credential{id: rand.Text(), secret: rand.Text(), session: rand.Text(), expires: time.Now().Add(a.life)}
	known := c
	if errors.Is(a.fault, errExpired) {
		known.expires = time.Now()
	}
	a.issued[c.id] = known
	a.lastExpiry = c.expires
	return c
}

// check returns the credential with an id, if that is valid now.
func (a *authority) check(id string) (credential, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	c, isKnown := a.issued[id]
	switch {
	case !isKnown:
		return c, errUnknown
	case !c.expires.IsZero() && time.Now().After(c.expires):
		return c, errExpired
	}
	return c, a.fault
}

// guard passes only those requests to a storage that judge admits. refuse answers the others.
func (a *authority) guard(storage http.Handler, judge func(*http.Request) error, refuse func(http.ResponseWriter, *http.Request, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err := judge(r)
		a.record(r, err)
		if err != nil {
			refuse(w, r, err)
			return
		}
		storage.ServeHTTP(w, r)
	})
}

func (a *authority) record(r *http.Request, refusal error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if refusal != nil {
		a.refusals = append(a.refusals, errors.Join(refusal, errors.New(r.Method+" "+r.RequestURI)))
	} else if r.Method == http.MethodGet {
		a.reads = append(a.reads, r.URL.Path)
	}
}

// allExpireAt is when no temporary credential that was issued so far is valid; zero: none was issued.
func (a *authority) allExpireAt() time.Time {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.lastExpiry
}

// takeReads returns the paths that were read since the last call.
func (a *authority) takeReads() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	reads := slices.Clone(a.reads)
	a.reads = nil
	return reads
}

// refused joins all refusals of the storage.
func (a *authority) refused() error {
	a.mu.Lock()
	defer a.mu.Unlock()
	return errors.Join(a.refusals...)
}
