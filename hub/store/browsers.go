package store

import (
	"time"

	"github.com/waterwheel-io/waterwheel/internal/access"
)

// Browser is a session of the console, or a link that begins one. Its secret is never stored.
type Browser struct {
	Hash      string // hex SHA-256 of the secret
	Link      bool   `json:",omitempty"`
	Caller    access.Principal
	CreatedAt time.Time
	ExpiresAt time.Time
	Refresh   []byte `json:",omitempty"` // the provider's refresh token, encrypted with the secret
}

// Browser by its hash.
func (r reads) Browser(hash string) (Browser, bool) { return get[Browser](r.txn, tableBrowsers, hash) }

// Browsers lists all sessions and links.
func (r reads) Browsers() []Browser {
	return values[Browser](rowsUnder(r.txn, tableBrowsers, indexID, ""))
}

// PutBrowser adds or replaces a session or a link.
func (t *Txn) PutBrowser(v Browser) { t.put(tableBrowsers, v.Hash, v, nil) }

// DeleteBrowser drops a session or a link; an unknown one is no change.
func (t *Txn) DeleteBrowser(hash string) { t.delete(tableBrowsers, hash) }
