package auth

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/access"
)

// Limits of the console's links and sessions.
const (
	LinkLife    = 10 * time.Minute
	SessionLife = 12 * time.Hour
	MaxSessions = 20 // of one caller, and as many links; the oldest gives way

	linksPerSecond = 2 // of one caller: each is a record in the audit log
)

var (
	errNoLink    = refuse("the link was used already, or is older than 10 minutes; `waterwheel console` gives a new one")
	errNoSession = refuse("the session has ended; sign in again")
)

// NewLink returns the secret of a link that begins one session with the caller's rights.
func (s *Service) NewLink(ctx context.Context, by access.Principal) (string, error) {
	if by.Session != "" { // it would never have to end
		return "", refuse("a session cannot create a link; run `waterwheel console`")
	}

	return s.newLink(ctx, by, "")
}

func (s *Service) newLink(ctx context.Context, by access.Principal, refreshToken string) (string, error) {
	if !by.HoldsAnywhere(access.Viewer) {
		return "", refuse("%s has no role; an admin of a tenant gives one with `waterwheel role grant`. %s", by.Name, strings.Join(RoleNotes(by), " "))
	}
	if err := s.links.admit(ctx, by.Name, linksPerSecond); err != nil {
		return "", err
	}
	secret := rand.Text() + rand.Text()
	_, err := s.store.Write(ctx, auditOfConsole("console.link", by), func(t *store.Txn) error {
		putBrowser(t, store.Browser{
			Hash: hashOf(secret), Link: true, Caller: by, CreatedAt: t.Now(), ExpiresAt: t.Now().Add(LinkLife), Refresh: seal(secret, refreshToken),
		})

		return nil
	})

	return secret, err
}

func auditOfConsole(verb string, p access.Principal) store.Audit {
	return store.Audit{Who: p.Name, Verb: verb, Object: p.Name, Tenant: p.OnlyTenant()}
}

// BeginSession uses a link up. The caller chooses the session's secret, with at least 128 random bits.
func (s *Service) BeginSession(ctx context.Context, link, secret string) (endsAt time.Time, err error) {
	b, ok := s.store.View().Browser(hashOf(link))
	if !ok || !b.Link || !time.Now().Before(b.ExpiresAt) {
		return time.Time{}, errNoLink
	}
	if err := s.Check(b.Caller); err != nil {
		return time.Time{}, err
	}
	now := time.Now()
	session := store.Browser{
		Hash: hashOf(secret), Caller: b.Caller, CreatedAt: now, ExpiresAt: now.Add(SessionLife), Refresh: seal(secret, unseal(link, b.Refresh)),
	}
	_, err = s.store.Write(ctx, auditOfConsole("console.signin", b.Caller), func(t *store.Txn) error {
		if _, ok := t.Browser(b.Hash); !ok { // two browsers at once
			return errNoLink
		}
		t.DeleteBrowser(b.Hash)
		putBrowser(t, session)

		return nil
	})

	return session.ExpiresAt, err
}

// EndSession ends a session. One that has ended is no error.
func (s *Service) EndSession(ctx context.Context, secret string) error {
	b, ok := s.store.View().Browser(hashOf(secret))
	if !ok {
		return nil
	}
	_, err := s.store.Write(ctx, auditOfConsole("console.signout", b.Caller), func(t *store.Txn) error {
		t.DeleteBrowser(b.Hash)

		return nil
	})

	return err
}

// putBrowser also drops all that have expired, and the caller's oldest if it has too many.
func putBrowser(t *store.Txn, b store.Browser) {
	var own []store.Browser
	for _, old := range t.Browsers() {
		if !t.Now().Before(old.ExpiresAt) {
			t.DeleteBrowser(old.Hash)
		} else if old.Caller.Name == b.Caller.Name && old.Link == b.Link {
			own = append(own, old)
		}
	}
	if len(own) >= MaxSessions {
		t.DeleteBrowser(slices.MinFunc(own, func(a, b store.Browser) int { return a.CreatedAt.Compare(b.CreatedAt) }).Hash)
	}
	t.PutBrowser(b)
}

// ofSession is the caller that began a session. A person has its roles of now.
func (s *Service) ofSession(ctx context.Context, secret string) (access.Principal, error) {
	b, err := s.session(hashOf(secret))
	if err != nil {
		return access.Principal{}, err
	}
	p := b.Caller
	if p.Kind == access.ByLogin {
		if s.provider == nil {
			return access.Principal{}, errNoSession
		}
		if !time.Now().Before(p.ExpiresAt) {
			if p, err = s.renew(ctx, secret); err != nil {
				return access.Principal{}, err
			}
		}
		p.Grants = s.grantsOf(p)
	}
	p.Session = b.Hash

	return p, nil
}

func (s *Service) session(hash string) (store.Browser, error) {
	b, ok := s.store.View().Browser(hash)
	if !ok || b.Link || !time.Now().Before(b.ExpiresAt) {
		return store.Browser{}, errNoSession
	}

	return b, nil
}

// renew gets a new ID token for a session. Calls of one session share it: a provider may refuse a refresh token the second time.
func (s *Service) renew(ctx context.Context, secret string) (access.Principal, error) {
	ctx = context.WithoutCancel(ctx)
	p, err, _ := s.renewals.Do(secret, func() (any, error) {
		b, err := s.session(hashOf(secret))
		if err != nil || time.Now().Before(b.Caller.ExpiresAt) {
			return b.Caller, err
		}
		if out, ok := s.store.View().SignOut(b.Caller.Name); b.Refresh == nil || ok && !b.Caller.IssuedAt.After(out.At) {
			return b.Caller, errNoSession
		}
		next, refreshToken, err := s.provider.refresh(ctx, unseal(secret, b.Refresh))
		if err != nil {
			return b.Caller, err
		}
		if next.Name != b.Caller.Name {
			return b.Caller, errNoSession
		}
		next.Grants = s.grantsOf(next)
		b.Caller, b.Refresh = next, seal(secret, refreshToken)
		_, err = s.store.Write(ctx, auditOfConsole("console.renew", next), func(t *store.Txn) error {
			if _, ok := t.Browser(b.Hash); !ok {
				return errNoSession
			}
			t.PutBrowser(b)

			return nil
		})

		return next, err
	})

	return p.(access.Principal), err
}

func hashOf(secret string) string {
	sum := sha256.Sum256([]byte(secret))

	return hex.EncodeToString(sum[:])
}

// seal encrypts a text with a secret that only the browser keeps, so that neither the store nor a backup reveals it.
func seal(secret, text string) []byte {
	if text == "" {
		return nil
	}

	return cipherOf(secret).Seal(nil, nil, []byte(text), nil) //nolint:gosec // this cipher chooses a random nonce itself
}

// unseal is empty if seal did not make the bytes with this secret.
func unseal(secret string, sealed []byte) string {
	text, _ := cipherOf(secret).Open(nil, nil, sealed, nil)

	return string(text)
}

func cipherOf(secret string) cipher.AEAD {
	key := sha256.Sum256(fmt.Append(nil, "refresh token\x00", secret))
	block, _ := aes.NewCipher(key[:])              // it fails only for a wrong size of key
	aead, _ := cipher.NewGCMWithRandomNonce(block) // it fails only for another cipher than AES

	return aead
}
