package ca

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdsa"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/x509"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/waterwheel-io/waterwheel/hub/store"
	"github.com/waterwheel-io/waterwheel/internal/identity"
)

// root is one root with its key.
type root struct {
	number int
	cert   *x509.Certificate
	key    *ecdsa.PrivateKey
	// proof follows a leaf of this root in a chain: the root as signed by each earlier one, and then those roots and itself.
	// So a peer that knows any earlier root, or only its pin, can verify the leaf. Empty for the first root.
	proof []*x509.Certificate
}

// rootSet is the roots as of one revision of the store. It never changes.
type rootSet struct {
	revision store.Revision
	all      []root // oldest first, retired ones too
	trusted  []root // the end of all; empty only with err
	pool     *x509.CertPool
	known    *x509.CertPool // of all
	err      error          // why the stored roots cannot be used; then nobody is trusted
}

// following is where an Authority learns of rotations.
type following struct {
	stored func() store.Authority
	cached atomic.Pointer[rootSet]
}

// Follow returns the authority with the later roots that stored returns at each moment. It fails if they belong to other keys.
func (a *Authority) Follow(stored func() store.Authority) (*Authority, error) {
	followed := &Authority{domain: a.domain, root: a.root, key: a.key}
	followed.later.stored = stored

	return followed, followed.roots().err
}

// roots are those of this moment.
func (a *Authority) roots() *rootSet {
	var row store.Authority
	if a.later.stored != nil {
		row = a.later.stored()
	}
	if set := a.later.cached.Load(); set != nil && set.revision == row.Revision {
		return set
	}
	set := a.read(row)
	a.later.cached.Store(set)

	return set
}

func (a *Authority) read(row store.Authority) *rootSet {
	set := &rootSet{revision: row.Revision, all: []root{{number: 1, cert: a.root, key: a.key}}}
	for _, stored := range row.Later {
		r, err := a.unseal(stored)
		if err != nil {
			return &rootSet{revision: row.Revision, err: fmt.Errorf("reading root %d from the store: %w", stored.Number, err)}
		}
		set.all = append(set.all, r)
		r.proof = append(r.proof, certificates(set.all)...)
		set.all[len(set.all)-1] = r
	}
	set.trusted = slices.DeleteFunc(slices.Clone(set.all), func(r root) bool { return r.number <= row.Retired })
	set.pool, set.known = identity.Pool(certificates(set.trusted)...), identity.Pool(certificates(set.all)...)

	return set
}

func certificates(roots []root) []*x509.Certificate {
	certs := make([]*x509.Certificate, len(roots))
	for i, r := range roots {
		certs[i] = r.cert
	}

	return certs
}

// signer is the root that signs for a role. Clients get the newest. The hub gets the oldest trusted one that lasts: every client
// that the hub accepts knows it, so that curl, too, needs no intermediate.
func (s *rootSet) signer(role identity.Role, now time.Time) (root, error) {
	if s.err != nil {
		return root{}, s.err
	}
	if role == identity.RoleHub {
		for _, r := range s.trusted {
			if now.Add(HubLife).Before(r.cert.NotAfter) {
				return r, nil
			}
		}
	}

	return s.trusted[len(s.trusted)-1], nil
}

// numberOf is the number of the root that signed a leaf of this authority's own making.
func (a *Authority) numberOf(leaf *x509.Certificate) int {
	for _, r := range a.roots().all {
		if bytes.Equal(r.cert.SubjectKeyId, leaf.AuthorityKeyId) {
			return r.number
		}
	}

	return 0
}

// RootOf is the number of the newest root that a client's verified chain leads to; 0 if there is none.
func (a *Authority) RootOf(chain []*x509.Certificate) int {
	all := a.roots().all
	if len(all) == 1 {
		return 1
	}
	for _, r := range slices.Backward(all) {
		if identity.LeadsTo(chain, r.cert) {
			return r.number
		}
	}

	return 0
}

// Retired reports whether the root of a number is no longer trusted.
func (a *Authority) Retired(number int) bool {
	trusted := a.roots().trusted

	return len(trusted) == 0 || number < trusted[0].number
}

// Outdated reports whether a client's verified chain leads to retired roots only.
func (a *Authority) Outdated(chain []*x509.Certificate) bool {
	return a.Retired(1) && a.Retired(a.RootOf(chain))
}

// JoinPin is the pin for a new invitation. It keeps working after later rotations.
func (a *Authority) JoinPin() string {
	r, err := a.roots().signer(identity.RoleHub, time.Now())
	if err != nil {
		return a.Pin()
	}

	return identity.Pin(r.cert)
}

// derive makes a key for one purpose from a root's private key.
func derive(from *ecdsa.PrivateKey, purpose string) ([]byte, error) {
	secret, err := from.Bytes()
	if err != nil {
		return nil, err
	}

	return hkdf.Key(sha256.New, secret, nil, purpose, 32)
}

// sealer encrypts the keys of later roots. Its key comes from the first root's, which no backup has.
func (a *Authority) sealer() (cipher.AEAD, error) {
	key, err := derive(a.key, "waterwheel sealed root v1")
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}

	return cipher.NewGCMWithRandomNonce(block)
}

// sealedWith ties a sealed key to its number and certificate: nobody without the hub's keys can add a root to a store.
func sealedWith(r store.Root) []byte { return fmt.Appendf(nil, "%d:%s", r.Number, r.Certificate) }

// next makes the root after the given ones.
func (a *Authority) next(earlier []root, number int) (store.Root, error) {
	key, err := identity.NewKey()
	if err != nil {
		return store.Root{}, err
	}
	cert, err := selfSign(a.domain, fmt.Sprintf("%s %d", rootName, number), key)
	if err != nil {
		return store.Root{}, err
	}
	made := store.Root{Number: number, Certificate: cert.Raw}
	// Each earlier root signs it directly: a root allows one intermediate, so a chain through several would not verify.
	for _, r := range earlier {
		tmpl := *cert
		endorsed, err := sign(&tmpl, r.cert, &key.PublicKey, r.key)
		if err != nil {
			return store.Root{}, fmt.Errorf("signing root %d with root %d: %w", number, r.number, err)
		}
		made.Endorsed = append(made.Endorsed, endorsed.Raw)
	}
	text, err := identity.EncodeKey(key)
	if err != nil {
		return store.Root{}, err
	}
	aead, err := a.sealer()
	if err != nil {
		return store.Root{}, err
	}
	made.SealedKey = aead.Seal(nil, nil, text, sealedWith(made)) //nolint:gosec // this AEAD draws a random nonce itself

	return made, nil
}

func (a *Authority) unseal(stored store.Root) (root, error) {
	aead, err := a.sealer()
	if err != nil {
		return root{}, err
	}
	text, err := aead.Open(nil, nil, stored.SealedKey, sealedWith(stored))
	if err != nil {
		return root{}, fmt.Errorf("it was not sealed with this hub's keys; use the keys of the hub that wrote the store (%w)", err)
	}
	r := root{number: stored.Number}
	if r.key, err = identity.DecodeKey(text); err != nil {
		return root{}, err
	}
	if r.cert, err = x509.ParseCertificate(stored.Certificate); err != nil {
		return root{}, err
	}
	r.proof, err = parse(stored.Endorsed)

	return r, err
}
